// Puts the evidence of a diagnosis into words, for the terminal, the inspector and the report.

import { pluralize } from '../base/lib/pluralize.ts';
import { splitKind } from '../base/lib/qualified-kind.ts';
import { shellQuote } from '../base/lib/shell-quote.ts';
import { type Explanation, formatDuration, namespaceFlag, type ObjectKey } from './explanation.ts';
import {
  type ChangeObservation,
  composeServiceKind,
  dockerContainerKind,
  type FieldObservation,
  type LogObservation,
  type Observation,
  type SocketsObservation,
} from './observation.ts';

export interface DescribedObservation {
  /** What was read, or the whole observation if it fits on a line. */
  title: string;
  /** Verbatim text, such as log lines. */
  lines: string[];
}

const maxValueLength = 200;
const maxValueLines = 8;

const nameOf = ({ kind, name }: ObjectKey) => `${splitKind(kind).kind} ${name}`;

const isMessage = ({ path }: FieldObservation) => path.startsWith('status.') && path.endsWith('.message');

function shortened(value: string): string {
  if (value.length > maxValueLength) return `${value.slice(0, maxValueLength)}…`;
  // Quotes make an empty value, a line break or surrounding white space visible.
  return value === '' || value !== value.trim() || value.includes('\n') ? JSON.stringify(value) : value;
}

function describeAge(time: number | undefined, now: number): string {
  return time === undefined ? '' : `, ${formatDuration(now - time)} ago`;
}

function describeLog(log: LogObservation): DescribedObservation {
  const { object, container, previous, duringRequest, omitted } = log;
  const isPod = object.kind !== dockerContainerKind;
  let title = nameOf(object);
  if (container && isPod) title += `, container ${container}`;
  if (previous) title += ' (previous instance)';
  const period = duringRequest ? ' during the request' : '';
  if (log.lines.length === 0) return { title: `${title} logged nothing${period}.`, lines: [] };

  const lines = log.lines.map(({ text }) => text);
  if (omitted) lines.push(`… and ${pluralize(omitted, 'other line')}`);
  return { title: `${title} logged${period}:`, lines };
}

function describeSockets({ object, sockets }: SocketsObservation): string {
  const addresses = sockets.map(({ protocol, address, port }) => {
    const host = address.includes(':') ? `[${address}]` : address;
    return `${protocol} ${host}:${port}`;
  });
  if (addresses.length === 0) return `${nameOf(object)} has no listening socket.`;
  return `${nameOf(object)} listens on ${[...new Set(addresses)].join(', ')}.`;
}

/** The lines that only one of two texts has. */
function changedLines(before: string, after: string): string[] {
  const [older, newer] = [new Set(before.split('\n')), new Set(after.split('\n'))];
  const removed = [...older].filter((line) => !newer.has(line)).map((line) => `- ${line}`);
  const added = [...newer].filter((line) => !older.has(line)).map((line) => `+ ${line}`);
  return [...removed.slice(0, maxValueLines), ...added.slice(0, maxValueLines)].map(shortened);
}

const isMultiline = (value = '') => value.trim().includes('\n');

function describeChange({ object, path, before, after, time }: ChangeObservation, now: number): DescribedObservation {
  const title = `${nameOf(object)} changed${describeAge(time, now)}: ${path}`;
  if (before === undefined && after === undefined) return { title, lines: [] };
  if (isMultiline(before) || isMultiline(after)) return { title, lines: changedLines(before ?? '', after ?? '') };
  const [from, to] = [before, after].map((value) => (value === undefined ? '(not set)' : shortened(value)));
  return { title: `${title}: ${from} → ${to}`, lines: [] };
}

/** @param now cluster ms */
export function describeObservation(observation: Observation, now: number): DescribedObservation {
  const oneLine = (title: string) => ({ title, lines: [] });
  switch (observation.type) {
    case 'log':
      return describeLog(observation);
    case 'change':
      return describeChange(observation, now);
    case 'sockets':
      return oneLine(describeSockets(observation));
    case 'field': {
      const { object, path, value, origin } = observation;
      const subject = `${nameOf(object)}, ${path}`;
      // An error names its cause last.
      if (value && isMessage(observation)) return oneLine(`${subject}: ${value.trim()}`);
      if (origin) return oneLine(`${subject}: ${value === undefined ? '' : `${shortened(value)}, `}from ${origin}`);
      return oneLine(value === undefined ? `${subject} is not set.` : `${subject}: ${shortened(value)}`);
    }
    case 'event': {
      const { object, reason, message, time, count = 1 } = observation;
      const repeats = count > 1 ? `, ${count} times` : '';
      return oneLine(`${nameOf(object)}, Event ${reason}${repeats}${describeAge(time, now)}: ${message.trim()}`);
    }
    case 'record': {
      const [first = '', ...lines] = observation.text.trimEnd().split('\n');
      return { title: observation.object ? `${nameOf(observation.object)}: ${first}` : first, lines };
    }
  }
}

