import { describe, expect, test } from 'vitest';
import { type NodeDraft, newFixture, node, type PodDraft, pod } from '../testing/fixture.ts';

interface Case {
  name: string;
  nodes?: Record<string, NodeDraft>;
  existingPods?: Record<string, PodDraft[]>;
  pod: PodDraft;
  /** The chosen node's name, or the FailedScheduling message. */
  expected: string;
}

const zones = { a: { labels: { zone: 'one' } }, b: { labels: { zone: 'two' } } };
const web = { app: 'web' };
const selector = { matchLabels: web };
const byHost = { topologyKey: 'kubernetes.io/hostname', labelSelector: selector };
const byZone = { topologyKey: 'zone', labelSelector: selector };
const spread = { ...byZone, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' };
const noAffinity = "1 node(s) didn't match Pod's node affinity/selector";

const cases: Case[] = [
  { name: 'no nodes', nodes: {}, pod: {}, expected: '0/0 nodes are available' },
  { name: 'requests equal to allocatable fit', pod: { requests: { cpu: '4' } }, expected: 'a' },
  {
    name: 'requests above allocatable do not fit',
    pod: { requests: { cpu: '5' } },
    expected: '0/1 nodes are available: 1 Insufficient cpu.',
  },
  {
    name: 'requests of existing pods count against allocatable',
    existingPods: { a: [{ requests: { cpu: '3', memory: '8Gi' } }] },
    pod: { requests: { cpu: '1500m', memory: '1' } },
    expected: '0/1 nodes are available: 1 Insufficient cpu, 1 Insufficient memory.',
  },
  {
    name: 'an extended resource no node has',
    pod: { requests: { 'example.com/gpu': '1' } },
    expected: '0/1 nodes are available: 1 Insufficient example.com/gpu.',
  },
  {
    name: 'too many pods',
    nodes: { a: { allocatable: { pods: '1' } } },
    existingPods: { a: [{}] },
    pod: {},
    expected: '0/1 nodes are available: 1 Too many pods.',
  },
  {
    name: 'cordoned',
    nodes: { a: { unschedulable: true } },
    pod: {},
    expected: '0/1 nodes are available: 1 node(s) were unschedulable.',
  },
  {
    name: 'cordoned but tolerated',
    nodes: { a: { unschedulable: true } },
    pod: { tolerations: [{ key: 'node.kubernetes.io/unschedulable', operator: 'Exists', effect: 'NoSchedule' }] },
    expected: 'a',
  },
  {
    name: 'a node selector matches the hostname label',
    nodes: { a: {}, b: {} },
    pod: { nodeSelector: { 'kubernetes.io/hostname': 'b' } },
    expected: 'b',
  },
  {
    name: 'node selector that matches nothing',
    pod: { nodeSelector: { disk: 'ssd' } },
    expected: `0/1 nodes are available: ${noAffinity}.`,
  },
  {
    name: 'required node affinity: In, Gt and DoesNotExist together',
    nodes: {
      a: { labels: { cores: '4', zone: 'one' } },
      b: { labels: { cores: '8', zone: 'one' } },
      c: { labels: { cores: '16', zone: 'one', old: '' } },
    },
    pod: {
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: [
              {
                matchExpressions: [
                  { key: 'zone', operator: 'In', values: ['one', 'two'] },
                  { key: 'cores', operator: 'Gt', values: ['4'] },
                  { key: 'old', operator: 'DoesNotExist' },
                ],
              },
            ],
          },
        },
      },
    },
    expected: 'b',
  },
  {
    name: 'terms of node affinity are alternatives',
    nodes: zones,
    pod: {
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: [
              { matchExpressions: [{ key: 'zone', operator: 'In', values: ['none'] }] },
              { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['b'] }] },
            ],
          },
        },
      },
    },
    expected: 'b',
  },
  {
    name: 'an untolerated taint rejects the node',
    nodes: { a: { taints: [{ key: 'dedicated', value: 'db', effect: 'NoSchedule' }] } },
    pod: {},
    expected: '0/1 nodes are available: 1 node(s) had untolerated taint(s).',
  },
  {
    name: 'a toleration must match the taint value',
    nodes: { a: { taints: [{ key: 'dedicated', value: 'db', effect: 'NoSchedule' }] } },
    pod: { tolerations: [{ key: 'dedicated', operator: 'Equal', value: 'web', effect: 'NoSchedule' }] },
    expected: '0/1 nodes are available: 1 node(s) had untolerated taint(s).',
  },
  {
    name: 'a tolerated taint, any effect',
    nodes: { a: { taints: [{ key: 'dedicated', value: 'db', effect: 'NoExecute' }] } },
    pod: { tolerations: [{ key: 'dedicated', operator: 'Exists' }] },
    expected: 'a',
  },
  {
    name: 'PreferNoSchedule does not reject the node',
    nodes: { a: { taints: [{ key: 'k', effect: 'PreferNoSchedule' }] } },
    pod: {},
    expected: 'a',
  },
  {
    name: 'a host port that is taken',
    existingPods: { a: [{ hostPort: 80 }] },
    pod: { hostPort: 80 },
    expected: "0/1 nodes are available: 1 node(s) didn't have free ports for the requested pod ports.",
  },
  { name: 'another host port', existingPods: { a: [{ hostPort: 80 }] }, pod: { hostPort: 81 }, expected: 'a' },
  {
    name: 'affinity to a pod in another zone',
    nodes: zones,
    existingPods: { b: [{ labels: web }] },
    pod: { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [byZone] } } },
    expected: 'b',
  },
  {
    name: 'required pod affinity fails without a matching pod',
    nodes: zones,
    pod: { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [byZone] } } },
    expected: "0/2 nodes are available: 2 node(s) didn't match pod affinity rules.",
  },
  {
    name: 'the first pod with affinity to itself is schedulable',
    nodes: { a: zones.a },
    pod: { labels: web, affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [byZone] } } },
    expected: 'a',
  },
  {
    name: 'pod affinity ignores other namespaces by default',
    nodes: { a: zones.a },
    existingPods: { a: [{ labels: web, namespace: 'other' }] },
    pod: { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [byZone] } } },
    expected: "0/1 nodes are available: 1 node(s) didn't match pod affinity rules.",
  },
  {
    name: 'pod affinity matches pods in listed namespaces',
    nodes: { a: zones.a },
    existingPods: { a: [{ labels: web, namespace: 'other' }] },
    pod: {
      affinity: {
        podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ ...byZone, namespaces: ['other'] }] },
      },
    },
    expected: 'a',
  },
  {
    name: 'anti-affinity avoids nodes with matching pods',
    nodes: { a: {}, b: {} },
    existingPods: { a: [{ labels: web }] },
    pod: { labels: web, affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [byHost] } } },
    expected: 'b',
  },
  {
    name: 'anti-affinity with every host taken',
    existingPods: { a: [{ labels: web }] },
    pod: { labels: web, affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [byHost] } } },
    expected: "0/1 nodes are available: 1 node(s) didn't match pod anti-affinity rules.",
  },
  {
    name: 'the anti-affinity of existing pods applies to incoming pods',
    existingPods: {
      a: [{ affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [byHost] } } }],
    },
    pod: { labels: web },
    expected: "0/1 nodes are available: 1 node(s) didn't satisfy existing pods anti-affinity rules.",
  },
  {
    name: 'spread: the emptier zone',
    nodes: zones,
    existingPods: { a: [{ labels: web }] },
    pod: { labels: web, topologySpreadConstraints: [spread] },
    expected: 'b',
  },
  {
    name: 'spread: skew would be too large',
    nodes: { ...zones, b: { ...zones.b, unschedulable: true } },
    existingPods: { a: [{ labels: web }] },
    pod: { labels: web, topologySpreadConstraints: [spread] },
    expected:
      "0/2 nodes are available: 1 node(s) didn't match pod topology spread constraints, 1 node(s) were unschedulable.",
  },
  {
    name: 'spread: nodes without the topology key are rejected',
    pod: { labels: web, topologySpreadConstraints: [spread] },
    expected:
      "0/1 nodes are available: 1 node(s) didn't match pod topology spread constraints (missing required label).",
  },
  {
    name: 'spread: minDomains counts missing domains as empty',
    nodes: { a: zones.a },
    existingPods: { a: [{ labels: web }] },
    pod: { labels: web, topologySpreadConstraints: [{ ...spread, minDomains: 2 }] },
    expected: "0/1 nodes are available: 1 node(s) didn't match pod topology spread constraints.",
  },
  {
    name: 'spread: pods the selector does not match do not count',
    nodes: { a: zones.a, b: { ...zones.b, unschedulable: true } },
    existingPods: { a: [{ labels: { app: 'other' } }] },
    pod: { labels: web, topologySpreadConstraints: [spread] },
    expected: 'a',
  },
];

