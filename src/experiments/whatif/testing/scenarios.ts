// Small builders of scenarios, for tests and benchmarks.

import type { Container, PodSpec } from '../../../kubernetes/api/generated/types.ts';
import { timingAnnotations } from '../../../kubernetes/api/helpers/simulated-timing.ts';
import { asJson, at, clone, type KubeObject } from '../../../tools/kubectl/object.ts';
import type { PodTiming, Scenario, ScenarioNode, ScenarioWorkload } from '../scenario.ts';

export interface WorkloadOptions {
  /** Default 1. */
  replicas?: number;
  /** Merged into the only container, which has a readiness probe with a period of 1 s. */
  container?: Partial<Container>;
  /** Merged into the pod's spec. */
  pod?: Partial<PodSpec>;
  /** Merged into the workload's spec. */
  spec?: object;
}

export function object(apiVersion: string, kind: string, name: string, rest: object = {}): KubeObject {
  const isNamespaced =
    !['Namespace', 'PersistentVolume', 'PriorityClass', 'StorageClass'].includes(kind) &&
    !apiVersion.startsWith('admissionregistration');
  return { apiVersion, kind, metadata: { name, ...(isNamespaced && { namespace: 'default' }) }, ...rest };
}

function podSpec({ container, pod }: WorkloadOptions) {
  const readinessProbe = { httpGet: { path: '/', port: 80 }, periodSeconds: 1 };
  return { containers: [{ name: 'app', image: 'nginx', readinessProbe, ...container }], ...pod };
}

/** Its pods have the label app=NAME. */
function workload(kind: string, name: string, options: WorkloadOptions, spec: object): KubeObject {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: podSpec(options) };
  return object('apps/v1', kind, name, {
    spec: { selector: { matchLabels: labels }, template, ...spec, ...options.spec },
  });
}

export const deployment = (name: string, options: WorkloadOptions = {}): KubeObject =>
  workload('Deployment', name, options, { replicas: options.replicas ?? 1 });

export const statefulSet = (name: string, options: WorkloadOptions = {}): KubeObject =>
  workload('StatefulSet', name, options, { replicas: options.replicas ?? 1, serviceName: name });

export const daemonSet = (name: string, options: WorkloadOptions = {}): KubeObject =>
  workload('DaemonSet', name, options, {});

export const barePod = (name: string, options: WorkloadOptions = {}): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default', labels: { app: name } },
  spec: asJson(podSpec(options)) as KubeObject['spec'],
});

export interface JobOptions extends WorkloadOptions {
  /** Of its pods. Default: app=NAME. */
  labels?: Record<string, string>;
}

function jobSpec(name: string, { labels = { app: name }, container, pod, spec }: JobOptions) {
  const containers = [{ name: 'task', image: 'busybox', ...container }];
  return { template: { metadata: { labels }, spec: { restartPolicy: 'Never', containers, ...pod } }, ...spec };
}

export const job = (name: string, options: JobOptions = {}): KubeObject =>
  object('batch/v1', 'Job', name, { spec: jobSpec(name, options) });

/** It runs every minute, unless `spec` says otherwise. `options.spec` is that of its Jobs. */
export const cronJob = (name: string, options: JobOptions = {}, spec: object = {}): KubeObject =>
  object('batch/v1', 'CronJob', name, {
    spec: { schedule: '* * * * *', jobTemplate: { spec: jobSpec(name, options) }, ...spec },
  });

/** Selects the workload of the same name. */
export const service = (name: string, spec: object = {}): KubeObject =>
  object('v1', 'Service', name, { spec: { selector: { app: name }, ports: [{ port: 80 }], ...spec } });

/** A PodDisruptionBudget for the workload of the same name. */
export const budget = (name: string, spec: object): KubeObject =>
  object('policy/v1', 'PodDisruptionBudget', name, { spec: { selector: { matchLabels: { app: name } }, ...spec } });

/** A HorizontalPodAutoscaler for the Deployment of the same name. */
export const autoscaler = (name: string, minReplicas: number, maxReplicas: number, spec: object = {}): KubeObject =>
  object('autoscaling/v2', 'HorizontalPodAutoscaler', name, {
    spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name }, minReplicas, maxReplicas, ...spec },
  });

