// Converts the engine's events for a node's containers to CRI events.

import { wallNow } from '../../../base/env/scaled-clock.ts';
import { linesOf } from '../../../base/lib/async/lines.ts';
import type { ContainerEvent } from '../../../kubernetes/cri/runtime.ts';
import type { DockerClient } from '../client/client.ts';
import { filtersFor, kindLabel, sandboxLabel } from '../client/labels.ts';
import { type DockerContainers, podUidOf } from './containers.ts';

interface DockerEvent {
  Action: string;
  Actor: { ID: string; Attributes: Record<string, string> };
}

/** Subscribes immediately, not on the first read. Iteration rejects if the engine disconnects, and ends on abort. */
export function followEvents(
  docker: DockerClient,
  containers: DockerContainers,
  nodeName: string,
  signal: AbortSignal,
): AsyncIterable<ContainerEvent> {
  const filters = filtersFor(nodeName, { type: ['container'], event: ['start', 'die', 'destroy'] });
  const query = { filters, since: (wallNow() / 1000).toFixed(3) };
  const response = docker.open('GET', '/events', { query, signal, timeout: 0 });
  response.catch(() => {});
  return {
    async *[Symbol.asyncIterator]() {
      try {
        // A readline interface would stay attached, and throw an unhandled error when the engine disconnects.
        for await (const line of linesOf(await response)) {
          const event = await translate(JSON.parse(line) as DockerEvent, containers);
          if (event) yield event;
        }
      } catch (error) {
        if (!signal.aborted) throw error;
      }
      if (!signal.aborted) throw new Error('the Docker engine closed its event stream');
    },
  };
}

async function translate(
  { Action, Actor: { ID, Attributes } }: DockerEvent,
  containers: DockerContainers,
): Promise<ContainerEvent | undefined> {
  const podUid = podUidOf(Attributes);
  // The engine announces an exit before its list shows it, so the relist that follows this event could miss the exit.
  // Inspecting waits until the engine has recorded it.
  if (Action === 'die') await containers.find(ID);
  if (Attributes[kindLabel] === 'sandbox')
    return Action === 'die' ? { type: 'sandbox-stopped', podSandboxId: ID, containerId: '', podUid } : undefined;
  if (Attributes[kindLabel] !== 'container') return undefined;
  const about = { podSandboxId: Attributes[sandboxLabel] ?? '', containerId: ID, podUid };
  if (Action === 'start') return { type: 'started', ...about, pid: (await containers.find(ID))?.State.Pid ?? 0 };
  if (Action === 'die') return { type: 'stopped', ...about, exitCode: Number(Attributes['exitCode'] ?? 0) };
  containers.forget(ID);
  return { type: 'deleted', ...about };
}
