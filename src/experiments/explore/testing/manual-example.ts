// The example of docs/learning/explore.md, so that the tests of the commands and the library run what the manual shows.

import { readFileSync } from 'node:fs';

const page = readFileSync(new URL('../../../../docs/learning/explore.md', import.meta.url), 'utf8');

/** The code block that starts with this text. */
function block(start: string): string {
  const blocks = [...page.matchAll(/^```\w*\n(.*?)^```/gms)].map(([, code]) => code!);
  const found = blocks.find((code) => code.startsWith(start));
  if (!found) throw new Error(`no code block of the manual starts with ${start}`);
  return found;
}

const program = block('// backup.ts');
const writes = /( +await api\.update.*\n)( +await api\.apply.*\n)/;

export const exampleFiles = {
  'backup.ts': program,
  'fixed.ts': program.replace(writes, '$2$1'),
  'config.yaml': block('# config.yaml'),
};

/** The lines of the report that do not depend on the machine's speed. */
export const exampleReport = block('Trying every')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('Found among'));
export const exampleSteps = block('0.000 s');
export const exampleToken = /--replay=(\S+)/.exec(page)![1]!;
