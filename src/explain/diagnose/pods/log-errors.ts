// The rules for a logged error that only a pod has: RBAC, Services, the pod's other containers, its storage and timing.

import { elapsedSince } from '../../../base/lib/async/date-steps.ts';
import type { Container, Pod } from '../../../kubernetes/api/generated/types.ts';
import { type Cause, defineCauses, withoutAdvice } from '../../causes/cause.ts';
import { causeIn } from '../../causes/ranking.ts';
import { code, formatList } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import type { Rule } from '../../rules/rule.ts';
import { argvOf } from '../containers/command-line.ts';
import { destinationIn, hasWord } from '../containers/error-lines.ts';
import { matchOf, reports } from '../containers/log-patterns.ts';
import { mountOver } from '../containers/mounts.ts';
import { defectOf } from '../containers/variables.ts';
import type { ContainerView, LoggedError } from '../containers/view.ts';
import { shownBy } from '../containers/wording.ts';
import { forbiddenIn } from '../denial.ts';
import { floatValue } from '../helm/values.ts';
import { peersOf } from '../network/dial.ts';
import { lookupFault, unqualifiedName } from '../network/dns.ts';
import { listSocketsCommand } from '../network/listeners.ts';
import { lockHolder } from '../storage/contention.ts';
import { misplacedVolume } from '../storage/data-placement.ts';
import { delayCauses } from './delay-causes.ts';
import { periodBefore } from './slowness.ts';
import { clientDelay, delayDuring } from './timeouts.ts';

const parseError = /invalid|pars|convert|NumberFormat|bad |port|listen/i;
const nslookupAnswer = /^Name:\s+(?<name>\S+\.cluster\.local)/;
const tokenDirectory = '/var/run/secrets/kubernetes.io/serviceaccount';

/** An older timeout of a program that still runs is no longer a problem. */
const recentTimeoutMs = 120_000;
const defaultWorkerTimeoutSeconds = 30;
const timeoutOption = /(?:^| )(?:-t ?|--timeout[ =])(?<seconds>\d+)/;
const maxInspectedPeers = 2;

export interface PodError extends LoggedError {
  pod: Pod;
  view: ContainerView;
  /** What the rules for any container found. */
  found: readonly Cause[];
}

const podErrorCauses = defineCauses({
  tokenNotMounted: () => ({
    text: 'No ServiceAccount token is mounted in the container.',
    advice: 'Enable automountServiceAccountToken on the pod or its ServiceAccount.',
  }),
  nslookupTriesSearchDomains: ({ name }: { name: string }) => ({
    text: `The name resolves, as ${name}. But BusyBox's nslookup also tries the other search domains, and exits with 1 because those fail.`,
    advice: `Look up the full name, ${name}, or use busybox:1.28.`,
  }),
  portTakenOnNode: ({ command }: { command: string }) => ({
    text: 'With hostNetwork it shares the ports of its node, where another process has that one.',
    advice: { text: 'Use another port, or remove hostNetwork.', command },
  }),
  portTakenInPod: ({ siblings, command }: { siblings: string[]; command: string }) => ({
    text: `That port is already in use in its pod, where it shares all ports with ${formatList(siblings.map(code))}.`,
    advice: { text: 'Configure one program to use another port; containerPort alone does not change it.', command },
  }),
});

export const apiAccess: Rule<PodError> = async (reader, { pod, view, line }) => {
  const forbidden = await forbiddenIn(reader, line);
  if (forbidden) return forbidden;
  const isMounted = mountOver(view.spec.volumeMounts, `${tokenDirectory}/token`);
  if (!line.includes('/kubernetes.io/serviceaccount') || isMounted) return undefined;
  const setting = field(pod, 'spec.automountServiceAccountToken', pod.spec.automountServiceAccountToken);
  return podErrorCauses.tokenNotMounted(locatedAt(setting));
};

