// The device examples from the docs: a DeviceClass, manual ResourceSlices, a template, a shared claim, and a Job that
// uses both.

import { expect, test } from 'vitest';
import { singleControlPlane, useSimulatedCluster } from '../../src/cluster/testing/simulated-cluster.ts';
import { explain } from '../../src/explain/diagnose/diagnose.ts';
import { loadAllocator } from '../../src/kubernetes/scheduler/plugins/dynamicresources/index.ts';

// biome-ignore lint/suspicious/noExplicitAny: objects of every kind
type Any = any;

// Virtual time does not wait for modules that load on demand.
await loadAllocator();
const { cluster, pass, call, reader } = useSimulatedCluster(singleControlPlane);

async function send(method: string, path: string, body?: object): Promise<Any> {
  const response = await call(method, path, body);
  if (response.code >= 300) throw new Error(`${method} ${path}: ${response.body.message}`);
  expect(response.headers.get('warning')).toBeNull();
  return response.body;
}
const own = '/apis/resource.k8s.io/v1';
const claims = `${own}/namespaces/default/resourceclaims`;
const pods = '/api/v1/namespaces/default/pods';
const why = async (name: string) => {
  return (await cluster.simulation.finish(explain(reader(), { kind: 'Pod', namespace: 'default', name })))?.sentence;
};

const driver = 'toy.example.com';
const request = (expression: string) => ({
  requests: [{ name: 'toy', exactly: { deviceClassName: 'toys', selectors: [{ cel: { expression } }] } }],
});
const small = request(`device.capacity["${driver}"].memory.isLessThan(quantity("64Gi"))`);
const large = request(
  `device.attributes["${driver}"].kind == "large" && device.capacity["${driver}"].memory == quantity("64Gi")`,
);
const container = (name: string, ...names: string[]) => ({
  name,
  image: 'busybox',
  command: ['sleep', '60'],
  resources: { claims: names.map((each) => ({ name: each })) },
});

test('pods of a Job get a device each and share another, and wait when there are no more', async () => {
  await send('POST', `${own}/deviceclasses`, {
    metadata: { name: 'toys' },
    spec: { selectors: [{ cel: { expression: `device.driver == "${driver}"` } }] },
  });
  const { items: nodes } = await send('GET', '/api/v1/nodes');
  const node = nodes[0].metadata.name;
  const toy = (name: string, kind: string, memory: string) => ({
    name,
    attributes: { kind: { string: kind } },
    capacity: { memory: { value: memory } },
  });
  await send('POST', `${own}/resourceslices`, {
    metadata: { name: 'toys-of-a-node' },
    spec: {
      driver,
      nodeName: node,
      pool: { name: node, generation: 1, resourceSliceCount: 1 },
      devices: [toy('s0', 'small', '16Gi'), toy('s1', 'small', '16Gi'), toy('l0', 'large', '64Gi')],
    },
  });
  await send('POST', `${own}/namespaces/default/resourceclaimtemplates`, {
    metadata: { name: 'own-toy' },
    spec: { spec: { devices: small } },
  });
  await send('POST', claims, { metadata: { name: 'shared-toy' }, spec: { devices: large } });
  await send('POST', '/apis/batch/v1/namespaces/default/jobs', {
    metadata: { name: 'play' },
    spec: {
      completions: 3,
      parallelism: 3,
      template: {
        spec: {
          restartPolicy: 'Never',
          containers: [container('one', 'own'), container('two', 'shared'), container('three', 'own', 'shared')],
          resourceClaims: [
            { name: 'own', resourceClaimTemplateName: 'own-toy' },
            { name: 'shared', resourceClaimName: 'shared-toy' },
          ],
        },
      },
    },
  });
  await pass(20);

  const { items } = await send('GET', pods);
  const running = items.filter(({ status }: Any) => status.phase === 'Running');
  expect(running.map(({ spec }: Any) => spec.nodeName)).toEqual([node, node]);
  const shared = await send('GET', `${claims}/shared-toy`);
  expect(shared.status.allocation.devices.results[0].device).toBe('l0');
  expect(shared.status.reservedFor.map(({ uid }: Any) => uid).sort()).toEqual(
    running.map(({ metadata }: Any) => metadata.uid).sort(),
  );
  const [waiting] = items.filter(({ status }: Any) => status.phase === 'Pending');
  expect(waiting.status.conditions[0].message).toMatch(
    /^0\/\d nodes are available: \d cannot allocate all claims\. still not schedulable, preemption: /,
  );
  expect(await why(waiting.metadata.name)).toMatch(
    /^Its ResourceClaim `play-.*-own-.*` requests devices \(1 of `toys`\), and of the 3 devices in ResourceSlices no node has enough that match and are free\.$/,
  );

  await pass(200);
  const { status } = await send('GET', '/apis/batch/v1/namespaces/default/jobs/play');
  expect(status.succeeded).toBe(3);
  const { items: left } = await send('GET', claims);
  expect(left.map(({ metadata, status: its }: Any) => [metadata.name, its ?? {}])).toEqual([['shared-toy', {}]]);
});

