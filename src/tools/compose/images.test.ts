// The cases of pulling and building that the recording in pull-policy.slow.test.ts does not cover.

import { expect, test } from 'vitest';
import { runWithFakeDaemon } from './testing/fake-daemon.ts';

const web = { image: 'nginx', build: '.' };
const standIns = ['nginx'];

test.for(['up', 'create', 'run web'])('%s builds an image that has only a stand-in, and warns', async (line) => {
  const { steps, output, error } = await runWithFakeDaemon(line, { web }, { standIns });
  expect({ steps, error }).toEqual({ steps: ['build'], error: '' });
  expect(output).toContain('"nginx" is not pulled, because only a stand-in is available here');
});

test('a stand-in is pulled only if the image is not going to be built', async () => {
  const stepsOf = async (line: string, services: object) =>
    (await runWithFakeDaemon(line, services, { standIns })).steps;
  expect(await stepsOf('pull', { web })).toEqual([]);
  expect(await stepsOf('up', { copy: { image: 'nginx:latest' }, web })).toEqual(['build']);
  expect(await stepsOf('up --no-build', { web })).toEqual(['pull nginx']);
  expect(await stepsOf('up', { web: { image: 'nginx' } })).toEqual(['pull nginx']);
});

test('a failed pull takes one line, and one build serves the services that share the image', async () => {
  const { steps, output, error } = await runWithFakeDaemon('up', { copy: { image: 'nginx' }, web });
  expect({ steps, error }).toEqual({ steps: ['pull nginx', 'build'], error: '' });
  expect(output).toContain(' Image nginx  Not pulled. To see why: docker pull nginx\n Image nginx  Built\n');
});

test('up warns when it runs a pulled image instead of building one', async () => {
  const warning = '"nginx" was pulled, so "web" is not built. To run your own code, add --build.';
  const outputOf = async (line: string, places: object) => (await runWithFakeDaemon(line, { web }, places)).output;
  expect(await outputOf('up', { registry: ['nginx'] })).toContain(warning);
  expect(await outputOf('up', {})).not.toContain(warning);
  expect(await outputOf('up --pull=always', { built: ['nginx'] })).not.toContain(warning);
});

test('a slow pull shows how to build the image instead', async () => {
  const { steps, output } = await runWithFakeDaemon('up', { web }, { unresponsive: ['nginx'] });
  expect(steps).toEqual(['pull nginx', 'build']);
  expect(output).toContain('Still pulling. To build it instead, press Ctrl-C and run: docker compose build web');
});

test('an image that is about to be rebuilt is not pulled for a service that shares it', async () => {
  const { steps } = await runWithFakeDaemon('up --build', { copy: { image: 'nginx' }, web }, { registry: ['nginx'] });
  expect(steps).toEqual(['build']);
});

test('down --rmi spares an image whose ID merely starts with the name of a missing one', async () => {
  const byId = { db: { id: 'sha256:db12', names: ['docker.io/library/homework:latest'] } };
  const result = await runWithFakeDaemon('down --rmi=all', { db: { image: 'db' }, web }, { byId, built: ['nginx'] });
  expect(result).toMatchObject({ steps: ['remove docker.io/library/nginx:latest'], error: '' });
});

test.for([
  [['a:1'], ['remove sha256:12']],
  [['a:1', 'mine:1'], []],
])('down --rmi removes an image by digest only if it has no second name: %j', async ([names = [], steps]) => {
  const image = `a@sha256:${'0'.repeat(64)}`;
  const byId = { [image]: { id: 'sha256:12', names } };
  expect(await runWithFakeDaemon('down --rmi=all', { a: { image } }, { byId })).toMatchObject({ steps, error: '' });
});

test("the default name of another service's image is pulled, not built", async () => {
  const { steps, error } = await runWithFakeDaemon('up', { copy: { image: 'shop-web' }, web: { build: '.' } });
  expect(steps).toEqual(['pull shop-web']);
  expect(error).toContain('give "web" the attribute image: shop-web');
});

test('pull fails if an image can only be built, and names the service', async () => {
  const { output, error } = await runWithFakeDaemon('pull', { web });
  expect(error).toContain('add --ignore-buildable');
  expect(output).toContain('must be built from source by running: docker compose build web');
});

test('pull does not report a built image as pulled', async () => {
  const { output } = await runWithFakeDaemon('pull', { web }, { built: ['nginx'], registry: ['nginx'] });
  expect(output).toContain('Image nginx  Skipped: it was built');
});

test('pull refreshes the tag "latest" under the policy "missing", and dependencies on request', async () => {
  const services = { a: { image: 'a', depends_on: ['b', 'c'] }, b: { image: 'b' }, c: { image: 'c:1' } };
  const places = { local: ['a', 'b', 'c:1'], registry: ['a', 'b', 'c:1'] };
  expect(await runWithFakeDaemon('pull -q a', services, places)).toMatchObject({ steps: ['pull a'], output: '' });
  const { steps } = await runWithFakeDaemon('pull --policy=missing --include-deps a', services, places);
  expect(steps).toEqual(['pull b', 'pull a']);
});

test.for([
  ['up --build --no-build', '--build and --no-build are incompatible'],
  ['create --pull=sometimes', 'invalid --pull option "sometimes"'],
  ['run --pull= web', 'invalid --pull option ""'],
  ['pull --policy=sometimes', 'invalid pull_policy "sometimes"'],
])('%s is refused', async ([line = '', error]) => {
  expect(await runWithFakeDaemon(line, { web })).toMatchObject({ steps: [], error });
});
