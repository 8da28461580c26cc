// Manifests of the sample applications, and requests from inside their pods, for both hollow and Linux nodes.

import type { Container, Deployment } from '../../../../src/kubernetes/api/generated/types.ts';
import type { AddonCluster } from '../../support/index.ts';

interface AppOptions {
  /** Of the Service, the ServiceAccount and the container, and the `app` label. */
  name?: string;
  namespace?: string;
  /** One Deployment NAME-VERSION for each. Default: one Deployment NAME, labelled v1. */
  versions?: string[];
  replicas?: number;
  env?: Record<string, string>;
  /** Of the pods. */
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
}

type Ports = Record<string, [port: number, targetPort?: number]>;

const registry = 'registry.istio.io/release';

const app =
  (defaultName: string, ports: Ports, containerOf: (version: string) => Partial<Container>) =>
  (options: AppOptions = {}): object[] => {
    const { name = defaultName, namespace = 'default', versions, replicas = 1, annotations } = options;
    const metadata = { name, namespace, labels: { app: name } };
    const servicePorts = Object.entries(ports).map(([name, [port, targetPort = port]]) => ({ name, port, targetPort }));
    const deployment = (version: string) => {
      const matchLabels = { app: name, version };
      const env = Object.entries({ VERSION: version, ...options.env }).map(([name, value]) => ({ name, value }));
      const containers = [{ name, env, ...containerOf(version) }];
      const template = {
        metadata: { labels: { ...matchLabels, ...options.labels }, annotations },
        spec: { serviceAccountName: name, terminationGracePeriodSeconds: 1, containers },
      };
      return {
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { ...metadata, name: versions ? `${name}-${version}` : name },
        spec: { replicas, selector: { matchLabels }, template },
      };
    };
    return [
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
      { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: { app: name }, ports: servicePorts } },
      ...(versions ?? ['v1']).map(deployment),
    ];
  };

export const httpbin = app('httpbin', { http: [8000, 8080] }, () => ({ image: 'mccutchen/go-httpbin:v2.15.0' }));

export const curlClient = app('curl', { http: [80] }, () => ({
  image: 'curlimages/curl:8.16.0',
  command: ['sleep', 'infinity'],
}));

export const fortio = app('fortio', { http: [8080] }, () => ({ image: 'fortio/fortio:latest_release' }));

export const helloworld = app('helloworld', { http: [5000] }, (version) => ({
  image: `${registry}/examples-helloworld-${version}:1.0`,
}));

/** Prefixes each line with its version. Port 9002 is open, but not in the Service. */
export const tcpEcho = app('tcp-echo', { tcp: [9000], 'tcp-other': [9001] }, (version) => ({
  image: `${registry}/tcp-echo-server:1.3`,
  args: ['9000,9001,9002', version],
}));

export const bookinfo = (options: AppOptions = {}): object[] =>
  ['productpage', 'details', 'reviews', 'ratings'].flatMap((name) =>
    app(name, { http: [9080] }, (version) => ({ image: `${registry}/examples-bookinfo-${name}-${version}:1.20.3` }))({
      ...options,
      versions: name === 'reviews' ? ['v1', 'v2', 'v3'] : ['v1'],
    }),
  );

export const shopService = (service: string, options?: AppOptions): object[] =>
  app(service, { http: [8080] }, () => ({ image: 'drydock.dev/shop:1.0', args: [service] }))(options);

/** The shop without its load generator. Options are by service. */
export const shop = (options: Record<string, AppOptions> = {}): object[] =>
  ['frontend', 'catalog', 'inventory', 'checkout', 'payments'].flatMap((name) => shopService(name, options[name]));

/** Applies the manifests, and waits until their Deployments are rolled out. */
export async function deploy(cluster: AddonCluster, ...manifests: (object | object[])[]): Promise<void> {
  const objects = manifests.flat() as Deployment[];
  await cluster.apply(objects);
  for (const { kind, metadata } of objects)
    if (kind === 'Deployment')
      await cluster.ok(
        `kubectl rollout status -n ${metadata.namespace ?? 'default'} deploy/${metadata.name} --timeout=5m`,
      );
}

/** Runs curl in the Deployment `from`, which is NAME or NAMESPACE/NAME. `status` is 0 without a response. */
export async function curlFrom(cluster: AddonCluster, from: string, args: string) {
  const [name, namespace = 'default'] = from.split('/').reverse();
  const { code, stdout, stderr } = await cluster.sh(`kubectl exec -n ${namespace} deploy/${name} -- curl -sSi ${args}`);
  const [head = '', body = ''] = stdout.split(/\r\n\r\n(.*)/s);
  const fields = [...head.matchAll(/^([\w-]+): (.*)/gm)].map(([, name = '', value = '']) => [
    name.toLowerCase(),
    value,
  ]);
  const headers: Record<string, string> = Object.fromEntries(fields);
  return { code, status: Number(head.split(' ')[1] ?? 0), headers, body, stderr };
}
