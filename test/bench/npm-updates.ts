// npm run bench -- npm-updates [FIRST_SEED] [SEEDS]
//
// Runs random commands and edits in a project, through the image's npm script and with the real npm, and compares every
// file, link, mode and summary. Each seed has its own mock registry. Needs curl and busybox. Differing results are kept.

import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../../scripts/lib/run.mjs';
import { pick, type Random, seededRandom } from '../../src/base/env/random.ts';
import { packageRegistries } from '../../src/base/lib/http/package-registries.ts';
import { startRegistry } from '../../src/package-managers/testing/registry.ts';
import { names, randomReleases, ranges } from '../fuzz/npm-projects.ts';
import { errorCode, installRealNpm, run, startMirror } from './npm-comparison.ts';

const [firstSeed = 1, seeds = 20] = process.argv.slice(2).map(Number);
const stepsPerSeed = 8;
/** The real npm never finishes some of these projects. */
const timeoutMs = 60_000;
const work = mkdtempSync(join(tmpdir(), 'drydock-updates-'));
const realNpm = await installRealNpm(work);

// The script gets the image's tools, and a client that reaches the mirror. It exits where it would load the real npm.
const tools = join(work, 'bin');
const client = join(tools, 'client');
const declinedStatus = 99;
mkdirSync(tools);
await run('busybox', ['--install', '-s', tools]);
const request = 'path=$2; shift 2; exec /usr/bin/curl -qs --noproxy "*" "$@" "$CONTROL/$path"';
writeFileSync(client, `#!/bin/sh\n${request}\n`, { mode: 0o755 });
const script = readFileSync(join(root, 'images/containers/node/files/usr/bin/npm'), 'utf8')
  .replaceAll('/usr/local', work)
  .replace(/^_client=.*/m, `_client=${client}`)
  .replace(/^\[ -d \$_npm \].*/m, `exit ${declinedStatus}`);
writeFileSync(join(tools, 'npm'), script);

function randomCommand(random: Random): string[] {
  const request = () => pick(random, names) + pick(random, ['', '', '@latest', `@${pick(random, ranges)}`]);
  const flags = pick(random, [[], [], [], [], ['-D'], ['-E'], ['--omit=dev']]);
  const omit = pick(random, [[], [], ['--omit=dev']]);
  return pick(random, [
    ...Array.from({ length: 5 }, () => ['install', request(), ...flags]),
    ['install', request(), request()],
    ['install', ...omit],
    ['install', ...omit],
    ['ci', ...omit],
  ]);
}

/** Shell code for something that a Dockerfile might do between two installations. */
function randomEdit(random: Random): string {
  const name = pick(random, names);
  const folder = `node_modules/${name}`;
  return pick(random, [
    ...Array.from({ length: 8 }, () => 'true'),
    `for each in $(find node_modules -name cli.js); do echo patched >> $each; touch $each.orig; done`,
    `rm -r ${folder}`,
    `rm ${folder}/cli.js`,
    `rm -r node_modules`,
    `rm node_modules/.package-lock.json`,
    `sed -i 's|"${name}": ".*"|"${name}": "${pick(random, ranges)}"|' package.json`,
    `sed -i 's|"${name}": "|"${pick(random, names)}": "|' package.json`,
    `sed -i 's|"version": "1.0.0"|"version": "1.0.1"|' package.json`,
    pick(random, [
      `sed -i 's|"version":"[^"]*"|"version":"9.9.9"|' ${folder}/package.json`,
      `mkdir node_modules/own && echo '{}' > node_modules/own/package.json`,
      `rm node_modules/.bin/*`,
      `rm package-lock.json`,
    ]),
  ]);
}

/** Empty folders are left out: npm leaves some behind for the packages that it omits. */
function describeFiles(directory: string): string {
  const lines: string[] = [];
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()) {
    const path = join(directory, name);
    const status = lstatSync(path);
    if (status.isSymbolicLink()) lines.push(`${name} -> ${readlinkSync(path)}`);
    if (status.isFile()) lines.push(`${name} ${status.mode.toString(8)}`, readFileSync(path, 'utf8'));
  }
  return lines.join('\n');
}

const summaryOf = ({ stdout }: { stdout: string }) => stdout.trim().replace(/ (in \S+|\(drydock.*)$/, '');

const score = { identical: 0, 'of those, with node_modules': 0, 'fell back': 0, differed: 0 };
const reasons = new Map<string, number>();

async function compareSeed(seed: number): Promise<void> {
  const random = seededRandom(seed);
  const registry = await startRegistry();
  for (const each of randomReleases(random)) await registry.addNpmPackage(each, { 'cli.js': `${each.version}\n` });
  const mirror = await startMirror((url) => fetch(url.replace(packageRegistries.npm, `${registry.url}/npm`)));
  const env = { PATH: tools, HOME: work, CONTROL: `${mirror.url}/_control` };

  const folder = join(work, String(seed));
  const [ours, theirs] = [join(folder, 'ours/app'), join(folder, 'theirs/app')];
  mkdirSync(ours, { recursive: true });
  mkdirSync(theirs, { recursive: true });
  const manifest = JSON.stringify({ name: 'project', version: '1.0.0' }, null, pick(random, [2, 2, '\t']));
  if (random.next() < 0.7) writeFileSync(join(ours, 'package.json'), manifest);

  const copy = (from: string, to: string) => run('sh', ['-c', 'rm -r "$1" && cp -a "$0" "$1"', from, to]);
  for (let step = 0; step < stepsPerSeed; step++) {
    const [edit, args] = [randomEdit(random), randomCommand(random)];
    await run('sh', ['-c', `${edit}; true`], { cwd: ours });
    await copy(ours, theirs);
    const hadPackages = existsSync(join(ours, 'node_modules'));

    const [ourOutput, theirOutput] = await Promise.all([
      run(join(tools, 'sh'), [join(tools, 'npm'), ...args], { cwd: ours, env }).then(summaryOf, ({ code, stderr }) =>
        code === declinedStatus ? undefined : errorCode(stderr),
      ),
      realNpm(theirs, mirror.url, args, timeoutMs).then(summaryOf, ({ stderr }) => errorCode(stderr)),
    ]);
    if (ourOutput === undefined) {
      const declined = mirror.declined.pop()?.replace(/\S*[/@]\S*|\bp\d\b/g, 'NAME') ?? 'a lock file for the real npm';
      const reason = theirOutput.startsWith('npm error') ? 'the real npm fails' : declined;
      reasons.set(reason, (reasons.get(reason) ?? 0) + 1);
      score['fell back']++;
    } else if (ourOutput === theirOutput && describeFiles(ours) === describeFiles(theirs)) {
      score.identical++;
      if (hadPackages) score['of those, with node_modules']++;
    } else {
      score.differed++;
      console.log(`${folder}: ${edit}; npm ${args.join(' ')}\n  ours: ${ourOutput}\n  theirs: ${theirOutput}`);
      break;
    }
    if (step === stepsPerSeed - 1) rmSync(folder, { recursive: true });
    // Each side must also be able to continue from the other's files.
    else if (random.next() < 0.3 || ourOutput === undefined) await copy(theirs, ours);
  }
  mirror.close();
  registry.close();
}

for (let seed = firstSeed; seed < firstSeed + seeds; seed++) await compareSeed(seed);
console.log(reasons, score);
if (score.differed === 0) rmSync(work, { recursive: true });
process.exit(score.differed > 0 ? 1 : 0);
