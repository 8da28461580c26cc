// The ingress and egress gateways of an installation.

import type { ObjectMeta } from '../../../kubernetes/api/generated/types.ts';
import { applyMergePatch } from '../../../kubernetes/api/patch/merge-patch.ts';
import { deployments, serviceAccounts, services } from '../../../kubernetes/client/resources.ts';
import type { Manifest } from '../../addon.ts';
import { manifest } from '../../shared/manifests.ts';
import { istioLabels, istioNamespace, type MeshConfig, proxyPorts } from '../api/index.ts';
import { gatewayPodSpec } from '../inject/containers.ts';
import type { GatewayValues, InstallValues } from './values.ts';

const port = (name: string, port: number, targetPort = port) => ({ name, port, targetPort });

export function gatewayManifests(
  { role, name, label, k8s }: GatewayValues,
  profile: InstallValues['profile'],
  mesh: MeshConfig,
): Manifest[] {
  const selector = { app: `istio-${role}gateway`, istio: `${role}gateway`, ...label };
  const metadata = { name, namespace: istioNamespace, labels: selector };
  const serviceAccountName = `${name}-service-account`;
  const labels: ObjectMeta['labels'] = {
    ...selector,
    [istioLabels.inject]: 'false',
    [istioLabels.canonicalName]: name,
    [istioLabels.canonicalRevision]: 'latest',
  };
  const ports = [port('http2', 80, 8080), port('https', 443, 8443)];
  if (role === 'ingress') ports.unshift(port('status-port', proxyPorts.health));
  if (role === 'ingress' && profile === 'demo') ports.push(port('tcp', 31400), port('tls', 15443));
  const spec = { ...gatewayPodSpec(name, mesh), serviceAccountName };
  for (const proxy of spec.containers)
    proxy.resources = applyMergePatch(proxy.resources, k8s?.resources ?? {}) as object;
  return [
    manifest(serviceAccounts, { metadata: { ...metadata, name: serviceAccountName } }),
    manifest(services, {
      metadata,
      spec: { type: role === 'ingress' ? 'LoadBalancer' : 'ClusterIP', selector, ports, ...k8s?.service },
    }),
    manifest(deployments, {
      metadata,
      spec: {
        ...(k8s?.replicaCount !== undefined && { replicas: k8s.replicaCount }),
        selector: { matchLabels: selector },
        template: { metadata: { labels } as ObjectMeta, spec },
      },
    }),
  ];
}
