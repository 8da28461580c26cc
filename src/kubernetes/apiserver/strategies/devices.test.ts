import { beforeAll, expect, test } from 'vitest';
import { type Harness, startHarness } from '../testing/harness.ts';

const merge = { 'content-type': 'application/merge-patch+json' };
const group = '/apis/resource.k8s.io/v1';
let cluster: Harness;
beforeAll(async () => {
  cluster = await startHarness();
});

test('deallocation drops device status, and a status update ignores metadata', async () => {
  const claims = `${group}/namespaces/default/resourceclaims`;
  const requests = [{ name: 'r', exactly: { deviceClassName: 'gpu' } }];
  expect((await cluster.call('POST', claims, { metadata: { name: 'c' }, spec: { devices: { requests } } })).code).toBe(
    201,
  );
  const device = { driver: 'd.example', pool: 'p', device: 'gpu-0' };
  const status = async (change: object) =>
    (await cluster.call('PATCH', `${claims}/c/status`, { metadata: { labels: { a: '1' } }, status: change }, merge))
      .body;
  const allocation = { devices: { results: [{ ...device, request: 'r' }] } };
  const given = await status({ allocation, devices: [device] });
  expect(given.status).toEqual({ allocation, devices: [device] });
  expect(given.metadata.labels).toBeUndefined();
  const taken = await status({ allocation: null });
  expect([taken.message, taken.status]).toEqual([undefined, {}]);
});

test('device taints get a timeAdded', async () => {
  const { code, body } = await cluster.call('POST', `${group}/resourceslices`, {
    metadata: { name: 's' },
    spec: {
      driver: 'd.example',
      nodeName: 'n',
      pool: { name: 'p', generation: 1, resourceSliceCount: 1 },
      devices: [{ name: 'd', taints: [{ key: 'k', effect: 'NoSchedule' }] }],
    },
  });
  expect([code, body.message]).toEqual([201, undefined]);
  expect(body.spec.devices[0].taints[0].timeAdded).toMatch(/^\d{4}-.*Z$/);
});

test('an invalid CEL selector is rejected with its field path', async () => {
  const selectors = [{ cel: { expression: 'device.driver == "d"' } }, { cel: { expression: 'device.drivr == "d"' } }];
  const claimSpec = { devices: { requests: [{ name: 'r', exactly: { deviceClassName: 'gpu', selectors } }] } };
  const messageOf = async (path: string, spec: object) =>
    (await cluster.call('POST', `${group}/${path}`, { metadata: { name: 'wrong' }, spec })).body.message;
  const problem = (at: string) =>
    expect.stringMatching(
      new RegExp(
        `${at}\\.selectors\\[1\\]\\.cel\\.expression: Invalid value: .*compilation failed: .*undefined field`,
        's',
      ),
    );
  expect(await messageOf('deviceclasses', { selectors })).toEqual(problem('spec'));
  const request = 'devices\\.requests\\[0\\]\\.exactly';
  expect(await messageOf('namespaces/default/resourceclaims', claimSpec)).toEqual(problem(`spec\\.${request}`));
  expect(await messageOf('namespaces/default/resourceclaimtemplates', { spec: claimSpec })).toEqual(
    problem(`spec\\.spec\\.${request}`),
  );
});
