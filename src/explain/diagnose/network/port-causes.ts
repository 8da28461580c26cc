// The causes for which a connection finds no server at its address and port.

import { shellQuote } from '../../../base/lib/shell-quote.ts';
import type { SocketAddress } from '../../../kubernetes/cri/inspection.ts';
import { defineCauses, type Words } from '../../causes/cause.ts';
import { code, formatDuration, formatList, joinSentences, namespaceFlag, type ObjectKey } from '../../explanation.ts';
import { dockerContainerKind } from '../../observation.ts';
import { netstatCommand } from '../../observation-text.ts';
import { startingSlowly } from '../pods/slowness.ts';
import { argsAt } from './observations.ts';

/** How long a program may take to open its first socket. */
export const startupMs = 30_000;

export const isLoopback = (host: string): boolean => /^(?:127\.[\d.]+|\[?::1\]?|localhost)$/.test(host);

const firstEphemeralPort = 32_768;

/** An unconnected UDP socket on an ephemeral port is usually a client's. */
export const isClientSocket = ({ protocol, port }: SocketAddress) => protocol !== 'TCP' && port >= firstEphemeralPort;

/** The flag that sets the listen address, for servers that listen on loopback by default. */
export function bindFlag(argv: readonly string[]): '--bind' | '--host' | undefined {
  const command = argv.join(' ');
  if (/\bgunicorn\b/.test(command)) return '--bind';
  return /\b(?:uvicorn|flask|vite)\b/.test(command) ? '--host' : undefined;
}

type BindFlag = ReturnType<typeof bindFlag>;

const withFlag = (flag: BindFlag, port: number) =>
  flag ? `, with ${flag} 0.0.0.0${flag === '--bind' ? `:${port}` : ''}` : '';

/** What a pod has instead of a listener on a port. `wasStopped`: that was seen when it was stopped. */
export type Instead =
  | { is: 'loopback'; socket: SocketAddress; flag: BindFlag }
  | { is: 'gateway' | 'slow' | 'starting' }
  | { is: 'throttled'; container: string; limit: string; percent: number }
  | { is: 'idle'; wasStopped: boolean; hasSidecar: boolean; replaced?: string | undefined }
  | { is: 'elsewhere'; sockets: SocketAddress[]; isDeclared: boolean };

export interface ClosedPortDetails {
  /** The pod, or a container outside Kubernetes. */
  object: ObjectKey;
  port: number;
  protocol: string;
  instead: Instead;
  /** The only other open port, if the number is what is wrong. */
  alternative?: number | undefined;
  /** The program may still be starting. */
  starting?: boolean | undefined;
  /** The container that was restarted after a crash. */
  crashed?: string | undefined;
  /** The port that forwards to it, if the cause is about a Service. */
  servicePort?: number | undefined;
  /** The port of a Service to correct, if it shares its number with another and so no `edit` can address it. */
  sharedPort?: { service: ObjectKey; index: number } | undefined;
}

function describeSocket({ protocol, address, port }: SocketAddress): string {
  if (!isLoopback(address)) return `${protocol} ${port}`;
  return `${protocol} ${address.includes(':') ? `[${address}]` : address}:${port}`;
}

const nounOf = ({ kind }: ObjectKey) => (kind === dockerContainerKind ? 'container' : 'pod');

/** `text` follows the pod's name. There is advice only if the fix is in the pod, and not in the port number. */
export function describeInstead({ object, instead, port, protocol }: ClosedPortDetails): {
  text: string;
  advice?: string;
} {
  switch (instead.is) {
    case 'loopback':
      return {
        text: `listens on ${describeSocket(instead.socket)}, a loopback address that is reachable only from inside the ${nounOf(object)}`,
        advice: `Configure the program to listen on 0.0.0.0${withFlag(instead.flag, port)}.`,
      };
    case 'gateway':
      return {
        text: `has no listener on port ${port}`,
        advice: 'A gateway opens only the ports that its Gateways and their routes configure.',
      };
    case 'slow':
      return {
        text: `${startingSlowly}, and does not listen on ${protocol} ${port} yet`,
        advice: 'Wait until it listens.',
      };
    case 'starting':
      return {
        text: `may still be starting, and does not listen on ${protocol} ${port} yet`,
        advice: 'Wait, and try again.',
      };
    case 'throttled':
      return {
        text: `has no listening socket, and its container ${code(instead.container)} was throttled at its CPU limit of ${instead.limit} in ${instead.percent}% of the periods in which it ran`,
        advice: 'If the program is still starting, raise or remove resources.limits.cpu.',
      };
    case 'idle': {
      const { wasStopped, hasSidecar, replaced } = instead;
      let text = wasStopped ? 'had no listening socket when it was stopped' : 'has no listening socket';
      if (hasSidecar) text += " other than its sidecar's";
      if (replaced) text += ` (its command and args replace the image's ${code(replaced)})`;
      const seeLog = nounOf(object) === 'pod' ? '' : ' To see its output, run:';
      return { text, advice: `Check that the container starts a server.${seeLog}` };
    }
    case 'elsewhere': {
      const sockets = formatList([...new Set(instead.sockets.map(describeSocket))]);
      const text = `listens on ${sockets}, not on ${protocol} ${port}`;
      const other = instead.sockets.find((each) => each.port === port);
      if (other) return { text, advice: `Use the protocol ${other.protocol}.` };
      const hint = instead.isDeclared ? ' (containerPort does not change the port that a program opens)' : '';
      return { text: text + hint };
    }
  }
}

