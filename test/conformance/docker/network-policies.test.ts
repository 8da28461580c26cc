// NetworkPolicies on two Docker nodes of one engine, through `drydock serve --nodes=2` and the real kubectl.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import type { NetworkPolicySpec } from '../../../src/kubernetes/api/generated/types.ts';
import { startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { missing, patiently } from './kubectl.ts';
import { busybox, ServeProcess } from './serve-process.ts';

/** The digit in a name is the pod's node. */
const clients = ['api-1', 'api-2', 'guest-1', 'guest-2'];

function pod(name: string) {
  const [app, node] = name.split('-');
  const container = busybox('echo ok >/tmp/index.html; httpd -p 9090 -h /tmp; exec httpd -f -p 8080 -h /tmp', {
    ports: [{ name: 'http', containerPort: 8080 }],
    readinessProbe: { httpGet: { port: 'http' }, periodSeconds: 2, timeoutSeconds: 5 },
  });
  const spec = { nodeName: `node-${node}`, terminationGracePeriodSeconds: 0, containers: [container] };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app } }, spec };
}

const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'db' },
  spec: { selector: { app: 'db' }, ports: [{ port: 80, targetPort: 'http' }] },
};

const app = (name: string) => ({ podSelector: { matchLabels: { app: name } } });
const onlyFromApi = { ...app('db'), ingress: [{ from: [app('api')], ports: [{ port: 'http' }] }] };
const denyAll = { podSelector: {}, policyTypes: ['Ingress', 'Egress'] } as NetworkPolicySpec;

skipIf(missing).describe('NetworkPolicies on Docker nodes', { timeout: 300_000 }, () => {
  let engine: TestEngine;
  let server: ServeProcess;

  function serve({ withNodes = true } = {}): Promise<void> {
    const nodes = withNodes ? ['--nodes=2', `--docker=unix://${engine.socketPath}`] : [];
    return server.start(`--data-dir=${server.dataDir}`, `--kubeconfig-out=${server.home}/kubeconfig`, ...nodes);
  }

  const kubectl = (args: string[]) => server.ok(args);
  const setPolicy = (spec: NetworkPolicySpec) =>
    server.apply({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'test' }, spec });
  const get = (object: string, path: string) => kubectl(['get', object, '-o', `jsonpath={${path}}`]);
  const ipOf = (name: string) => get(`pod/${name}`, '.status.podIP');
  const expectReady = (name: string) =>
    expect.poll(() => get(`pod/${name}`, '.status.containerStatuses[0].ready'), patiently).toBe('true');

  /** The clients that reach db-1, by each way. */
  async function reachability() {
    const [podIp, clusterIp] = await Promise.all([ipOf('db-1'), get('service/db', '.spec.clusterIP')]);
    const targets = { podIp: `${podIp} 8080`, service: `${clusterIp} 80`, otherPort: `${podIp} 9090` };
    const request = 'printf "GET / HTTP/1.0\\r\\n\\r\\n"';
    const attempts = Object.entries(targets).map(
      ([way, target]) => `${request} | nc -w 3 ${target} | grep -q ^ok && echo ${way} &`,
    );
    const script = `${attempts.join(' ')} wait`;
    const outputs = await Promise.all(clients.map((name) => kubectl(['exec', name, '--', 'sh', '-c', script])));
    const reaching = (way: string) => clients.filter((_, i) => outputs[i]?.includes(way));
    return { podIp: reaching('podIp'), service: reaching('service'), otherPort: reaching('otherPort') };
  }

  const expectAllowed = (onHttp: string[], otherPort = onHttp) =>
    expect.poll(reachability, patiently).toEqual({ podIp: onHttp, service: onHttp, otherPort });

  beforeAll(async () => {
    server = new ServeProcess();
    engine = await startTestEngine();
    await serve();
    await server.apply(service, ...['db-1', ...clients].map(pod));
  }, 300_000);
  afterAll(async () => {
    await server?.dispose();
    await engine?.stop();
  }, 120_000);

  test('without a policy, everything is allowed', () => expectAllowed(clients));

  test('ingress by pod selector and named port', async () => {
    await setPolicy(onlyFromApi);
    await expectAllowed(['api-1', 'api-2'], []);
  });

  test('ingress by CIDR with exceptions, and overlapping port ranges', async () => {
    const except = [`${await ipOf('api-1')}/32`, `${await ipOf('guest-2')}/32`];
    const from = [{ ipBlock: { cidr: '0.0.0.0/0', except } }, { ipBlock: { cidr: '::/0' } }];
    const ports = [{ port: 8000, endPort: 9000 }, { port: 8080, endPort: 65535 }, { protocol: 'SCTP' as const }];
    await setPolicy({ ...app('db'), ingress: [{ from, ports }] });
    await expectAllowed(['api-2', 'guest-1']);
  });

  test("egress, which applies to a Service's endpoint and target port", async () => {
    await setPolicy({
      ...app('guest'),
      policyTypes: ['Egress'],
      egress: [{ to: [app('db')], ports: [{ port: 8080 }] }],
    });
    await expectAllowed(clients, ['api-1', 'api-2']);
    await setPolicy({ ...app('guest'), policyTypes: ['Egress'], egress: [{ to: [app('api')] }] });
    await expectAllowed(['api-1', 'api-2']);
  });

  test('probes reach a pod that is isolated', async () => {
    await setPolicy(denyAll);
    await expectAllowed([]);
    // A probe that began after the policy applied must succeed for the pod to be ready again.
    await kubectl(['exec', 'db-1', '--', 'rm', '/tmp/index.html']);
    await expect.poll(() => get('pod/db-1', '.status.containerStatuses[0].ready'), patiently).toBe('false');
    await kubectl(['exec', 'db-1', '--', 'sh', '-c', 'echo ok >/tmp/index.html']);
    await expectReady('db-1');
  });

  test('the rules of a policy that was deleted while the nodes were down are removed', async () => {
    await setPolicy(denyAll);
    await expectAllowed([]);
    await server.end('SIGTERM');
    await serve({ withNodes: false });
    await kubectl(['delete', 'networkpolicy', 'test']);
    await server.end('SIGTERM');
    await serve();
    await expectAllowed(clients);
    expect(await get('pod/db-1', '.status.containerStatuses[0].restartCount')).toBe('0');
  });

  test('policies are enforced again after the engine restarts', async () => {
    await setPolicy(onlyFromApi);
    await expectAllowed(['api-1', 'api-2'], []);
    await engine.kill();
    await engine.start();
    await expect.poll(() => get('pod/db-1', '.status.containerStatuses[0].restartCount'), patiently).not.toBe('0');
    await expectAllowed(['api-1', 'api-2'], []);
  });

  test('no node has rejected its rules, and the agents may report it', async () => {
    expect(await kubectl(['get', 'events', '--field-selector=reason=FailedToSyncNetworkPolicies'])).toBe('');
    expect(await kubectl(['auth', 'can-i', 'create', 'events', '--as=system:network-policies'])).toBe('yes\n');
  });
});
