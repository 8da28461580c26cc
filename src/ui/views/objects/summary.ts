// What a node's card says, including desired beside actual state. Pods are counted, because a status can be stale.

import { isObject } from '../../../base/lib/is-object.ts';
import { splitKind } from '../../../base/lib/qualified-kind.ts';
import { addonDisplayNames } from '../../../explain/addons/registry.ts';
import type * as api from '../../../kubernetes/api/generated/types.ts';
import { revisionOf } from '../../../kubernetes/api/helpers/deployment-revision.ts';
import { isPodTerminal } from '../../../kubernetes/api/helpers/phase.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { formatLabels } from '../../../kubernetes/api/selection/labels.ts';
import { Field } from '../../../tools/manifests/rules/field.ts';
import { dataKeys } from '../../../tools/manifests/rules/reference.ts';
import { uiAddons } from '../../addons/registry.ts';
import { counted } from '../../common/counted.ts';
import type { KubeObject } from '../../state/kube.ts';
import { type GraphNode, type ObjectGraph, reachable } from './types.ts';
import { valuesAt } from './values-at.ts';

export interface Gauge {
  labels: readonly [desired: string, actual: string];
  desired: number;
  actual: number;
  /** Whether more than `desired` is fine too. */
  isMinimum?: boolean;
  /** The part of `actual` that is ready, where readiness applies. */
  ready?: number | undefined;
  /** The value of a full bar. A Deployment's ReplicaSets share its scale. */
  scale: number;
}

export interface Summary {
  badge?: string | undefined;
  lines: string[];
  gauge?: Gauge | undefined;
  problem?: string | undefined;
}

type ObjectNode = Pick<GraphNode, 'kind' | 'objects' | 'problem'>;

const minGaugeScale = 5;
const maxListedKeys = 8;
const surgeFactor = 1.25;

export const podOwnerKinds = ['ReplicaSet', 'ReplicationController', 'StatefulSet', 'DaemonSet', 'Job'];
export const indirectPodOwnerKinds = ['Deployment', 'CronJob'];

export const isActive = (pod: api.Pod): boolean => !pod.metadata.deletionTimestamp && !isPodTerminal(pod);

const shortKinds = new Map<string, string>([
  ['HorizontalPodAutoscaler', 'HPA'],
  ['PersistentVolumeClaim', 'PVC'],
  ...uiAddons.flatMap(({ kindLabels = {} }) => Object.entries(kindLabels)),
]);

/** The kind, abbreviated if it is long, and with its project where a better-known kind has the same name. */
export function kindLabel(qualified: string): string {
  return shortKinds.get(qualified) ?? addonDisplayNames.get(qualified) ?? splitKind(qualified).kind;
}

function numberAt(object: unknown, path: string): number | undefined {
  const [value] = valuesAt(object, path);
  return typeof value === 'number' && value >= 0 ? value : undefined;
}

const textAt = (object: unknown, path: string) =>
  [...new Set(valuesAt(object, path).filter((value) => typeof value !== 'object'))].join(', ');

export const desiredPods = (owner: KubeObject | undefined): number | undefined =>
  numberAt(owner, owner?.kind === 'DaemonSet' ? 'status.desiredNumberScheduled' : 'spec.replicas');

function gaugeOf(
  desired: number,
  actual: number,
  ready?: number,
  labels: Gauge['labels'] = ['desired', 'actual'],
): Gauge {
  return { labels, desired, actual, ready, scale: Math.max(minGaugeScale, desired, actual) };
}

const conditionsOf = (object: KubeObject) =>
  [...valuesAt(object, 'status.conditions'), ...valuesAt(object, 'status.parents.conditions')].filter(isObject);

const failingCondition =
  /^((Ready|Accepted|Programmed|ResolvedRefs|Progressing|AbleToScale)=False|(Failed|ReplicaFailure)=True)$/;

function failureOf(object: KubeObject): string | undefined {
  const condition = conditionsOf(object).find(({ type, status }) => failingCondition.test(`${type}=${status}`));
  if (!condition || uiAddons.some(({ idleReason }) => idleReason && idleReason === condition['reason']))
    return undefined;
  return String(condition['reason'] || `${condition['type']}: ${condition['status']}`);
}

