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

test("a link's alias is known only to the linking service", async () => {
  const services = { web: { image: 'web', links: ['db:database'] }, db: { image: 'web' } };
  const { created } = await runWithFakeDaemon('up db', services, { local: ['web'] });
  expect(created?.networks).toEqual([{ name: 'shop_default', aliases: ['db'] }]);
});

test('a repeated container name or a missing env file stops only the services that have it', async () => {
  const named = { image: 'web', container_name: 'app' };
  const services = { a: named, b: named, c: { image: 'web', env_file: 'missing.env' } };
  const errorOf = async (line: string) => (await runWithFakeDaemon(line, services, { local: ['web'] })).error;
  expect(await errorOf('up a')).toBe('');
  expect(await errorOf('up a b')).toContain('container name "app" is already in use by service a');
  expect(await errorOf('up c')).toContain('missing.env not found');
});

test("a link from the host's network is refused", async () => {
  const services = { web: { image: 'web', network_mode: 'host', links: ['db'] }, db: { image: 'web' } };
  const { error } = await runWithFakeDaemon('up --no-deps web', services, { local: ['web'] });
  expect(error).toContain('"web" cannot link to "db"');
});

test.for<[object, object]>([
  [
    { cpus: 0.001, cap_drop: ['NET_ADMIM'] },
    { cpus: 0.001, capDrop: ['NET_ADMIM'] },
  ],
  [
    { read_only: true, security_opt: ['no-new-privileges:true'] },
    { readOnly: true, noNewPrivileges: true },
  ],
  [{ security_opt: ['seccomp:unconfined'] }, { noNewPrivileges: false }],
  [{ ports: ['127.0.0.1:81:80'] }, { ports: [{ host: 81, container: 80, isLoopback: true }] }],
  [
    { pids_limit: 9, cpu_shares: 2, cpuset: '0' },
    { pidsLimit: 9, cpuShares: 2, cpusetCpus: '0' },
  ],
  [
    { cpu_quota: 5000, cpu_period: 9000, memswap_limit: -1 },
    { cpuQuota: 5000, cpuPeriod: 9000, memorySwap: -1 },
  ],
  [limits({ pids: 7 }), { pidsLimit: 7 }],
  [{ shm_size: '1k' }, { mounts: [{ type: 'tmpfs', target: '/dev/shm', tmpfs: 'size=1024' }] }],
  [
    { volumes: [{ type: 'tmpfs', target: '/a', tmpfs: { size: '1k', mode: 0o700 } }] },
    { mounts: [{ tmpfs: 'size=1024,mode=700' }] },
  ],
  [
    { restart: 'always', deploy: { restart_policy: { condition: 'on-failure', max_attempts: 3 } } },
    { restart: { policy: 'on-failure', maxRetries: 3 } },
  ],
])('%j reaches the daemon', async ([service, expected]) => {
  expect(await optionsOf(service)).toMatchObject(expected);
});
