// Creates a cluster's initial objects: system namespaces, default RBAC, priority classes, flow control and the
// kubernetes Service (pkg/controlplane, rbac bootstrappolicy, scheduling bootstrap).

import { rfc3339 } from '../../base/env/clock.ts';
import { BufferedRequest } from '../../base/lib/http/buffered-http.ts';
import { writeLists } from '../api/serializer/decode.ts';
import { ignoreAlreadyExists, isInvalid } from '../api/status.ts';
import { group as apiRegistration, builtInApiServices } from './apiregistration/objects.ts';
import { defaultRoles } from './auth/default-roles.ts';
import { addMissing, type DefaultRole, refersElsewhere } from './auth/reconcile-roles.ts';
import { defaults } from './config.ts';
import { flowSchemas, priorityLevels } from './flowcontrol/defaults.ts';
import { deepCopy, type KubeObject } from './object.ts';
import { commitObserver } from './registry/commit-trace.ts';
import { addressAt, ipRange } from './registry/ip-range.ts';
import type { Registry } from './registry/registry.ts';
import type { ResourceInfo } from './registry/resource.ts';
import { loopbackUser, type RequestContext } from './request/context.ts';
import { trackWrite } from './request/managed-fields.ts';
import { parseRequestInfo } from './request/request-info.ts';
import type { Core } from './server/core.ts';
import type { Entry } from './storage/entry.ts';
import { retryTransient } from './storage/retry.ts';

type Dependencies = Pick<Core, 'env' | 'config' | 'catalog'>;

const rbac = 'rbac.authorization.k8s.io';
const ownWriter = { manager: 'kube-apiserver', subresource: '' };
const namespaces = ['default', 'kube-system', 'kube-public', 'kube-node-lease'];

/** A context for the server's own writes. */
export function ownContext(core: Pick<Core, 'env'>, method: string, path: string): RequestContext {
  const url = new URL(path, 'http://localhost');
  return {
    env: core.env,
    request: new BufferedRequest(url.href, { method, headers: [], content: '' }).asRequest,
    url,
    info: parseRequestInfo(method, url),
    user: loopbackUser,
    span: core.env.trace.span(),
    parentSpanId: undefined,
    warnings: new Set(),
  };
}

/**
 * Updates an object that the server manages, retrying on conflict. `subresource` selects what may change: '' for the
 * spec, 'status', or 'finalizer' for only the finalizers.
 */
export async function updateOwn<T>(
  core: Pick<Core, 'env' | 'catalog'>,
  group: string,
  resource: string,
  name: string,
  subresource: '' | 'status' | 'finalizer',
  change: (object: T) => void,
  namespace = '',
): Promise<void> {
  const registry = core.catalog.registry(group, resource);
  const path = `${collectionPath(group, registry.resource, namespace)}/${name}`;
  const context = ownContext(core, 'PUT', subresource === 'status' ? `${path}/status` : path);
  const changed = async (current: Entry) => {
    const object = current.copy();
    change(object as unknown as T);
    delete object.metadata.resourceVersion;
    return object;
  };
  await registry.update(namespace, name, context, changed, { dryRun: false, subresource });
}

function collectionPath(group: string, { version, resource }: ResourceInfo, namespace: string): string {
  const base = group === '' ? '/api/v1' : `/apis/${group}/${version}`;
  return namespace ? `${base}/namespaces/${namespace}/${resource}` : `${base}/${resource}`;
}

/** Creates `object` unless it exists. */
export async function ensure(
  core: Pick<Core, 'env' | 'catalog'>,
  group: string,
  resource: string,
  object: KubeObject,
): Promise<void> {
  const registry = core.catalog.registry(group, resource);
  const { namespace = '', name } = object.metadata;
  if (await registry.find(namespace, name)) return;
  const context = ownContext(core, 'POST', collectionPath(group, registry.resource, namespace));
  const time = rfc3339(core.env.clock.now());
  trackWrite(registry.resource, object, undefined, { ...ownWriter, time });
  registry.fillSystemFields(object, context);
  await registry.create(object, context, { dryRun: false }).catch(ignoreAlreadyExists);
}

/** Creates the missing objects, retrying while etcd is unavailable. */
export function bootstrap(core: Dependencies): Promise<void> {
  return retryTransient(core.env.clock, () => createMissing(core));
}

let preparedRoles: { resource: string; object: DefaultRole }[] | undefined;

/**
 * The default roles and bindings as they are stored, except for UIDs and times. They are most of the initial objects
 * and the same in every cluster, so they are prepared once, never mutated, and validated only by a test.
 */
function prepareRoles({ catalog }: Dependencies) {
  preparedRoles ??= Object.entries(defaultRoles()).flatMap(([resource, objects]) => {
    const info = catalog.registry(rbac, resource).resource;
    return objects.map((object) => {
      trackWrite(info, object as KubeObject, undefined, { ...ownWriter, time: '' });
      writeLists(info.type, object as KubeObject, true);
      return { resource, object };
    });
  });
  return preparedRoles;
}

/** Does nothing if another API server has just created it. */
async function createRole(core: Pick<Core, 'env'>, registry: Registry, prepared: DefaultRole): Promise<void> {
  const { name, namespace = '' } = prepared.metadata;
  const context = ownContext(core, 'POST', collectionPath(rbac, registry.resource, namespace));
  const time = rfc3339(core.env.clock.now());
  const managedFields = prepared.metadata.managedFields?.map((entry) => ({ ...entry, time }));
  const object = { ...prepared, metadata: { ...prepared.metadata, managedFields } } as KubeObject;
  registry.fillSystemFields(object, context);
  await registry.store.create(registry.key(namespace, name), object, commitObserver(context, 'create'));
}

