// The searches of `explore` that are too long for CI.
//
//   node test/suites/explore/run.ts                                 every part, with single faults
//   node test/suites/explore/run.ts built-in gc- job                the cases of a part whose names contain a word
//   node test/suites/explore/run.ts built-in --faults=2 --seconds=600   pairs too, for at most this long in each case

import { parseArgs } from 'node:util';
import { Tally } from '../../../scripts/lib/tally.ts';
import { search } from '../../../src/experiments/explore/search.ts';
import { exploreAssignments } from './assignments.ts';
import { exploreBuiltIns } from './built-in.ts';
import { exploreControllers } from './controllers.ts';
import type { Part, Suite } from './part.ts';

const parts = new Map<string, Part>([
  ['built-in', exploreBuiltIns],
  ['assignments', exploreAssignments],
  ['controllers', exploreControllers],
]);

const { values, positionals } = parseArgs({
  options: { faults: { type: 'string', default: '1' }, seconds: { type: 'string', default: '1800' } },
  allowPositionals: true,
});
const [chosen, ...words] = positionals;
if (chosen !== undefined && !parts.has(chosen)) {
  console.error(`unknown part "${chosen}"; the parts are ${[...parts.keys()].join(', ')}`);
  process.exit(2);
}

const options = { maxFaults: Number(values.faults), budgetMs: Number(values.seconds) * 1000 };
const suite: Suite = {
  tally: new Tally(),
  isSelected: (name) => words.length === 0 || words.some((word) => name.includes(word)),
  search: (scenario, explorer) => search(scenario, [explorer], options, { now: () => performance.now() }),
};
for (const [name, part] of parts) if (name === (chosen ?? name)) await part(suite);
process.exit(suite.tally.finish());
