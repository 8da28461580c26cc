// The steps of the release tier. Long suites are sharded, so that an interruption loses little.

import { readdirSync } from 'node:fs';
import { join, parse } from 'node:path';
import { isExplorable } from '../../src/experiments/explore/assignments.ts';
import { examNames } from '../../src/lessons/exams/curricula.ts';
import { type EngineKind, engineKinds } from '../../src/nodes/docker/testing/engine-kinds.ts';
import { snippetFiles } from '../../test/fixtures/corpus/snippets.ts';
import { lessonFolders, loadTaskFolder, taskFolders } from '../lib/lesson-folders.ts';
import { root } from '../lib/run.mjs';
import { dockerTestFiles } from './docker-files.ts';
import { readSources } from './imports.ts';
import { releaseOnlyFiles } from './release-only.ts';
import { sample } from './sample.ts';
import { type Step, vitest } from './step.ts';
import { lastRelease, releasedCommits, upgradeStep } from './upgrade-step.ts';

type Definition = Omit<Step, 'name' | 'tiers'>;

const step = (name: string, definition: Definition): Step => ({ name, tiers: ['release'], ...definition });

/** One step per item, named by `label` or numbered. */
const suite = <T>(name: string, items: readonly T[], define: (item: T) => Definition, label?: (item: T) => string) =>
  items.map((item, i) => step(`${name}-${label?.(item) ?? i + 1}`, { suite: name, ...define(item) }));

const chunks = <T>(items: T[], size: number) =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size));
const parts = (count: number) => Array.from({ length: count }, (_, i) => `${i + 1}/${count}`);
const stem = (path: string) => parse(path).name.replace(/\.spec$/, '');

const simulated = (...command: string[]): Definition => ({ command });
const onLinux = (...command: string[]): Definition => ({ command, after: ['image'] });
const inPage = (...command: string[]): Definition => ({ command, after: ['build'], needsBrowser: true });
const playwright = (...args: string[]) => ({ ...inPage('playwright', 'test', ...args), env: { E2E_DIST: 'dist' } });
// A retry, in a new cluster, would hide a lost write or what an earlier test left behind.
const longSuite = (file: string, ...args: string[]) => ({
  ...inPage('playwright', 'test', '--config=playwright.suites.config.ts', '--retries=0', `test/${file}.suite.ts`),
  env: { E2E_DIST: 'dist', SUITE_ARGS: args.join(' ') },
});

const spec = (name: string) => `test/e2e/${name}.spec.ts`;
const packageSpecs = ['package', 'export', 'first-visit'].map(spec);
const sources = readSources();
const dockerFiles = dockerTestFiles(sources);
const imageTests = 'src/nodes/image-store/image-set.integration.test.ts';
const prometheusTests = 'test/integration/addons/prometheus/linux.integration.test.ts';
const windowsTests = 'test/integration/windows/wine.integration.test.ts';
const corpusTitle = 'pasted snippets of';
const examsCheck = 'scripts/exams-check.ts';

/** The release-only tests that no other step runs. Vitest files and serial specs share state, so they run whole. */
function releaseOnlySteps(): Step[] {
  const covered = [...packageSpecs, ...Object.values(dockerFiles).flat(), imageTests, prometheusTests, windowsTests];
  // lessons-check runs the lessons' scenarios
  const files = releaseOnlyFiles(sources).filter(
    (file) => !covered.includes(file) && !file.startsWith('test/course/lessons/scenarios/'),
  );
  const ending = (suffix: string) => files.filter((file) => file.endsWith(suffix));
  const specStep = (file: string) => {
    const runsWhole = /mode: 'serial'|describe\.serial|isReleaseTier|linuxInRelease/.test(sources.get(file) ?? '');
    return playwright(file, ...(runsWhole ? [] : ['--grep=@release']), `--grep-invert=${corpusTitle}`);
  };
  const vitestStep = (file: string) => ({
    ...inPage('vitest', 'run', file),
    deterministic: /^test\/(course\/lessons|simulation)\//.test(file),
  });
  const label = (file: string) => file.replace(/^(src|test)\/|(\.integration)?\.test\.ts$/g, '').replaceAll('/', '-');
  return [
    ...suite('specs', ending('.spec.ts'), specStep, stem),
    ...suite('vitest', ending('.test.ts'), vitestStep, label),
  ];
}

const releaseOnly = releaseOnlySteps();
const tasks = await Promise.all(taskFolders().map(loadTaskFolder));

/**
 * A seed draws a sample of the longest suites. In order of priority: steps in real time come first, and
 * simulations, which tolerate any load, last.
 */
