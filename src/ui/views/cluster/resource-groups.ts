// Summarizes each object other than a pod as a chip with a short status and its related pods.

import { rootCertificateConfigMaps } from '../../../addons/system-namespaces.ts';
import { pushTo } from '../../../base/lib/maps.ts';
import { selects } from '../../../explain/diagnose/network/policy-selector.ts';
import type { Pod, Service, V2HorizontalPodAutoscaler } from '../../../kubernetes/api/generated/types.ts';
import type { Chip } from '../../common/chip.ts';
import { counted } from '../../common/counted.ts';
import { type KubeObject, keyOf } from '../../state/kube.ts';
import { type ServiceView, serviceViews } from './model.ts';
import type { ViewObjects } from './objects.ts';

export interface ResourceGroup {
  title: string;
  chips: readonly Chip[];
  /** Text for an empty group. Without it, an empty group is hidden. */
  empty?: string;
}

export interface GroupedResources {
  services: readonly ServiceView[];
  resourceGroups: readonly ResourceGroup[];
}

type InView = (namespace: string | undefined) => boolean;

/** Groups the objects of the selected namespaces. */
export function groupResources(objects: ViewObjects, inView: InView): GroupedResources {
  const pods = objects.Pod ?? [];
  const visible = <T extends KubeObject>(list: readonly T[] | undefined) =>
    (list ?? []).filter(({ metadata }) => inView(metadata.namespace));
  const services = serviceViews(visible(objects.Service), objects.EndpointSlice ?? []);
  return {
    services,
    resourceGroups: [
      { title: 'Workloads', chips: workloads(objects, visible), empty: 'None' },
      {
        title: 'Network',
        chips: network(objects, visible, services),
        empty: 'None yet. A Service gives pods a stable IP address.',
      },
      { title: 'Storage', chips: storage(objects, visible) },
      { title: 'Configuration', chips: configuration(pods, visible, objects) },
    ],
  };
}

type VisibleFilter = <T extends KubeObject>(list: readonly T[] | undefined) => readonly T[];

function chip(
  kind: string,
  short: string,
  object: KubeObject,
  note: string,
  pods: readonly string[] = [],
  tone: Chip['tone'] = 'plain',
): Chip {
  const { namespace, name } = object.metadata;
  return { key: `${kind} ${keyOf(object)}`, kind, short, namespace, name, note, tone, pods };
}

const hasController = ({ metadata }: KubeObject) =>
  metadata.ownerReferences?.some(({ controller }) => controller) ?? false;

/** Returns a function that lists the keys of a workload's pods, including those of its ReplicaSets and Jobs. */
function indexOwnedPods(objects: ViewObjects): (workload: KubeObject) => string[] {
  const addToController = (index: Map<string, string[]>, object: KubeObject, value: string) => {
    for (const { uid, controller } of object.metadata.ownerReferences ?? [])
      if (controller && uid) pushTo(index, uid, value);
  };
  const podKeys = new Map<string, string[]>();
  for (const pod of objects.Pod ?? []) addToController(podKeys, pod, keyOf(pod));
  const childUids = new Map<string, string[]>();
  for (const child of [...(objects.ReplicaSet ?? []), ...(objects.Job ?? [])])
    if (child.metadata.uid) addToController(childUids, child, child.metadata.uid);
  return ({ metadata: { uid = '' } }) =>
    [uid, ...(childUids.get(uid) ?? [])].flatMap((each) => podKeys.get(each) ?? []);
}

