// Reads a container's log with its timestamps.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import type { LogLine } from '../../observation.ts';

/** Enough lines for a long traceback. */
export const logLength = 200;
const tailLength = 25;
const maxLineLength = 400;

const colourCode = /\p{Cc}\[[\d;]*m/gu;
const stampedLine = /^(?<stamp>\d{4}-\S+Z )?(?<message>.*)/s;

/** The last non-empty lines. Undefined if they cannot be read. */
export async function readLog(
  reader: ClusterReader,
  pod: Pod,
  container: string,
  previous = false,
): Promise<LogLine[] | undefined> {
  const { namespace, name } = pod.metadata;
  const query = `container=${container}&tailLines=${logLength}&timestamps=true${previous ? '&previous=true' : ''}`;
  const log = await reader.readProxied(`/api/v1/namespaces/${namespace}/pods/${name}/log?${query}`, pod);
  if (log === undefined) return undefined;

  const lines: LogLine[] = [];
  for (const line of log.split('\n')) {
    // Flask's server colours the requests that fail.
    const uncoloured = line.replace(colourCode, '');
    const { stamp = '', message = '' } = stampedLine.exec(uncoloured)?.groups ?? {};
    const text = message.trim().slice(0, maxLineLength);
    if (text) lines.push({ text, time: Date.parse(stamp.trim()) || undefined });
  }
  return lines;
}

/** The text of the last few lines. */
export const logTail = async (...args: Parameters<typeof readLog>): Promise<string[] | undefined> =>
  (await readLog(...args))?.slice(-tailLength).map(({ text }) => text);
