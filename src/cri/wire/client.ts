// The kubelet's side of the wire: a machine elsewhere as its runtime and its node's operating system.
//
// Invariant: moments that the machine tells are the cluster's, which may be ahead of real time or behind it; the same one is always told as the same.

import type { Clock } from '../../env/clock.ts';
import { linesOf } from '../../lib/async/lines.ts';
import type { Duplex } from '../../lib/socket.ts';
import type { NodeOs } from '../node-os.ts';
import { type ContainerRuntime, type Process, RuntimeError } from '../runtime.ts';
import { decodeValue, encodeValue, errorOf, osCalls, runtimeCalls } from './calls.ts';
import { pipe, remoteProcess } from './processes.ts';

interface RemoteNodeOptions {
  /** Asks the machine. Rejects when it is out of reach. */
  fetch(path: string, init: RequestInit): Promise<Response>;
  /** The machine's time. */
  clock: Clock;
  /** The cluster's. */
  clusterClock: Clock;
  /** The error message when `fetch` rejects. */
  unavailable?: string;
}

export function remoteNode({ fetch, clock, clusterClock, unavailable }: RemoteNodeOptions): {
  runtime: ContainerRuntime;
  os: NodeOs;
} {
  const ask = async (path: string, init: RequestInit): Promise<Response> => {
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
    return decodeValue(await (await ask(path, { body: encodeValue(args) })).text());
  };
  const callsOf = (path: string, names: readonly string[]): object =>
    Object.fromEntries(names.map((name) => [name, (...args: unknown[]) => call(`${path}/${name}`, args)]));
  async function* list<T>(response: Promise<Response>, signal?: AbortSignal): AsyncGenerator<T> {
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
  /** Asks at once, not when it is first read. */
  const begin = <T>(path: string, args: unknown[], signal?: AbortSignal): AsyncGenerator<T> => {
    const response = ask(path, { body: encodeValue(args), ...(signal ? { signal } : {}) });
    response.catch(() => {});
    return list<T>(response, signal);
  };
  const connect = async (path: string, args: unknown[]): Promise<Duplex> => {
    const { readable, writable } = pipe();
    const init = { body: readable, duplex: 'half' } as RequestInit;
    const response = await ask(`${path}?with=${encodeURIComponent(encodeValue(args))}`, init);
    return { readable: response.body as ReadableStream<Uint8Array>, writable };
  };
  const start = async (path: string, args: unknown[]): Promise<Process> => {
    const { readable, writable } = await connect(path, args);
    return remoteProcess(writable, readable);
  };

  const moments = new Map<number, number>();
  const told = (moment: number): number => {
    if (moment === 0) return 0;
    const known = moments.get(moment) ?? moment + clusterClock.now() - clock.now();
    moments.set(moment, known);
    return known;
  };
  /** An object with its moments in the cluster's time. */
  const inTime = <T>(value: T): T => {
    const out = { ...value } as Record<string, unknown>;
    for (const key of ['createdAt', 'startedAt', 'finishedAt'])
      if (typeof out[key] === 'number') out[key] = told(out[key]);
    return out as T;
  };

  const statuses = callsOf('/runtime', ['listPodSandboxes', 'listContainers', 'containerStatus']) as Pick<
    ContainerRuntime,
    'listPodSandboxes' | 'listContainers' | 'containerStatus'
  >;
  const runtime: ContainerRuntime = {
    ...(callsOf('/runtime', runtimeCalls) as Pick<ContainerRuntime, (typeof runtimeCalls)[number]>),
    listPodSandboxes: async () => (await statuses.listPodSandboxes()).map(inTime),
    listContainers: async () => (await statuses.listContainers()).map(inTime),
    containerStatus: async (id) => inTime(await statuses.containerStatus(id)),
    exec: (...args) => start('/runtime/exec', args),
    attach: (...args) => start('/runtime/attach', args),
    portForward: (...args) => connect('/runtime/portForward', args),
    events: (signal) => begin('/runtime/events', [], signal),
    logs: (id, { signal, sinceTime, ...options }) => {
      const since = sinceTime === undefined ? {} : { sinceTime: sinceTime - clusterClock.now() + clock.now() };
      return begin('/runtime/logs', [id, { ...options, ...since }], signal);
    },
    async pullImage(image, { progress, ...options } = {}) {
      for await (const said of begin<string | [string]>('/runtime/pullImage', [image, options])) {
        if (typeof said !== 'string') return said[0];
        progress?.(said);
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
