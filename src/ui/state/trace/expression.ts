// Compiles the conditions of breakpoints, which are CEL expressions over a trace event.
//
// This module loads only once a breakpoint has a condition. A condition that fails on a missing field does not match.

import type { UnplacedEvent } from '../../../base/trace/event.ts';
import { type Compiled, CompileError, compile, environmentOf } from '../../../kubernetes/api/cel/index.ts';
import { fromJson } from '../../../kubernetes/api/cel/json.ts';
import { dynType, stringType } from '../../../kubernetes/api/cel/types.ts';

const environment = environmentOf([
  ['component', stringType],
  ['gate', stringType],
  ['object', dynType],
  ['saw', dynType],
  ['intents', dynType],
]);

/** Outside string literals, and not as a field. */
const namesWill = /^([^"']|"[^"]*"|'[^']*')*(?<![\w.])will\b/;
const willHint = 'Test intents instead, as in intents.exists(i, i.type == "deletePods")';

/** By a verb of the sentence `will`: a pattern for the types of the intents that it described. */
const typesByVerb: Readonly<Record<string, string>> = {
  create: '^[cC]reate|installAddon',
  delete: '^delete|collect|evict|removeAddon',
  scale: '^scale',
  bind: '^bind',
};

/** Releases up to 0.7 stored conditions on `will`. This converts searches for a verb, and leaves others to the user. */
export function convertCondition(stored: string): string {
  return stored.replace(/(?<![\w.])will\.contains\(["'](create|delete|scale|bind)["']\)/g, (_, verb: string) => {
    const isAction = `i.type.matches("${typesByVerb[verb]}")`;
    const isWrite = `has(i.verb) && i.verb == "${verb}"`;
    const isProgramsText = `has(i.text) && i.text.contains("${verb}")`;
    return `intents.exists(i, ${isAction} || ${isWrite} || ${isProgramsText})`;
  });
}

/** Compiles a predicate on events. Throws if the expression is invalid or not boolean. */
export function compileCondition(text: string): (event: UnplacedEvent) => boolean {
  const { type, run } = compileExpression(text);
  if (type.kind !== 'bool' && type.kind !== 'dyn') throw new Error('the expression must evaluate to true or false');
  return (event) => {
    const { component, gate, subject = {}, saw = {}, intents = [] } = event;
    const facts: Record<string, unknown> = { component, gate, object: subject, saw, intents };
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
    const hint = namesWill.test(text) ? `. ${willHint}` : '';
    throw new Error(messages.join('; ') + hint);
  }
}
