import { expect, test, vi } from 'vitest';
import {
  type ClusterConfig,
  defaultClusterConfig,
  type NodeConfig,
  racksConfig,
  withDockerHosts,
} from '../config/config.ts';
import { parseClusterConfig } from '../config/parse-config.ts';
import { nodePoolOf } from './node-pool.ts';

function start(config = defaultClusterConfig, status = 200) {
  const nodes = [...config.nodes];
  const faults = {
    kill: vi.fn(),
    start: vi.fn(),
    cut: vi.fn(),
    heal: vi.fn(),
    cuts: [],
    setTrouble: vi.fn(),
    setRequests: vi.fn(),
    setRouter: vi.fn(),
    router: {},
  };
  const stored: ClusterConfig[] = [];
  const cluster = {
    config: { ...config, nodes },
    faults,
    addNode: (node: NodeConfig) => nodes.push(node),
    removeNode: () => nodes.pop(),
    fetch: async () => Response.json({ message: 'no leader' }, { status }),
  };
  return { faults, kept: stored, pool: nodePoolOf(cluster, (each) => stored.push(each)) };
}

test('adds nodes up to the limit, and reopens the stored configuration', () => {
  const { pool, kept } = start();
  expect(Array.from({ length: 6 }, pool.add).at(-1)).toBe('node-8');
  expect(pool.add).toThrow('The limit is 8 Linux nodes');
  expect(parseClusterConfig(JSON.stringify(kept.at(-1)))).toEqual({ config: kept.at(-1) });
});

test('a node has its configured memory, also after reopening', () => {
  const { pool, kept } = start();
  expect(() => pool.add({ resources: { memory: 512 } })).toThrow(
    'resources.memory: Invalid value: 512: must be a quantity between 72Mi and 1024Mi',
  );
  expect(pool.add({ resources: { memory: '0.5Gi' } })).toBe('node-3');
  expect(kept.at(-1)?.nodes.at(-1)).toEqual({ role: 'worker', memory: 512 });
  expect(parseClusterConfig(JSON.stringify(kept.at(-1)))).toEqual({ config: kept.at(-1) });
});

test('nodes are removed one at a time, down to one', async () => {
  const { pool } = start();
  const removing = pool.remove();
  expect(pool.add).toThrow('node-2 is being removed');
  expect(await removing).toBe('node-2');
  await expect(pool.remove()).rejects.toThrow('At least one node is required');
});

test('a node whose object cannot be deleted runs on', async () => {
  const { pool, faults, kept } = start(defaultClusterConfig, 503);
  await expect(pool.remove()).rejects.toThrow('no leader');
  expect(faults.start).toHaveBeenCalledWith('node-2');
  expect(kept).toEqual([]);
});

test('a Docker host keeps its name', () => {
  expect(start(withDockerHosts(defaultClusterConfig, ['/engine.sock'])).pool.add).toThrow('Docker hosts first');
});

test('a node joins the chosen rack or the emptiest one, while its subnet has room', () => {
  const racks = racksConfig().racks!.map((rack) => ({ ...rack, subnet: rack.subnet.replace('/24', '/29') }));
  const { pool, kept } = start({ ...racksConfig(), racks });
  pool.add();
  for (let i = 0; i < 3; i++) pool.add({ rack: 'rack-a' });
  expect(kept.at(-1)?.nodes.map(({ rack = '' }) => rack.slice(-1))).toEqual(['', ...'aabbaaa']);
  expect(() => pool.add({ rack: 'rack-a' })).toThrow('The subnet of rack-a has no free IP address');
  expect(() => pool.add({ rack: 'rack-c' })).toThrow('There is no rack "rack-c"');
});

test('does not add a node whose name a hollow node already has', () => {
  const nodes: NodeConfig[] = [{ role: 'control-plane' }, { role: 'worker', runtime: 'hollow', name: 'node-2' }];
  expect(start({ ...defaultClusterConfig, nodes }).pool.add).toThrow('already in use');
});
