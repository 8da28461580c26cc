import { expect, test } from 'vitest';
import { endpointSlices, events, nodes, pods, services } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

const zoneLabel = 'topology.kubernetes.io/zone';
const auto = { 'service.kubernetes.io/topology-mode': 'Auto' };

/** Creates nodes `a` and `b` in zones of the same names, and one pod per letter of `places`. */
async function start(places: string, spec: object, annotations = {}, cpusOfB = '1') {
  const cluster = new ControllerCluster({ controllers: ['endpointslice-controller'] });
  const { client } = cluster;
  for (const [name, cpu] of Object.entries({ a: '1', b: cpusOfB })) {
    const node = await cluster.do(
      client.create(nodes, { metadata: { name, labels: { [zoneLabel]: name } }, spec: {} }),
    );
    const status = { allocatable: { cpu }, conditions: [{ type: 'Ready', status: 'True' }] };
    await cluster.do(client.updateStatus(nodes, { ...node, status }));
  }
  const metadata = { namespace: 'default', labels: { app: 'web' }, annotations };
  for (const [i, nodeName] of [...places].entries())
    await cluster.do(
      client.create(pods, { metadata: { ...metadata, name: `web-${i}` }, spec: { nodeName, containers: [] } }),
    );
  await cluster.run(5000);
  const selecting = { selector: metadata.labels, ports: [{ port: 80 }], ...spec };
  await cluster.do(client.create(services, { metadata: { ...metadata, name: 'web' }, spec: selecting }));
  const hints = async () => {
    await cluster.run(5000);
    const endpoints = (await cluster.list(endpointSlices)).flatMap((slice) => slice.endpoints ?? []);
    const names = (list: { name: string }[] = []) => list.map(({ name }) => name);
    return endpoints
      .map((each) => `${each.nodeName}>${names(each.hints?.forZones)}${names(each.hints?.forNodes)}`)
      .sort()
      .join(' ');
  };
  return { cluster, hints, eventMessages: async () => (await cluster.list(events)).map(({ message }) => message) };
}

test.each([
  [undefined, 'a> b>'],
  ['PreferClose', 'a>a b>b'],
  ['PreferSameZone', 'a>a b>b'],
  ['PreferSameNode', 'a>aa b>bb'],
])('trafficDistribution %s', async (trafficDistribution, wanted) => {
  expect(await (await start('ab', { trafficDistribution })).hints()).toBe(wanted);
});

test("hints follow a node's zone, and are removed when trafficDistribution is unset", async () => {
  const { cluster, hints } = await start('ab', { trafficDistribution: 'PreferSameZone' });
  await hints();
  await cluster.change(nodes, 'b', ({ metadata }) => Object.assign(metadata, { labels: { [zoneLabel]: 'c' } }));
  expect(await hints()).toBe('a>a b>c');
  await cluster.change(services, 'web', ({ spec }) => delete spec?.trafficDistribution);
  expect(await hints()).toBe('a> b>');
});

test.each([
  ['aaab', '1', 'a>a a>a a>b b>b', 'has been enabled'],
  ['aabb', '3', 'a>a a>b b>b b>b', 'has been enabled'],
  ['a', '1', 'a>', 'Insufficient number of endpoints (1 endpoints, 2 zones), addressType: IPv4'],
  ['aab', '1', 'a> a> b>', 'without exceeding overload threshold (3 endpoints, 2 zones)'],
  ['ab', '0', 'a> b>', 'Insufficient Node information'],
])('topology-mode Auto with pods on %s and %s CPUs in b', async (places, cpus, wanted, event) => {
  const { hints, eventMessages } = await start(places, { trafficDistribution: 'PreferSameNode' }, auto, cpus);
  expect(await hints()).toBe(wanted);
  expect(await eventMessages()).toEqual([expect.stringContaining(event)]);
});
