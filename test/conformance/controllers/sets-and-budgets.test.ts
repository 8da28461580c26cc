// Conformance: the DaemonSet, StatefulSet, disruption and EndpointSlice mirroring controllers. Our own tests, named
// after the official ones.

import { describe, expect, test } from 'vitest';
import { mergePatch, useCluster } from '../support/cluster.ts';
import { plainCluster } from '../support/plain-cluster.ts';
import { type Any, allReady, isReady, kitOf, set, template, uids } from '../support/workloads.ts';

const cluster = useCluster({ ...plainCluster, hollowNodes: 3 });
const { must, call, until } = cluster;
const { kubectl, podsWhen } = kitOf(cluster);

describe('daemon sets', () => {
  test('Daemon set [Serial] should run and stop simple daemon', async () => {
    const ns = await cluster.namespace();
    const path = `/apis/apps/v1/namespaces/${ns}/daemonsets`;
    await must(201, 'POST', path, set('simple'));
    const [first] = await podsWhen(ns, 'simple', allReady(3));
    await must(200, 'DELETE', `/api/v1/namespaces/${ns}/pods/${first.metadata.name}`);
    const revived = await podsWhen(
      ns,
      'simple',
      (pods) => allReady(3)(pods) && !uids(pods).includes(first.metadata.uid),
    );
    expect(new Set(revived.map(({ spec }) => spec.nodeName)).size).toBe(3);
    await must(200, 'DELETE', `${path}/simple`);
    await podsWhen(ns, 'simple', (pods) => pods.length === 0);
  });

  test('Daemon set [Serial] should run and stop complex daemon', async () => {
    const ns = await cluster.namespace();
    const path = `/apis/apps/v1/namespaces/${ns}/daemonsets`;
    const nodes = (await must(200, 'GET', '/api/v1/nodes')).items;
    const paint = (colour: string) =>
      must(200, 'PATCH', `/api/v1/nodes/${nodes[0].metadata.name}`, { metadata: { labels: { colour } } }, mergePatch);
    const only = (colour: string) => {
      const { metadata, spec } = template('complex');
      return { template: { metadata, spec: { ...spec, nodeSelector: { colour } } } };
    };
    await must(201, 'POST', path, set('complex', only('blue')));
    await until(`${path}/complex`, ({ body }) => body.status.observedGeneration === 1);
    await podsWhen(ns, 'complex', (pods) => pods.length === 0);
    await paint('blue');
    await podsWhen(ns, 'complex', allReady(1));
    await paint('green');
    await podsWhen(ns, 'complex', (pods) => pods.length === 0);
    await must(200, 'PATCH', `${path}/complex`, { spec: only('green') }, mergePatch);
    const [pod] = await podsWhen(ns, 'complex', allReady(1));
    expect(pod.spec.nodeName).toBe(nodes[0].metadata.name);
  });

  test('Daemon set [Serial] should retry creating failed daemon pods', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', `/apis/apps/v1/namespaces/${ns}/daemonsets`, set('retry'));
    const [victim] = await podsWhen(ns, 'retry', allReady(3));
    const one = `/api/v1/namespaces/${ns}/pods/${victim.metadata.name}`;
    // The kubelet restores the real status, so repeat the write until a controller reacts.
    await until(one, ({ code, body }) => {
      if (code === 200 && !body.metadata.deletionTimestamp)
        void call('PATCH', `${one}/status`, { status: { phase: 'Failed' } }, { 'content-type': mergePatch });
      return code === 404;
    });
    await podsWhen(ns, 'retry', allReady(3));
  });

  test('Daemon set [Serial] should update pod when spec was updated and update strategy is RollingUpdate', async () => {
    const ns = await cluster.namespace();
    const one = `/apis/apps/v1/namespaces/${ns}/daemonsets/roll`;
    await must(201, 'POST', `/apis/apps/v1/namespaces/${ns}/daemonsets`, set('roll'));
    await podsWhen(ns, 'roll', allReady(3));
    await must(200, 'PATCH', one, { spec: { template: template('roll', 'nginx:1.27') } }, mergePatch);
    const pods = await podsWhen(ns, 'roll', allReady(3, 'nginx:1.27'));
    const { items } = await must(200, 'GET', `/apis/apps/v1/namespaces/${ns}/controllerrevisions`);
    const newest = items.find((revision: Any) => revision.revision === 2);
    for (const { metadata } of pods)
      expect(metadata.labels['controller-revision-hash']).toBe(newest.metadata.labels['controller-revision-hash']);
  });

  test('Daemon set [Serial] should rollback without unnecessary restarts', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', `/apis/apps/v1/namespaces/${ns}/daemonsets`, set('back'));
    const before = await podsWhen(ns, 'back', allReady(3));
    await kubectl(ns, 'set image ds/back c=NO:IMAGE');
    const during = await podsWhen(ns, 'back', (pods) =>
      pods.some((pod) => pod.spec.containers[0].image === 'NO:IMAGE'),
    );
    await kubectl(ns, 'rollout undo ds/back');
    expect(await kubectl(ns, 'rollout status ds/back --timeout=30s')).toContain('successfully rolled out');
    const after = await podsWhen(ns, 'back', allReady(3, 'nginx:1.26'));
    const retained = uids(during).filter((uid) => uids(before).includes(uid));
    expect(retained.length).toBe(2);
    expect(uids(after)).toEqual(expect.arrayContaining(retained));
  });

  test('Daemon set [Serial] should list and delete a collection of DaemonSets', async () => {
    const ns = await cluster.namespace();
    const path = `/apis/apps/v1/namespaces/${ns}/daemonsets`;
    await must(201, 'POST', path, set('many'));
    await podsWhen(ns, 'many', allReady(3));
    const selected = `${path}?labelSelector=e2e%3Dmany`;
    expect((await must(200, 'GET', `/apis/apps/v1/daemonsets?labelSelector=e2e%3Dmany`)).items).toHaveLength(1);
    await must(200, 'DELETE', selected);
    await until(selected, ({ body }) => body.items.length === 0);
    await podsWhen(ns, 'many', (pods) => pods.length === 0);
  });

  test('ControllerRevision [Serial] should manage the lifecycle of a ControllerRevision', async () => {
    const ns = await cluster.namespace();
    const path = `/apis/apps/v1/namespaces/${ns}/controllerrevisions`;
    await must(201, 'POST', `/apis/apps/v1/namespaces/${ns}/daemonsets`, set('revised'));
    await podsWhen(ns, 'revised', allReady(3));
    const [own] = (await must(200, 'GET', `${path}?labelSelector=app%3Drevised`)).items;
    await must(200, 'PATCH', `${path}/${own.metadata.name}`, { metadata: { labels: { mark: 'yes' } } }, mergePatch);
    const copy = { metadata: { name: 'by-hand', labels: { by: 'hand' } }, data: own.data, revision: 7 };
    await must(201, 'POST', path, copy);
    await must(200, 'DELETE', `${path}/by-hand`);
    await must(200, 'DELETE', `${path}?labelSelector=mark%3Dyes`);
    // The set takes a new look at itself, and its pods stay.
    const { body } = await until(
      path,
      (response) => response.body.items?.length === 1 && !response.body.items[0].metadata.labels.mark,
    );
    expect(body.items[0]).toMatchObject({ revision: 1, data: own.data });
  });
});

