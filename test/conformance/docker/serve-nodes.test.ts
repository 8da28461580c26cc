// `drydock serve --nodes`: two nodes on one engine, with the real kubectl. The tests build on each other.

import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { openAuthority } from '../../../src/kubernetes/controllers/certificates/authority.ts';
import { startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { missing } from './kubectl.ts';
import { apiVersionFrom, busybox, containerNames, enterPod, runNode, ServeProcess } from './serve-process.ts';

const httpd = 'mkdir -p /www && hostname >/www/index.html && exec httpd -f -p 8080 -h /www';
const readinessProbe = { tcpSocket: { port: 8080 }, periodSeconds: 1, timeoutSeconds: 5 };
const app = { matchLabels: { app: 'web' } };
const spread = {
  maxSkew: 1,
  topologyKey: 'kubernetes.io/hostname',
  whenUnsatisfiable: 'DoNotSchedule',
  nodeTaintsPolicy: 'Honor',
  labelSelector: app,
};
const deployment = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: {
    replicas: 2,
    selector: app,
    template: {
      metadata: { labels: app.matchLabels },
      spec: {
        terminationGracePeriodSeconds: 0,
        topologySpreadConstraints: [spread],
        containers: [busybox(httpd, { readinessProbe })],
      },
    },
  },
};
const pod = (name: string, nodeName: string, more: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { app: name } },
  spec: { nodeName, terminationGracePeriodSeconds: 0, containers: [busybox(httpd, more)] },
});
const service = (name: string, app: string, type: string, port: object) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { type, selector: { app }, ports: [{ targetPort: 8080, ...port }] },
});
const webPod = /^web-\w+-\w+$/;
const patiently = { timeout: 100_000, interval: 500 };

