import { expect, test } from 'vitest';
import { loadFiles } from '../testing/load-files.ts';

const web = (keys: string) => `services: {web: {image: nginx, ${keys}}}`;

/** Has every mapping of the schema whose keys are fixed. */
const everyMapping = {
  include: [{ path: 'other.yaml' }],
  services: {
    base: { image: 'nginx' },
    web: {
      extends: { service: 'base' },
      build: {},
      env_file: [{ path: '.env', required: false }],
      ports: [{ target: 80 }],
      volumes: [{ type: 'tmpfs', target: '/a', bind: {}, volume: {}, tmpfs: {} }],
      secrets: [{ source: 'a' }],
      configs: [{ source: 'a' }],
      networks: { a: {} },
      depends_on: { base: { condition: 'service_started' } },
      healthcheck: {},
      logging: { options: {} },
      deploy: { resources: { limits: {}, reservations: {} }, restart_policy: {} },
    },
  },
  networks: { a: { external: {}, ipam: {} } },
  volumes: { a: {} },
  secrets: { a: { file: 'a' } },
  configs: { a: { file: 'a' } },
};
const tableOfNames = /^(services|networks|volumes|secrets|configs|services\.web\.(networks|depends_on))$/;

function* mappingPaths(value: unknown, path: string[] = []): Generator<string[]> {
  if (typeof value !== 'object' || value === null) return;
  if (!Array.isArray(value) && !tableOfNames.test(path.join('.'))) yield path;
  for (const [key, child] of Object.entries(value)) yield* mappingPaths(child, [...path, key]);
}

function loadWithKey(path: string[], key: string) {
  const project = structuredClone(everyMapping);
  const mapping = path.reduce((parent, step) => Object(parent)[step], project);
  Object.assign(mapping, { [key]: 1 });
  return loadFiles({ 'compose.yaml': JSON.stringify(project), 'other.yaml': '{}' });
}

test.for([...mappingPaths(everyMapping)].map((path) => ({ path })))(
  'refuses an unknown key in $path, but not an extension',
  async ({ path }) => {
    await expect(loadWithKey(path, 'novel')).rejects.toThrow(`${[...path, 'novel'].join('.')} is unknown`);
    expect((await loadWithKey(path, 'x-novel')).warnings).toEqual([]);
  },
);

test.for([
  [web('enviroment: {A: b}'), 'enviroment is unknown or not supported here: did you mean "environment"?'],
  [web('privileged: true'), 'services.web.privileged "true" is not supported here'],
  [web('network_mode: "service:db"'), 'network_mode "service:db" is not supported'],
  [web('ports: ["53:53/udp"]'), 'ports.0.protocol "udp" is not supported'],
  [web('ports: ["10.0.0.1:80:80"]'), 'ports.0.host_ip "10.0.0.1" is not supported'],
  [web('volumes: ["./a:/a:rshared"]'), 'volumes.0.bind.propagation "rshared" is not supported'],
  [web('security_opt: ["seccomp=strict.json"]'), 'security_opt.0 "seccomp=strict.json" is not supported'],
  [web('logging: {driver: none}'), 'logging.driver "none" is not supported'],
  [web('cap_drop: ALL'), 'cap_drop must be a list'],
  [web('mem_limit: lots'), 'mem_limit must be a size'],
  [web('profiles: [off], dns: 10.0.0.53'), 'services.web.dns is unknown'],
  [`${web('')}\nnetworks: {default: {internal: true}}`, 'networks.default.internal "true" is not supported'],
  [`${web('')}\nvolumes: {data: {driver: nfs}}`, 'volumes.data.driver "nfs" is not supported'],
  [`${web('')}\n---\n${web('sysctls: [a=1]')}`, 'services.web.sysctls is unknown'],
  [`${web('security_opt: [a]')}\n---\n${web('security_opt: [no-new-privileges]')}`, '"a" is not supported'],
])('refuses %s', async ([text, message]) => {
  await expect(loadFiles({ 'compose.yaml': text! })).rejects.toThrow(message);
});

test('lists every unsupported key with its file and line', async () => {
  const files = {
    'compose.yaml': 'include: [db.yaml]\nservices:\n  web:\n    extends: {file: base.yaml, service: base}\n    dns: []',
    'base.yaml': 'services:\n  base:\n    image: nginx\n    pid: host\n  unused: {ipc: host}',
    'db.yaml': 'models: {}',
  };
  await expect(loadFiles(files)).rejects.toMatchObject({
    problems: [
      { at: { file: '/app/base.yaml', line: 4 } },
      { at: { file: '/app/compose.yaml', line: 5 } },
      { at: { file: '/app/db.yaml', line: 1 } },
    ],
  });
});

test('an override can remove an unsupported key', async () => {
  const { services } = await loadFiles({
    'compose.yaml': web('privileged: true, dns: [10.0.0.53], ports: ["53/udp"]'),
    'compose.override.yaml': web('privileged: false, dns: !reset [], ports: !override [80]'),
  });
  expect(services['web']).toMatchObject({ privileged: false, ports: [{ target: 80 }] });
});
