// Cases whose weakness is a pod that cannot be admitted or scheduled, or is preempted.

import { disksPerNode } from '../../../../kubernetes/client/index.ts';
import { validatingPolicy } from '../admission.ts';
import { barePod, claim, deployment, node, object, type WorkloadOptions } from '../scenarios.ts';
import {
  antiAffinity,
  type CauseCase,
  cpu,
  drain,
  honorTaints,
  inPod,
  named,
  on,
  required,
  spread,
  term,
  web,
  zone,
} from './case.ts';

/** One replica on each node, of which the drained one fits nowhere else. */
function crowded(title: string, options: WorkloadOptions, cause: object): CauseCase {
  return {
    title,
    objects: web({ replicas: 3, ...options }),
    options: on(1, 2, 3),
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', ...cause }],
  };
}

const taintedNodes = [node('node-1'), node('node-2', { taints: [{ key: 'gpu', effect: 'NoSchedule' }] })];
const withPodLimit = (pods: number) =>
  [1, 2].map((n) => node(`node-${n}`, { allocatable: { cpu: 4, memoryBytes: 2 ** 33, pods } }));
const inZones = (...names: (string | undefined)[]) =>
  names.map((name, i) => node(`node-${i + 1}`, { labels: name ? { [zone]: name } : {} }));
const manyClaims = Array.from({ length: disksPerNode + 1 }, (_, i) => `data-${i}`);
const mountsAll = { volumes: manyClaims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })) };
const important = object('scheduling.k8s.io/v1', 'PriorityClass', 'important', { value: 1000 });
const api = deployment('api', { container: cpu('3'), pod: { priorityClassName: 'important' } });

export const schedulingCases: CauseCase[] = [
  crowded(
    'requests',
    { container: cpu('3') },
    { rule: 'requests', field: inPod('containers[0].resources.requests.cpu'), value: '3' },
  ),
  crowded('anti-affinity', { pod: antiAffinity }, { rule: 'podAntiAffinity' }),
  crowded(
    'a spread constraint',
    { pod: spread() },
    { rule: 'nodeTaintsPolicy', field: inPod('topologySpreadConstraints[0].nodeTaintsPolicy') },
  ),
  crowded(
    'a hostPort',
    { container: { ports: [{ containerPort: 80, hostPort: 80 }] } },
    { rule: 'hostPort', value: 80 },
  ),
  crowded('minDomains', { pod: spread({ ...honorTaints, minDomains: 3 }) }, { rule: 'minDomains', value: 3 }),
  {
    title: 'nodes that run as many pods as they may',
    objects: web({ replicas: 2 }),
    options: { nodes: withPodLimit(1), ...on(1, 2) },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', rule: 'podCount' }],
  },
  {
    title: 'a topologyKey that the other node lacks',
    objects: web({ pod: spread({ ...honorTaints, topologyKey: zone }) }),
    options: { nodes: inZones('a', undefined) },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', rule: 'topologyKey', value: zone }, { type: 'singleReplica' }],
  },
  {
    title: 'a spread constraint that already honours taints, and a full node',
    objects: [
      deployment('api', { container: cpu('4') }),
      ...web({ replicas: 2, container: cpu('1'), pod: spread(honorTaints) }),
    ],
    options: { placement: { api: ['node-3'], web: ['node-1', 'node-2'] } },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [
      { type: 'unschedulable', rule: 'topologySpread' },
      { type: 'unschedulable', rule: 'requests' },
    ],
  },
  {
    title: 'a tainted node that counts as a domain',
    objects: web({ replicas: 2, pod: spread() }),
    options: { nodes: taintedNodes },
    disruptions: [],
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', rule: 'nodeTaintsPolicy' }],
  },
  {
    title: 'affinity to a pod that is gone',
    objects: [barePod('cache'), ...web({ pod: { affinity: { podAffinity: { [required]: [term('cache')] } } } })],
    options: { placement: { cache: ['node-1'], web: ['node-1'] } },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', rule: 'podAffinity' }, { type: 'singleReplica' }],
  },
  {
    title: 'more volumes than a node can attach',
    objects: [...manyClaims.map((name) => claim(name)), ...web({ pod: mountsAll })],
    disruptions: [],
    column: 'Deployment/web',
    causes: [{ type: 'rejectedByPlugin', plugin: 'NodeVolumeLimits' }],
    hasNoEdit: true,
  },
  {
    title: 'a pod that admission rejects',
    objects: [
      object('v1', 'LimitRange', 'small', { spec: { limits: [{ type: 'Container', max: { cpu: '1' } }] } }),
      ...web({ container: { resources: { limits: { cpu: '2' } } } }),
    ],
    disruptions: [],
    column: 'Deployment/web',
    causes: [{ type: 'podsRejected' }],
    hasNoEdit: true,
  },
  {
    title: 'an admission policy',
    objects: [...web(), ...validatingPolicy("object.spec.containers[0].image == 'httpd'")],
    disruptions: [],
    column: 'Deployment/web',
    causes: [{ type: 'admissionDenied', field: 'spec.validations[1].expression' }],
    hasNoEdit: true,
  },
  {
    title: 'a nodeSelector that no node matches',
    objects: web({ pod: { nodeSelector: { disk: 'ssd' } } }),
    disruptions: [],
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', rule: 'nodeAffinity', field: inPod('nodeSelector') }],
  },
  {
    title: 'a taint',
    objects: web(),
    options: { nodes: taintedNodes },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', rule: 'taint', field: inPod('tolerations') }, { type: 'singleReplica' }],
  },
  {
    title: 'preemption',
    objects: [important, api, ...web({ container: cpu('3') })],
    options: { nodes: 2, placement: { api: ['node-1'], web: ['node-2'] } },
    disruptions: drain,
    column: 'Service/web',
    causes: [
      { type: 'preempted', by: named('Deployment', 'api'), field: inPod('priorityClassName') },
      { type: 'unschedulable', rule: 'requests' },
    ],
  },
];
