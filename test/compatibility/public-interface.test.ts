// The released interface that users' programs and browsers depend on. Add to these lists; never remove from them.
// test/e2e/console.spec.ts covers window.drydock.

import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, expectTypeOf, test } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import * as checks from '../../src/lessons/check.ts';
import { partsIn } from '../../src/ui/state/parts.ts';

const root = join(import.meta.dirname, '../..');
const words = (text: string) => text.trim().split(/\s+/);
const missing = (released: string, current: Iterable<string>) => {
  const names = new Set(current);
  return words(released).filter((name) => !names.has(name));
};

test('the command, the lock file and the table of releases have the version in package.json', () => {
  const read = (file: string) => readFileSync(join(root, file), 'utf8');
  const printed = execFileSync(process.execPath, ['scripts/drydock.mjs', '--version'], { cwd: root, encoding: 'utf8' });
  expect(printed).toBe(`${manifest.version}\n`);
  expect(JSON.parse(read('package-lock.json')).version).toBe(manifest.version);
  const release = manifest.version.replace(/\.0$/, '');
  expect(read('docs/reference/compatibility.md')).toContain(`\n| ${release} | `);
});

const pageFlags = `--allow --directory --docker --etcd-cafile --etcd-certfile --etcd-keyfile --etcd-servers --host
  --offline --open --port --registry-mirror`;

test.each([
  ['--help', `class export serve etcd agent pair ${pageFlags} --kubeconfig --context --write`],
  ['--help', 'check grade init starter --course --prune --report-url --version up down whatif'],
  [
    'up --help',
    `--allow --allow-host-access --course --directory --docker --dry-run --no-open --nodes --offline --port --publish
    --registry-mirror --update-kubeconfig`,
  ],
  ['down --help', '--data-dir --docker --volumes'],
  [
    'whatif --help',
    `--accept --budget --faults --filename --namespace --node-cpu --node-memory --nodes --output --recursive --seeds
    --shutdown --startup --zones`,
  ],
  ['class --help', `${pageFlags} --erase --new`],
  ['check --help', '--allow --nodes --offline --registry-mirror --static --strict --timeout'],
  ['grade --help', '--assignment --first-seed --jobs --output --points --stage --timeout --visibility'],
  ['agent --help', '--allow-host-access --docker --docker-log --dry-run --host --port'],
  ['etcd --help', '--client-port --data-dir --members --recover --restore'],
  [
    'serve --help',
    `--admission-control-config-file --authorization-mode --bind-address --config --data-dir --docker --docker-log
    --dry-run --etcd-compaction-interval --etcd-members --etcd-servers --hollow-nodes --hollow-unknown-programs
    --kubeconfig-out --no-controllers --recover --scheduler-config --secure-port --token-auth-file --addons
    --allow-host-access --nodes --offline --publish`,
  ],
])('scripts/drydock.mjs %s', (args, released) => {
  const help = execFileSync(process.execPath, ['scripts/drydock.mjs', ...words(args)], { cwd: root, encoding: 'utf8' });
  expect(missing(released, help.split(/[^a-z-]+/))).toEqual([]);
});

test('src/lessons/check.ts, which lesson authors import', () => {
  const released = `hasOnlyHollowNodes isKill isReady isUndecided labelled lookAt newestEvent ownWrites slowStartIn
    undecided`;
  expect(missing(released, Object.keys(checks))).toEqual([]);
  expectTypeOf(checks.slowStartIn).toBeCallableWith([], 0);
  expectTypeOf<'get' | 'list' | 'trace' | 'began' | 'cluster'>().toExtend<keyof checks.Look>();
  expectTypeOf<(look: checks.Look) => Promise<checks.Verdict>>().toExtend<checks.Check>();
  expectTypeOf<{ checks: { done: checks.Check } }>().toExtend<checks.ChecksModule>();
});

test.each(words('editor picture terminal timeline preview'))('?show=bar,%s', (part) => {
  expect(partsIn(`?show=bar,${part}`)).toEqual(['bar', part]);
});

// Catches a renamed key. The stored-data tests open real data of earlier releases.
test('browser storage keys', () => {
  const source = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.(ts|svelte)$/.test(file) && !/\.test\.|testing|generated/.test(file))
    .map((file) => readFileSync(join(root, 'src', file), 'utf8'))
    .join('\n');
  const keys = source.matchAll(
    /(?:['`]drydock\/|Key = '(?!drydock)|\b(?:readStored|storedKeys)(?:<[^(]*>)?\(['`])([a-z/-]+)/g,
  );
  const released = `
    applied arriving board breakpoints bridge class clock/ config docker docker/cluster election/ etcd every-step file/
    file-binary/ file-open files guide-away history kubeconfig layout lesson/ lesson-files lesson-files-away
    lesson-open lesson-path namespace picture-as-text pki/ predict replay-known replay-speed review/ rewind seed
    shared-note student-name window zoom
    earlier-sites exam-draw exam-foreign exam-results exam-results/ exam-sitting file-tabs file-tree
    lesson-shown lesson-state/ lessons-aside/ lessons-brought lessons-imported lessons-stored/ rendered-open student-id
    unsaved/ vim-keys volumes
    bridge/up class/former course/image-map exam-extra-time files/course gradebook-ids program-chosen shell-aliases
    shell-history stepping-every-step stepping-predict whatif-replay whatif-replay/plan`;
  expect(
    missing(
      released,
      Array.from(keys, (match) => match[1]!),
    ),
  ).toEqual([]);
});
