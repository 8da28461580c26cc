import { expect, test } from 'vitest';
import { sleep } from '../../base/env/clock.ts';
import { onSimulatedCluster } from '../../lessons/testing/simulated.ts';
import type { KubectlIo } from './io.ts';
import { recordWrite, waitForControllers } from './recent-writes.ts';
import { collectionPathOf, type Resource } from './rest/discovery.ts';

const resource = (kind: string, group = '') =>
  ({ kind, group, version: 'v1', name: `${kind.toLowerCase()}s`, namespaced: kind !== 'Namespace' }) as Resource;

test('a command waits for the controllers to react to the one before, but not for stopped controllers', () =>
  onSimulatedCluster(1, async (cluster) => {
    const clock = cluster.simulation;
    const io = { fetch: cluster.fetch, clock, recentWrites: [] } as unknown as KubectlIo;
    const count = async (kind: string) =>
      (await (await cluster.fetch(collectionPathOf(resource(kind), 'shop'))).json()).items.length;
    /** Resolves with how long the next command would wait. */
    const create = async (type: Resource, name: string, spec?: object) => {
      const response = await cluster.fetch(collectionPathOf(type, 'shop'), {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ metadata: { name }, spec }),
      });
      expect(response.status).toBe(201);
      recordWrite(io, type, await response.json());
      const began = clock.now();
      await waitForControllers(io);
      return clock.now() - began;
    };
    await sleep(clock, 30_000);
    const labels = { app: 'web' };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
    const waits = [await create(resource('Namespace'), 'shop')];
    expect(await count('ServiceAccount')).toBe(1);
    waits.push(await create(resource('ResourceQuota'), 'quota', { hard: { pods: '9', configmaps: '9' } }));
    waits.push(await create(resource('Pod'), 'one', template.spec));
    for (const [i, kind] of ['Deployment', 'StatefulSet'].entries()) {
      waits.push(await create(resource(kind, 'apps'), 'web', { selector: { matchLabels: labels }, template }));
      expect(await count('Pod')).toBe(2 + i);
    }
    waits.push(await create(resource('Service'), 'web', { selector: labels, ports: [{ port: 80 }] }));
    expect(await count('Endpoint')).toBe(1);
    expect(Math.max(...waits)).toBeLessThan(1000);

    for (const { name, role } of cluster.processes()) if (role === 'kube-controller-manager') cluster.faults.kill(name);
    expect(await create(resource('Namespace'), 'idle')).toBeCloseTo(3000, -2);
    expect(await create(resource('ConfigMap'), 'plain')).toBe(0);
  }));