export const claimSpec = (spec: object = {}) => ({
  accessModes: ['ReadWriteOnce'],
  resources: { requests: { storage: '1Gi' } },
  ...spec,
});

export const claim = (name: string, spec: object = {}): KubeObject =>
  object('v1', 'PersistentVolumeClaim', name, { spec: claimSpec(spec) });

export const node = (name: string, overrides: Partial<ScenarioNode> = {}): ScenarioNode => ({
  name,
  labels: {},
  taints: [],
  unschedulable: false,
  allocatable: { cpu: 4, memoryBytes: 8 * 2 ** 30, pods: 110 },
  ...overrides,
});

export interface ScenarioOptions {
  /** Default 3: node-1 to node-3. */
  nodes?: number | ScenarioNode[];
  /** Of all workloads. Default: 2 s to start up, and no time to launch or shut down. */
  timing?: Partial<PodTiming>;
  /** By workload name. It makes this a scenario from a cluster. */
  placement?: Record<string, string[]>;
}

const workloadKinds = ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Pod'];

/** Every workload and Service among the objects is a column. */
export function scenarioOf(objects: KubeObject[], options: ScenarioOptions = {}): Scenario {
  const { nodes = 3, placement } = options;
  const timing = { launchMs: 0, startupMs: 2000, shutdownMs: 0, ...options.timing };
  const nameOf = ({ kind, metadata: { name = '', namespace = 'default' } }: KubeObject) => ({ kind, namespace, name });
  const isWorkload = ({ kind }: KubeObject) => workloadKinds.includes(kind);
  const columnOf = (each: KubeObject): ScenarioWorkload => {
    const placed = placement?.[nameOf(each).name];
    return { ...nameOf(each), timing, timingSource: 'flag', ...(placed && { placement: placed }) };
  };
  return {
    source: placement ? 'cluster' : 'files',
    nodes: typeof nodes === 'number' ? Array.from({ length: nodes }, (_, i) => node(`node-${i + 1}`)) : nodes,
    objects: objects.map((each) => (isWorkload(each) ? withTiming(each, timing) : each)),
    workloads: objects.filter(isWorkload).map(columnOf),
    services: objects.filter(({ kind }) => kind === 'Service').map(nameOf),
    notModelled: [],
    assumptions: [],
  };
}

function withTiming(original: KubeObject, timing: PodTiming): KubeObject {
  const copy = clone(original);
  const { metadata } = (at(copy, 'spec', 'template') ?? copy) as Pick<KubeObject, 'metadata'>;
  metadata.annotations = {
    [timingAnnotations.launchMs]: `${timing.launchMs}ms`,
    [timingAnnotations.startupMs]: `${timing.startupMs}ms`,
    [timingAnnotations.shutdownMs]: `${timing.shutdownMs}ms`,
    ...metadata.annotations,
  };
  return copy;
}

/** A required constraint for the workload of this name, which lets a pod move when its node is lost. */
export function spreadOverNodes(name: string, overrides: object = {}): Partial<PodSpec> {
  const constraint = {
    maxSkew: 1,
    topologyKey: 'kubernetes.io/hostname',
    whenUnsatisfiable: 'DoNotSchedule',
    nodeTaintsPolicy: 'Honor',
    labelSelector: { matchLabels: { app: name } },
  } as const;
  return { topologySpreadConstraints: [{ ...constraint, ...overrides }] };
}

/** `count` Deployments, each with three replicas on different nodes, probes and a Service. */
export function typicalApplication(count: number, options: ScenarioOptions = {}): Scenario {
  const httpGet = { path: '/', port: 80 };
  const container = { readinessProbe: { httpGet, periodSeconds: 5 }, livenessProbe: { httpGet } };
  const names = Array.from({ length: count }, (_, i) => `app-${i + 1}`);
  const objects = names.flatMap((name) => [
    deployment(name, { replicas: 3, container, pod: spreadOverNodes(name) }),
    service(name),
  ]);
  return scenarioOf(objects, { timing: { startupMs: 5000 }, ...options });
}
