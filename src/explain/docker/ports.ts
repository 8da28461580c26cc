// Compares the port that a connection was sent to with the container's state and sockets. curl's hints use it too, so
// it reads no logs.

import { elapsedSince, type Instant } from '../../base/lib/async/date-steps.ts';
import type { SocketAddress } from '../../kubernetes/cri/inspection.ts';
import { type Activity, type ContainerRecord, commandOf } from '../../nodes/dockerd/api.ts';
import type { Cause } from '../causes/cause.ts';
import { bindFlag, type Instead, isClientSocket, isLoopback, portCauses } from '../diagnose/network/port-causes.ts';
import { listening, locatedAt } from '../observation.ts';
import { dockerCauses } from './container-causes.ts';
import { containerKey, inspected, programFields, stateField } from './records.ts';

/** For this long, a container that does not listen is more likely to be starting than misconfigured. */
const newContainerMs = 10_000;
const embeddedDns = '127.0.0.11';

const tcpServers = ({ listeners }: Activity) => listeners.filter(({ protocol }) => protocol === 'TCP');

/** The TCP ports that accept connections from outside the container. */
export function openPorts(activity: Activity | undefined): number[] {
  const reachable = activity ? tcpServers(activity).filter(({ address }) => !isLoopback(address)) : [];
  return [...new Set(reachable.map(({ port }) => port))];
}

export const listensOn = (activity: Activity | undefined, port: number): boolean =>
  activity !== undefined && tcpServers(activity).some((each) => each.port === port);

/** Without the socket of the daemon's DNS server. */
function ownSockets({ listeners }: Activity): SocketAddress[] {
  const isResolver = ({ protocol, address, port }: SocketAddress) =>
    address === embeddedDns || (protocol === 'UDP' && port === 53);
  return listeners.filter((each) => !isResolver(each));
}

export const socketsOf = (container: ContainerRecord, activity: Activity) =>
  listening(containerKey(container), ownSockets(activity));

function downState({ status, restarting, wasStopped, removedAt }: ContainerRecord) {
  if (removedAt) return 'removed';
  if (restarting) return 'restarting';
  if (status.state === 'created') return 'created';
  return wasStopped ? 'stopped' : 'exited';
}

/** `host`: the name by which it was looked up. */
export const notRunning = (container: ContainerRecord, host?: string): Cause =>
  dockerCauses.containerDown({ ...locatedAt(stateField(container)), state: downState(container), host });

function insteadOf(container: ContainerRecord, activity: Activity, port: number, now: Instant): Instead {
  const { slowSince, startedAt } = container.status;
  const sockets = ownSockets(activity).filter((each) => !isClientSocket(each));
  const socket = tcpServers(activity).find((each) => each.port === port);
  if (socket) return { is: 'loopback', socket, flag: bindFlag(commandOf(container)) };
  if (slowSince !== undefined) return { is: 'slow' };
  const isNew = activity.isBusy || elapsedSince(startedAt, now) < newContainerMs;
  if (isNew && openPorts(activity).length === 0) return { is: 'starting' };
  if (sockets.length > 0) return { is: 'elsewhere', sockets, isDeclared: false };
  return { is: 'idle', wasStopped: false, hasSidecar: false };
}

/**
 * Why a running container refuses connections to a port; undefined if it accepts them. The cause is `transient` if the
 * program may still be starting, and 'onPath' if it is not known why nothing listens.
 */
export function closedPort(
  container: ContainerRecord,
  activity: Activity,
  port: number,
  now: Instant,
): Cause | undefined {
  const open = openPorts(activity);
  if (open.includes(port)) return undefined;
  const sockets = socketsOf(container, activity);
  const instead = insteadOf(container, activity, port, now);
  const transient = instead.is === 'slow' || instead.is === 'starting';
  const { previousExit, restartCount } = container;
  if (transient && previousExit) {
    const place = locatedAt(inspected(container, 'RestartCount', restartCount), sockets);
    return dockerCauses.serverRestarted({ ...place, exitCode: previousExit.exitCode, transient });
  }
  return portCauses.portClosed({
    object: containerKey(container),
    instance: `${port}/TCP`,
    evidence: instead.is === 'elsewhere' ? [sockets, ...programFields(container)] : [sockets],
    relevance: instead.is === 'idle' ? 'onPath' : undefined,
    transient,
    port,
    protocol: 'TCP',
    instead,
    alternative: open.length === 1 ? open[0] : undefined,
  });
}
