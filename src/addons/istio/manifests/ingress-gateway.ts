// The default ingress gateway.

import type { ObjectMeta } from '../../../api/generated/types.ts';
import { istioLabels, istioNamespace, type MeshConfig, proxyPorts } from '../../../client/istio/index.ts';
import { deployments, serviceAccounts, services } from '../../../client/resources.ts';
import type { Manifest } from '../../addon.ts';
import { manifest } from '../../shared/manifests.ts';
import { gatewayPodSpec } from '../inject/containers.ts';
import { type InstallValues, ingressGatewayName as name } from './values.ts';

const port = (name: string, port: number, targetPort = port) => ({ name, port, targetPort });

export function ingressGatewayManifests(profile: InstallValues['profile'], mesh: MeshConfig): Manifest[] {
  const selector = { app: name, istio: 'ingressgateway' };
  const metadata = { name, namespace: istioNamespace, labels: selector };
  const serviceAccountName = `${name}-service-account`;
  const labels: ObjectMeta['labels'] = {
    ...selector,
    [istioLabels.inject]: 'false',
    [istioLabels.canonicalName]: name,
    [istioLabels.canonicalRevision]: 'latest',
  };
  const ports = [port('status-port', proxyPorts.health), port('http2', 80, 8080), port('https', 443, 8443)];
  if (profile === 'demo') ports.push(port('tcp', 31400), port('tls', 15443));
  return [
    manifest(serviceAccounts, { metadata: { ...metadata, name: serviceAccountName } }),
    manifest(services, { metadata, spec: { type: 'LoadBalancer', selector, ports } }),
    manifest(deployments, {
      metadata,
      spec: {
        selector: { matchLabels: selector },
        template: { metadata: { labels } as ObjectMeta, spec: { ...gatewayPodSpec(name, mesh), serviceAccountName } },
      },
    }),
  ];
}
