import { expect, test } from 'vitest';
import { defaultClusterConfig, workerNodes } from './config.ts';
import { parseClusterConfig } from './parse-config.ts';

const capacity = { cpu: 1.85, memoryBytes: 3 * 2 ** 30, pods: 108 };

function parse(...workers: object[]) {
  const nodes = [{ role: 'control-plane' }, ...workers.map((each) => ({ role: 'worker', runtime: 'hollow', ...each }))];
  return parseClusterConfig(JSON.stringify({ ...defaultClusterConfig, nodes }));
}

test('a hollow worker can have a name and a capacity', () => {
  const parsed = parse({ name: 'controlplane', capacity }, { name: 'ip-10-0-1-7.ec2.internal' }, {});
  if ('errors' in parsed) throw new Error(parsed.errors.join('\n'));
  expect(workerNodes(parsed.config)).toMatchObject([
    { name: 'controlplane', capacity },
    { name: 'ip-10-0-1-7.ec2.internal' },
    { name: 'node-3' },
  ]);
});

test.each<readonly [object, string]>([
  [{ runtime: 'linux', name: 'a' }, 'name: Forbidden'],
  [{ runtime: undefined, capacity }, 'capacity: Forbidden'],
  [{ role: 'control-plane', name: 'a' }, 'name: Forbidden'],
  [{ ip: '172.18.0.9' }, 'unknown field'],
  ...['', 'A', 'a/b', 'a:1', '*', '1', 'a.1', 7].map((name) => [{ name }, 'must be a lower case host name'] as const),
  ...['etcd-1', 'kube-apiserver', 'page', 'file-server', 'disks'].map((name) => [{ name }, 'is reserved'] as const),
  [{ name: `${'a'.repeat(60)}.abc` }, 'name: Too long'],
  [{ capacity, memory: 512 }, 'may not be set together'],
  [{ capacity: { ...capacity, cpu: -1 } }, 'capacity.cpu: Invalid value'],
  [{ capacity: { ...capacity, memoryBytes: '1Gi' } }, 'capacity.memoryBytes: Invalid value'],
  [{ capacity: { ...capacity, pods: 1e9 } }, 'capacity.pods: Invalid value'],
])('rejects %j', (worker, message) => {
  expect(parse(worker)).toEqual({ errors: [expect.stringContaining(message)] });
});

test('rejects a name that another node has, also by its position', () => {
  expect(parse({ name: 'a' }, { name: 'a' })).toEqual({ errors: ['nodes: Duplicate value: "a"'] });
  expect(parse({ name: 'node-2' }, {})).toEqual({ errors: ['nodes: Duplicate value: "node-2"'] });
});
