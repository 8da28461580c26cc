// Makes one connection from a pod while all Linux nodes capture it, and explains what they observed.
// Invariants: a cluster runs one trace at a time; every capture that was started is stopped; the client's timeout alone
// is never reported as a drop.

import { abortable } from '../../base/lib/async/abortable.ts';
import { Serial } from '../../base/lib/async/serial.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { firstTracePort } from '../../kubernetes/api/endpoints/failures.ts';
import type { EndpointSlice, NetworkPolicy, Node, Pod, Service } from '../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../kubernetes/api/paths.ts';
import { decodeValue, encodeValue, errorOf } from '../../kubernetes/cri/wire/calls.ts';
import {
  type CaptureCalls,
  type CaptureFilter,
  portsPerCapture,
  type Target,
} from '../../nodes/v86/capture/protocol.ts';
import { createClusterReader } from '../create-reader.ts';
import { analyze, type Observations } from './analyze.ts';
import { parseDestination } from './destination.ts';
import type { Outage } from './evidence.ts';
import type { PacketPath, PathRequest } from './model.ts';
import { addressesOf, type ClusterObjects } from './names.ts';
import { awaitOutcome, type SlowedClock } from './outcome.ts';

/** The part of `Cluster` that a trace needs. */
interface TracedCluster {
  config: { racks?: ClusterObjects['racks'] };
  fetch(path: string, init?: RequestInit): Promise<Response>;
  fetchNode?(node: string, path: string, init?: RequestInit): Promise<Response>;
  processes(): readonly { name: string; role: string; state: string; runtime?: string }[];
  clock: SlowedClock & { paused: boolean; subscribe(callback: () => void): () => void };
  faults: { cuts: readonly { a: string; b: string }[]; troubles?: ReadonlyMap<string, { frozen?: boolean }> };
}

const portBlocks = Math.floor((65536 - firstTracePort) / portsPerCapture);

const queues = new WeakMap<TracedCluster, { serial: Serial; count: number }>();

/** The pod's own network cannot be observed. */
export class UntraceablePodError extends Error {
  /** The message without its advice. */
  readonly reason: string;
  readonly isHollow: boolean;

  constructor(reason: string, { advice = '', isHollow = false }) {
    super(advice ? `${reason}: ${advice}` : reason);
    this.reason = reason;
    this.isHollow = isHollow;
  }
}

const pausedError = () => new Error('the cluster is paused: resume it to trace a connection');

/** Rejects with a readable message if it cannot trace. A connection that fails is a result. */
export async function tracePacketPath(
  cluster: TracedCluster,
  request: PathRequest,
  signal?: AbortSignal,
): Promise<PacketPath> {
  const target = parseDestination(request.destination);
  if (target.http) Object.assign(target.http, request.http);
  if (!cluster.fetchNode) throw new Error('tracing needs a cluster that runs in this tab');
  if (cluster.clock.paused) throw pausedError();

  const pausing = new AbortController();
  const unsubscribe = cluster.clock.subscribe(() => {
    if (cluster.clock.paused) pausing.abort(pausedError());
  });
  const stop = AbortSignal.any(signal ? [pausing.signal, signal] : [pausing.signal]);

  const queue = queues.get(cluster) ?? { serial: new Serial(), count: 0 };
  queues.set(cluster, queue);
  const port = firstTracePort + (queue.count % portBlocks) * portsPerCapture;
  queue.count++;
  const traced = queue.serial.run(() => trace(cluster, request, target, port, stop));
  return abortable(traced, stop).finally(unsubscribe);
}

