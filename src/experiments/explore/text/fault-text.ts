// The words for a fault. Each continues a sentence that starts with the program: "crashes after ...".

import type { Fault, FaultDetails, FaultKind, ObjectEvent, WriteTarget } from '../faults.ts';

export const faultNames: Record<FaultKind, string> = {
  crash: 'crashes',
  lost: 'lost responses',
  conflict: 'conflicts',
  error: 'failed requests',
  stale: 'stale caches',
  down: 'downtime during a change',
  skip: 'missed events',
  older: 'restarts onto an older view',
  early: 'early changes',
  replica: 'a second replica',
};

const unnamedChange = "the user's next change";
const nouns: Record<string, string> = { create: 'creation', delete: 'deletion', deletecollection: 'deletion' };

/** "its status update of Database/db (line 12)". A call outside the cluster has no object. */
function writeText({ verb, object, subresource }: WriteTarget, line: number | undefined): string {
  const action = [subresource, nouns[verb] ?? verb].filter(Boolean).join(' ');
  return `its ${action}${object && ` of ${object}`}${line ? ` (line ${line})` : ''}`;
}

const eventText = ({ type, object }: ObjectEvent) => `${type === 'update' ? 'an' : 'the'} ${type} of ${object}`;

/** Counts from 1. A change that the user makes twice also gets its number. */
export function changeText(changes: readonly string[], number: number): string | undefined {
  const change = changes[number - 1];
  if (change === undefined) return undefined;
  return changes.indexOf(change) === number - 1 ? `\`${change}\`` : `\`${change}\` (change ${number})`;
}

/** The number of the latest change that `faultText` names. */
export const lastChangeOf = ({ kind, change }: Fault): number =>
  ['down', 'early', 'skip'].includes(kind) ? change + 1 : change;

/** With `changes`, those that the user made in the run, it names them. */
export function faultText(
  fault: FaultDetails & { change: number; line?: number | undefined },
  changes?: readonly string[],
): string {
  const write = 'write' in fault && fault.write ? writeText(fault.write, fault.line) : undefined;
  const next = changes ? changeText(changes, fault.change + 1) : unnamedChange;
  const crash = write ? `crashes after ${write}` : 'crashes while idle';
  switch (fault.kind) {
    case 'crash':
      return crash;
    case 'down':
      if (!next) return crash;
      return write ? `${crash}, and is down during ${next}` : `is down during ${next}`;
    case 'lost':
      return `loses the response to ${write}`;
    case 'conflict':
      return `sends ${write} just after another client has changed the object`;
    case 'error':
      return `gets an error for ${write}`;
    case 'early': {
      const change = next ?? unnamedChange;
      return write ? `is overtaken by ${change} just before ${write}` : `is still behind when ${change} arrives`;
    }
    case 'replica':
      return `pauses before ${write} while a second replica takes over`;
    case 'stale':
      return `has a stale cache that lacks ${fault.event ? eventText(fault.event) : `the latest ${fault.watched} events`}`;
    case 'skip': {
      const from = fault.event ? eventText(fault.event) : 'a change';
      const until = next ? `after ${next}` : 'its watch expires';
      return `misses every ${fault.watched} event from ${from} until ${until}`;
    }
    case 'older': {
      const during = changes && changeText(changes, fault.during);
      return `restarts onto an older view, from before ${eventText(fault.event)}${during ? ` in ${during}` : ''}`;
    }
  }
}
