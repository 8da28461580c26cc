// ServiceAccount assigns each pod a service account and mounts its API token (plugin/pkg/admission/serviceaccount).

import { sleep } from '../../../../base/env/clock.ts';
import { randomInt, randomNameSuffix } from '../../../../base/env/random.ts';
import type { Pod, ServiceAccount, Volume } from '../../../api/generated/types.ts';
import { newForbidden } from '../../../api/status.ts';
import type { Catalog } from '../../registry/catalog.ts';
import { type AdmissionAttributes, type AdmissionPlugin, calledIn } from '../admission.ts';

const mountPath = '/var/run/secrets/kubernetes.io/serviceaccount';
const volumePrefix = 'kube-api-access-';
const defaultAccountAttempts = 10;
const retryDelayMs = 100;
const retryJitterMs = 100;
const tokenExpirationSeconds = 3607;

export function serviceAccount(catalog: Catalog): AdmissionPlugin {
  /** For a pod creation, returns the pod and a factory for Forbidden errors. */
  function podCreation(attributes: AdmissionAttributes) {
    const { operation, resource, subresource, object } = attributes;
    const pod = object as unknown as Pod | undefined;
    if (operation !== 'CREATE' || subresource !== '' || resource.group !== '' || resource.resource !== 'pods') return;
    return (
      pod?.spec && { pod, refuse: (why: string) => newForbidden(resource.groupResource, calledIn(attributes), why) }
    );
  }
  type PodCreation = NonNullable<ReturnType<typeof podCreation>>;
  async function accountOf(
    { pod, refuse }: PodCreation,
    { namespace, context }: AdmissionAttributes,
  ): Promise<ServiceAccount> {
    const name = pod.spec.serviceAccountName as string;
    const { env, background } = context;
    // The controller creates the default account shortly after the namespace, so it is worth waiting for.
    const maxAttempts = name === 'default' ? defaultAccountAttempts : 1;
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      if (attempt > 0) await sleep(env.clock, retryDelayMs + randomInt(env.random, retryJitterMs));
      const found = await catalog.registry('', 'serviceaccounts').lookUp(namespace, name, context);
      if (found) return found.object as unknown as ServiceAccount;
      if (background && name === 'default') return { metadata: { name, namespace } } as ServiceAccount;
    }
    throw refuse(
      `error looking up service account ${namespace}/${name}: serviceaccount ${JSON.stringify(name)} not found`,
    );
  }
  return {
    name: 'ServiceAccount',
    resources: ['pods'],
    async mutate(attributes) {
      const creation = podCreation(attributes);
      if (!creation) return undefined;
      const { pod } = creation;
      if (isMirror(pod)) return checkMirror(creation);
      const { spec } = pod;
      if (!spec.serviceAccountName) spec.serviceAccountName = spec.serviceAccount || 'default';
      spec.serviceAccount = spec.serviceAccountName;
      const account = await accountOf(creation, attributes);
      const automounts = spec.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true;
      if (automounts) mountToken(pod, `${volumePrefix}${randomNameSuffix(attributes.context.env.random)}`);
      if (!spec.imagePullSecrets?.length && account.imagePullSecrets?.length)
        spec.imagePullSecrets = account.imagePullSecrets.map((reference) => ({ ...reference }));
      return attributes.object;
    },
    async validate(attributes) {
      const creation = podCreation(attributes);
      if (!creation) return;
      if (isMirror(creation.pod)) {
        checkMirror(creation);
        return;
      }
      const { namespace } = attributes;
      if (!creation.pod.spec.serviceAccountName)
        throw creation.refuse(`no service account specified for pod ${namespace}/${creation.pod.metadata.name}`);
      await accountOf(creation, attributes);
    },
  };
}

/** Mirror pods have no service account. */
const isMirror = ({ metadata }: Pod): boolean => metadata.annotations?.['kubernetes.io/config.mirror'] !== undefined;

/** Rejects a mirror pod that references a service account, a token or a Secret. */
function checkMirror({ pod, refuse }: { pod: Pod; refuse(why: string): Error }): undefined {
  const { spec } = pod;
  if (spec.serviceAccountName) throw refuse('a mirror pod may not reference service accounts');
  if (namesSecret(spec)) throw refuse('a mirror pod may not reference secrets');
  if (spec.volumes?.some(({ projected }) => projected?.sources?.some((source) => source.serviceAccountToken)))
    throw refuse('a mirror pod may not use ServiceAccountToken volume projections');
}

/** Whether a pod refers to a Secret anywhere (podutil.VisitPodSecretNames). */
function namesSecret(spec: Pod['spec']): boolean {
  if (spec.imagePullSecrets?.length) return true;
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  const usedInEnv = containers.some(
    ({ env, envFrom }) =>
      env?.some(({ valueFrom }) => valueFrom?.secretKeyRef) || envFrom?.some(({ secretRef }) => secretRef),
  );
  if (usedInEnv) return true;
  const hasSecretRef = (source: unknown) =>
    typeof source === 'object' && source !== null && ('secretRef' in source || 'nodePublishSecretRef' in source);
  return (spec.volumes ?? []).some(
    ({ secret, projected, ...others }) =>
      secret !== undefined ||
      projected?.sources?.some((source) => source.secret) ||
      Object.values(others).some(hasSecretRef),
  );
}

/** Mounts the token in each container. If the pod has a token volume, as on reinvocation, that one is reused. */
function mountToken({ spec }: Pod, newVolumeName: string): void {
  const known = spec.volumes?.find((volume) => volume.name.startsWith(volumePrefix));
  const name = known?.name ?? newVolumeName;
  let used = false;
  for (const container of [...(spec.initContainers ?? []), ...(spec.containers ?? [])]) {
    if (container.volumeMounts?.some((mount) => mount.mountPath === mountPath)) continue;
    container.volumeMounts = [...(container.volumeMounts ?? []), { name, readOnly: true, mountPath }];
    used = true;
  }
  if (!used || known) return;
  const volume: Volume = {
    name,
    projected: {
      defaultMode: 0o644,
      sources: [
        { serviceAccountToken: { expirationSeconds: tokenExpirationSeconds, path: 'token' } },
        { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
        {
          downwardAPI: {
            items: [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }],
          },
        },
      ],
    },
  };
  spec.volumes = [...(spec.volumes ?? []), volume];
}