/** The error quotes a value that Kubernetes or Helm produced: a Service's URL in place of a port, or a float. */
export const misreadValue: Rule<PodError> = async (reader, { pod, view, line }) => {
  if (!/tcp:\/\/|\de\+\d/.test(line)) return undefined;
  const variables = await view.variables();
  for (const variable of variables.filter(({ value }) => value && hasWord(line, value))) {
    if (variable.from === 'Service' && parseError.test(line)) return defectOf(view, variable, variables);
    const float = await floatValue(reader, pod, variable.value ?? '');
    if (float) return { ...float, relevance: undefined };
  }
  return undefined;
};

export const searchDomains: Rule<PodError> = async (reader, { pod, view, line, lines, logged, found, ...match }) => {
  if (match.type === 'unresolvedByNginx')
    return found.length === 0 ? unqualifiedName(reader, pod, match.name) : undefined;
  if (!reports(line, 'nslookupMiss')) return undefined;

  // nslookup reports each search domain it tries, even if a later one resolves. The longest is closest to the query.
  if (!lines.some((each) => each.startsWith('Name:'))) {
    const tried = lines.flatMap((each) => matchOf(each, 'nslookupMiss')?.name ?? []);
    const longest = tried.reduce((a, b) => (b.length > a.length ? b : a));
    return lookupFault(reader, pod, longest.replace(`.${pod.metadata.namespace}.svc.cluster.local`, ''));
  }
  const name = lines.map((each) => nslookupAnswer.exec(each)?.groups?.name).findLast(Boolean);
  if (!name || !looksUpShortName(view.spec, name)) return undefined;
  return podErrorCauses.nslookupTriesSearchDomains({ evidence: [logged], name });
};

function looksUpShortName(spec: Container, fullName: string): boolean {
  const command = argvOf(spec).join(' ');
  return command.includes('nslookup') && !command.includes(fullName) && command.includes(fullName.split('.')[0]!);
}

export const slowPeer: Rule<PodError> = async (reader, { pod, line, time = reader.now, found }) => {
  if (!reports(line, 'timeout') || causeIn({ findings: found })) return undefined;
  const peers = await peersOf(reader, pod, destinationIn(line)?.address);
  const delay = await clientDelay(reader, peers, pod, periodBefore(time, line), line);
  return delay && { ...delay, resolved: elapsedSince(time, reader.instant) > recentTimeoutMs };
};

export const slowWorker: Rule<PodError> = async (reader, { pod, view, type, time = reader.now, logged }) => {
  if (type !== 'workerTimeout') return undefined;
  const argv = (await view.inspect())?.argv ?? [];
  const options = [...argv, view.spec.env?.find(({ name }) => name === 'GUNICORN_CMD_ARGS')?.value].join(' ');
  const seconds = Number(timeoutOption.exec(options)?.groups?.seconds) || undefined;
  const from = time - (seconds ?? defaultWorkerTimeoutSeconds) * 1000;
  const delay = await delayDuring(reader, pod, { from, to: time });
  // A transient delay states only what was measured in the worker's last seconds.
  const measured = delay?.basis === 'observed' || delay?.transient ? delay : undefined;
  return delayCauses.gunicornWorkerTimedOut({
    ...shownBy(view, logged),
    seconds,
    because: !measured || measured.transient || measured.obstacle ? measured : withoutAdvice(measured),
    resolved: elapsedSince(time, reader.instant) > recentTimeoutMs,
  });
};

export const portConflict: Rule<PodError> = (_, { pod, view, line }) => {
  if (!reports(line, 'addressInUse')) return undefined;
  const command = listSocketsCommand(pod);
  if (pod.spec.hostNetwork)
    return podErrorCauses.portTakenOnNode({ ...locatedAt(field(pod, 'spec.hostNetwork', true)), command });
  const siblings = pod.spec.containers.map(({ name }) => name).filter((name) => name !== view.spec.name);
  const names = field(pod, 'spec.containers[*].name', [view.spec.name, ...siblings].join(', '));
  return siblings[0] ? podErrorCauses.portTakenInPod({ ...locatedAt(names), siblings, command }) : undefined;
};

export const storageError: Rule<PodError> = async (reader, { pod, view, line }) => {
  if (!reports(line, 'noTable')) return lockHolder(reader, pod, view.spec, line);
  const peers = await peersOf(reader, pod);
  return misplacedVolume(reader, [pod, ...peers.slice(0, maxInspectedPeers)]);
};