function portCommand({ object, instead, sharedPort, alternative }: ClosedPortDetails): string | undefined {
  if (object.kind === dockerContainerKind) {
    return instead.is === 'slow' || instead.is === 'idle' ? `docker logs ${shellQuote(object.name)}` : undefined;
  }
  if (!sharedPort) return netstatCommand(argsAt(object));
  const patch = [{ op: 'replace', path: `/spec/ports/${sharedPort.index}/targetPort`, value: alternative }];
  return `kubectl patch service ${argsAt(sharedPort.service)} --type=json -p '${JSON.stringify(patch)}'`;
}

function portClosed(cause: ClosedPortDetails & { edit?: unknown }): Words | string {
  const { object, port, instead, alternative, crashed, servicePort } = cause;
  const { text, advice } = describeInstead(cause);
  const lead = servicePort
    ? `It forwards port ${servicePort} to targetPort ${port}, but the pod`
    : `The ${nounOf(object)}`;
  const closed = `${lead} ${object.name} ${text}`;
  if (cause.starting && crashed) {
    const command = `kubectl logs ${argsAt(object)} -c ${crashed} --previous`;
    return {
      text: `${closed}. It was restarted after a crash.`,
      advice: { text: 'Read the log of the crash.', command },
    };
  }
  if (cause.starting && servicePort) {
    return instead.is === 'slow' ? `${closed}.` : `${closed}. It started less than ${startupMs / 1000} s ago.`;
  }

  const command = portCommand(cause);
  const renumber = servicePort
    ? `Set targetPort to ${alternative ?? 'a port that the program listens on'}`
    : `Use the program's own port${alternative ? `, ${alternative}` : ''}`;
  return {
    text: `${closed}${servicePort ? ', so connections are refused' : ''}.`,
    advice: {
      text: advice ?? `${renumber}, or make the program listen on ${port}.`,
      ...(!cause.edit && command && { command }),
      ...(!advice && !servicePort && { outsidePod: true }),
    },
  };
}

const isOwnPod = (address: string) => `${code(address)} is the pod itself, not its node or another pod.`;

export const portCauses = defineCauses({
  portClosed,
  dialledBlockedAddress: ({ value, ageMs }: { value: string; ageMs: number }) =>
    `It dialled ${value} ${formatDuration(ageMs)} ago.`,
  addressUnassigned: ({ value }: { value: string }) => ({
    text: `No pod or Service has the IP address ${value}.`,
    advice: {
      text: 'IP addresses change; connect to the name of a Service.',
      command: 'kubectl get pods,services -A -o wide',
    },
  }),
  addressOutsideCluster: ({ value }: { value: string }) => ({
    text: `${value} is outside the cluster, and this cluster has no internet access.`,
    advice: 'Run what the program needs inside the cluster.',
  }),
  loopbackBeforeMainContainers: ({ address }: { address: string }) => ({
    text: `${isOwnPod(address)} Its main containers start only after its init containers have finished.`,
    advice: 'Run the server as a sidecar or behind a Service.',
  }),
  siblingDoesNotListen: ({
    object,
    port,
    container,
  }: {
    object: ObjectKey;
    port?: number | undefined;
    container: string;
  }) => ({
    text: `No container of the pod listens on port ${port}, although the container ${code(container)} declares it.`,
    advice: {
      text: 'Wait until that container listens, or use the port that it really opens.',
      command: `kubectl logs ${argsAt(object)} -c ${container} --tail=20`,
    },
  }),
  /** `open` is undefined if the sockets are not known. `services` have the port. */
  loopbackIsOwnPod(cause: {
    object: ObjectKey;
    address: string;
    port?: number | undefined;
    open: number[] | undefined;
    services: string[];
  }) {
    const { open, services } = cause;
    const ports = open?.length ? `only on TCP ${formatList(open.map(String))}` : 'on no TCP port';
    const names = formatList(services.map(code));
    const have = services.length === 1 ? `The Service ${names} has` : `The Services ${names} have`;
    const toOwnPort = open?.length ? 'If the server is in this pod, use the port that it listens on. ' : '';
    return {
      text: joinSentences(
        isOwnPod(cause.address),
        open && `The pod listens ${ports}.`,
        names && `${have} port ${cause.port}.`,
      ),
      advice: {
        text: `${toOwnPort}To reach another pod, use the name of its Service.`,
        command: `kubectl get services${namespaceFlag(cause.object.namespace)}`,
      },
    };
  },
});
