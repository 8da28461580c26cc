// Compares a port that something connects to with the sockets that a pod really listens on.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { isStartingSlowly } from '../../../kubernetes/api/slow-start.ts';
import type { SocketAddress } from '../../../kubernetes/cri/inspection.ts';
import type { Cause } from '../../causes/cause.ts';
import { argsOf, type ClusterReader, keyOf } from '../../cluster-reader.ts';
import { listening } from '../../observation.ts';
import { netstatCommand } from '../../observation-text.ts';
import { ageAfterSlowStart } from '../pods/slowness.ts';
import { isMeshPort, proxyTypeOf } from './mesh.ts';
import { createdAt } from './observations.ts';
import {
  bindFlag,
  type ClosedPortDetails,
  type Instead,
  isClientSocket,
  isLoopback,
  portCauses,
  startupMs,
} from './port-causes.ts';

export { isLoopback, startupMs };

export const portsOf = (pod: Pod) =>
  [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].flatMap(({ ports }) => ports ?? []);

/** The containerPorts, without those of a mesh proxy. */
export const declaredPorts = (pod: Pod): number[] =>
  portsOf(pod)
    .map(({ containerPort }) => containerPort)
    .filter((port) => !isMeshPort(pod, port));

export const listSocketsCommand = (pod: Pod): string => netstatCommand(argsOf(pod));

export interface ClosedPort {
  state: 'closed';
  /** The one cause for a closed port, whoever connects to it. */
  cause: Cause & ClosedPortDetails;
  /** The program may still be starting. */
  starting: boolean;
}

export const crashedContainer = ({ status }: Pod): string | undefined =>
  status?.containerStatuses?.find(({ lastState }) => /^(?:OOMKilled|Error)$/.test(lastState?.terminated?.reason ?? ''))
    ?.name;

/** Whether a pod is starting slowly and does not serve yet. Without probes, it is Ready long before it listens. */
export async function isWarmingUp(reader: ClusterReader, pod: Pod): Promise<boolean> {
  if (!isStartingSlowly(pod)) return false;
  if (!isReady(pod)) return true;
  // A program that crashes while it starts is always starting slowly, and the crash is what needs explaining.
  if (crashedContainer(pod)) return false;
  const listeners = (await reader.inspect(pod))?.listeners;
  if (!listeners) return false;
  return !listeners.some((each) => isServerSocket(pod, each));
}

const isServerSocket = (pod: Pod, socket: SocketAddress) => !isClientSocket(socket) && !isMeshPort(pod, socket.port);

/**
 * Whether the pod accepts connections to a port of its IP address. `orAtStop`: while it has no sockets, go by those
 * that it had when it was last stopped.
 */
export async function checkPort(
  reader: ClusterReader,
  pod: Pod,
  port: number,
  protocol = 'TCP',
  orAtStop = false,
): Promise<ClosedPort | { state: 'open' } | { state: 'unknown' }> {
  const { listeners: current, listenersAtStop, containers = [], time = 0 } = (await reader.inspect(pod)) ?? {};
  const hasOwnSocket = current?.some((each) => !isMeshPort(pod, each.port));
  const listeners = orAtStop && !hasOwnSocket ? (listenersAtStop ?? current) : current;
  if (!listeners || protocol === 'SCTP') return { state: 'unknown' };
  const onPort = listeners.filter((each) => each.port === port && each.protocol === protocol);
  if (onPort.some(({ address }) => !isLoopback(address))) return { state: 'open' };

  const closed = (instead: Instead, starting = false, alternative?: number): ClosedPort => {
    const crashed = crashedContainer(pod);
    const cause = portCauses.portClosed({
      object: { ...keyOf(pod), kind: 'Pod' },
      instance: `${port}/${protocol}`,
      evidence: [listening(pod, listeners)],
      since: createdAt(pod),
      transient: instead.is === 'slow' && !crashed,
      port,
      protocol,
      instead,
      alternative,
      starting,
      crashed,
    });
    return { state: 'closed', cause, starting };
  };
  if (onPort[0]) {
    const argv = containers.flatMap((each) => each.argv);
    return closed({ is: 'loopback', socket: onPort[0], flag: bindFlag(argv) });
  }
  if (proxyTypeOf(pod) === 'router') return closed({ is: 'gateway' });

  const sockets = listeners.filter((each) => isServerSocket(pod, each));
  const hasSiblings = pod.spec.containers.length > 1;
  // `orAtStop` is for a failed probe, which is reported only if emulation does not explain it.
  if (!orAtStop && isStartingSlowly(pod) && (sockets.length === 0 || hasSiblings)) return closed({ is: 'slow' }, true);

  const recentlyStarted = (pod.status?.containerStatuses ?? []).some(
    ({ state }) => ageAfterSlowStart(pod, state?.running?.startedAt, { ...reader.instant, date: time }) < startupMs,
  );
  if (sockets.length === 0) {
    return closed((current && throttling(pod, containers)) || idleness(pod, containers, !current), recentlyStarted);
  }
  const reachable = sockets.filter((each) => each.protocol === protocol && !isLoopback(each.address));
  const [other, second] = new Set(reachable.map((each) => each.port));
  const isDeclared = portsOf(pod).some(({ containerPort }) => containerPort === port);
  const hasOtherProtocol = sockets.some((each) => each.port === port);
  const alternative = second || hasOtherProtocol ? undefined : other;
  return closed({ is: 'elsewhere', sockets, isDeclared }, recentlyStarted && hasSiblings, alternative);
}

/** Undefined unless the port is known to be closed. */
export async function portFault(...args: Parameters<typeof checkPort>) {
  const result = await checkPort(...args);
  return result.state === 'closed' ? result.cause : undefined;
}

type Containers = NonNullable<Awaited<ReturnType<ClusterReader['inspect']>>>['containers'];

/** Five seconds of CFS periods. At a low limit, even a program that only sleeps is throttled while it is loaded. */
const minThrottledPeriods = 50;

function throttling(pod: Pod, containers: Containers): Instead | undefined {
  for (const { name, cpuPeriods } of containers) {
    const { total = 0, throttled = 0 } = cpuPeriods ?? {};
    const limit = pod.spec.containers.find((each) => each.name === name)?.resources?.limits?.cpu;
    if (limit && throttled >= minThrottledPeriods && throttled > total / 2) {
      return { is: 'throttled', container: name, limit: String(limit), percent: Math.round((100 * throttled) / total) };
    }
  }
  return undefined;
}

const bareShell = /^(?:\/\w+\/)?(?:ba)?sh$/;

/** A container's command may explain why nothing listens. */
function idleness(pod: Pod, containers: Containers, wasStopped: boolean): Instead {
  const replaced = containers.find(({ name, argv, imageArgv }) => {
    const image = imageArgv.join(' ');
    return (
      pod.spec.containers.some((each) => each.name === name) &&
      image &&
      !bareShell.test(image) &&
      argv.join(' ') !== image
    );
  });
  return { is: 'idle', wasStopped, hasSidecar: Boolean(proxyTypeOf(pod)), replaced: replaced?.imageArgv.join(' ') };
}
