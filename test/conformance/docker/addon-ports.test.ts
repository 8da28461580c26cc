// The ports of add-ons on localhost: ingress-nginx yields its own, and the registry's is announced to tools.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { noImage } from '../../../src/nodes/machine/testing/image.ts';
import { missing, patiently } from './kubectl.ts';
import { busybox, runNode, ServeProcess } from './serve-process.ts';

const httpd = 'mkdir -p /www && hostname >/www/index.html && exec httpd -f -p 8080 -h /www';
const pod = (name: string, nodeName: string, port: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { app: name } },
  spec: {
    nodeName,
    terminationGracePeriodSeconds: 0,
    containers: [busybox(httpd, { ports: [{ containerPort: 8080, ...port }] })],
  },
});

skipIf(missing ?? noImage).describe("add-ons' ports", { timeout: 400_000 }, () => {
  let engine: TestEngine;
  const server = new ServeProcess();
  const { ok, apply, eventually } = server;

  beforeAll(async () => {
    engine = await startTestEngine();
    await server.start('--nodes=2', `--docker=${engine.socketPath}`, '--publish=5001:5000', '--addons=registry');
  }, 240_000);
  afterAll(async () => {
    await server.dispose();
    await engine?.stop();
  }, 120_000);

  const get = (url: string) =>
    runNode(
      engine.enter,
      `fetch('${url}', { signal: AbortSignal.timeout(5000) })
      .then((response) => response.text(), (error) => error.cause?.code).then(console.log)`,
    ).output;
  const expectAt = (url: string, text: string) => expect.poll(() => get(url), patiently).toBe(text);

  test("a load balancer and any node's hostPort take port 80 from ingress-nginx, and give it back", async () => {
    const expectAtPort80 = (text: string) => expectAt('http://127.0.0.1/', text);
    await apply(pod('backend', 'node-1'), pod('balanced', 'node-2'));
    await ok('expose pod backend');
    await ok('create ingress web --rule=/*=backend:8080');
    await expectAtPort80('backend');

    await ok('expose pod balanced --type=LoadBalancer --port=80 --target-port=8080');
    await expectAtPort80('balanced');
    await eventually('get events -n ingress-nginx', /Service default\/balanced has localhost:80, and takes precedence/);
    await ok('delete service balanced');
    await expectAtPort80('backend');

    for (const node of ['node-1', 'node-2']) {
      await apply(pod('on-host', node, { hostPort: 80 }));
      await expectAtPort80('on-host');
      await ok('delete pod on-host');
      await expectAtPort80('backend');
    }
  });

  test("local-registry-hosting names the registry's local port while it has one, unless the user wrote it", async () => {
    const hosting = 'get configmap local-registry-hosting -n kube-public -o jsonpath={.data.*}';
    await eventually(hosting, /^host: "localhost:5001"\n/);
    await expectAt('http://127.0.0.1:5001/v2/', '{}');
    const service = await ok('get service registry -n kube-system -o json');
    await ok('delete service registry -n kube-system');
    await eventually(hosting, /^help: .*\n$/);

    const own = 'host: "localhost:5002"';
    const metadata = { namespace: 'kube-public', name: 'local-registry-hosting' };
    await apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'localRegistryHosting.v1': own } });
    await ok('create -f -', service);
    await expectAt('http://127.0.0.1:5001/v2/', '{}');
    expect(await ok(hosting)).toBe(own);
  });
});
