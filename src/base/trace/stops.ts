// Breakpoints: a running cluster pauses before a matching step. An omitted field matches everything.

import { isDecision } from './decisions.ts';
import type { UnplacedEvent } from './event.ts';
import { isNodeStatus } from './intents.ts';

export interface Stop {
  /** A prefix of the process name: "kube-scheduler", "node-1". */
  component?: string;
  kind?: string;
  /** A prefix of the object's name. */
  name?: string;
  /** Only where the API server is about to commit something. */
  writes?: boolean;
  /** An additional CEL condition, which the caller evaluates. */
  when?: string;
}

/** Whether a breakpoint matches this gate. Only decisions and writes can match. */
export function stopsAt({ component = '', kind, name = '', writes }: Stop, event: UnplacedEvent): boolean {
  const { gate, subject } = event;
  const isWrite = gate === 'write';
  if (writes && !isWrite) return false;
  const canStop = isWrite || isDecision(event) || gate === 'bind' || gate === 'runtime';
  if (!canStop) return false;

  // These are written constantly, so a breakpoint must name their kind.
  const isRoutine = subject?.kind === 'Lease' || subject?.kind === 'Event' || isNodeStatus(event);
  if (isWrite && isRoutine && !kind) return false;
  return (
    event.component.startsWith(component) &&
    (kind === undefined || subject?.kind.toLowerCase() === kind.toLowerCase()) &&
    (name === '' || subject?.name.startsWith(name) === true)
  );
}