test('a pod that asks for an extended resource gets a device of the class that offers it', async () => {
  const resource = 'toy.example.com/small';
  await send('POST', `${own}/deviceclasses`, {
    metadata: { name: 'offered' },
    spec: {
      extendedResourceName: resource,
      selectors: [{ cel: { expression: `device.attributes["${driver}"].kind == "small"` } }],
    },
  });
  const main = {
    name: 'main',
    image: 'busybox',
    command: ['sleep', '600'],
    resources: { limits: { [resource]: '1' } },
  };
  await send('POST', pods, { metadata: { name: 'old-style' }, spec: { containers: [main] } });
  await pass(10);
  const { status } = await send('GET', `${pods}/old-style`);
  const { resourceClaimName, requestMappings } = status.extendedResourceClaimStatus;
  expect(status.phase).toBe('Running');
  expect(requestMappings).toEqual([
    { containerName: 'main', resourceName: resource, requestName: 'container-0-request-0' },
  ]);
  const { metadata, status: given } = await send('GET', `${claims}/${resourceClaimName}`);
  expect(metadata.name).toMatch(/^old-style-extended-resources-/);
  expect(given.allocation.devices.results[0].device).toMatch(/^s\d$/);
  await send('DELETE', `${pods}/old-style`);
  await pass(60);
  const { items } = await send('GET', claims);
  expect(items.filter((each: Any) => each.metadata.name === resourceClaimName)).toEqual([]);
});

test('a Pending pod reports its missing claim, template or class', async () => {
  const run = (name: string, entry: object) =>
    send('POST', pods, {
      metadata: { name },
      spec: { containers: [container('main', 'toy')], resourceClaims: [{ name: 'toy', ...entry }] },
    });
  await run('unclaimed', { resourceClaimName: 'nowhere' });
  await run('shapeless', { resourceClaimTemplateName: 'nowhere' });
  await send('POST', claims, {
    metadata: { name: 'classless' },
    spec: { devices: { requests: [{ name: 'x', exactly: { deviceClassName: 'nowhere' } }] } },
  });
  await run('unclassed', { resourceClaimName: 'classless' });
  await pass(5);
  expect(await why('unclaimed')).toBe(
    'It needs the ResourceClaim `nowhere`, and there is no ResourceClaim of that name.',
  );
  expect(await why('shapeless')).toBe(
    'It needs a ResourceClaim created from the template `nowhere`, and there is no ResourceClaimTemplate of that name.',
  );
  expect(await why('unclassed')).toMatch(/requests devices of the class `nowhere`, and there is no DeviceClass/);

  await send('POST', claims, { metadata: { name: 'nowhere' }, spec: { devices: small } });
  await pass(5);
  expect((await send('GET', `${pods}/unclaimed`)).status.phase).toBe('Running');
});
