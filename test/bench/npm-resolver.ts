// Compares the files that the shortcut for `npm install --package-lock-only` writes with those of the real npm.
// Both read the npm registry through the same package mirror.
//
//   npm run bench -- npm-resolver FOLDER [ARGUMENT...]
//
// Each *.json file in FOLDER is a package.json. Further arguments go to `npm install`. Differing results are kept.

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Bytes, readEntries } from '../../src/nodes/image-store/file-tree.ts';
import { errorCode, installRealNpm, startMirror } from './npm-comparison.ts';

const [folder, ...extra] = process.argv.slice(2);
if (!folder) throw new Error('usage: npm run bench -- npm-resolver FOLDER [ARGUMENT...]');
const args = ['install', '--package-lock-only', '--ignore-scripts', '--no-audit', ...extra];
const work = mkdtempSync(join(tmpdir(), 'drydock-resolver-'));
const npm = await installRealNpm(work);
const mirror = await startMirror((url, headers) => fetch(url, { headers }));

async function realNpm(cwd: string, manifest: string): Promise<string> {
  writeFileSync(join(cwd, 'package.json'), manifest);
  return npm(cwd, mirror.url, args).then(
    () => ['package.json', 'package-lock.json'].map((name) => readFileSync(join(cwd, name), 'utf8')).join(''),
    ({ stderr }) => errorCode(stderr),
  );
}

const score = { identical: 0, 'fell back': 0, differed: 0 };
for (const name of readdirSync(folder).filter((each) => each.endsWith('.json'))) {
  const manifest = readFileSync(join(folder, name), 'utf8');
  const body = ['/app\n', `${args.join('\n')}\n`, '', '', manifest].join('\0');
  const response = await mirror.control.respond('/npm/resolve', { body });
  let result: keyof typeof score = 'fell back';
  let detail = await response.clone().text();
  if (response.status !== 422) {
    const entries = response.ok ? await readEntries(new Uint8Array(await response.arrayBuffer()) as Bytes) : [];
    const [lock, saved = manifest] = entries.map(({ data }) => new TextDecoder().decode(data));
    const ours = lock ? saved + lock : errorCode(detail);
    const directory = join(work, name, 'app');
    mkdirSync(directory, { recursive: true });
    const theirs = await realNpm(directory, manifest);
    result = ours === theirs ? 'identical' : 'differed';
    detail = lock ? `${Object.keys(JSON.parse(lock).packages).length - 1} packages` : ours;
    for (const [file, text] of Object.entries({ ours, theirs })) writeFileSync(join(work, name, file), text);
  }
  if (result !== 'differed') rmSync(join(work, name), { recursive: true, force: true });
  score[result]++;
  console.log(`${name}: ${result} (${detail})`);
}
console.log(score);
if (score.differed > 0) console.log(`The results that differ are in ${work}`);
else rmSync(work, { recursive: true });
process.exit(score.differed > 0 ? 1 : 0);
