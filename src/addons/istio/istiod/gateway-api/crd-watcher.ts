// Runs istiod's Gateway API controllers for as long as the CRDs are installed.

import { messageOf } from '../../../../base/lib/errors.ts';
import type { Selection } from '../../../../kubernetes/client/cache/informer-factory.ts';
import { findCondition } from '../../../../kubernetes/client/conditions.ts';
import {
  customResourceDefinitions,
  groupResource,
  InformerFactory,
  type KubernetesObject,
  type Resource,
  type SharedInformer,
} from '../../../../kubernetes/client/index.ts';
import { backendTlsPolicies, gatewayClasses, gateways, httpRoutes, referenceGrants } from '../../../gateway-api/api.ts';
import type { ProxySnapshot } from '../../../gateway-api/model/snapshot.ts';
import type { AddonContext } from '../../../shared/run-controllers.ts';
import type { MeshConfig } from '../../api/index.ts';
import { addGatewayApiControllers } from './controllers.ts';

/** Informers that can be stopped separately. Those that istiod runs anyway are shared. */
class TemporaryInformers extends InformerFactory {
  readonly #parent: InformerFactory;

  constructor({ env, client, informers, log }: AddonContext) {
    super(env, client, {
      onError: (of, error) => log('error', `Failed to watch ${groupResource(of)}: ${messageOf(error)}`),
    });
    this.#parent = informers;
  }

  override of<T extends KubernetesObject>(resource: Resource<T>, selection?: Selection): SharedInformer<T> {
    return !selection && this.#parent.find(resource) ? this.#parent.of(resource) : super.of(resource, selection);
  }
}

/** Returns a function that takes a snapshot, which is undefined without the CRDs. */
export function watchGatewayApi(
  context: AddonContext,
  mesh: () => MeshConfig,
  onChange: (object: KubernetesObject) => void,
): () => ProxySnapshot | undefined {
  const watchCrd = (resource: Resource) => ({
    version: resource.version,
    informer: context.informers.of(customResourceDefinitions, {
      fieldSelector: `metadata.name=${groupResource(resource)}`,
    }),
  });
  const required = [gatewayClasses, gateways, httpRoutes, referenceGrants].map(watchCrd);
  // Older releases of the CRDs lack it.
  const tlsPolicies = watchCrd(backendTlsPolicies);
  const isServed = ({ version, informer }: ReturnType<typeof watchCrd>) =>
    informer.lister
      .list()
      .some(
        ({ spec, status }) =>
          findCondition(status?.conditions, 'Established')?.status === 'True' &&
          spec.versions.some(({ name, served }) => served && name === version),
      );
  let hasTlsPolicies = false;
  let running: AbortController | undefined;
  let started: Promise<void> | undefined;
  let takeSnapshot: (() => ProxySnapshot) | undefined;

  async function start(signal: AbortSignal, crd: KubernetesObject): Promise<void> {
    context.log('info', 'The Gateway API CRDs are installed: starting their controllers');
    const informers = new TemporaryInformers(context);
    const controller: AddonContext['controller'] = (name, reconcile) =>
      context.controller(
        name,
        async (key, reconcileContext) => {
          await started;
          if (!signal.aborted) return reconcile(key, reconcileContext);
        },
        { until: AbortSignal.any([signal]) },
      );
    const { snapshot, inputs } = addGatewayApiControllers({ ...context, informers, controller }, mesh, hasTlsPolicies);
    informers.start(signal);
    if (!(await informers.waitForCacheSync(signal))) return;
    takeSnapshot = snapshot;
    onChange(crd);
    const onUpdate = ({ metadata }: KubernetesObject, object: KubernetesObject) => {
      const { generation, uid } = object.metadata;
      if (!generation || generation !== metadata.generation || uid !== metadata.uid) onChange(object);
    };
    for (const informer of inputs)
      signal.addEventListener('abort', informer.addHandler({ onAdd: onChange, onUpdate, onDelete: onChange }));
  }

  function sync(crd: KubernetesObject): void {
    const isInstalled = required.every(isServed);
    if (running && (!isInstalled || hasTlsPolicies !== isServed(tlsPolicies))) {
      context.log(
        'info',
        `The Gateway API CRDs ${isInstalled ? 'changed' : 'were removed'}: stopping their controllers`,
      );
      running.abort();
      running = undefined;
      takeSnapshot = undefined;
      onChange(crd);
    }
    if (running || !isInstalled) return;
    hasTlsPolicies = isServed(tlsPolicies);
    running = new AbortController();
    started = start(AbortSignal.any([context.host.signal, running.signal]), crd);
  }

  context.beforeReady(async () => {
    for (const { informer } of [...required, tlsPolicies]) informer.addHandler({ onAnyEvent: sync });
    // A restarted istiod must not push configurations that lack the existing routes.
    await started;
  });
  return () => takeSnapshot?.();
}
