// The containers and volumes of sidecars and gateways.

import type { Container, PodSpec, Volume } from '../../../kubernetes/api/generated/types.ts';
import { hostedNodeSelector } from '../../shared/manifests.ts';
import {
  defaultMeshConfig,
  istiodPorts,
  istioNamespace,
  type MeshConfig,
  proxyContainerName,
  proxyPorts,
} from '../api/index.ts';
import { proxyUser } from '../init/main.ts';
import { captureFlags, captureOptions } from '../init/options.ts';
import { type ProxySettings, proxySettings } from './annotations.ts';
import { defaultInjectorValues } from './values.ts';

const fromField = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });

/** Escapes `$`, which the kubelet would expand. */
export const jsonVariable = (name: string, value: object) => ({
  name,
  value: JSON.stringify(value).replaceAll('$', '\\u0024'),
});

export const proxyVolumes = (): Volume[] => [
  {
    name: 'istio-token',
    projected: {
      sources: [{ serviceAccountToken: { audience: 'istio-ca', expirationSeconds: 43_200, path: 'istio-token' } }],
    },
  },
  { name: 'istiod-ca-cert', configMap: { name: 'istio-ca-root-cert' } },
];

export function proxyContainer(settings: ProxySettings, mesh: MeshConfig, workloadName: string): Container {
  const { image, isGateway, logLevel, resources } = settings;
  const httpGet = { path: '/healthz/ready', port: proxyPorts.health };
  return {
    name: proxyContainerName,
    image,
    args: [
      'proxy',
      isGateway ? 'router' : 'sidecar',
      '--domain',
      '$(POD_NAMESPACE).svc.cluster.local',
      `--proxyLogLevel=${logLevel}`,
    ],
    env: [
      fromField('POD_NAME', 'metadata.name'),
      fromField('POD_NAMESPACE', 'metadata.namespace'),
      fromField('INSTANCE_IP', 'status.podIP'),
      fromField('SERVICE_ACCOUNT', 'spec.serviceAccountName'),
      { name: 'CA_ADDR', value: `istiod.${istioNamespace}.svc:${istiodPorts.discovery}` },
      { name: 'TRUST_DOMAIN', value: mesh.trustDomain },
      { name: 'ISTIO_META_WORKLOAD_NAME', value: workloadName },
      jsonVariable('PROXY_CONFIG', settings.config),
      ...Object.entries(settings.config.proxyMetadata ?? {}).map(([name, value]) => ({ name, value: `${value}` })),
    ],
    ports: [{ name: 'http-envoy-prom', containerPort: proxyPorts.metrics, protocol: 'TCP' }],
    resources,
    startupProbe: { httpGet, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 600 },
    // The timeout is longer than upstream's, so that a busy node does not take its pods out of their Services.
    readinessProbe: { httpGet, periodSeconds: 15, timeoutSeconds: 15, failureThreshold: 4 },
    securityContext: {
      runAsUser: proxyUser,
      runAsGroup: proxyUser,
      runAsNonRoot: true,
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    },
    volumeMounts: [
      { name: 'istiod-ca-cert', mountPath: '/var/run/secrets/istio' },
      { name: 'istio-token', mountPath: '/var/run/secrets/tokens' },
      ...settings.volumeMounts,
    ],
  };
}

/** @param uid the proxy's user, whose connections are not captured */
export function initContainer({ image, resources, capture }: ProxySettings, uid = proxyUser): Container {
  const { outbound, inbound, metrics, health, status } = proxyPorts;
  const excludeInboundPorts = [metrics, health, status, capture.excludeInboundPorts.trim()].filter(Boolean).join();
  const lists = { ...capture, excludeInboundPorts };
  return {
    name: 'istio-init',
    image,
    args: [
      ...`istio-iptables -p ${outbound} -z ${inbound} -u ${uid} -m REDIRECT`.split(' '),
      ...captureOptions.flatMap((option) => (lists[option] ? [captureFlags[option], lists[option]] : [])),
      '--native-nftables',
    ],
    resources,
    securityContext: {
      runAsUser: 0,
      runAsGroup: 0,
      runAsNonRoot: false,
      allowPrivilegeEscalation: false,
      capabilities: { add: ['NET_ADMIN', 'NET_RAW'], drop: ['ALL'] },
    },
  };
}

/** A gateway that needs no injection. `name` is that of its Deployment. */
export function gatewayPodSpec(name: string, mesh = defaultMeshConfig): PodSpec {
  const settings = { ...proxySettings({}, mesh, defaultInjectorValues), isGateway: true };
  return {
    containers: [proxyContainer(settings, mesh, name)],
    volumes: proxyVolumes(),
    nodeSelector: hostedNodeSelector,
  };
}
