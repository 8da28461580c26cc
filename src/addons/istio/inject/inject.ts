// Sidecar and gateway injection as a pure function, for the webhook and `istioctl kube-inject`.

import type { Container, ObjectMeta, PodSpec } from '../../../kubernetes/api/generated/types.ts';
import { applyStrategicMergePatch } from '../../../kubernetes/api/patch/strategic-merge.ts';
import { defaultMeshConfig, istioLabels, type MeshConfig, proxyContainerName, proxyPorts } from '../api/index.ts';
import { type ProxySettings, proxySettings, statusAnnotation } from './annotations.ts';
import { initContainer, jsonVariable, proxyContainer, proxyVolumes } from './containers.ts';
import { rewriteProbes } from './probes.ts';
import { defaultInjectorValues, type InjectorValues } from './values.ts';

type Metadata = Partial<ObjectMeta>;

/** A pod or a pod template. */
interface Injectable {
  metadata?: Metadata;
  spec?: PodSpec;
}

interface Options {
  mesh?: MeshConfig;
  values?: InjectorValues;
  /** Default: derived from the pod's owner. */
  workloadName?: string;
  warn?(message: string): void;
}

export const ignoredNamespaces = ['kube-system', 'kube-public', 'kube-node-lease', 'local-path-storage'];

/** A CronJob appends the scheduled time, in minutes, to the names of its Jobs. */
const cronJobSuffix = /-\d{8,10}$/;
const maxLabelLength = 63;

