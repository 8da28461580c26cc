// Compares `helm template` with real Helm's, in objects and in time, for each chart directory in a folder.
//   npm run bench -- helm FOLDER [--ci] [--only=NAME] [--helm=PATH]
// --ci renders with each of the charts' ci/*.yaml values files instead of the defaults.

import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import { findHelm, openTerminal, type Result, readTree, runRealHelm } from '../../src/tools/helm/testing/terminal.ts';
import { median } from './median.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { ci: { type: 'boolean' }, only: { type: 'string', multiple: true }, helm: { type: 'string' } },
});
const [folder] = positionals;
const binary = options.helm ?? findHelm().path;
if (!folder || !binary) throw new Error('needs a folder of charts, and micromamba or --helm');

/** Every scalar and empty collection, by document number and path. */
function fieldsOf(output: string): Map<string, string> {
  const fields = new Map<string, string>();
  const visit = (value: unknown, path: string) => {
    const entries = typeof value === 'object' && value ? Object.entries(value) : [];
    if (entries.length === 0) fields.set(path, JSON.stringify(value));
    for (const [key, item] of entries) visit(item, `${path}/${key}`);
  };
  visit(
    output
      .split(/^---$/m)
      .map((text) => parse(text, { version: '1.1', uniqueKeys: false, logLevel: 'silent' }))
      .filter(Boolean),
    '',
  );
  return fields;
}

/** A field that differs between two runs of real Helm is random, and only has to exist. */
async function differences(ours: Result, real: Result, again: () => Promise<Result>): Promise<string[]> {
  if (ours.code !== 0) return [ours.stderr];
  if (ours.stdout === real.stdout) return [];
  const [actual, expected, second] = [fieldsOf(ours.stdout), fieldsOf(real.stdout), fieldsOf((await again()).stdout)];
  return [...new Set([...expected.keys(), ...actual.keys()])]
    .filter((path) => actual.get(path) !== expected.get(path))
    .filter((path) => !actual.has(path) || expected.get(path) === second.get(path))
    .map((path) => `${path}: ${actual.get(path)?.slice(0, 200)} instead of ${expected.get(path)?.slice(0, 200)}`);
}

async function timed(run: () => Promise<Result>) {
  const start = performance.now();
  return { ...(await run()), time: performance.now() - start };
}

await openTerminal().ok('helm version');
const total = { same: 0, identical: 0, ours: 0, real: 0 };
const ratios: number[] = [];
for (const name of options.only ?? readdirSync(folder)) {
  const directory = resolve(folder, name);
  if (!existsSync(join(directory, 'Chart.yaml'))) continue;
  const terminal = openTerminal(readTree(directory));
  for (const file of options.ci
    ? [...terminal.files.keys()].filter((path) => /^ci\/[\w.-]+\.yaml$/.test(path))
    : ['']) {
    const args = ['template', 'demo', '.', '--include-crds', ...(file ? ['-f', file] : [])];
    const runReal = () => runRealHelm(binary, args, directory);
    const real = await timed(runReal);
    if (real.code !== 0) {
      console.log(`skipped   ${name} ${file}: real Helm fails: ${real.stderr.split('\n')[0]}`);
      continue;
    }
    const ours = await timed(() => terminal.run(`helm ${args.join(' ')}`));
    const found = await differences(ours, real, runReal);
    console.log(
      `${found.length > 0 ? 'DIFFERENT' : 'same     '} ${name} ${file} ${ours.time.toFixed()} ms, real Helm ${real.time.toFixed()} ms`,
    );
    for (const line of found.slice(0, 3)) console.log(`  ${line}`);
    ratios.push(ours.time / real.time);
    total.same += Number(found.length === 0);
    total.identical += Number(ours.stdout === real.stdout);
    total.ours += ours.time;
    total.real += real.time;
  }
}
console.log(`${total.same} of ${ratios.length} have the same objects; ${total.identical} are identical byte for byte`);
const [overall, typical, worst] = [total.ours / total.real, median(ratios), Math.max(...ratios)].map((ratio) =>
  ratio.toFixed(1),
);
console.log(`Time relative to real Helm: ${overall}x in total, median ${typical}x, worst ${worst}x (aim: at most 3x)`);
process.exitCode = Number(total.same < ratios.length);