describe('filters of the default profile', () => {
  test.each(cases)('$name', ({ nodes = { a: {} }, existingPods = {}, pod: draft, expected }) => {
    const fixture = newFixture({
      nodes: Object.entries(nodes).map(([name, each]) => node(name, each)),
      pods: Object.fromEntries(
        Object.entries(existingPods).map(([name, drafts]) => [
          name,
          drafts.map((each, i) => pod(`${name}-${i}`, each)),
        ]),
      ),
    });
    expect(fixture.place(pod('new', draft))).toBe(expected);
  });

  test("an affinity term's namespaceSelector matches namespace labels", () => {
    const term = { ...byHost, namespaceSelector: { matchLabels: { team: 'x' } } };
    const make = (team: string) =>
      newFixture({
        nodes: [node('a')],
        pods: { a: [pod('there', { labels: web, namespace: 'other' })] },
        namespaces: [{ metadata: { name: 'other', labels: { team } } } as never],
      }).place(pod('new', { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } }));
    expect(make('x')).toBe('a');
    expect(make('y')).toContain("didn't match pod affinity rules");
  });

  test('effective requests add sidecars and take the maximum with init containers', () => {
    const init = (cpu: string, restartPolicy?: string) => ({
      name: `i${cpu}`,
      image: 'x',
      restartPolicy,
      resources: { requests: { cpu } },
    });
    const fixture = newFixture({ nodes: [node('a')] });
    const place = (initContainers: object[]) =>
      fixture.place(pod('new', { requests: { cpu: '2' }, initContainers: initContainers as never }));
    expect(place([init('4')])).toBe('a');
    expect(place([init('2', 'Always')])).toBe('a');
    expect(place([init('3', 'Always')])).toContain('Insufficient cpu');
    expect(place([init('2', 'Always'), init('3')])).toContain('Insufficient cpu');
  });

  test('a nominated pod reserves resources against lower-priority pods', () => {
    const nominee = pod('rival', { requests: { cpu: '4' }, priority: 10 });
    const fixture = newFixture({ nodes: [node('a')], nominated: { a: [nominee] } });
    expect(fixture.place(pod('lesser', { requests: { cpu: '1' }, priority: 5 }))).toContain('Insufficient cpu');
    expect(fixture.place(pod('greater', { requests: { cpu: '1' }, priority: 20 }))).toBe('a');
    expect(fixture.place(nominee)).toBe('a');
  });
});
