// npm run fuzz -- [TARGET...] --from=1 --seeds=1000
//
// Fuzzes the parsers in targets/, by default all of them. Prints each failing seed, and exits with 1 if there was one.

import { wholeOption } from '../../scripts/lib/whole-option.ts';
import { fuzz } from './supervise.ts';
import { targetNames, targetUrl } from './target-names.ts';

const maxReasonLength = 1000;

const given = process.argv.slice(2).filter((argument) => !argument.startsWith('--'));
const unknown = given.find((name) => !targetNames.includes(name));
if (unknown !== undefined) {
  console.error(`There is no target "${unknown}". Choose from: ${targetNames.join(', ')}`);
  process.exit(2);
}

const from = wholeOption(process.argv, 'from', 1, 0);
const seeds = wholeOption(process.argv, 'seeds', 1000);

for (const name of given.length > 0 ? given : targetNames) {
  const { accepted, refused, failures } = await fuzz({ target: targetUrl(name), from, to: from + seeds });
  for (const { seed, reason } of failures) console.log(`${name}, seed ${seed}: ${reason.slice(0, maxReasonLength)}`);
  console.log(`${name}: ${accepted} accepted, ${refused} refused, ${failures.length} failed`);
  if (failures.length > 0) process.exitCode = 1;
}
