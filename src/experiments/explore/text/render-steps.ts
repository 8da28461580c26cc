// A recorded run for a terminal: a line for each write, fault and log line.

import { pluralize } from '../../../base/lib/pluralize.ts';
import { isYours, type TraceEvent } from '../../../base/trace/event.ts';
import { describeIntents } from '../../../base/trace/intent-text.ts';
import type { Replay } from '../../assignments/protocol.ts';
import { isReplica } from '../../assignments/replica-names.ts';
import { fitLines, paint, type Screen } from '../../whatif/text/terminal-text.ts';

interface Step {
  /** Of the event that it is, or follows. */
  seq: number;
  actor: string;
  text: string;
  isFault?: boolean;
  /** The kind, for a write of a built-in controller or a node. */
  builtInKind?: string;
}

/** Of a longer run, the middle is left out. */
const shown = { first: 40, last: 80 };
/** More consecutive writes of the cluster's own components become one line. */
const maxBuiltInWrites = 3;
const minTextColumns = 20;
const unlistedKinds = ['Event', 'Lease'];
const writeVerbs = ['create', 'update', 'patch', 'delete', 'deletecollection'];

const isProgram = (user: string) => user.endsWith(':your-program');

const withNamespace = (kind: string, namespace: string | undefined) =>
  namespace && namespace !== 'default' ? `${namespace}/${kind}` : kind;

function writeText(verb: string, kind: string, name: string | undefined, subresource: string | undefined): string {
  return [verb, subresource && `${subresource} of`, name ? `${kind}/${name}` : kind].filter(Boolean).join(' ');
}

function stepsOf({ events, calls, log, replicas, violationSeq }: Replay): Step[] {
  const replicaOfSpan = new Map(events.filter((e) => isReplica(e.component)).map((e) => [e.spanId, e.component]));
  const actorOf = (component = '') => (replicas > 1 && component.replace(/^replica-/, 'replica ')) || 'program';

  function stepOf(event: TraceEvent): Omit<Step, 'seq'> | undefined {
    const line = calls[event.spanId]?.lines[0];
    const at = line ? ` (line ${line})` : '';
    const sender = actorOf(replicaOfSpan.get(event.parentSpanId ?? ''));
    const [intent] = event.intents ?? [];
    if (event.gate === 'process' && event.seq !== violationSeq && !event.detail?.read && !event.detail?.change) {
      const actor = isReplica(event.component) ? actorOf(event.component) : event.component;
      if (intent?.type === 'running') return { actor, text: 'starts' };
      // A fault's text has its line.
      const isFault = event.detail?.fault === true;
      return { actor, text: `${isFault ? 'FAULT: ' : ''}${describeIntents(event)}${isFault ? '' : at}`, isFault };
    }
    if (event.gate === 'request') {
      const { user, verb, objectRef, responseStatus, facts } = event.detail;
      if (!isProgram(user) || !writeVerbs.includes(verb) || responseStatus < 400 || !objectRef) return undefined;
      const kind = withNamespace(facts?.kind ?? objectRef.resource, objectRef.namespace);
      const write = writeText(verb, kind, objectRef.name, objectRef.subresource);
      return { actor: sender, text: `${write} fails with ${responseStatus}${at}` };
    }
    if (event.gate !== 'committed' || intent?.type !== 'write' || !event.subject) return undefined;
    const { kind, name, namespace = 'default' } = event.subject;
    if (unlistedKinds.includes(kind)) return undefined;
    const text = writeText(intent.verb, withNamespace(kind, namespace), name, intent.subresource);
    if (isProgram(event.detail.user)) return { actor: sender, text: text + at };
    return isYours(event) ? { actor: 'user', text } : { actor: 'cluster', text, builtInKind: kind };
  }

  const happened = events.flatMap((event) => {
    const step = stepOf(event);
    return step ? [{ ...step, seq: event.seq }] : [];
  });
  const printed = log.map(({ seq, replica, text }) => ({
    seq,
    actor: isReplica(replica) ? actorOf(replica) : replica,
    text: `logs: ${text}`,
  }));
  return [...happened, ...printed].sort((a, b) => a.seq - b.seq);
}

function foldBuiltInWrites(steps: readonly Step[]): Step[] {
  const groups: Step[][] = [];
  for (const step of steps) {
    const group = groups.at(-1);
    if (step.builtInKind && group?.[0]?.builtInKind) group.push(step);
    else groups.push([step]);
  }
  return groups.flatMap((group) => {
    if (group.length <= maxBuiltInWrites) return group;
    const kinds = new Set(group.map(({ builtInKind }) => builtInKind));
    return { ...group[0]!, text: `${group.length} writes: ${[...kinds].join(', ')}` };
  });
}

/** Ends with an empty line, for the report to follow. */
export function renderSteps(replay: Replay, screen: Screen): string {
  const steps = foldBuiltInWrites(stepsOf(replay));
  const timeOf = ({ seq }: Step) => (((replay.events[seq - 1]?.time ?? replay.start) - replay.start) / 1000).toFixed(3);
  const timeWidth = steps.reduce((width, step) => Math.max(width, timeOf(step).length), 0);
  const actorWidth = steps.reduce((width, { actor }) => Math.max(width, actor.length), 0);
  const lines = (step: Step) => {
    const head = `${timeOf(step).padStart(timeWidth)} s  ${step.actor.padEnd(actorWidth)}  `;
    return fitLines(step.text, Math.max(screen.columns - head.length, minTextColumns)).map(
      (text, i) => (i === 0 ? head : ' '.repeat(head.length)) + paint(text, step.isFault ? 'red' : undefined, screen),
    );
  };
  // Faults are always shown.
  const isShown = (step: Step, i: number) => step.isFault || i < shown.first || i >= steps.length - shown.last;
  const output: string[] = [];
  let omitted = 0;
  for (const [i, step] of steps.entries()) {
    if (!isShown(step, i)) {
      omitted++;
      continue;
    }
    if (omitted > 0) output.push(`... ${pluralize(omitted, 'more step')}`);
    omitted = 0;
    output.push(...lines(step));
  }
  return `${output.join('\n')}\n\n`;
}
