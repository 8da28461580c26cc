// Refuses the errors that the schema has stored in place of values, all at once.

import { placeText } from '../output.ts';
import type { Problem, Reporter } from './reporter.ts';
import { DeferredError } from './rules.ts';
import { isMapping } from './scalars.ts';

const maxListed = 100;

/** Its place is that of the first problem. Its message has a line for each. */
export class InvalidKeys extends Error {
  readonly problems: Problem[];
  readonly at: Problem['at'];

  constructor(problems: Problem[]) {
    const lines = problems.map((problem, index) => (index > 0 ? placeText(problem) : '') + problem.message);
    super(lines.join('\n'));
    this.problems = problems;
    this.at = problems[0]?.at;
  }
}

export function* errorsIn(value: unknown): Generator<DeferredError> {
  if (value instanceof DeferredError) yield value;
  if (!Array.isArray(value) && !isMapping(value)) return;
  for (const child of Object.values(value)) yield* errorsIn(child);
}

/** `checked` is the result of a rule, or a list of errors. */
export function refuseDeferred(checked: unknown, reporter: Reporter): void {
  // A service that others extend, or a range of ports, has the same problem several times.
  const byMessage = new Map([...errorsIn(checked)].map((each) => [each.message, each]));
  const problems = [...byMessage.values()].slice(0, maxListed).map((each) => reporter.explain(each));
  if (problems.length > 0) throw new InvalidKeys(problems);
}
