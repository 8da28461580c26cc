// npm run fuzz -- [TARGET...] --from=1 --seeds=1000
//
// Fuzzes the parsers in targets/, by default all of them. Prints each failing seed, and exits with 1 if there was one.

import { readdirSync } from 'node:fs';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import { fuzz } from './supervise.ts';

const maxReasonLength = 1000;

const folder = new URL('targets/', import.meta.url);
const allNames = readdirSync(folder)
  .filter((file) => file.endsWith('.ts'))
  .map((file) => file.slice(0, -'.ts'.length));
const given = process.argv.slice(2).filter((argument) => !argument.startsWith('--'));
const unknown = given.find((name) => !allNames.includes(name));
if (unknown !== undefined) {
  console.error(`There is no target "${unknown}". Choose from: ${allNames.join(', ')}`);
  process.exit(2);
}

const from = wholeOption(process.argv, 'from', 1, 0);
const seeds = wholeOption(process.argv, 'seeds', 1000);

for (const name of given.length > 0 ? given : allNames) {
  const target = new URL(`${name}.ts`, folder).href;
  const { accepted, refused, failures } = await fuzz({ target, from, to: from + seeds });
  for (const { seed, reason } of failures) console.log(`${name}, seed ${seed}: ${reason.slice(0, maxReasonLength)}`);
  console.log(`${name}: ${accepted} accepted, ${refused} refused, ${failures.length} failed`);
  if (failures.length > 0) process.exitCode = 1;
}
