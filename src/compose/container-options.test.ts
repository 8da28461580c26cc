import { expect, test } from 'vitest';
import { runWithFakeDaemon } from './testing/fake-daemon.ts';

async function optionsOf(service: object, line = 'up') {
  const { created } = await runWithFakeDaemon(line, { web: { image: 'web', ...service } }, { local: ['web'] });
  return created;
}

const limits = (values: object) => ({ deploy: { resources: { limits: values } } });
const mebibyte = 2 ** 20;

test.for<[object, number, number]>([
  [{}, 0, 0],
  [{ mem_limit: '64m', cpus: 0.5 }, 64 * mebibyte, 0.5],
  [{ mem_limit: -1 }, 0, 0],
  [limits({ memory: '32M', cpus: '0.25' }), 32 * mebibyte, 0.25],
  [{ mem_limit: '64m', ...limits({ cpus: '0.25' }) }, 64 * mebibyte, 0.25],
  [{ mem_limit: '64m', ...limits({ memory: '32m' }) }, 32 * mebibyte, 0],
])('%j limits memory to %d and CPUs to %d', async ([service, memory, cpus]) => {
  expect(await optionsOf(service)).toMatchObject({ memory, cpus });
});

test.for(['up', 'run web'])('%s passes on init and the capabilities', async (line) => {
  const options = await optionsOf({ init: true, cap_add: ['NET_ADMIN'], cap_drop: ['ALL'] }, line);
  expect(options).toMatchObject({ init: true, capAdd: ['NET_ADMIN'], capDrop: ['ALL'] });
});

test("run's capabilities override the service's", async () => {
  const service = { cap_add: ['NET_ADMIN', 'SYS_TIME'], cap_drop: ['CHOWN'] };
  const options = await optionsOf(service, 'run --cap-add=CHOWN --cap-drop=NET_ADMIN web');
  expect(options).toMatchObject({ capAdd: ['SYS_TIME', 'CHOWN'], capDrop: ['NET_ADMIN'] });
});

test("a link from the host's network is ignored with a warning", async () => {
  const services = { web: { image: 'web', network_mode: 'host', links: ['db'] }, db: { image: 'web' } };
  const { created, output } = await runWithFakeDaemon('up --no-deps web', services, { local: ['web'] });
  expect(created?.links).toEqual([]);
  expect(output).toContain('The link from "web" to "db" is ignored');
});

test.each(['up --no-deps web', 'run --no-deps web'])('%s passes on no value that the daemon refuses', async (line) => {
  const web = { image: 'web', cpus: 0.001, cap_add: ['NET_ADMIM', 'kill'], cap_drop: ['all', 'X'], links: ['db:'] };
  const { created, output } = await runWithFakeDaemon(line, { web, db: { image: 'web' } }, { local: ['web'] });
  expect(created).toMatchObject({ cpus: 0, capAdd: ['kill'], capDrop: ['all'] });
  expect(created?.links).toContainEqual({ container: 'db', alias: 'db' });
  expect(output).toMatch(/CPU limit below 0.01 is ignored.*"NET_ADMIM" is ignored.*"X" is ignored/s);
});
