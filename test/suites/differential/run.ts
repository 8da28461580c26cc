// node test/suites/differential/run.ts FOLDER_OR_SCRIPT...: compares shell scripts in the terminal with real bash and tools.

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../../src/base/lib/errors.ts';
import { compareScript } from './compare.ts';
import { missingTool } from './real-shell.ts';

const maxDiffLines = 40;
const scriptsIn = (folder: string) =>
  readdirSync(folder)
    .filter((name) => name.endsWith('.sh'))
    .map((name) => join(folder, name));

const paths = process.argv.slice(2).flatMap((path) => (statSync(path).isDirectory() ? scriptsIn(path) : path));
if (missingTool || paths.length === 0) {
  console.error(missingTool ?? 'usage: node test/suites/differential/run.ts FOLDER_OR_SCRIPT...');
  process.exit(2);
}

let identical = 0;
for (const path of paths) {
  const found = await compareScript(readFileSync(path, 'utf8')).catch((error) => [`failed: ${messageOf(error)}`]);
  console.log(`${found.length > 0 ? 'DIFFERENT' : 'same     '} ${path}`);
  for (const diff of found) for (const line of diff.split('\n', maxDiffLines)) console.log(`  ${line}`);
  if (found.length === 0) identical++;
}
console.log(`${identical} of ${paths.length} scripts are identical ("-" is the real tools, "+" is Drydock)`);
process.exit(identical < paths.length ? 1 : 0);