const imagePathOrDigest = /[^ ]*\/|@sha256:\w+/g;

function summarizeService(service: api.Service): Summary {
  const { selector, externalName, clusterIP = '', type } = service.spec ?? {};
  if (externalName) return { badge: type, lines: [externalName] };
  const host = clusterIP === 'None' ? 'headless' : clusterIP;
  const ports = textAt(service, 'spec.ports.port');
  const address = host && ports ? `${host}:${ports}` : host || ports;
  const selectorLines = selector ? ['selector:', formatLabels(selector)] : ['no selector'];
  return { badge: type, lines: [address, ...selectorLines] };
}

function summarizeKind({ kind, objects }: ObjectNode, object: KubeObject, ownedPods: () => api.Pod[]): Summary {
  const text = (path: string) => textAt(object, path);
  const count = (path: string) => numberAt(object, path) ?? 0;
  const images = text('spec.template.spec.containers.image').replace(imagePathOrDigest, '');
  const podGauge = (desired: number) => {
    const pods = ownedPods().filter(isActive);
    return gaugeOf(desired, pods.length, pods.filter(isReady).length);
  };
  switch (kind) {
    case 'Deployment':
    case 'ReplicaSet':
    case 'ReplicationController':
    case 'StatefulSet':
    case 'DaemonSet': {
      const revision = kind === 'ReplicaSet' ? revisionOf(object) : undefined;
      const revisionBadge = revision ? `rev ${revision}` : undefined;
      const badge = text('spec.paused') === 'true' ? 'paused' : revisionBadge;
      return { badge, lines: [images], gauge: podGauge(desiredPods(object) ?? 0) };
    }
    case 'Job':
      return {
        badge: text('spec.suspend') === 'true' ? 'suspended' : undefined,
        lines: [images],
        gauge: gaugeOf(numberAt(object, 'spec.completions') ?? 1, count('status.succeeded'), undefined, [
          'desired',
          'done',
        ]),
      };
    case 'CronJob':
      return {
        badge: text('spec.suspend') === 'true' ? 'suspended' : undefined,
        lines: [text('spec.schedule'), counted(valuesAt(object, 'status.active').length, 'active Job')],
      };
    case 'HorizontalPodAutoscaler': {
      const range = `${numberAt(object, 'spec.minReplicas') ?? 1} to ${count('spec.maxReplicas')} replicas`;
      const desired = count('status.desiredReplicas');
      if (!desired) return { lines: [range, 'no recommendation'] };
      return { lines: [range], gauge: gaugeOf(desired, count('status.currentReplicas')) };
    }
    case 'PodDisruptionBudget':
      return {
        lines: [`${counted(count('status.disruptionsAllowed'), 'disruption')} allowed`],
        gauge: {
          ...gaugeOf(count('status.desiredHealthy'), count('status.currentHealthy'), undefined, ['needs', 'healthy']),
          isMinimum: true,
        },
      };
    case 'Service':
      return summarizeService(object as api.Service);
    case 'EndpointSlice': {
      const endpoints = (objects as api.EndpointSlice[]).flatMap((slice) => slice.endpoints ?? []);
      const ready = endpoints.filter(({ conditions }) => conditions?.ready !== false);
      const more = endpoints.length > 1 ? ` +${endpoints.length - 1}` : '';
      return {
        badge: objects.length > 1 ? `×${objects.length}` : undefined,
        lines: [`${endpoints[0]?.addresses[0] ?? 'no endpoints'}${more}`],
        gauge: gaugeOf(endpoints.length, ready.length, undefined, ['listed', 'ready']),
      };
    }
    case 'Ingress':
      return { lines: [text('spec.rules.host') || 'any host', text('spec.rules.http.paths.path')] };
    case 'NetworkPolicy':
      return { lines: [text('spec.policyTypes')] };
    case 'ConfigMap':
    case 'Secret': {
      const keys = dataKeys(new Field(object)).map(({ text }) => text);
      return { lines: [counted(keys.length, 'key'), keys.slice(0, maxListedKeys).join(', ')] };
    }
    case 'PersistentVolumeClaim':
      return {
        lines: [
          text('status.phase'),
          `desired ${text('spec.resources.requests.storage')}`,
          `actual ${text('status.capacity.storage') || 'none'}`,
        ],
      };
    case 'PersistentVolume':
      return { lines: [text('status.phase'), text('spec.capacity.storage'), text('spec.storageClassName')] };
    default: {
      const condition = conditionsOf(object).find(({ type }) => type === 'Ready' || type === 'Accepted');
      const status = condition ? `${condition['type']}: ${condition['status']}` : text('status.phase');
      const lines = [
        status,
        text('spec.hostnames') || text('spec.hosts'),
        text('spec.rules.matches.path.value') || splitKind(kind).group,
      ];
      // Knative's Revision and PodAutoscaler report both numbers.
      const field = ['Replicas', 'Scale'].find(
        (each) =>
          numberAt(object, `status.actual${each}`) !== undefined &&
          numberAt(object, `status.desired${each}`) !== undefined,
      );
      if (field) return { lines, gauge: gaugeOf(count(`status.desired${field}`), count(`status.actual${field}`)) };
      const desired = desiredPods(object);
      if (desired === undefined) return { lines };
      // Its replicas need not be pods.
      const reported = ownedPods().length === 0 ? numberAt(object, 'status.replicas') : undefined;
      return {
        lines,
        gauge: reported ? gaugeOf(desired, reported, undefined, ['desired', 'status']) : podGauge(desired),
      };
    }
  }
}