const toLabelValue = (name: string) => name.slice(0, maxLabelLength).replace(/[-.]+$/, '');
const allContainers = (spec?: PodSpec) => [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
const names = (items: readonly { name: string }[]) => items.map(({ name }) => name);
const without = <T extends { name: string }>(items: T[] | undefined, others: readonly T[]) =>
  items?.filter(({ name }) => !names(others).includes(name)) ?? [];

/** Why a pod is not injected even if the webhook's selectors match it. */
export function skipReason({ metadata, spec }: Injectable, values = defaultInjectorValues): string | undefined {
  const { namespace = '', labels, annotations } = metadata ?? {};
  const wanted = labels?.[istioLabels.inject] ?? annotations?.[istioLabels.inject];
  if (!spec?.containers?.length) return 'it has no containers';
  if (spec.hostNetwork) return 'it has host networking enabled';
  if (ignoredNamespaces.includes(namespace)) return `it is in the namespace ${namespace}`;
  if (wanted === 'false' || (wanted !== 'true' && values.global.proxy.autoInject !== 'enabled'))
    return 'it has sidecar injection disabled';
  const proxy = allContainers(spec).find(({ name }) => name === proxyContainerName);
  return annotations?.[statusAnnotation] && proxy?.args ? 'it is already injected' : undefined;
}

/** The name of the pod's Deployment, CronJob or other controller, or else its own. */
function workloadNameOf({ name, generateName = '', ownerReferences, labels }: Metadata): string {
  const owner = ownerReferences?.find(({ controller }) => controller);
  if (owner?.kind === 'ReplicaSet') return owner.name.replace(`-${labels?.['pod-template-hash']}`, '');
  if (owner?.kind === 'Job') return owner.name.replace(cronJobSuffix, '');
  return owner?.name ?? (name || generateName.replace(/-$/, ''));
}

/** A container of the same name in the pod customizes ours. The image "auto" stands for ours. */
function customized(container: Container, spec: PodSpec): Container {
  const own = allContainers(spec).find(({ name }) => name === container.name);
  if (!own) return container;
  const { image, imagePullPolicy: _, ...rest } = own;
  return applyStrategicMergePatch('Container', container, image === 'auto' ? rest : own);
}

/** Changes `spec`, and returns the injected containers. */
function addContainers(spec: PodSpec, proxy: Container, settings: ProxySettings, warn: (message: string) => void) {
  const { isGateway, isNative, intercepts, rewritesProbes, config } = settings;
  if (isGateway) {
    spec.containers = [proxy, ...without(spec.containers, [proxy])];
    return { initContainers: [], containers: [proxy] };
  }
  const init = intercepts ? [customized(initContainer(settings, proxy.securityContext?.runAsUser), spec)] : [];
  const ownInit = without(spec.initContainers, [...init, proxy]);
  const own = without(spec.containers, [proxy]);
  const probes = rewritesProbes ? rewriteProbes(isNative ? [...ownInit, ...own] : own, warn) : {};
  if (Object.keys(probes).length > 0) proxy.env?.push(jsonVariable('ISTIO_KUBE_APP_PROBERS', probes));
  if (isNative) {
    spec.initContainers = [...init, { ...proxy, restartPolicy: 'Always' }, ...ownInit];
    spec.containers = own;
    return { initContainers: [...init, proxy], containers: [] };
  }
  proxy.env?.push({ name: 'ENABLE_NATIVE_SIDECARS', value: 'false' });
  // No proxy runs during initialization, so capture must start last.
  spec.initContainers = [...ownInit, ...init];
  spec.containers = config.holdApplicationUntilProxyStarts
    ? [{ lifecycle: { postStart: { exec: { command: ['pilot-agent', 'wait'] } } }, ...proxy }, ...own]
    : [...own, proxy];
  return { initContainers: init, containers: [proxy] };
}

const canonicalLabels = ({ labels }: Metadata, workloadName: string) => ({
  [istioLabels.canonicalName]: labels?.['app.kubernetes.io/name'] ?? labels?.app ?? toLabelValue(workloadName),
  [istioLabels.canonicalRevision]: labels?.['app.kubernetes.io/version'] ?? labels?.version ?? 'latest',
});

const scrapeAnnotations = {
  'prometheus.io/scrape': 'true',
  'prometheus.io/port': `${proxyPorts.status}`,
  'prometheus.io/path': '/stats/prometheus',
};

/** Returns an injected copy, or the same object if there is a `skipReason`. Throws if an annotation is invalid. */
export function injectPod<T extends Injectable>(pod: T, options: Options = {}): T {
  const metadata = pod.metadata ?? {};
  const {
    mesh = defaultMeshConfig,
    values = defaultInjectorValues,
    workloadName = workloadNameOf(metadata),
    warn = () => {},
  } = options;
  if (!pod.spec || skipReason(pod, values)) return pod;
  // Unlike structuredClone, this separates the probes that share a YAML anchor.
  const spec: PodSpec = JSON.parse(JSON.stringify(pod.spec));
  const settings = proxySettings(metadata.annotations ?? {}, mesh, values);
  for (const warning of settings.warnings) warn(warning);
  const proxy = customized(proxyContainer(settings, mesh, workloadName), spec);
  const { initContainers, containers } = addContainers(spec, proxy, settings, warn);
  const volumes = without([...proxyVolumes(), ...settings.volumes], spec.volumes ?? []);
  spec.volumes = [...volumes, ...(spec.volumes ?? [])];

  const [application] = names(without(spec.containers, [proxy]));
  const status = {
    initContainers: names(initContainers),
    containers: names(containers),
    volumes: names(volumes),
    revision: 'default',
  };
  const labels = {
    ...(!settings.isGateway && { [istioLabels.tlsMode]: 'istio' }),
    ...canonicalLabels(metadata, workloadName),
    ...metadata.labels,
  };
  const annotations = {
    [istioLabels.revision]: 'default',
    ...(application && {
      'kubectl.kubernetes.io/default-container': application,
      'kubectl.kubernetes.io/default-logs-container': application,
    }),
    // The proxy does not merge the application's metrics into its own, so the application's annotations stay.
    ...(!metadata.annotations?.['prometheus.io/scrape'] && scrapeAnnotations),
    ...metadata.annotations,
    [statusAnnotation]: JSON.stringify(status),
  };
  return { ...pod, metadata: { ...metadata, labels, annotations }, spec };
}
