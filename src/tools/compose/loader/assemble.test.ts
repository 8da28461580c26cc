// test/conformance/compose/reuse.test.ts compares further projects with real Compose.

import { expect, test } from 'vitest';
import { containerOptions } from '../container-options.ts';
import { loadFiles } from '../testing/load-files.ts';

const redis = `
services:
  redis:
    image: redis
    command: redis-server --requirepass \${PASSWORD}
    env_file: redis.env
    volumes: ["data:/data", "./redis.conf:/etc/redis.conf"]
volumes: {data: }
`;
const shared = { 'db/compose.yaml': redis, 'db/redis.env': 'FROM=$PASSWORD', 'db/.env': 'PASSWORD=inner' };

test.for([
  [
    'services: {redis: {extends: {file: db/compose.yaml, service: redis}}}\nvolumes: {data: }',
    'PASSWORD=outer',
    'outer',
  ],
  ['include: [db/compose.yaml]', 'PASSWORD=outer', 'outer'],
  ['include: [db/compose.yaml]', '', 'inner'],
])('%j with %j keeps the password and the volumes', async ([text, variables, password]) => {
  const { project, warnings } = await loadFiles({ ...shared, 'compose.yaml': text!, '.env': variables! });
  expect(warnings).toEqual([]);
  expect(containerOptions(project, 'redis', 1)).toMatchObject({
    args: ['redis-server', '--requirepass', password],
    env: [`FROM=${password}`],
    mounts: [{ source: 'app_data' }, { source: '/app/db/redis.conf' }],
  });
});

test('services that extend the same one share nothing', async () => {
  const { services } = await loadFiles({
    'db.yaml': 'services: {base: {image: x, cap_add: [A]}}',
    'compose.yaml': 'include: [db.yaml]\nservices: {a: {extends: base, cap_add: [B]}, b: {extends: base}}',
  });
  expect(Object.values(services).map(({ cap_add }) => cap_add)).toEqual([['A', 'B'], ['A'], ['A']]);
});

test.for<[string, string, string, number]>([
  ['services:\n  a: {extends: b}\n  b: {extends: a}', 'Circular reference', 'compose.yaml', 2],
  ['services:\n  a: {extends: b}', 'service "b" not found', 'compose.yaml', 2],
  ['services:\n  a: {extends: {file: none.yaml, service: b}}', 'open /app/none.yaml: no such', 'compose.yaml', 2],
  ['services:\n  a: {extends: {file: bad.yaml}}', 'extends.a.service is required', 'compose.yaml', 2],
  ['services:\n  a: {extends: {file: bad.yaml, service: b}}', 'services.b.tty must be a boolean', 'bad.yaml', 3],
  ['include:\n  - bad.yaml', 'services.b.tty must be a boolean', 'bad.yaml', 3],
  ['include:\n  - loop.yaml', 'include cycle detected', 'loop.yaml', 1],
  ['include:\n  - none.yaml', 'open /app/none.yaml: no such', 'compose.yaml', 2],
  ['include:\n  - {path: bad.yaml, env_file: none}', 'env file /app/none not found', 'compose.yaml', 2],
  ['include:\n  - {env_file: a}', 'include.0 needs a path', 'compose.yaml', 2],
  ['include:\n  - oci://example.com/app', 'copy the file into the project', 'compose.yaml', 2],
])('refuses %j', async ([text, message, file, line]) => {
  const files = {
    'compose.yaml': text,
    'bad.yaml': 'services:\n  b:\n    tty: 2',
    'loop.yaml': 'include: [compose.yaml]',
  };
  await expect(loadFiles(files)).rejects.toMatchObject({
    message: expect.stringContaining(message),
    at: { file: `/app/${file}`, line },
  });
});

const levels = (count: number) => Array.from({ length: count }, (_, level) => level);

test.for<[string, Record<string, string>]>([
  [
    'includes that double',
    {
      ...Object.fromEntries(levels(40).map((level) => [level, `include: ["${level + 1}", "${level + 1}"]`])),
      40: `x-a: ${'a'.repeat(1000)}`,
      'compose.yaml': 'include: ["0"]',
    },
  ],
  [
    'a long chain of extends',
    { 'compose.yaml': `services: {${levels(999).map((level) => `s${level}: {extends: s${level + 1}}`)}, s999: {}}` },
  ],
])('refuses %s as too large', async ([, files]) => {
  await expect(loadFiles(files)).rejects.toThrow('too large');
});
