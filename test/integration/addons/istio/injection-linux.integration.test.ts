// Unmodified programs in injected pods on a Linux node, under strict mutual TLS. The tests build on each other.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../../src/base/lib/testing/skip.ts';
import { noImage } from '../../../../src/nodes/machine/testing/image.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

const manifests = `
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: default}
spec: {mtls: {mode: STRICT}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: site}
data: {index.html: hello}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{name: http, port: 80}]}
---
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  containers:
  - name: web
    image: busybox
    command: [httpd, -f, -h, /site]
    startupProbe: {tcpSocket: {port: 80}, periodSeconds: 1, failureThreshold: 200}
    readinessProbe: {httpGet: {port: 80}, periodSeconds: 2, timeoutSeconds: 30}
    volumeMounts:
    - {name: site, mountPath: /site}
    - {name: cache, mountPath: /site/var/cache}
    - {name: site, mountPath: /site/copy.html, subPath: index.html}
  volumes: [{name: site, configMap: {name: site}}, {name: cache, emptyDir: {}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: client
  annotations: {traffic.sidecar.istio.io/excludeOutboundIPRanges: "10.250.0.0/16,10.250.1.1/24"}
spec:
  containers:
  - name: client
    image: curlimages/curl
    command: [sleep, infinity]
    startupProbe: {exec: {command: ["true"]}, periodSeconds: 1, timeoutSeconds: 30}
`;

let cluster: AddonCluster;

const prints = (line: string, pattern: RegExp) =>
  cluster.eventually(async () => expect(await cluster.ok(line)).toMatch(pattern), 240_000);
const callsWeb = () => prints('kubectl exec client -- curl -si web', /server: envoy.*hello/s);

skipIf(noImage).describe('injected pods on Linux nodes', { timeout: 300_000 }, () => {
  beforeAll(async () => {
    cluster = await startAddonCluster({ addons: ['istio'], nodes: 'linux', workers: 1 });
    await cluster.ok('kubectl label namespace default istio-injection=enabled');
    await cluster.eventually(() => cluster.apply(manifests));
    await prints('kubectl get pods', /client +2\/2.*\nweb +2\/2/);
  }, 600_000);
  afterAll(() => cluster?.stop());

  test('traffic is captured by the rules in the log of istio-init', async () => {
    await callsWeb();
    expect(await cluster.ok('kubectl logs client -c istio-init')).toContain('redirect to :15001');
    await prints('kubectl exec client -c istio-proxy -- pilot-agent request GET stats', /outbound\|80\|\|web\.default/);
    // The proxy's user is exempt, so this request is plain text.
    expect((await cluster.sh('kubectl exec client -c istio-proxy -- curl -s web')).code).toBe(56);
  });

  test('a ConfigMap volume is read-only, and can contain other mounts', async () => {
    await expect(cluster.ok('kubectl exec web -- touch /site/new')).rejects.toThrow('Read-only file system');
    expect(await cluster.ok(`kubectl exec web -- sh -c 'touch /site/var/cache/new && cat /site/copy.html'`)).toBe(
      'hello',
    );
  });

  test('a pod reaches the API server', async () => {
    const curl = 'curl -sS --cacert ca.crt -H "Authorization: Bearer $(cat token)" https://kubernetes.default.svc/api';
    await prints(
      `kubectl exec client -- sh -c 'cd /var/run/secrets/kubernetes.io/serviceaccount && ${curl}'`,
      /APIVersions/,
    );
  });

  test('a Job finishes, and its init container is in the mesh', async () => {
    const container = (name: string) => ({ name, image: 'busybox', command: ['wget', '-qO-', 'web'] });
    const spec = { restartPolicy: 'OnFailure', initContainers: [container('first')], containers: [container('main')] };
    await cluster.apply({
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name: 'fetch' },
      spec: { template: { spec } },
    });
    await prints('kubectl get job fetch', /Complete /);
    expect(await cluster.ok('kubectl logs job/fetch -c first')).toContain('hello');
  });

  test('NetworkPolicies apply to new connections between proxies', async () => {
    await cluster.apply({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'deny' },
      spec: { podSelector: { matchLabels: { app: 'web' } } },
    });
    await cluster.apply({
      apiVersion: 'networking.istio.io/v1',
      kind: 'DestinationRule',
      metadata: { name: 'web' },
      spec: { host: 'web', trafficPolicy: { connectionPool: { http: { maxRequestsPerConnection: 1 } } } },
    });
    await cluster.eventually(async () => (await cluster.sh('kubectl exec client -- curl -sm 3 web')).code === 28);
    await cluster.ok('kubectl delete networkpolicy deny');
    await callsWeb();
  });

  test('proxies keep their configuration while istiod is down', async () => {
    await cluster.ok('kubectl scale deployment istiod -n istio-system --replicas=0');
    await prints('kubectl get pods -n istio-system -l app=istiod -o name', /^$/);
    await callsWeb();
  });
});
