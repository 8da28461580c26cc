// Reads the engine's pull and import progress: one JSON object per line. It can report an error despite status 200.

import type { IncomingMessage } from 'node:http';
import { linesOf } from '../../../base/lib/async/lines.ts';
import { pullProgress } from '../../../kubernetes/api/pull-progress.ts';
import { DockerApiError } from './client.ts';

interface Step {
  /** The layer. */
  id?: string;
  status?: string;
  progressDetail?: { current?: number; total?: number };
  error?: string;
}

/** Resolves when the stream ends, or rejects with its DockerApiError. `progress` receives "12 MB of 40 MB". */
export async function followProgress(response: IncomingMessage, progress?: (message: string) => void): Promise<void> {
  const layers = new Map<string, { current: number; total: number }>();
  let last = '';
  for await (const line of linesOf(response)) {
    const { id, status, progressDetail, error } = JSON.parse(line) as Step;
    if (error !== undefined) throw new DockerApiError(500, error);
    if (!progress || id === undefined || status !== 'Downloading' || !progressDetail?.total) continue;
    layers.set(id, { current: progressDetail.current ?? 0, total: progressDetail.total });
    const sum = (key: 'current' | 'total') => [...layers.values()].reduce((all, layer) => all + layer[key], 0);
    const message = pullProgress(sum('current'), sum('total'));
    if (message !== last) progress(message);
    last = message;
  }
}