skipIf(missing).describe('serve --nodes', { timeout: 240_000 }, () => {
  let engine: TestEngine;
  let server: ServeProcess;

  beforeAll(async () => {
    engine = await startTestEngine();
    server = new ServeProcess();
    await server.start('--nodes=2', `--docker=${engine.socketPath}`, '--publish=8081:81', '--publish=9091:9001');
  }, 240_000);
  afterAll(async () => {
    await server?.dispose();
    await engine?.stop();
  }, 120_000);

  /** The body of a response on the engine's computer, or the error's code. */
  const get = (port: number, host = '127.0.0.1') =>
    runNode(
      engine.enter,
      `fetch('http://${host}:${port}/', { signal: AbortSignal.timeout(5000) })
        .then((response) => response.text(), (error) => error.cause?.code ?? error.name).then(console.log)`,
    ).output;
  const expectAt = (port: number, expected: RegExp) => expect.poll(() => get(port), patiently).toMatch(expected);
  const expectEvent = (name: string, expected: RegExp) =>
    server.eventually(['get', 'events', `--field-selector=involvedObject.name=${name}`], expected);
  const waitForPod = (name: string) => server.eventually(['get', 'pod', name], /1\/1 +Running/);
  const webNodes = async () => {
    const nodes = await server.kubectl(['get', 'pods', '-l', 'app=web', '-o', 'jsonpath={.items[*].spec.nodeName}']);
    return nodes.split(' ').sort();
  };
  const forwarders = async () => (await containerNames(engine)).filter((name) => name.includes('-port-'));

  /** Expects that requests from a pod to the Service's DNS name reach two pods. */
  function expectBothReplicas(from: string) {
    const script = 'for i in $(seq 20); do printf "GET / HTTP/1.0\\r\\n\\r\\n" | nc -w 5 web 80 | grep web-; done';
    const names = async () => (await server.kubectl(['exec', from, '--', 'sh', '-c', script])).match(/^web-\S+/gm);
    return expect.poll(async () => new Set(await names()).size, patiently).toBe(2);
  }

  async function occupy(port: number): Promise<() => void> {
    const program = `require('http').createServer((_, response) => response.end('other program'))
      .listen(${port}, '127.0.0.1', () => console.log('listening'))`;
    const { output, stop } = runNode(engine.enter, program);
    onTestFinished(stop);
    expect(await output).toBe('listening');
    return stop;
  }

  test('the nodes are Ready when the line for kubectl is printed', async () => {
    expect(server.stdout).toMatch(/^Engine: Docker .*drydock-node-1, drydock-node-2\n.*^kubectl /ms);
    const nodes = await server.kubectl(['get', 'nodes', '-o', 'wide']);
    expect(nodes).toMatch(/^node-1 +Ready .* 172\.18\.0\.2 .*\nnode-2 +Ready .* 172\.18\.0\.3 /m);
    await server.eventually(['get', 'configmap', 'kube-proxy', '-n', 'kube-system'], /^kube-proxy /m);
  });

  test('replicas are spread, and their Service reaches both nodes', async () => {
    await server.apply(deployment, service('web', 'web', 'ClusterIP', { port: 80 }), pod('client', 'node-1'));
    await server.eventually(['rollout', 'status', 'deployment/web', '--timeout=90s'], /successfully rolled out/);
    expect(await webNodes()).toEqual(['node-1', 'node-2']);
    await expectBothReplicas('client');
    expect(await forwarders()).toEqual([]);
  });

  test('pods reach the API server, which reaches pods, Services and metrics', async () => {
    expect(await apiVersionFrom(server, engine, 'client')).toContain('"gitVersion"');
    const raw = (path: string) => server.kubectl(['get', '--raw', `/api/v1/namespaces/default/${path}/proxy/`]);
    expect(await raw('pods/client:8080')).toBe('client\n');
    expect(await raw('services/web:80')).toMatch(/^web-/);
    await server.eventually(['top', 'pod', 'client'], /^client +\d+m +\d+Mi/m);
    await server.eventually(['top', 'nodes'], /^node-2 +\d+m/m);
  });

  test('the API server calls an admission webhook and an aggregated API in a pod', async () => {
    await server.apply(
      pod('extension', 'node-2'),
      service('extension', 'extension', 'ClusterIP', { port: 443, targetPort: 8443 }),
    );
    await waitForPod('extension');
    const authority = await openAuthority(Date.now());
    const { certificate, key } = await authority.issueServer(['extension.default.svc'], []);
    const program = `require('https').createServer({ cert: process.env.CERT, key: process.env.KEY }, async (request, response) => {
      response.setHeader('content-type', 'application/json');
      if (request.method === 'GET')
        return response.end('{"kind":"APIResourceList","apiVersion":"v1","groupVersion":"example.com/v1","resources":[]}');
      const review = await require('stream/consumers').json(request);
      const verdict = { uid: review.request.uid, allowed: false, status: { message: 'no Secrets today' } };
      response.end(JSON.stringify({ apiVersion: review.apiVersion, kind: review.kind, response: verdict }));
    }).listen(8443, () => console.log('listening'))`;
    const extension = runNode(await enterPod(engine, 'extension'), program, { CERT: certificate, KEY: key });
    onTestFinished(extension.stop);
    await extension.output;
    const clientConfig = {
      service: { namespace: 'default', name: 'extension' },
      caBundle: btoa(authority.certificate),
    };
    const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['secrets'] }];
    const webhook = {
      name: 'deny.example.com',
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      rules,
      clientConfig,
    };
    await server.apply(
      {
        apiVersion: 'admissionregistration.k8s.io/v1',
        kind: 'ValidatingWebhookConfiguration',
        metadata: { name: 'deny' },
        webhooks: [webhook],
      },
      {
        apiVersion: 'apiregistration.k8s.io/v1',
        kind: 'APIService',
        metadata: { name: 'v1.example.com' },
        spec: { ...clientConfig, group: 'example.com', version: 'v1', groupPriorityMinimum: 100, versionPriority: 100 },
      },
    );
    await server.eventually(
      ['create', 'secret', 'generic', 'a', '--dry-run=server'],
      /denied the request: no Secrets today/,
    );
    await server.eventually(['get', '--raw', '/apis/example.com/v1'], /"groupVersion":"example.com\/v1"/);
    await server.kubectl([
      'delete',
      'validatingwebhookconfiguration/deny',
      'apiservice/v1.example.com',
      'pod/extension',
    ]);
  });

  test('node ports and load balancers are published, at the port that --publish names', async () => {
    await server.apply(
      service('node-port', 'web', 'NodePort', { port: 80, nodePort: 30080 }),
      service('balancer', 'web', 'LoadBalancer', { port: 80 }),
      service('moved', 'web', 'LoadBalancer', { port: 81 }),
    );
    for (const port of [30080, 80, 8081]) await expectAt(port, webPod);
    expect(await get(81)).toBe('ECONNREFUSED');
    await expectEvent('moved', /Normal +PublishedPort .* Published TCP port 81 at localhost:8081/);
    const names = new Set<string>();
    await expect.poll(async () => names.add(await get(80)).size, { timeout: 60_000 }).toBe(2);
  });

  test('a UDP load balancer is published', async () => {
    await server.apply(pod('echo', 'node-2'), service('echo', 'echo', 'LoadBalancer', { protocol: 'UDP', port: 5353 }));
    await waitForPod('echo');
    const socket = `const socket = require('dgram').createSocket('udp4');`;
    const echo = `${socket} socket.on('message', (text, from) => socket.send('echo ' + text, from.port, from.address)).bind(8080)`;
    onTestFinished(runNode(await enterPod(engine, 'echo'), echo).stop);
    const send = `${socket} socket.on('message', (text) => console.log(String(text))).send('hello', 5353, '127.0.0.1');
      setTimeout(() => socket.close(), 2000)`;
    await expect.poll(() => runNode(engine.enter, send).output, patiently).toBe('echo hello');
  });

  test('hostPorts are published from every node, whatever their hostIP', async () => {
    await server.apply(
      pod('first', 'node-1', { ports: [{ containerPort: 8080, hostPort: 9000, hostIP: '0.0.0.0' }] }),
      pod('second', 'node-2', { ports: [{ containerPort: 8080, hostPort: 9001 }] }),
    );
    await expectAt(9000, /^first$/);
    await expectAt(9091, /^second$/);
    await expectEvent('second', /Published TCP hostPort 9001 at localhost:9091/);
  });

  test('no port is published on another address', async () => {
    const program = `console.log(Object.values(require('os').networkInterfaces()).flat()
      .filter((each) => each.family === 'IPv4' && !each.internal).map((each) => each.address).join())`;
    const addresses = (await runNode(engine.enter, program).output).split(',');
    expect(addresses.length).toBeGreaterThan(1);
    for (const address of addresses)
      for (const port of [30080, 80, 9000]) expect(await get(port, address)).toBe('ECONNREFUSED');
    const containers = await engine.docker.json<{ Ports: { IP?: string }[] }[]>('GET', '/containers/json');
    expect(new Set(containers.flatMap(({ Ports }) => Ports.map(({ IP }) => IP)))).toEqual(new Set(['127.0.0.1']));
  });

  test('a port in use is reported in an Event, and published once it is free', async () => {
    const free = [await occupy(7000), await occupy(7001)];
    await server.apply(
      service('late', 'web', 'LoadBalancer', { port: 7000 }),
      pod('third', 'node-2', { ports: [{ containerPort: 8080, hostPort: 7001 }] }),
    );
    await expectEvent(
      'late',
      /Warning +PublishPortFailed .*127\.0\.0\.1:7000 is already in use.*--publish=LOCAL_PORT:7000/,
    );
    await expectEvent('third', /Warning +PublishPortFailed .*127\.0\.0\.1:7001 is already in use/);
    expect(await get(7000)).toBe('other program');
    for (const stop of free) stop();
    await expectAt(7000, webPod);
    await expectAt(7001, /^third$/);
  });

  test('a second Service or pod with the same port gets it when the first is deleted', async () => {
    await server.apply(
      service('rival', 'client', 'LoadBalancer', { port: 7000 }),
      pod('fourth', 'node-1', { ports: [{ containerPort: 8080, hostPort: 7001 }] }),
    );
    for (const name of ['rival', 'fourth']) await expectEvent(name, /is already in use by the container drydock-node-/);
    expect(await get(7000)).toMatch(webPod);
    await server.kubectl(['delete', 'service/late', 'pod/third']);
    await expectAt(7000, /^client$/);
    await expectAt(7001, /^fourth$/);
    await server.kubectl(['delete', 'service/rival', 'service/echo', 'pod/fourth', 'pod/echo']);
  });

  test('the pods and their ports return after the engine restarts', async () => {
    await engine.kill();
    await server.eventually(['get', 'nodes'], /node-1 +NotReady.*\nnode-2 +NotReady/);
    await engine.start();
    await server.eventually(['get', 'nodes'], /node-1 +Ready.*\nnode-2 +Ready/);
    await expectBothReplicas('client');
    for (const port of [30080, 80, 8081]) await expectAt(port, webPod);
    await expectAt(9091, /^second$/);
  });

  test('draining a node moves its pods, and ports stay published', async () => {
    expect(await server.kubectl(['drain', 'node-1', '--force', '--ignore-daemonsets'])).toContain(
      'node/node-1 drained',
    );
    await expect.poll(webNodes, patiently).toEqual(['node-2', 'node-2']);
    await expectBothReplicas('second');
    await expectAt(30080, webPod);
    await expectAt(9000, /^ECONNREFUSED$/);
  });

  test('forwarders are removed with their Services and pods', async () => {
    await server.kubectl(['delete', 'service/node-port', 'service/balancer', 'service/moved', 'pod/second']);
    await expect.poll(forwarders, patiently).toEqual([]);
    expect(await get(80)).toBe('ECONNREFUSED');
  });
});
