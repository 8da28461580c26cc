// The causes for which a probe or a postStart hook fails.

import { dockerNodes } from '../../../kubernetes/api/docker-nodes.ts';
import { defineCauses } from '../../causes/cause.ts';
import { code, joinSentences, sentence } from '../../explanation.ts';
import { type ClosedPortDetails, describeInstead } from '../network/port-causes.ts';

export type ProbeOutcome =
  | { type: 'timeout'; seconds: number }
  | { type: 'exit'; command: readonly string[]; output: string }
  | { type: 'refused'; address: string; port: number }
  | { type: 'status'; path: string; status: string }
  | { type: 'relayed'; path: string; port: number }
  | { type: 'other'; output: string };

export function describeOutcome(outcome: ProbeOutcome): string {
  switch (outcome.type) {
    case 'timeout':
      return `there is no response within its timeoutSeconds (${outcome.seconds}).`;
    case 'exit': {
      const result = outcome.output ? `: ${sentence(outcome.output)}` : ' and no output.';
      return `${code(outcome.command.join(' ').trim())} exits with an error${result}`;
    }
    case 'refused':
      return `the connection to ${outcome.address}:${outcome.port} was refused.`;
    case 'status':
      return `GET ${outcome.path} returns status ${outcome.status}; only 200 to 399 count as success.`;
    case 'relayed':
      return `the sidecar, which relays it, reports status 500: GET ${outcome.path} on port ${outcome.port} returned that status or no response.`;
    case 'other':
      return sentence(outcome.output || 'the kubelet recorded no output');
  }
}

/** A probe or hook. Its `outcome` is absent if it is not known, or if a cause states it. */
export interface FailedCheck {
  kind: 'liveness' | 'readiness' | 'startup' | 'postStart';
  outcome?: ProbeOutcome | undefined;
  /** That of a hook. */
  command?: readonly string[] | undefined;
}

/** "its liveness probe fails: GET / returns status 500." */
export function describeCheck({ kind, outcome, command }: FailedCheck): string {
  const quoted = command && !outcome ? `, ${code(command.join(' ').trim())},` : '';
  return `its ${kind} ${kind === 'postStart' ? 'hook' : 'probe'}${quoted} fails${outcome ? `: ${describeOutcome(outcome)}` : '.'}`;
}

/** `budget` is the seconds that a liveness or startup probe allows. */
type Timed = { budget: number | undefined };

const describeBudget = ({ budget }: Timed) =>
  budget ? `The probe gives the program at most ${budget} s to start.` : undefined;
const moreTime = 'If it starts slowly, allow more time with a startupProbe or failureThreshold.';

export const probeCauses = defineCauses({
  probeTimeoutTooShort: () => ({
    text: 'The check may work, but take longer than that.',
    advice: 'Raise timeoutSeconds, or make the check faster.',
  }),
  probePortNameUnknown: ({ name }: { name: string }) => ({
    text: `The probe uses the port named ${code(name)}, and the container has none of that name.`,
    advice: 'Name the port in `ports`, or use its number.',
  }),
  probeRedirected(cause: { path: string; port: string; target: string; isLoop: boolean; error: string }) {
    const { path, port, target, isLoop, error } = cause;
    return {
      text: `GET ${path} on port ${port} is redirected ${isLoop ? 'in a loop, last to' : 'to'} ${target}. The kubelet follows redirects to the same host, and that request fails: ${sentence(error)}`,
      advice: 'Exempt the path from the redirect, or probe one that responds directly.',
    };
  },
  probeSchemeWrong: () => ({
    text: 'The probe uses HTTPS, and the program responds with plain HTTP.',
    advice: 'Set scheme: HTTP, or make the program serve TLS on that port.',
  }),
  probeHostSet: ({ host, isNode }: { host: string; isNode: boolean }) => ({
    text: `The probe sets host ${code(host)}, and the kubelet connects from the node, ${isNode ? 'so that is the node and not the pod' : 'without cluster DNS'}.`,
    advice: "Remove `host`; it defaults to the pod's IP address.",
  }),
  handlerCommandMissing: ({ handler, command }: { handler: 'probe' | 'hook'; command: string }) => ({
    text: `The ${handler}'s command ${code(command)} was not found in the container.`,
    advice: `Use a program that the image has${handler === 'probe' ? ', or an httpGet or tcpSocket probe' : ''}.`,
  }),
  probeFileMissing: ({ file }: { file: string }) => ({
    text: `The probe needs ${code(file)}, which does not exist.`,
    advice: 'Probe the file that the program writes, or make the program create and keep this one.',
  }),
  probePathNeedsLogin: ({ path }: { path: string }) => ({
    text: `The program requires authentication for ${path}.`,
    advice: 'Probe a path that needs no authentication, or set httpHeaders.',
  }),
  probePathUnknown: ({ path }: { path: string }) => ({
    text: `The program serves nothing at the probe's path, ${path}.`,
    advice: 'Probe a path that the program serves, or add the route or file that is missing.',
  }),
  /** `listSockets` is set if no port is open at all. */
  probePortClosed(cause: Timed & { closed: ClosedPortDetails; listSockets: string | undefined }) {
    const { closed, budget, listSockets } = cause;
    const { text, advice } = describeInstead(closed);
    const target = closed.alternative ?? 'one that the program listens on';
    const either = `Set the probe's port to ${target}, or make the program listen on ${closed.port}.`;
    if (!listSockets) return { text: `The pod ${text}.`, advice: advice ?? either };
    return {
      text: joinSentences(`The pod ${text}.`, describeBudget(cause)),
      advice: { text: joinSentences(advice, budget ? moreTime : undefined), command: listSockets },
    };
  },
  probePortOpenNow: () => 'The port is open now.',
  probePortOpenedLate: (cause: Timed) => ({
    text: joinSentences('The program may have opened the port late, or closed it.', describeBudget(cause)),
    advice: moreTime,
  }),
  probePortUnseen: (cause: Timed & { listSockets: string }) => ({
    text: joinSentences(
      'The program may still have been starting, use another port or listen only on 127.0.0.1.',
      describeBudget(cause),
    ),
    advice: { text: 'List its sockets while it runs.', command: cause.listSockets },
  }),
  emulationAllowanceExceeded: ({ logs }: { logs: string }) => ({
    text: 'It kept computing for longer than Drydock allows for emulation. That is an endless loop, or a start that is too heavy for an emulated node.',
    advice: { text: `Check its log for progress. If the program is correct, run it on ${dockerNodes}.`, command: logs },
  }),
});
