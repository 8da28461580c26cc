// Device allocation, node selection and rejection messages for pods with ResourceClaims.

import { beforeAll, describe, expect, test } from 'vitest';
import type {
  AllocationResult,
  Device,
  DeviceClass,
  DeviceRequest,
  ResourceClaimSpec,
  ResourceSlice,
  ResourceSliceSpec,
  ResourceV1ResourceClaim,
} from '../../../api/generated/types.ts';
import { CycleState } from '../../framework/types.ts';
import { type FixtureOptions, newFixture, node, pod } from '../../testing/fixture.ts';
import { readiness } from './claims.ts';
import { loadAllocator } from './index.ts';

beforeAll(loadAllocator);

const driver = 'gpu.example.com';
const gpus = {
  metadata: { name: 'gpu' },
  spec: { selectors: [{ cel: { expression: `device.driver == "${driver}"` } }] },
} as unknown as DeviceClass;

const slice = (name: string, devices: readonly Device[], more: Partial<ResourceSliceSpec> = {}): ResourceSlice =>
  ({
    metadata: { name },
    spec: { driver, nodeName: name, pool: { name, generation: 1, resourceSliceCount: 1 }, devices, ...more },
  }) as unknown as ResourceSlice;
const gpu = (name: string, more: Partial<Device> = {}): Device => ({ name, ...more });
const memory = (value: string): Partial<Device> => ({ capacity: { memory: { value } } });
const numa = (int: number): Partial<Device> => ({ attributes: { numa: { int } } });

const deviceRequest = (more: Partial<DeviceRequest['exactly']> = {}, name = 'r'): DeviceRequest => ({
  name,
  exactly: { deviceClassName: 'gpu', allocationMode: 'ExactCount', count: 1, ...more },
});
const cel = (expression: string) => ({ selectors: [{ cel: { expression } }] });
const claim = (name: string, devices: ResourceClaimSpec['devices'], status?: ResourceV1ResourceClaim['status']) =>
  ({
    metadata: { name, namespace: 'default', uid: `uid-${name}` },
    spec: { devices },
    ...(status && { status }),
  }) as unknown as ResourceV1ResourceClaim;
