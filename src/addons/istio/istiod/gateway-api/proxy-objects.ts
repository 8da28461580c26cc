// The ServiceAccount, Deployment and Service that istiod creates for a Gateway, and the parameters that patch them.

import { messageOf } from '../../../../base/lib/errors.ts';
import { isObject } from '../../../../base/lib/is-object.ts';
import type { ConfigMap, ObjectMeta } from '../../../../kubernetes/api/generated/types.ts';
import { applyStrategicMergePatch } from '../../../../kubernetes/api/patch/strategic-merge.ts';
import { parseYamlValue } from '../../../../kubernetes/api/serializer/yaml-parser.ts';
import type { Gateway, Listener } from '../../../gateway-api/api.ts';
import {
  managedByLabel,
  type ProxyObjects,
  proxyName,
  proxySelector,
  requestedAddresses,
} from '../../../gateway-api/controller/proxy-objects.ts';
import { findTarget, groupKind } from '../../../gateway-api/model/references.ts';
import type { Problem } from '../../../gateway-api/model/snapshot.ts';
import { istioLabels, type MeshConfig, proxyPorts } from '../../api/index.ts';
import { gatewayPodSpec } from '../../inject/containers.ts';

export const managedBy = 'istiod';
const serviceTypeAnnotation = 'networking.istio.io/service-type';

const kubectlKey = /^(kubectl|applyset)\.kubernetes\.io\//;
/** A listener's name may have dots and more than 63 characters, but that of a Service's port may not. */
const validPortName = /^[^.]{1,63}$/;

/** The kind that each patch applies to, by the key in the parameters' ConfigMap. */
const patchTypes = { serviceAccount: 'ServiceAccount', deployment: 'Deployment', service: 'Service' };

type Patches = Record<string, unknown>;

export function readParameters(
  configMaps: readonly ConfigMap[],
  gateway: Gateway,
): { patches: Patches; ignored: string[] } | Problem {
  const reference = gateway.spec.infrastructure?.parametersRef;
  if (!reference) return { patches: {}, ignored: [] };
  const invalid = (problem: string) => ({
    reason: 'InvalidParameters',
    message: `parametersRef: ${groupKind(reference)} ${reference.name} ${problem}`,
  });
  if (groupKind(reference) !== 'ConfigMap') return invalid('is not a ConfigMap');
  const configMap = findTarget(configMaps, reference, gateway);
  if (!configMap) return invalid('does not exist');
  const patches: Patches = {};
  const ignored: string[] = [];
  for (const [key, text] of Object.entries(configMap.data ?? {})) {
    if (key === 'horizontalPodAutoscaler' || key === 'podDisruptionBudget') ignored.push(key);
    else if (!Object.hasOwn(patchTypes, key)) return invalid(`has the unknown key ${key}`);
    try {
      patches[key] = parseYamlValue(text) ?? {};
    } catch (error) {
      return invalid(`has invalid YAML in ${key}: ${messageOf(error)}`);
    }
    if (!isObject(patches[key])) return invalid(`must have a YAML object in ${key}`);
  }
  return { patches, ignored };
}

/** Changing the Service's type or applying the Gateway again must not restart the proxy. */
const inheritable = (values: Record<string, string> = {}) =>
  Object.fromEntries(Object.entries(values).filter(([key]) => key !== serviceTypeAnnotation && !kubectlKey.test(key)));

const servicePort = ({ name, port, protocol }: Listener) => ({
  name: validPortName.test(name) && name !== 'status-port' ? name : `port-${port}`,
  port,
  appProtocol: protocol.toLowerCase(),
});

export function proxyObjects(
  gateway: Gateway,
  listeners: Listener[],
  mesh: MeshConfig,
  patches: Patches,
): ProxyObjects {
  const inherited = { ...gateway.metadata, ...gateway.spec.infrastructure };
  const name = proxyName(gateway);
  const selector = proxySelector(gateway);
  const allAnnotations = { ...gateway.metadata.annotations, ...inherited.annotations };
  const identity = { name, namespace: gateway.metadata.namespace };
  const required = {
    ...selector,
    [managedByLabel]: managedBy,
    'gateway.istio.io/managed': 'istio.io-gateway-controller',
  };
  const labels = { ...inheritable(inherited.labels), ...required };
  const annotations = inheritable(inherited.annotations);
  const metadata = { ...identity, labels, annotations };
  const podLabels = {
    [istioLabels.canonicalName]: name,
    [istioLabels.canonicalRevision]: 'latest',
    ...labels,
    [istioLabels.inject]: 'false',
  };

  /** A patch cannot move an object to another name or namespace, or hide it from the controller. */
  function patched<Key extends keyof typeof patchTypes>(key: Key, object: ProxyObjects[Key]): ProxyObjects[Key] {
    if (!patches[key]) return object;
    const result = applyStrategicMergePatch(patchTypes[key], structuredClone(object), patches[key]);
    return {
      ...result,
      metadata: {
        ...identity,
        labels: { ...result.metadata?.labels, ...required },
        annotations: result.metadata?.annotations,
      },
    };
  }

  return {
    serviceAccount: patched('serviceAccount', { metadata }),
    deployment: patched('deployment', {
      metadata,
      spec: {
        selector: { matchLabels: selector },
        template: {
          metadata: { labels: podLabels, annotations } as Partial<ObjectMeta> as ObjectMeta,
          spec: { ...gatewayPodSpec(name, mesh), serviceAccountName: name },
        },
      },
    }),
    service: patched('service', {
      metadata,
      spec: {
        type: allAnnotations[serviceTypeAnnotation] ?? 'LoadBalancer',
        selector,
        loadBalancerIP: requestedAddresses(gateway)[0],
        ports: [{ name: 'status-port', port: proxyPorts.health, appProtocol: 'tcp' }, ...listeners.map(servicePort)],
      },
    }),
    fixedServiceType: true,
  };
}
