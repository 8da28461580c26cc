// Translates objects for one sidecar of a small mesh: a client, and a Service "api" with the versions v1 and v2.

import { type KubernetesObject, keyOf } from '../../../../kubernetes/client/index.ts';
import { selectByDomain } from '../../../routing/route-table.ts';
import { defaultMeshConfig, type MeshConfig } from '../../api/index.ts';
import { trafficConfigFor } from '../proxy-config.ts';
import { buildRegistry } from '../registry.ts';
import { type Snapshot, watchedResources } from '../snapshot.ts';
import { pod, service } from './objects.ts';

export const api = 'api.default.svc.cluster.local';

const meshPod = (key: string, app: string, version = 'v1') =>
  pod(
    key,
    {
      serviceAccountName: app,
      containers: [{ name: 'app', ports: [{ name: 'web', containerPort: 8080 }] }, { name: 'istio-proxy' }],
    },
    { labels: { app, version, 'security.istio.io/tlsMode': 'istio' } },
  );

/** A Service for the two api pods, with its EndpointSlice. */
export const apiService = (
  name: string,
  clusterIP: string,
  port: { name?: string; port: number; appProtocol?: string },
) => [
  service(name, { clusterIP, selector: { app: 'api' }, ports: [{ targetPort: 'web', ...port }] }),
  {
    kind: 'EndpointSlice',
    metadata: { name, namespace: 'default', labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports: [{ name: port.name, port: 8080 }],
    endpoints: [1, 2].map((n) => ({ addresses: [`10.244.0.${n}`], targetRef: { name: `api-v${n}` } })),
  },
];

const base = [
  ...['default', 'team', 'istio-system'].map((namespace) => meshPod(`${namespace}/client`, 'client')),
  ...['v1', 'v2'].map((version) => meshPod(`api-${version}`, 'api', version)),
  ...apiService('api', '10.96.0.5', { name: 'http', port: 80 }),
];

/** Earlier objects count as older. */
export function translate(objects: KubernetesObject[], proxy = 'default/client', mesh: Partial<MeshConfig> = {}) {
  const problems = new Set<string>();
  const lists = Object.entries(watchedResources).map(([name, { kind }]) => [
    name,
    [...base, ...objects].filter((object) => object.kind === kind),
  ]);
  const snapshot: Snapshot = {
    ...Object.fromEntries(lists),
    mesh: { ...defaultMeshConfig, ...mesh },
    report: ({ metadata }, problem) => problems.add(`${metadata.name}: ${problem}`),
  };
  const config = trafficConfigFor(
    snapshot,
    buildRegistry(snapshot),
    snapshot.pods.find((each) => keyOf(each) === proxy)!,
  );
  const routesFor = (host = api, table = '80') =>
    selectByDomain(config.routes.find(({ name }) => name === table)?.virtualHosts ?? [], host)?.routes ?? [];
  return {
    problems: [...problems],
    routesFor,
    /** The clusters of the first route. */
    targets: (host?: string) => routesFor(host)[0]?.backends?.map(({ cluster }) => cluster),
    chains: (listener: string) => config.listeners.find(({ name }) => name === listener)?.filterChains,
    cluster: (cluster = `outbound|80||${api}`) => config.clusters.find(({ name }) => name === cluster),
  };
}
