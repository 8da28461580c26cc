// Reads the evidence for a diagnosis of a container, with the code that inspects pods.

import type { ContainerInspection, ImageFiles } from '../../kubernetes/cri/inspection.ts';
import type { Agent } from '../machine/agent.ts';
import type { Container } from '../v86/containers/container.ts';
import { inspectContainer, readListeners } from '../v86/containers/inspect.ts';
import { inspectFiles } from '../v86/containers/inspect-files.ts';
import type { V86Runtime } from '../v86/runtime.ts';
import { type Activity, type TimedLine, volumeDirectory } from './api.ts';
import type { DockerdVolumes } from './volumes.ts';

export interface ContainerEvidence {
  logTail(): Promise<TimedLine[] | undefined>;
  inspection(): Promise<ContainerInspection | undefined>;
  imageFiles(): Promise<ImageFiles | undefined>;
}

/** Enough for a long traceback. */
const tailLines = 200;
const maxLineLength = 400;
const maxLineBytes = 4 * maxLineLength;
const maxVolumeEntries = 2000;
const listingTimeoutMs = 5000;
const colourCode = /\p{Cc}\[[\d;]*m/gu;

export async function activityOf(agent: Agent, container: Container): Promise<Activity> {
  const isBusy = container.status.state === 'running' && (await container.clock?.isBusy()) === true;
  const listeners = (await readListeners(agent, container)) ?? [];
  return { listeners, isBusy };
}

async function readLogTail(runtime: V86Runtime, { status }: Container): Promise<TimedLine[]> {
  if (!status.startedAt) return [];
  const decoder = new TextDecoder();
  const lines: TimedLine[] = [];
  for await (const { timestamp, content } of runtime.logs(status.id, { tailLines })) {
    // A slice of a string keeps all of it in memory.
    const start = decoder.decode(content.subarray(0, maxLineBytes));
    const text = start.replace(colourCode, '').trim().slice(0, maxLineLength);
    if (text) lines.push({ text, time: Date.parse(timestamp) });
  }
  return lines;
}

export function liveEvidence({ agent, runtime }: { agent: Agent; runtime: V86Runtime }, container: Container) {
  return {
    logTail: () => readLogTail(runtime, container),
    inspection: () => inspectContainer(agent, container),
    imageFiles: () => inspectFiles(agent, container),
  } satisfies ContainerEvidence;
}

/** A volume may itself be a node_modules directory, which npm marks with a hidden lock file. */
const listingScript = `cd "$1" || exit
if [ -e .package-lock.json ]; then find . -maxdepth 1; else find . -path '*/node_modules/*' -prune -print -o -print; fi |
  head -n ${maxVolumeEntries}`;

export async function listVolume(agent: Agent, volumes: DockerdVolumes, name: string): Promise<string[] | undefined> {
  const exists = (await volumes.list()).some((volume) => volume.name === name);
  if (!exists) return undefined;
  const release = await volumes.mount(name);
  try {
    const command = ['/bin/sh', '-c', listingScript, 'sh', `${volumeDirectory(name)}/_data`];
    const { stdout, timedOut } = await agent.run({ command, timeout: listingTimeoutMs });
    const [root, ...entries] = new TextDecoder().decode(stdout).match(/.+/g) ?? [];
    const isComplete = root !== undefined && !timedOut && entries.length < maxVolumeEntries - 1;
    return isComplete ? entries.map((entry) => entry.slice('./'.length)) : undefined;
  } finally {
    await release();
  }
}
