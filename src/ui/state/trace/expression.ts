// Compiles the conditions of breakpoints, which are CEL expressions over a trace event.
//
// This module loads only once a breakpoint has a condition. A condition that fails on a missing field does not match.

import { type Compiled, CompileError, compile, environmentOf } from '../../../api/cel/index.ts';
import { dynType, stringType } from '../../../api/cel/types.ts';
import { fromJson } from '../../../api/cel/values.ts';
import type { UnplacedEvent } from '../../../trace/event.ts';
import { withWill } from '../../../trace/legacy-will.ts';

const environment = environmentOf([
  ['component', stringType],
  ['gate', stringType],
  ['object', dynType],
  ['saw', dynType],
  ['intents', dynType],
  ['will', stringType],
]);

/** Compiles a predicate on events. Throws if the expression is invalid or not boolean. */
export function compileCondition(text: string): (event: UnplacedEvent) => boolean {
  const { type, run } = compileExpression(text);
  if (type.kind !== 'bool' && type.kind !== 'dyn') throw new Error('the expression must evaluate to true or false');
  return (event) => {
    const { component, gate, subject = {}, saw = {}, intents = [], will = '' } = withWill(event);
    const facts: Record<string, unknown> = { component, gate, object: subject, saw, intents, will };
    return run((name) => fromJson(facts[name])).value === true;
  };
}

/** Compiles with single-line errors that omit the source excerpt. */
function compileExpression(text: string): Compiled {
  try {
    return compile(text, environment);
  } catch (error) {
    if (!(error instanceof CompileError)) throw error;
    const messages = error.issues.map(({ message }) => message);
    throw new Error(messages.join('; '));
  }
}