async function trace(cluster: TracedCluster, request: PathRequest, target: Target, port: number, signal: AbortSignal) {
  signal.throwIfAborted();
  const pod = await abortable(readPod(cluster, request, signal), signal);
  const node = pod.spec.nodeName ?? '';
  const unobserved = unobservableNodes(cluster);
  const observed = cluster
    .processes()
    .filter(({ name, role }) => role === 'node' && !unobserved[name])
    .map(({ name }) => name);
  if (!observed.includes(node)) {
    const reason = unobserved[node] ?? 'is not a machine of this cluster';
    const isHollow = cluster.processes().some(({ name, runtime }) => name === node && runtime === 'hollow');
    throw new UntraceablePodError(`pod ${request.pod} is on ${node}, which ${reason}`, { isHollow });
  }

  const objects = await abortable(readObjects(cluster), signal);
  const nodeIps = objects.nodes.filter(({ metadata }) => observed.includes(metadata.name ?? '')).flatMap(addressesOf);
  const filter: CaptureFilter = { port, podIp: pod.status?.podIP ?? '', nodeIps };

  /** Only a failure on the pod's own node ends the trace. */
  const onFailure = (name: string, error: unknown) => {
    if (name === node) throw new Error(`cannot capture on ${name}: ${messageOf(error)}`);
    unobserved[name] = `failed to capture (${messageOf(error)})`;
  };
  const onAll = (work: (name: string) => Promise<unknown>) => {
    const capturing = observed.filter((name) => !unobserved[name]);
    return Promise.all(capturing.map((name) => work(name).catch((error) => onFailure(name, error))));
  };

  const starts = new Map(observed.map((name) => [name, call(cluster, name, 'start', filter)]));
  try {
    await abortable(
      onAll((name) => starts.get(name) as Promise<unknown>),
      signal,
    );
    const outage = outageIn(cluster);
    const observe = async (extension?: number) => {
      const probe = await (extension
        ? call(cluster, node, 'extend', filter, extension)
        : call(cluster, node, 'probe', filter, pod.metadata.uid ?? '', target));
      signal.throwIfAborted();
      const nodes: Observations['nodes'] = {};
      await onAll(async (name) => {
        nodes[name] = await call(cluster, name, 'collect', filter);
      });
      const observations = { request, node, time: cluster.clock.now(), filter, probe, nodes, unobserved, outage };
      return { path: analyze(observations, target, objects), nodes };
    };
    return await awaitOutcome((extension) => abortable(observe(extension), signal), cluster.clock);
  } finally {
    const stops = [...starts].map(([name, start]) => start.finally(() => call(cluster, name, 'stop', filter)));
    await abortable(Promise.allSettled(stops), signal);
  }
}

async function call<Name extends keyof CaptureCalls>(
  cluster: TracedCluster,
  node: string,
  name: Name,
  ...args: Parameters<CaptureCalls[Name]>
) {
  const response = (await cluster.fetchNode?.(node, `/capture/${name}`, {
    method: 'POST',
    body: encodeValue(args),
  })) as Response;
  if (!response.ok) throw errorOf(await response.json());
  return decodeValue(await response.text()) as Awaited<ReturnType<CaptureCalls[Name]>>;
}

async function readPod(
  cluster: TracedCluster,
  { namespace, pod: name }: PathRequest,
  signal: AbortSignal,
): Promise<Pod> {
  const response = await cluster.fetch(apiPath`/api/v1/namespaces/${namespace}/pods/${name}`, { signal });
  if (!response.ok) throw new Error((await response.json()).message);
  const pod: Pod = await response.json();
  const { phase = 'Pending', podIP } = pod.status ?? {};
  if (pod.spec.hostNetwork) {
    throw new UntraceablePodError(`pod ${name} uses hostNetwork, so it has no network namespace of its own`, {
      advice: 'choose another pod',
    });
  }
  if (!podIP || phase === 'Succeeded' || phase === 'Failed') {
    throw new UntraceablePodError(`pod ${name} is ${phase} and has no network`, { advice: 'choose a running pod' });
  }
  return pod;
}

function unobservableNodes(cluster: TracedCluster): Record<string, string> {
  const reasons: Record<string, string> = Object.create(null);
  for (const { name, role, state, runtime } of cluster.processes()) {
    if (role !== 'node') continue;
    if (state !== 'running') reasons[name] = state === 'starting' ? 'is still starting' : 'is powered off';
    else if (runtime === 'docker') reasons[name] = 'is a Docker node, where packets cannot be captured';
    else if (runtime !== 'linux') reasons[name] = 'is a hollow node and sends no packets';
    else if (cluster.faults.troubles?.get(name)?.frozen) reasons[name] = 'is frozen';
  }
  return reasons;
}

const outageIn =
  (cluster: TracedCluster): Outage =>
  (from, to) => {
    // A cut with the end '*' separates the other end from every process.
    const isEnd = (end: string) => end === from || end === to || end === '*';
    const isCut = cluster.faults.cuts.some(({ a, b }) => isEnd(a) && isEnd(b));
    if (isCut) return 'its link is cut';
    const { state, runtime } = cluster.processes().find(({ name }) => name === to) ?? {};
    const isUp = state === 'running' && runtime !== 'hollow' && !cluster.faults.troubles?.get(to)?.frozen;
    return isUp ? undefined : 'it is not running';
  };

async function readObjects(cluster: TracedCluster): Promise<ClusterObjects> {
  const reader = createClusterReader({ fetch: (path) => cluster.fetch(path), now: cluster.clock.now() });
  const [pods, nodes, services, slices, policies] = await Promise.all([
    reader.list<Pod>('Pod'),
    reader.list<Node>('Node'),
    reader.list<Service>('Service'),
    reader.list<EndpointSlice>('EndpointSlice'),
    reader.list<NetworkPolicy>('NetworkPolicy'),
  ]);
  const [unread] = reader.unread ?? [];
  if (unread) throw new Error(`cannot list the objects of kind ${unread}`);
  return { pods, nodes, services, slices, policies, racks: cluster.config.racks ?? [] };
}