const allocated = (...devices: string[]): ResourceV1ResourceClaim['status'] => ({
  allocation: {
    devices: { results: devices.map((device) => ({ request: 'r', driver, pool: 'a', device })) },
    nodeSelector: { nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a'] }] }] },
  },
});
const uses = (...names: string[]) => ({
  resourceClaims: names.map((name) => ({ name, resourceClaimName: name })),
});

/** Schedules a pod with one claim. Returns the node and devices, or the rejection reasons. */
function outcome(devices: ResourceClaimSpec['devices'], slices: ResourceSlice[], more: Partial<FixtureOptions> = {}) {
  const w = newFixture({
    nodes: [node('a'), node('b')],
    deviceClasses: [gpus],
    slices,
    ...more,
    resourceClaims: [claim('c', devices), ...(more.resourceClaims ?? [])],
  });
  const state = new CycleState();
  const user = pod('p', uses('c'));
  const decision = w.decide(user, state);
  if (!('nodeName' in decision))
    return [...new Set([...decision.diagnosis.rejected.values()].flatMap((each) => each.reasons))].join(', ');
  w.framework.reserve(state, user, decision.nodeName);
  const [chosen] = w.inFlight();
  const results = chosen?.status?.allocation?.devices?.results ?? [];
  return `${decision.nodeName}: ${results.map(({ request, device }) => `${request}=${device}`).join(' ')}`;
}

describe('a claim gets', () => {
  const cases: [string, ResourceClaimSpec['devices'], ResourceSlice[], string, Partial<FixtureOptions>?][] = [
    ['a device on the node that has one', { requests: [deviceRequest()] }, [slice('b', [gpu('0')])], 'b: r=0'],
    [
      'the requested number of devices',
      { requests: [deviceRequest({ count: 2 })] },
      [slice('a', [gpu('0')]), slice('b', [gpu('0'), gpu('1')])],
      'b: r=0 r=1',
    ],
    [
      'nothing if there are too few devices',
      { requests: [deviceRequest({ count: 2 })] },
      [slice('a', [gpu('0')])],
      'cannot allocate all claims',
    ],
    [
      'no device that another claim has',
      { requests: [deviceRequest()] },
      [slice('a', [gpu('0'), gpu('1')])],
      'a: r=1',
      { resourceClaims: [claim('other', {}, allocated('0'))] },
    ],
    [
      'an already allocated device with adminAccess',
      { requests: [deviceRequest({ adminAccess: true })] },
      [slice('a', [gpu('0')])],
      'a: r=0',
      { resourceClaims: [claim('other', {}, allocated('0'))] },
    ],
    [
      'a device that matches its CEL selectors',
      {
        requests: [
          deviceRequest(
            cel(
              `device.capacity["${driver}"].memory.compareTo(quantity("20Gi")) >= 0 && device.attributes["${driver}"].version.isGreaterThan(semver("1.0.0"))`,
            ),
          ),
        ],
      },
      [
        slice('a', [
          gpu('0', { ...memory('10Gi'), attributes: { version: { version: '2.0.0' } } }),
          gpu('1', { ...memory('40Gi'), attributes: { version: { version: '2.0.0' } } }),
        ]),
      ],
      'a: r=1',
    ],
    [
      'nothing if it selects on an unknown attribute domain',
      { requests: [deviceRequest(cel('has(device.attributes["other.com"].x)'))] },
      [slice('a', [gpu('0')])],
      'cannot allocate all claims',
    ],
    [
      'every matching device with allocationMode All',
      { requests: [deviceRequest({ allocationMode: 'All' })] },
      [slice('b', [gpu('0'), gpu('1'), gpu('2')])],
      'b: r=0 r=1 r=2',
    ],
    [
      'nothing with allocationMode All if one device is allocated',
      { requests: [deviceRequest({ allocationMode: 'All' })] },
      [slice('a', [gpu('0'), gpu('1')])],
      'cannot allocate all claims',
      { resourceClaims: [claim('other', {}, allocated('0'))] },
    ],
    [
      'the first available subrequest',
      {
        requests: [
          {
            name: 'r',
            firstAvailable: [
              { name: 'two', deviceClassName: 'gpu', count: 2 },
              { name: 'one', deviceClassName: 'gpu', count: 1 },
            ],
          },
        ],
      },
      [slice('b', [gpu('0')])],
      'b: r/one=0',
    ],
    [
      'devices that satisfy matchAttribute, by backtracking',
      {
        requests: [deviceRequest({}, 'x'), deviceRequest({}, 'y')],
        constraints: [{ matchAttribute: `${driver}/numa` }],
      },
      [slice('a', [gpu('0', numa(0)), gpu('1', numa(1)), gpu('2', numa(1))])],
      'a: x=1 y=2',
    ],
    [
      'devices that satisfy distinctAttribute',
      { requests: [deviceRequest({ count: 2 })], constraints: [{ distinctAttribute: `${driver}/numa` }] },
      [slice('a', [gpu('0', numa(0)), gpu('1', numa(0)), gpu('2', numa(1))])],
      'a: r=0 r=2',
    ],
    [
      'no tainted device',
      { requests: [deviceRequest()] },
      [slice('a', [gpu('0', { taints: [{ key: 'broken', effect: 'NoSchedule' }] })])],
      'cannot allocate all claims',
    ],
    [
      'a device whose taint it tolerates',
      { requests: [deviceRequest({ tolerations: [{ key: 'broken', operator: 'Exists' }] })] },
      [slice('a', [gpu('0', { taints: [{ key: 'broken', effect: 'NoExecute' }] })])],
      'a: r=0',
    ],
    [
      'nothing from an incomplete pool',
      { requests: [deviceRequest()] },
      [slice('a', [gpu('0')], { pool: { name: 'a', generation: 1, resourceSliceCount: 2 } })],
      'cannot allocate all claims',
    ],
    [
      'an error for allocationMode All on an incomplete pool',
      { requests: [deviceRequest({ allocationMode: 'All' })] },
      [
        slice('a', [gpu('0')], {
          nodeName: undefined as never,
          allNodes: true,
          pool: { name: 'a', generation: 1, resourceSliceCount: 2 },
        }),
      ],
      'claim default/c, request r: asks for all devices, but resource pool gpu.example.com/a is currently being updated',
    ],
    [
      'the newest generation of a pool',
      { requests: [deviceRequest()] },
      [
        slice('a', [gpu('old')]),
        {
          ...slice('a', [gpu('new')], { pool: { name: 'a', generation: 2, resourceSliceCount: 1 } }),
          metadata: { name: 'a2' },
        },
      ],
      'a: r=new',
    ],
    [
      'nothing from a pool with duplicate device names',
      { requests: [deviceRequest()] },
      [slice('a', [gpu('0'), gpu('0')], { nodeName: undefined as never, allNodes: true })],
      'invalid resource pools were encountered',
    ],
    [
      'a device from a slice with a node selector',
      { requests: [deviceRequest()] },
      [
        slice('net', [gpu('0')], {
          nodeName: undefined as never,
          nodeSelector: {
            nodeSelectorTerms: [
              { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['b'] }] },
            ],
          },
        }),
      ],
      'b: r=0',
    ],
    [
      'a device with per-device node selection',
      { requests: [deviceRequest()] },
      [
        slice('mixed', [gpu('0', { nodeName: 'x' }), gpu('1', { nodeName: 'b' })], {
          nodeName: undefined as never,
          perDeviceNodeSelection: true,
        }),
      ],
      'b: r=1',
    ],
    [
      'nothing if its DeviceClass is missing',
      { requests: [deviceRequest({ deviceClassName: 'tpu' })] },
      [],
      'request r: device class tpu does not exist',
    ],
  ];
  test.each(cases)('%s', (_name, devices, slices, expected, more) => {
    expect(outcome(devices, slices, more)).toBe(expected);
  });

  test('no partition once the shared counters are exhausted', () => {
    const half = { consumesCounters: [{ counterSet: 'card', counters: { memory: { value: '20Gi' } } }] };
    const pool = { name: 'a', generation: 1, resourceSliceCount: 2 };
    const counters = {
      ...slice('a', [], { pool, sharedCounters: [{ name: 'card', counters: { memory: { value: '40Gi' } } }] }),
      metadata: { name: 'counters' },
    };
    const slices = [counters, slice('a', [gpu('0', half), gpu('1', half), gpu('2', half)], { pool })];
    expect(outcome({ requests: [deviceRequest({ count: 2 })] }, slices)).toBe('a: r=0 r=1');
    expect(outcome({ requests: [deviceRequest({ count: 3 })] }, slices)).toBe('cannot allocate all claims');
    const more = { resourceClaims: [claim('other', {}, allocated('1'))] };
    expect(outcome({ requests: [deviceRequest()] }, slices, more)).toBe('a: r=0');
    expect(outcome({ requests: [deviceRequest({ count: 2 })] }, slices, more)).toBe('cannot allocate all claims');
  });

  test('shared capacity rounded up by the request policy', () => {
    const requestPolicy = { default: '1Gi', validRange: { min: '1Gi', step: '2Gi' } };
    const shared = gpu('0', { allowMultipleAllocations: true, capacity: { memory: { value: '10Gi', requestPolicy } } });
    const requesting = (value: string) => ({
      requests: [deviceRequest({ capacity: { requests: { memory: value } } })],
    });
    const taken = (consumed: string) => ({
      resourceClaims: [
        claim(
          'other',
          {},
          {
            allocation: {
              devices: {
                results: [
                  {
                    request: 'r',
                    driver,
                    pool: 'a',
                    device: '0',
                    shareID: 'x',
                    consumedCapacity: { memory: consumed },
                  },
                ],
              },
            },
          },
        ),
      ],
    });
    expect(outcome(requesting('4Gi'), [slice('a', [shared])], taken('5Gi'))).toBe('a: r=0');
    expect(outcome(requesting('4Gi'), [slice('a', [shared])], taken('6Gi'))).toBe('cannot allocate all claims');
    expect(outcome(requesting('12Gi'), [slice('a', [shared])])).toBe('cannot allocate all claims');
  });
});