describe('stateful sets', () => {
  const ordered = (name: string, replicas: number, spec: object = {}) =>
    set(name, { replicas, serviceName: name, ...spec });

  test('StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should have a working scale subresource', async () => {
    const ns = await cluster.namespace();
    const one = `/apis/apps/v1/namespaces/${ns}/statefulsets/scaled`;
    await must(201, 'POST', `/apis/apps/v1/namespaces/${ns}/statefulsets`, ordered('scaled', 1));
    await podsWhen(ns, 'scaled', allReady(1));
    const scale = await must(200, 'GET', `${one}/scale`);
    expect(scale.status).toMatchObject({ replicas: 1, selector: 'app=scaled' });
    scale.spec.replicas = 2;
    delete scale.metadata.resourceVersion;
    await must(200, 'PUT', `${one}/scale`, scale);
    await podsWhen(ns, 'scaled', allReady(2));
    await must(200, 'PATCH', `${one}/scale`, { spec: { replicas: 3 } }, mergePatch);
    const pods = await podsWhen(ns, 'scaled', allReady(3));
    expect(pods.map(({ metadata }) => metadata.name)).toEqual(['scaled-0', 'scaled-1', 'scaled-2']);
  });

  test('StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should list, patch and delete a collection of StatefulSets', async () => {
    const ns = await cluster.namespace();
    const path = `/apis/apps/v1/namespaces/${ns}/statefulsets`;
    await must(201, 'POST', path, ordered('listed', 1));
    await podsWhen(ns, 'listed', allReady(1));
    await must(
      200,
      'PATCH',
      `${path}/listed`,
      { spec: { replicas: 2, template: template('listed', 'nginx:1.27') } },
      mergePatch,
    );
    await podsWhen(ns, 'listed', allReady(2, 'nginx:1.27'));
    await must(200, 'DELETE', `${path}?labelSelector=e2e%3Dlisted`);
    await podsWhen(ns, 'listed', (pods) => pods.length === 0);
  });

  test('StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should perform canary updates and phased rolling updates of template modifications', async () => {
    const ns = await cluster.namespace();
    const one = `/apis/apps/v1/namespaces/${ns}/statefulsets/phased`;
    const partition = (from: number) => ({
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: from } },
    });
    const images = (pods: Any[]) => pods.map((pod) => pod.spec.containers[0].image.split(':')[1]).join(' ');
    const when = (wanted: string) => podsWhen(ns, 'phased', (pods) => allReady(3)(pods) && images(pods) === wanted);
    await must(201, 'POST', `/apis/apps/v1/namespaces/${ns}/statefulsets`, ordered('phased', 3, partition(3)));
    await when('1.26 1.26 1.26');
    await must(200, 'PATCH', one, { spec: { template: template('phased', 'nginx:1.27') } }, mergePatch);
    const { body } = await until(
      one,
      (response) => response.body.status.updateRevision !== response.body.status.currentRevision,
    );
    expect(body.status.updatedReplicas ?? 0).toBe(0);
    await must(200, 'PATCH', one, { spec: partition(2) }, mergePatch);
    await when('1.26 1.26 1.27');
    for (const name of ['phased-0', 'phased-2']) await must(200, 'DELETE', `/api/v1/namespaces/${ns}/pods/${name}`);
    await when('1.26 1.26 1.27');
    for (const [from, wanted] of [
      [1, '1.26 1.27 1.27'],
      [0, '1.27 1.27 1.27'],
    ] as const) {
      await must(200, 'PATCH', one, { spec: partition(from) }, mergePatch);
      await when(wanted);
    }
    await until(one, (response) => response.body.status.currentRevision === body.status.updateRevision);
    expect(await kubectl(ns, 'rollout status sts/phased')).toContain('partitioned roll out complete: 3 new pods');
    expect(await kubectl(ns, 'rollout history sts/phased')).toMatch(/^1 +<none>\n2 +<none>$/m);
    await kubectl(ns, 'rollout undo sts/phased');
    await when('1.26 1.26 1.26');
  });

  test.each([
    ['Daemon set [Serial] should verify changes to a daemon set status', 'daemonsets'],
    [
      'StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should validate Statefulset Status endpoints',
      'statefulsets',
    ],
  ])('%s', async (_, resource) => {
    const ns = await cluster.namespace();
    const path = `/apis/apps/v1/namespaces/${ns}/${resource}`;
    await must(201, 'POST', path, set('status'));
    await podsWhen(ns, 'status', (pods) => pods.length > 0 && pods.every(isReady));
    const condition = { type: 'StatusUpdate', status: 'True', reason: 'E2E', message: 'Set by a test' };
    const status = { conditions: [condition] };
    const patched = await must(200, 'PATCH', `${path}/status/status`, { status }, mergePatch);
    expect(patched.status.conditions).toContainEqual(expect.objectContaining(condition));
    // The controller leaves it there when it counts again.
    await must(200, 'PATCH', `${path}/status`, { spec: { template: template('status', 'nginx:1.27') } }, mergePatch);
    const { body } = await until(`${path}/status`, (response) => response.body.status.observedGeneration === 2);
    expect(body.status.conditions).toContainEqual(expect.objectContaining(condition));
  });
});