function workloads(objects: ViewObjects, visible: VisibleFilter): Chip[] {
  const ownedBy = indexOwnedPods(objects);
  const scaled = (kind: string, short: string, object: KubeObject, ready = 0, wanted = 1) =>
    chip(kind, short, object, `${ready}/${wanted}`, ownedBy(object), ready < wanted ? 'short' : 'good');

  return [
    ...visible(objects.Deployment).map((each) =>
      scaled('Deployment', 'deploy', each, each.status?.readyReplicas, each.spec?.replicas),
    ),
    ...visible(objects.StatefulSet).map((each) =>
      scaled('StatefulSet', 'sts', each, each.status?.readyReplicas, each.spec?.replicas),
    ),
    ...visible(objects.DaemonSet).map((each) =>
      scaled('DaemonSet', 'ds', each, each.status?.numberReady, each.status?.desiredNumberScheduled ?? 0),
    ),
    ...visible(objects.ReplicaSet)
      .filter((each) => !hasController(each))
      .map((each) => scaled('ReplicaSet', 'rs', each, each.status?.readyReplicas, each.spec?.replicas)),
    ...visible(objects.ReplicationController).map((each) =>
      scaled('ReplicationController', 'rc', each, each.status?.readyReplicas, each.spec?.replicas),
    ),
    ...visible(objects.CronJob).map((each) =>
      chip('CronJob', 'cj', each, each.spec?.suspend ? 'suspended' : (each.spec?.schedule ?? ''), ownedBy(each)),
    ),
    ...visible(objects.Job)
      .filter((each) => !hasController(each))
      .map((each) => {
        const failed = each.status?.conditions?.some(({ type, status }) => type === 'Failed' && status === 'True');
        if (failed) return chip('Job', 'job', each, 'failed', ownedBy(each), 'failed');
        const done = each.status?.succeeded ?? 0;
        const wanted = each.spec?.completions ?? 1;
        return chip('Job', 'job', each, `${done}/${wanted} completed`, ownedBy(each), done < wanted ? 'short' : 'good');
      }),
    ...visible(objects.HorizontalPodAutoscaler).map((each) =>
      chip('HorizontalPodAutoscaler', 'hpa', each, scalingOf(each), scaleTargetsOf(each, objects).flatMap(ownedBy)),
    ),
    ...visible(objects.PodDisruptionBudget).map((each) =>
      chip(
        'PodDisruptionBudget',
        'pdb',
        each,
        `${counted(each.status?.disruptionsAllowed ?? 0, 'disruption')} allowed`,
      ),
    ),
  ];
}

function scaleTargetsOf({ metadata, spec }: V2HorizontalPodAutoscaler, objects: ViewObjects): readonly KubeObject[] {
  const { kind, name } = spec?.scaleTargetRef ?? {};
  const list = { Deployment: objects.Deployment, StatefulSet: objects.StatefulSet, ReplicaSet: objects.ReplicaSet }[
    kind as 'Deployment'
  ] as readonly KubeObject[] | undefined;
  return (list ?? []).filter((each) => each.metadata.name === name && each.metadata.namespace === metadata.namespace);
}

/** "2 to 5 replicas of web, cpu 40%/50%". */
function scalingOf({ spec, status }: V2HorizontalPodAutoscaler): string {
  const wanted = spec?.metrics?.[0]?.resource;
  const current = status?.currentMetrics?.find(({ resource }) => resource?.name === wanted?.name)?.resource?.current;
  const target = wanted?.target.averageUtilization;
  const usage = target === undefined ? '' : `, ${wanted?.name} ${current?.averageUtilization ?? '?'}%/${target}%`;
  return `${spec?.minReplicas ?? 1} to ${spec?.maxReplicas} replicas of ${spec?.scaleTargetRef.name}${usage}`;
}

function network(objects: ViewObjects, visible: VisibleFilter, services: readonly ServiceView[]): Chip[] {
  const podsBehind = new Map(services.map(({ key, endpoints }) => [key, endpoints.map(({ pod }) => pod)]));
  return [
    ...services.map(({ service, endpoints, ready }) => {
      const tone = !service.spec?.selector || ready > 0 ? 'plain' : 'short';
      return chip(
        'Service',
        'svc',
        service,
        addressOf(service),
        endpoints.map(({ pod }) => pod),
        tone,
      );
    }),
    ...visible(objects.Ingress).map((each) => {
      const rules = each.spec?.rules ?? [];
      const backends = [
        each.spec?.defaultBackend,
        ...rules.flatMap(({ http }) => http?.paths.map(({ backend }) => backend)),
      ];
      const names = [...new Set(backends.flatMap((backend) => backend?.service?.name ?? []))];
      const hosts = [...new Set(rules.map(({ host }) => host ?? 'any host'))];
      const pods = names.flatMap((name) => podsBehind.get(`${each.metadata.namespace}/${name}`) ?? []);
      return chip('Ingress', 'ing', each, `${hosts.join(', ') || 'any host'} to ${names.join(', ')}`, pods);
    }),
    ...visible(objects.NetworkPolicy).map((each) => {
      const pods = (objects.Pod ?? []).filter((pod) => selects(each, pod)).map(keyOf);
      return chip('NetworkPolicy', 'netpol', each, `selects ${counted(pods.length, 'pod')}`, pods);
    }),
  ];
}