/** Creates a default role or binding, or brings it up to date. */
async function ensureRole(core: Pick<Core, 'env' | 'catalog'>, resource: string, wanted: DefaultRole): Promise<void> {
  const registry = core.catalog.registry(rbac, resource);
  const { name, namespace = '' } = wanted.metadata;
  const existing = (await registry.find(namespace, name))?.copy() as DefaultRole | undefined;
  if (existing && refersElsewhere(existing, wanted)) {
    const context = ownContext(core, 'DELETE', `${collectionPath(rbac, registry.resource, namespace)}/${name}`);
    await registry.delete(namespace, name, context, {});
  } else if (existing) {
    if (!addMissing(existing, wanted)) return;
    return updateOwn<DefaultRole>(core, rbac, resource, name, '', (it) => void addMissing(it, wanted), namespace);
  }
  await createRole(core, registry, wanted);
}

async function createMissing(core: Dependencies): Promise<void> {
  const { minimal } = core.config;
  await Promise.all([
    ...namespaces.map((name) =>
      ensure(core, '', 'namespaces', {
        apiVersion: 'v1',
        kind: 'Namespace',
        metadata: { name },
        spec: { finalizers: ['kubernetes'] },
      }),
    ),
    ...(minimal ? [] : prepareRoles(core)).map(({ resource, object }) => ensureRole(core, resource, object)),
    ...priorityClasses.map(({ name, value, description }) =>
      ensure(core, 'scheduling.k8s.io', 'priorityclasses', {
        apiVersion: 'scheduling.k8s.io/v1',
        kind: 'PriorityClass',
        metadata: { name },
        value,
        description,
        preemptionPolicy: 'PreemptLowerPriority',
      }),
    ),
    minimal ? undefined : ensureFlowControl(core),
    ...(minimal ? [] : builtInApiServices()).map((object) => ensure(core, apiRegistration, 'apiservices', object)),
  ]);
  await ownRange(core);
  // Its cluster IP is allocated if another API server is creating it just now. service-range-keeper.ts tries again.
  await ownService(core).catch((error) => {
    if (!isInvalid(error)) throw error;
  });
}

const priorityClasses = [
  {
    name: 'system-node-critical',
    value: 2000001000,
    description: 'Used for system critical pods that must not be moved from their current node.',
  },
  {
    name: 'system-cluster-critical',
    value: 2000000000,
    description:
      'Used for system critical pods that must run in the cluster, but can be moved to another node if necessary.',
  },
];

/** Creates the missing API Priority and Fairness defaults. */
export async function ensureFlowControl(core: Pick<Core, 'env' | 'catalog'>): Promise<void> {
  const all = [
    ...priorityLevels.map((object) => ['prioritylevelconfigurations', object] as const),
    ...flowSchemas.map((object) => ['flowschemas', object] as const),
  ];
  await Promise.all(
    all.map(([resource, object]) =>
      ensure(core, 'flowcontrol.apiserver.k8s.io', resource, deepCopy(object) as unknown as KubeObject),
    ),
  );
}

/** Publishes --service-cluster-ip-range as a ServiceCIDR (pkg/controlplane/controller/defaultservicecidr). */
export async function ownRange(core: Dependencies): Promise<void> {
  const condition = {
    type: 'Ready',
    status: 'True',
    reason: '',
    message: 'Kubernetes default Service CIDR is ready',
    lastTransitionTime: rfc3339(core.env.clock.now()),
  };
  await ensure(core, 'networking.k8s.io', 'servicecidrs', {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'ServiceCIDR',
    metadata: { name: 'kubernetes' },
    spec: { cidrs: [core.config.serviceCidr ?? defaults.serviceCidr] },
    status: { conditions: [condition] },
  });
}

/** Creates the "kubernetes" Service and its endpoints, through which pods reach the API server. */
export async function ownService(core: Dependencies): Promise<void> {
  const { config } = core;
  const clusterIP = addressAt(ipRange(config.serviceCidr ?? defaults.serviceCidr), 0);
  const port = config.advertisePort ?? defaults.advertisePort;
  const address = config.advertiseAddress ?? defaults.advertiseAddress;
  const labels = { component: 'apiserver', provider: 'kubernetes' };
  await ensure(core, '', 'services', {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'kubernetes', namespace: 'default', labels },
    spec: {
      type: 'ClusterIP',
      clusterIP,
      clusterIPs: [clusterIP],
      sessionAffinity: 'None',
      internalTrafficPolicy: 'Cluster',
      ports: [{ name: 'https', port: 443, targetPort: port, protocol: 'TCP' }],
    },
  });
  await ensure(core, '', 'endpoints', {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: {
      name: 'kubernetes',
      namespace: 'default',
      labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' },
    },
    subsets: [{ addresses: [{ ip: address }], ports: [{ name: 'https', port, protocol: 'TCP' }] }],
  });
  await ensure(core, 'discovery.k8s.io', 'endpointslices', {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'kubernetes', namespace: 'default', labels: { 'kubernetes.io/service-name': 'kubernetes' } },
    addressType: 'IPv4',
    endpoints: [{ addresses: [address], conditions: { ready: true } }],
    ports: [{ name: 'https', port, protocol: 'TCP' }],
  });
}
