// The wire protocol's client: a ContainerRuntime and NodeOs for a remote machine.
// Invariant: timestamps are converted to cluster time, which may be ahead of or behind real time, and a given timestamp
// always converts to the same value.

import type { Clock } from '../../../base/env/clock.ts';
import { linesOf } from '../../../base/lib/async/lines.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { PodInspection, PodInspector } from '../inspection.ts';
import type { NodeOs } from '../node-os.ts';
import { type ContainerRuntime, type Process, RuntimeError } from '../runtime.ts';
import { decodeValue, encodeValue, errorOf, osCalls, runtimeCalls } from './calls.ts';
import { pipe, remoteProcess } from './processes.ts';

type RemoteRuntime = ContainerRuntime & Pick<PodInspector, 'inspectPod'>;

interface RemoteNodeOptions {
  /** Sends a request to the machine. Rejects if it is unreachable. */
  fetch(path: string, init: RequestInit): Promise<Response>;
  /** The machine's time. */
  clock: Clock;
  /** The cluster's time. */
  clusterClock: Clock;
  /** The error message when `fetch` rejects. */
  unavailable?: string;
}

export function remoteNode({ fetch, clock, clusterClock, unavailable }: RemoteNodeOptions): {
  runtime: RemoteRuntime;
  os: NodeOs;
} {
  const request = async (path: string, init: RequestInit): Promise<Response> => {
    const response = await fetch(path, { method: 'POST', ...init }).catch((error) => {
      if (init.signal?.aborted) throw error;
      throw new RuntimeError(
        'Unavailable',
        unavailable ?? 'the local server that connects to this Docker host is not responding',
      );
    });
    if (!response.ok) throw errorOf(await response.json());
    return response;
  };
  const call = async (path: string, args: unknown[]) => {
    while (args.length > 0 && args.at(-1) === undefined) args.pop(); // JSON has no undefined
    return decodeValue(await (await request(path, { body: encodeValue(args) })).text());
  };
  const callsOf = (path: string, names: readonly string[]): object =>
    Object.fromEntries(names.map((name) => [name, (...args: unknown[]) => call(`${path}/${name}`, args)]));
  async function* readItems<T>(response: Promise<Response>, signal?: AbortSignal): AsyncGenerator<T> {
    try {
      const { body } = await response;
      for await (const line of linesOf(body as ReadableStream<Uint8Array>)) {
        const { value, error } = decodeValue(line) as { value: T; error?: Parameters<typeof errorOf>[0] };
        if (error) throw errorOf(error);
        yield value;
      }
    } catch (error) {
      if (!signal?.aborted) throw error;
    }
  }
  /** Sends the request immediately, not on the first read. */
  const streamCall = <T>(path: string, args: unknown[], signal?: AbortSignal): AsyncGenerator<T> => {
    const response = request(path, { body: encodeValue(args), ...(signal ? { signal } : {}) });
    response.catch(() => {});
    return readItems<T>(response, signal);
  };
  const connect = async (path: string, args: unknown[]): Promise<Duplex> => {
    const { readable, writable } = pipe();
    const init = { body: readable, duplex: 'half' } as RequestInit;
    const response = await request(`${path}?with=${encodeURIComponent(encodeValue(args))}`, init);
    return { readable: response.body as ReadableStream<Uint8Array>, writable };
  };
  const start = async (path: string, args: unknown[]): Promise<Process> => {
    const { readable, writable } = await connect(path, args);
    return remoteProcess(writable, readable);
  };

  // Unlike `clock.now()`, the real date includes the time that the computer slept.
  const offset = () => clusterClock.now() - (clock.timeSync?.realDate() ?? clock.now());
  const timestamps = new Map<number, number>();
  const toClusterTime = (timestamp: number): number => {
    if (timestamp === 0) return 0;
    const known = timestamps.get(timestamp) ?? timestamp + offset();
    timestamps.set(timestamp, known);
    return known;
  };
  /** Converts an object's timestamps to cluster time. */
  const withClusterTimes = <T>(value: T): T => {
    const out = { ...value } as Record<string, unknown>;
    for (const key of ['createdAt', 'startedAt', 'finishedAt'])
      if (typeof out[key] === 'number') out[key] = toClusterTime(out[key]);
    return out as T;
  };

  const statuses = callsOf('/runtime', ['listPodSandboxes', 'listContainers', 'containerStatus']) as Pick<
    ContainerRuntime,
    'listPodSandboxes' | 'listContainers' | 'containerStatus'
  >;
  const runtime: RemoteRuntime = {
    ...(callsOf('/runtime', runtimeCalls) as Pick<ContainerRuntime, (typeof runtimeCalls)[number]>),
    listPodSandboxes: async () => (await statuses.listPodSandboxes()).map(withClusterTimes),
    listContainers: async () => (await statuses.listContainers()).map(withClusterTimes),
    containerStatus: async (id) => withClusterTimes(await statuses.containerStatus(id)),
    async inspectPod(id) {
      const inspection = (await call('/runtime/inspectPod', [id])) as PodInspection;
      return { ...inspection, time: clusterClock.now() };
    },
    exec: (...args) => start('/runtime/exec', args),
    attach: (...args) => start('/runtime/attach', args),
    portForward: (...args) => connect('/runtime/portForward', args),
    events: (signal) => streamCall('/runtime/events', [], signal),
    logs: (id, { signal, sinceTime, ...options }) => {
      const since = sinceTime === undefined ? {} : { sinceTime: sinceTime - offset() };
      return streamCall('/runtime/logs', [id, { ...options, ...since }], signal);
    },
    async pullImage(image, { progress, ...options } = {}) {
      for await (const message of streamCall<string | [string]>('/runtime/pullImage', [image, options])) {
        // Progress messages are strings. The last item is the image's ID, in an array.
        if (typeof message !== 'string') return message[0];
        progress?.(message);
      }
      throw new RuntimeError('Unavailable', `failed to pull image "${image}": the connection broke`);
    },
  };
  const os: NodeOs = {
    clock,
    ...(callsOf('/os', osCalls) as Pick<NodeOs, (typeof osCalls)[number]>),
    dial: (...args) => connect('/os/dial', args),
    shell: () => Promise.reject(new RuntimeError('FailedPrecondition', 'this machine has a terminal of its own')),
  };
  return { runtime, os };
}