function addressOf({ spec, status }: Service): string {
  if (spec?.type === 'ExternalName') return spec.externalName ?? '';
  const outside = status?.loadBalancer?.ingress?.[0];
  const address = outside?.ip ?? outside?.hostname ?? (spec?.clusterIP === 'None' ? 'headless' : spec?.clusterIP);
  const ports = (spec?.ports ?? []).map(({ port, nodePort }) => (nodePort ? `${port}, ${nodePort}` : port)).join(', ');
  return ports ? `${address ?? ''}:${ports}` : (address ?? '');
}

function storage(objects: ViewObjects, visible: VisibleFilter): Chip[] {
  const users = usersOf(objects.Pod ?? []);
  const claimed = new Set((objects.PersistentVolumeClaim ?? []).map(({ spec }) => spec?.volumeName));
  return [
    ...visible(objects.PersistentVolumeClaim).map((each) => {
      const bound = each.status?.phase === 'Bound';
      const size = each.status?.capacity?.['storage'] ?? each.spec?.resources?.requests?.['storage'] ?? '';
      const pods = users.get(`PersistentVolumeClaim ${keyOf(each)}`) ?? [];
      return chip(
        'PersistentVolumeClaim',
        'pvc',
        each,
        `${size} ${each.status?.phase ?? ''}`,
        pods,
        bound ? 'good' : 'short',
      );
    }),
    // A bound volume is represented by its PVC.
    ...(objects.PersistentVolume ?? [])
      .filter(({ metadata }) => !claimed.has(metadata.name))
      .map((each) =>
        chip('PersistentVolume', 'pv', each, `${each.spec?.capacity?.['storage'] ?? ''} ${each.status?.phase ?? ''}`),
      ),
  ];
}

function configuration(pods: readonly Pod[], visible: VisibleFilter, { ConfigMap, Secret }: ViewObjects): Chip[] {
  const users = usersOf(pods);
  const keys = (count: number) => `${count} ${count === 1 ? 'key' : 'keys'}`;
  return [
    ...visible(ConfigMap)
      .filter(({ metadata }) => !rootCertificateConfigMaps.includes(metadata.name))
      .map((each) => {
        const count = Object.keys({ ...each.data, ...each.binaryData }).length;
        return chip('ConfigMap', 'cm', each, keys(count), users.get(`ConfigMap ${keyOf(each)}`));
      }),
    ...visible(Secret).map((each) =>
      chip('Secret', 'secret', each, keys(Object.keys(each.data ?? {}).length), users.get(`Secret ${keyOf(each)}`)),
    ),
  ];
}

const uses = new WeakMap<Pod, readonly string[]>();

/** The objects that a pod references: "ConfigMap default/settings". */
function usesOf(pod: Pod): readonly string[] {
  const known = uses.get(pod);
  if (known) return known;
  const found = new Set<string>();
  const add = (kind: string, name: string | undefined) =>
    name && found.add(`${kind} ${pod.metadata.namespace}/${name}`);
  for (const { configMap, secret, persistentVolumeClaim, projected } of pod.spec.volumes ?? []) {
    add('ConfigMap', configMap?.name);
    add('Secret', secret?.secretName);
    add('PersistentVolumeClaim', persistentVolumeClaim?.claimName);
    for (const source of projected?.sources ?? []) {
      add('ConfigMap', source.configMap?.name);
      add('Secret', source.secret?.name);
    }
  }
  for (const { env, envFrom } of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
    for (const { valueFrom } of env ?? []) {
      add('ConfigMap', valueFrom?.configMapKeyRef?.name);
      add('Secret', valueFrom?.secretKeyRef?.name);
    }
    for (const { configMapRef, secretRef } of envFrom ?? []) {
      add('ConfigMap', configMapRef?.name);
      add('Secret', secretRef?.name);
    }
  }
  const all = [...found];
  uses.set(pod, all);
  return all;
}

function usersOf(pods: readonly Pod[]): ReadonlyMap<string, readonly string[]> {
  const users = new Map<string, string[]>();
  for (const pod of pods) for (const used of usesOf(pod)) pushTo(users, used, keyOf(pod));
  return users;
}
