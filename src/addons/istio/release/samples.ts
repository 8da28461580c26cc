// Our own manifests for the sample applications, under the paths and object names that Istio's tasks use.

import type { Container } from '../../../kubernetes/api/generated/types.ts';

interface App {
  name: string;
  port: number;
  targetPort?: number;
  /** Default: the name. */
  account?: string;
  /** The app's containers, by version. The Deployment of the version '' has no suffix. */
  containers: Record<string, Partial<Container>>;
}

function app({ name, port, targetPort = port, account = name, containers }: App): object[] {
  const metadata = { name, labels: { app: name, service: name } };
  const deployments = Object.entries(containers).map(([version, container]) => {
    const labels = { app: name, version: version || 'v1' };
    const spec = { serviceAccountName: account, containers: [{ name, ...container }] };
    return {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: version ? `${name}-${version}` : name, labels },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    };
  });
  const ports = [{ name: 'http', port, targetPort }];
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: account } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: { app: name }, ports } },
    ...deployments,
  ];
}

const examples = (name: string, tag: string, versions: string[]) =>
  Object.fromEntries(versions.map((each) => [each, { image: `docker.io/istio/examples-${name}-${each}:${tag}` }]));

const networking = (kind: string, name: string, spec: object) => ({
  apiVersion: 'networking.istio.io/v1',
  kind,
  metadata: { name },
  spec,
});

/** Publishes a Service on the ingress gateway. Without `uris`, it gets every path. */
function ingress(name: string, host: string, number: number, uris: object[] = []): object[] {
  const server = { hosts: ['*'], port: { name: 'http', number: 80, protocol: 'HTTP' } };
  const match = uris.length > 0 && { match: uris.map((uri) => ({ uri })) };
  const http = [{ ...match, route: [{ destination: { host, port: { number } } }] }];
  return [
    networking('Gateway', `${name}-gateway`, { selector: { istio: 'ingressgateway' }, servers: [server] }),
    networking('VirtualService', name, { hosts: ['*'], gateways: [`${name}-gateway`], http }),
  ];
}

const bookinfo = Object.entries({ productpage: ['v1'], details: ['v1'], ratings: ['v1'], reviews: ['v1', 'v2', 'v3'] });

const client = (name: string) =>
  app({ name, port: 80, containers: { '': { image: 'curlimages/curl', command: ['sleep', 'infinity'] } } });

/** The objects of each sample manifest, by path under samples/. */
export const samples: Record<string, object[]> = {
  'bookinfo/platform/kube/bookinfo.yaml': bookinfo.flatMap(([name, versions]) =>
    app({
      name,
      port: 9080,
      account: `bookinfo-${name}`,
      containers: examples(`bookinfo-${name}`, '1.20.3', versions),
    }),
  ),
  'bookinfo/networking/bookinfo-gateway.yaml': ingress('bookinfo', 'productpage', 9080, [
    ...['/productpage', '/login', '/logout'].map((exact) => ({ exact })),
    ...['/static', '/api/v1/products'].map((prefix) => ({ prefix })),
  ]),
  'bookinfo/networking/destination-rule-all.yaml': bookinfo.map(([host, versions]) =>
    networking('DestinationRule', host, {
      host,
      subsets: versions.map((name) => ({ name, labels: { version: name } })),
    }),
  ),
  'bookinfo/networking/virtual-service-all-v1.yaml': bookinfo.map(([host]) =>
    networking('VirtualService', host, { hosts: [host], http: [{ route: [{ destination: { host, subset: 'v1' } }] }] }),
  ),
  'helloworld/helloworld.yaml': app({
    name: 'helloworld',
    port: 5000,
    containers: examples('helloworld', '1.0', ['v1', 'v2']),
  }),
  'helloworld/helloworld-gateway.yaml': ingress('helloworld', 'helloworld', 5000, [{ exact: '/hello' }]),
  'httpbin/httpbin.yaml': app({
    name: 'httpbin',
    port: 8000,
    targetPort: 8080,
    containers: { '': { image: 'docker.io/mccutchen/go-httpbin:v2.15.0' } },
  }),
  'httpbin/httpbin-gateway.yaml': ingress('httpbin', 'httpbin', 8000),
  'curl/curl.yaml': client('curl'),
  'sleep/sleep.yaml': client('sleep'),
};