export function releaseSteps(seed?: number): Step[] {
  const taskIds = (linux: boolean) => tasks.filter((task) => task.linux === linux).map(({ id }) => id);
  const lessons = lessonFolders();
  const assignments = lessons.flatMap((id) => /^assignment-(.+)/.exec(id)?.[1] ?? []);
  const walkable = lessons.filter((id) => !id.startsWith('assignment-'));
  const behaviours = readdirSync(join(root, 'test/suites/nodes/behaviours'));
  const some = (count: number, steps: Step[]) => {
    const drawn = sample(
      steps.map(({ name }) => name),
      count,
      seed,
    );
    return steps.map((each) => ({ ...each, outsideSample: !drawn.includes(each.name) }));
  };
  const upgrades = (release: string) =>
    suite(
      'upgrades',
      ['chromium', 'firefox'],
      (browser) => upgradeStep(release, browser),
      (browser) => `${release}-${browser}`,
    );
  // the full tier has seed 7
  const lessonSeeds = seed === undefined ? ['--from=7'] : sample(['--seed=8', '--seed=9'], 1, seed);
  const docker = [
    inPage(...vitest('integration', 'src/nodes/docker/', ...dockerFiles.integration)),
    inPage(...vitest('conformance', ...dockerFiles.conformance)),
    playwright(...dockerFiles.specs),
  ];
  // A sample runs each of these steps on another engine, in rotation.
  const dockerOn = (engine: EngineKind, engineIndex: number) =>
    suite(engine === 'installed' ? 'docker' : `docker-${engine}`, [...docker.entries()], ([index, definition]) => ({
      ...definition,
      suite: 'docker',
      env: { ...definition.env, DRYDOCK_TEST_ENGINE: engine },
      lock: 'docker',
      outsideSample: seed !== undefined && (seed + index) % engineKinds.length !== engineIndex,
    }));
  const walks = suite('lessons-walk', chunks(walkable, 4), (ids) => longSuite('course/walk/walk', ...ids));
  const lessonChecks = suite('lessons-check', chunks(lessons, 6), (ids) =>
    simulated('scripts/lessons-check.ts', '--jobs=1', ...lessonSeeds, ...ids),
  );
  const exams = suite('exams', chunks(taskIds(false), 9), (ids) => simulated(examsCheck, ...ids));
  const programs = suite('assignments', assignments, (id) => simulated('test/course/assignments/check.ts', id), String);
  // One at a time: each part keeps two cores busy, and the first builds the suite.
  const upstream = suite('upstream', parts(8), (part) => ({
    ...inPage('test/suites/upstream/run.ts', `--part=${part}`),
    lock: 'upstream',
  }));
  const upstreamOnDocker = suite('upstream-docker', parts(8), (part) => ({
    ...inPage('test/suites/upstream/run.ts', '--docker', `--part=${part}`),
    lock: 'upstream',
  }));
  const whatif = suite('whatif', ['1-50', '51-100', '101-150', '151-200'], (seeds) =>
    simulated('test/suites/whatif/generated/run.ts', `--seeds=${seeds}`),
  );
  const explored = [
    ['built-in'],
    ['controllers'],
    ...assignments.filter(isExplorable).map((id) => ['assignments', `${id}/`]),
  ];
  const explore = suite('explore', explored, (words) => simulated('test/suites/explore/run.ts', ...words));
  const paper = (exam: string) => [examsCheck, '--papers=1', `--exam=${exam}`];
  const steps = [
    step('package', { ...inPage('playwright', 'test', ...packageSpecs), env: { E2E_DIST: '' } }),
    ...some(1, releasedCommits.slice(0, -1).flatMap(upgrades)),
    ...some(1, upgrades(lastRelease)),
    ...engineKinds.flatMap(dockerOn),
    ...some(1, upstream),
    ...some(1, upstreamOnDocker),
    step('database', longSuite('suites/nodes/database')),
    step('prometheus', onLinux(...vitest('integration', '--bail=1', prometheusTests))),
    step('windows', { command: vitest('integration', windowsTests), after: ['build'] }),
    ...suite('corpus', chunks(snippetFiles(), 3), (files) =>
      playwright(spec('paste'), `--grep=${corpusTitle} (${files.join('|')})`),
    ),
    ...releaseOnly,
    ...suite('nodes', behaviours, (file) => longSuite('suites/nodes/behaviours', file), stem),
    ...suite('docs', parts(10), (part) => longSuite('suites/docs/docs', `--part=${part}`)),
    ...suite('images', parts(4), (part) => ({
      ...onLinux(...vitest('integration', imageTests)),
      env: { IMAGES_PART: part },
    })),
    ...some(2, walks),
    ...suite('exams-linux', chunks(taskIds(true), 2), (ids) => onLinux(examsCheck, '--linux', ...ids)),
    ...suite('papers-linux', examNames, (exam) => onLinux(...paper(exam), '--linux'), String),
    ...some(4, lessonChecks),
    ...some(3, exams),
    ...some(2, programs),
    ...some(1, whatif),
    ...some(1, explore),
    ...suite('papers', examNames, (exam) => simulated(...paper(exam)), String),
    step('busy', { ...inPage('test/suites/busy/run.ts', ...(seed === undefined ? [] : ['0', '4'])), exclusive: true }),
  ];
  if (seed === undefined) return steps;
  // `busy` draws its lesson from it, and Vitest files skip by it: see src/base/lib/testing/skip.ts
  return steps.map((each) => ({ ...each, env: { ...each.env, DRYDOCK_TEST_SEED: String(seed) } }));
}