describe('disruption budgets', () => {
  const budgets = (ns: string) => `/apis/policy/v1/namespaces/${ns}/poddisruptionbudgets`;
  const budget = (name: string, spec: object) => ({
    metadata: { name, labels: { e2e: name } },
    spec: { selector: { matchLabels: { app: name } }, ...spec },
  });
  const processed = ({ body }: Any) => body.status?.observedGeneration === body.metadata?.generation;
  async function pods(ns: string, app: string, count: number): Promise<void> {
    const { metadata, spec } = template(app);
    for (let i = 0; i < count; i++)
      await must(201, 'POST', `/api/v1/namespaces/${ns}/pods`, { metadata: { ...metadata, generateName: 'p-' }, spec });
    await podsWhen(ns, app, allReady(count));
  }

  test('DisruptionController should create a PodDisruptionBudget', async () => {
    const ns = await cluster.namespace();
    const one = `${budgets(ns)}/made`;
    await must(201, 'POST', budgets(ns), budget('made', { minAvailable: '1%' }));
    await until(one, processed);
    await must(200, 'PATCH', one, { spec: { minAvailable: '2%' } }, mergePatch);
    expect((await until(one, processed)).body.spec.minAvailable).toBe('2%');
    await must(200, 'PATCH', one, { spec: { minAvailable: null, maxUnavailable: 3 } }, mergePatch);
    expect((await until(one, processed)).body.spec.maxUnavailable).toBe(3);
    await must(200, 'DELETE', one);
    await must(404, 'GET', one);
  });

  test('DisruptionController Listing PodDisruptionBudgets for all namespaces should list and delete a collection of PodDisruptionBudgets', async () => {
    const [a, b] = [await cluster.namespace(), await cluster.namespace()];
    for (const ns of [a, a, b]) {
      const { metadata, spec } = budget('listed', { minAvailable: 1 });
      await must(201, 'POST', budgets(ns), {
        metadata: { ...metadata, name: undefined, generateName: 'listed-' },
        spec,
      });
    }
    const everywhere = '/apis/policy/v1/poddisruptionbudgets?labelSelector=e2e%3Dlisted';
    expect((await must(200, 'GET', everywhere)).items).toHaveLength(3);
    await must(200, 'DELETE', `${budgets(a)}?labelSelector=e2e%3Dlisted`);
    expect((await must(200, 'GET', everywhere)).items).toHaveLength(1);
  });

  test('DisruptionController should observe PodDisruptionBudget status updated', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', budgets(ns), budget('seen', { minAvailable: 1 }));
    await pods(ns, 'seen', 3);
    const { body } = await until(`${budgets(ns)}/seen`, (response) => response.body.status?.currentHealthy === 3);
    expect(body.status).toMatchObject({ desiredHealthy: 1, expectedPods: 3, disruptionsAllowed: 2 });
  });

  test('DisruptionController should update/patch PodDisruptionBudget status', async () => {
    const ns = await cluster.namespace();
    const one = `${budgets(ns)}/status`;
    await must(201, 'POST', budgets(ns), budget('status', { minAvailable: 1 }));
    await until(one, processed);
    const disruptedPods = { 'pod-x': '2026-01-01T00:00:00Z' };
    const patched = await must(200, 'PATCH', `${one}/status`, { status: { disruptedPods } }, mergePatch);
    expect(patched.status.disruptedPods).toEqual(disruptedPods);
    // There is no such pod: the controller says so.
    await until(one, ({ body }) => Object.keys(body.status.disruptedPods ?? {}).length === 0);
  });

  test('DisruptionController should block an eviction until the PDB is updated to allow it', async () => {
    const ns = await cluster.namespace();
    await pods(ns, 'blocked', 2);
    await must(201, 'POST', budgets(ns), budget('blocked', { minAvailable: 2 }));
    await until(`${budgets(ns)}/blocked`, ({ body }) => body.status?.currentHealthy === 2);
    const [pod] = await podsWhen(ns, 'blocked', allReady(2));
    const { name } = pod.metadata;
    const evict = () => call('POST', `/api/v1/namespaces/${ns}/pods/${name}/eviction`, { metadata: { name } });
    const refused = await evict();
    expect([refused.code, refused.body.details.causes[0].message]).toEqual([
      429,
      'The disruption budget blocked needs 2 healthy pods and has 2 currently',
    ]);
    await must(200, 'PATCH', `${budgets(ns)}/blocked`, { spec: { minAvailable: 1 } }, mergePatch);
    await until(`${budgets(ns)}/blocked`, ({ body }) => body.status.disruptionsAllowed === 1);
    expect((await evict()).code).toBe(201);
    await podsWhen(ns, 'blocked', allReady(1));
  });
});

test('EndpointSliceMirroring should mirror a custom Endpoints resource through create update and delete', async () => {
  const ns = await cluster.namespace();
  const path = `/api/v1/namespaces/${ns}/endpoints`;
  const slices = `/apis/discovery.k8s.io/v1/namespaces/${ns}/endpointslices?labelSelector=kubernetes.io%2Fservice-name%3Dcustom`;
  const subsets = (ip: string) => [{ addresses: [{ ip }], ports: [{ name: 'http', port: 80 }] }];
  const mirrors = (ip: string) => until(slices, ({ body }) => body.items[0]?.endpoints?.[0].addresses[0] === ip);
  const metadata = { name: 'custom' };
  await must(201, 'POST', `/api/v1/namespaces/${ns}/services`, {
    metadata,
    spec: { ports: [{ name: 'http', port: 80 }] },
  });
  await must(201, 'POST', path, { metadata, subsets: subsets('10.1.2.3') });
  await mirrors('10.1.2.3');
  await must(200, 'PATCH', `${path}/custom`, { subsets: subsets('10.2.3.4') }, mergePatch);
  await mirrors('10.2.3.4');
  await must(200, 'DELETE', `${path}/custom`);
  await until(slices, ({ body }) => body.items.length === 0);
});