function dockerCommandFor({ type }: Observation, container: string): string {
  if (type === 'log') return `docker logs ${container}`;
  // Few images have netstat, and Drydock has no `--network container:NAME`.
  if (type === 'sockets') return `docker exec ${container} cat /proc/net/tcp /proc/net/tcp6 /proc/net/udp`;
  return `docker inspect ${container}`;
}

/** Runs netstat in a pod, whatever its image contains. `pod` is its name and namespace as arguments. */
export const netstatCommand = (pod: string, options = '-lntu'): string =>
  `kubectl debug ${pod} --attach --profile=general --image=busybox -- netstat ${options}`;

function changeCommand({ revisions }: ChangeObservation, resource: string): string {
  // The API has only the new value, and the time of the edit.
  if (!revisions) return `kubectl get ${resource} -o yaml --show-managed-fields`;
  const templates = revisions.map((number) => `<(kubectl rollout history ${resource} --revision=${number} -o yaml)`);
  return `diff ${templates.join(' ')}`;
}

/** The command that shows an observation on a real cluster or Docker host, if there is one. */
export function commandFor(observation: Observation): string | undefined {
  if (observation.type === 'record') return observation.command;
  if ('isRemoved' in observation && observation.isRemoved) return undefined;
  const { kind, namespace } = observation.object;
  const name = shellQuote(observation.object.name);
  if (kind === dockerContainerKind) return dockerCommandFor(observation, name);
  if (kind === composeServiceKind) return 'docker compose config';

  const scope = namespace ? namespaceFlag(namespace) : '';
  const resource = shellQuote(`${kind.toLowerCase()}/${observation.object.name}`);
  switch (observation.type) {
    case 'log': {
      const container = observation.container ? ` -c ${shellQuote(observation.container)}` : '';
      return `kubectl logs ${name}${scope}${container}${observation.previous ? ' --previous' : ''}`;
    }
    case 'sockets':
      return netstatCommand(name + scope);
    case 'event':
      return `kubectl events --for ${resource}${scope}`;
    case 'change':
      return changeCommand(observation, resource + scope);
    case 'field':
      return `kubectl get ${resource}${scope} -o yaml`;
  }
}

const keyText = (key: ObjectKey | undefined) => key && `${splitKind(key.kind).kind} ${key.namespace} ${key.name}`;

/** Equal for two observations of the same thing. */
function identityOf(observation: Observation): string {
  const subject = `${observation.type} ${keyText(observation.object)}`;
  switch (observation.type) {
    case 'log':
      return `${subject} ${observation.container} ${Boolean(observation.previous)}`;
    case 'field':
    case 'change':
      return `${subject} ${observation.path}`;
    case 'event':
      return `${subject} ${observation.reason} ${observation.message}`;
    case 'record':
      return `${subject} ${observation.text}`;
    case 'sockets':
      return subject;
  }
}

/** The longer excerpt of a log, after the lines that only the other one has. */
function mergeLogs(a: LogObservation, b: LogObservation): LogObservation {
  const [shorter, longer] = a.lines.length > b.lines.length ? [b, a] : [a, b];
  const further = shorter.lines.filter(({ text }) => !longer.lines.some((line) => line.text === text));
  if (further.length === 0) return longer;
  const duringRequest = a.duringRequest && b.duringRequest;
  return { ...longer, duringRequest, lines: [...further, ...longer.lines] };
}

const comparedEnding = 60;

/** The kubelet and the scheduler write an error both to the status and, after another prefix, to an Event. */
function repeatsEvent(status: Observation, event: Observation): boolean {
  if (status.type !== 'field' || event.type !== 'event' || !status.value) return false;
  const isSameObject = keyText(status.object) === keyText(event.object);
  return isSameObject && isMessage(status) && event.message.endsWith(status.value.slice(-comparedEnding));
}

/** The distinct evidence of an explanation: that of its findings, in their order, and then the rest. */
export function evidenceOf({ findings = [], observations = [] }: Pick<Explanation, 'findings' | 'observations'>) {
  const relevant = findings.filter(({ relevance }) => relevance !== 'incidental');
  const incidental = findings.filter(({ relevance }) => relevance === 'incidental');
  const all = [
    ...relevant.flatMap(({ evidence }) => evidence),
    ...observations,
    ...incidental.flatMap(({ evidence }) => evidence),
  ];

  const distinct = new Map<string, Observation>();
  for (const observation of all) {
    const identity = identityOf(observation);
    const earlier = distinct.get(identity);
    if (!earlier) distinct.set(identity, observation);
    else if (earlier.type === 'log' && observation.type === 'log')
      distinct.set(identity, mergeLogs(earlier, observation));
  }
  const shown = [...distinct.values()];
  return shown.filter((each) => !shown.some((other) => repeatsEvent(each, other)));
}