export function summarizeObject(node: ObjectNode, ownedPods: () => api.Pod[]): Summary {
  const object = node.objects[0]!;
  const { badge, lines, gauge } = summarizeKind(node, object, ownedPods);
  return {
    badge: object.metadata.deletionTimestamp ? 'deleting' : badge,
    lines: lines.filter(Boolean),
    gauge,
    problem: node.problem ?? failureOf(object),
  };
}

const absences = { missing: 'optional, not found', unloaded: 'not loaded', planned: 'not created yet' };

/** Summaries by node ID. */
export function summarize({ nodes, edges }: ObjectGraph): Map<string, Summary> {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const owned = Map.groupBy(
    edges.filter(({ type }) => type === 'owns'),
    ({ from }) => from,
  );
  const dependents = (id: string) => owned.get(id)?.map(({ to }) => to) ?? [];
  function podsUnder(id: string): api.Pod[] {
    const descendants = [...reachable([id], dependents)].map((each) => byId.get(each));
    return descendants.filter((node) => node?.kind === 'Pod').flatMap((node) => node?.objects as api.Pod[]);
  }

  function summarizeNode(node: GraphNode): Summary {
    const { type, kind, problem, id } = node;
    if (type === 'group') return { lines: [] };
    if (type !== 'object') return { lines: problem ? [] : [absences[type]], problem };
    if (kind === 'Pod') return { lines: [] };
    return summarizeObject(node, () => podsUnder(id));
  }

  const summaries = new Map(nodes.map((node) => [node.id, summarizeNode(node)]));
  for (const { id, kind } of nodes) {
    if (kind !== 'Deployment') continue;
    const gauges = [id, ...dependents(id)]
      .map((each) => summaries.get(each)?.gauge)
      .filter((gauge) => gauge !== undefined);
    // Leaves room for the default maxSurge, so that the scale holds during a rollout.
    const scale = Math.max(...gauges.map((gauge) => Math.max(gauge.scale, Math.ceil(gauge.desired * surgeFactor))));
    for (const gauge of gauges) gauge.scale = scale;
  }
  return summaries;
}

function describeGauge({ labels, desired, actual, ready }: Gauge): string {
  const [desiredLabel, actualLabel] = labels;
  const text = `${desiredLabel} ${desired}, ${actualLabel} ${actual}`;
  return ready === undefined ? text : `${text}, ready ${ready}`;
}

export function describeSummary({ badge, lines, gauge, problem }: Summary): string {
  const gaugeText = gauge ? describeGauge(gauge) : undefined;
  const parts = [badge, ...lines, gaugeText, problem].filter(Boolean);
  // A heading such as "selector:" runs on into the next line.
  return parts.join('; ').replace(':;', '');
}

export function nodeTitle({ type, kind, name, owner, objects }: GraphNode): string {
  if (owner) return `Pods of ${name}`;
  return type === 'group' ? `${objects.length} ${kindLabel(kind)} objects` : `${kindLabel(kind)} ${name}`;
}