describe('a pod with claims', () => {
  const options = (...resourceClaims: ResourceV1ResourceClaim[]): FixtureOptions => ({
    nodes: [node('a'), node('b')],
    deviceClasses: [gpus],
    slices: [slice('a', [gpu('0')])],
    resourceClaims,
  });
  const one = { requests: [deviceRequest()] };

  test('is gated at PreEnqueue until they exist', () => {
    const { framework } = newFixture(options());
    const generated = pod('p', { resourceClaims: [{ name: 'c', resourceClaimTemplateName: 't' }] });
    expect(framework.preEnqueue(generated)?.reasons).toEqual(['Pod default/p: ResourceClaim not created yet']);
    expect(framework.preEnqueue(pod('p', uses('c')))?.reasons).toEqual(['resourceclaim "c" not found']);
    expect(framework.preEnqueue(pod('p'))).toBeUndefined();
  });

  test('is scheduled to the node of an already allocated claim', () => {
    expect(newFixture(options(claim('c', one, allocated('0')))).place(pod('p', uses('c')))).toBe('a');
  });

  test('deallocates an unused claim that makes it unschedulable', async () => {
    const w = newFixture({ ...options(claim('c', one, allocated('0'))), nodes: [node('b')] });
    expect((await w.preempt(pod('p', uses('c')))).message).toMatch(
      /^deallocation of ResourceClaim completed, preemption: /,
    );
    expect(w.deallocated).toEqual(['c']);
  });

  test('holds its devices from Reserve until Unreserve', async () => {
    const w = newFixture(options(claim('c', one), claim('d', one)));
    const state = new CycleState();
    const first = pod('p', uses('c'));
    w.decide(first, state);
    w.framework.reserve(state, first, 'a');
    expect(w.place(pod('q', uses('d')))).toBe('0/2 nodes are available: 2 cannot allocate all claims.');
    expect(w.place(pod('q', uses('c')))).toMatch(/resource claim default\/c is in the process of being allocated/);
    w.framework.unreserve(state, first, 'a');
    expect(w.place(pod('q', uses('d')))).toBe('a');
    await w.framework.preBind(state, first, 'a');
  });

  test('gets an allocation with driver configuration and a node selector', async () => {
    const parameters = { driver, parameters: { mode: 'shared' } };
    const w = newFixture({
      ...options(claim('c', { ...one, config: [{ requests: ['r'], opaque: parameters }] })),
      deviceClasses: [{ ...gpus, spec: { ...gpus.spec, config: [{ opaque: parameters }] } }],
    });
    const state = new CycleState();
    const user = pod('p', uses('c'));
    w.decide(user, state);
    w.framework.reserve(state, user, 'a');
    const expected: AllocationResult = {
      devices: {
        results: [{ request: 'r', driver, pool: 'a', device: '0' }],
        config: [
          { opaque: parameters, source: 'FromClass' },
          { opaque: parameters, source: 'FromClaim' },
        ],
      },
      nodeSelector: { nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a'] }] }] },
    };
    expect(w.inFlight()[0]?.status?.allocation).toEqual(expected);
    expect(await w.framework.preBind(state, user, 'a')).toBeUndefined();
    expect(w.inFlight()).toEqual([]);
  });

  test('fails with a CEL error on an invalid selector', () => {
    const w = newFixture(options(claim('c', { requests: [deviceRequest(cel('device.drivr == "x"'))] })));
    expect(() => w.place(pod('p', uses('c')))).toThrow(
      /^running "DynamicResources" filter plugin: claim default\/c: selector #0: CEL compile error: compilation failed: ERROR: .*undefined field 'drivr'/,
    );
  });

  test('prefers the node that satisfies an earlier subrequest', () => {
    const alternatives = [cel('device.attributes["gpu.example.com"].big'), {}].map((selection, i) => ({
      name: `n${i}`,
      deviceClassName: 'gpu',
      count: 1,
      ...selection,
    }));
    const big = (bool: boolean) => ({ attributes: { big: { bool } } });
    const w = newFixture({
      ...options(claim('c', { requests: [{ name: 'r', firstAvailable: alternatives }] })),
      slices: [slice('a', [gpu('0', big(false))]), slice('b', [gpu('0', big(true))])],
    });
    expect(w.scores(pod('p', uses('c')), 'DynamicResources')).toEqual({ a: 174, b: 200 });
  });
});

test('a DeviceClass provides an extended resource on nodes that do not advertise it', () => {
  const resource = 'example.com/gpu';
  const offering = { ...gpus, spec: { ...gpus.spec, extendedResourceName: resource } } as DeviceClass;
  const options = { deviceClasses: [offering], slices: [slice('b', [gpu('0'), gpu('1')])] };
  const user = pod('p', { requests: { [resource]: '2' } });
  const w = newFixture({ ...options, nodes: [node('a'), node('b')] });
  const state = new CycleState();
  expect(w.decide(user, state)).toMatchObject({ nodeName: 'b' });
  w.framework.reserve(state, user, 'b');
  const [own] = w.inFlight();
  expect(own?.status?.allocation?.devices?.results?.map(({ request, device }) => [request, device])).toEqual([
    ['container-0-request-0', '0'],
    ['container-0-request-0', '1'],
  ]);
  // Both devices are now reserved.
  expect(w.place(pod('q', { requests: { [resource]: '1' } }))).toContain('2 cannot allocate all claims');
  w.framework.unreserve(state, user, 'b');
  expect(w.place(pod('q', { requests: { [`deviceclass.resource.kubernetes.io/gpu`]: '1' } }))).toBe('b');
  const itself = newFixture({ ...options, nodes: [node('a', { allocatable: { [resource]: '4' } })] });
  expect(itself.place(user)).toBe('a');
  expect(newFixture({ nodes: [node('a')] }).place(user)).toContain(`Insufficient ${resource}`);
});

test('binding conditions delay a pod until they succeed, fail or time out', () => {
  const now = Date.parse('2026-01-01T00:00:00Z');
  const device = { driver, pool: 'a', device: '0' };
  const waits = { bindingConditions: ['Attached'], bindingFailureConditions: ['Broken'] };
  const state = (after: number, ...true_: string[]) => {
    const conditions = true_.map((type) => ({
      type,
      status: 'True',
      reason: 'R',
      message: 'm',
      lastTransitionTime: '',
    }));
    const allocation = {
      devices: { results: [{ request: 'r', ...device, ...waits }] },
      allocationTimestamp: '2026-01-01T00:00:00Z',
    };
    return readiness(
      claim('c', {}, { allocation, devices: [{ ...device, conditions }] }),
      { date: now + after },
      600_000,
    );
  };
  expect([state(0), state(0, 'Attached')]).toEqual(['waiting', 'ready']);
  expect(state(0, 'Attached', 'Broken')).toEqual(new Error('claim c binding failed: reason=R, message="m"'));
  expect(state(601_000)).toEqual(new Error('claim c binding timeout'));
});
