// Pauses and faults on two Docker nodes of one engine.

import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { sleep } from '../../../src/base/env/clock.ts';
import { realClock } from '../../../src/base/env/scaled-clock.ts';
import { exchangeHttp } from '../../../src/base/lib/http/fetch-client.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { connectNode } from '../../../src/cluster/node-client.ts';
import { kindLabel, nodeLabel } from '../../../src/nodes/docker/client/labels.ts';
import { noEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { type DockerCluster, eventually, startDockerCluster, webPod } from './cluster.ts';

skipIf(noEngine).describe('faults of Docker nodes', { timeout: 240_000 }, () => {
  let c: DockerCluster;
  /** A container that is not Drydock's, named like one of a pod. */
  let foreign: string;
  let foreignStart: string;

  const inspectForeign = async () =>
    (await c.engine.docker.json<{ State: { Status: string; StartedAt: string } }>('GET', `/containers/${foreign}/json`))
      .State;

  /** The states of the containers that carry these labels. */
  async function states(...label: string[]): Promise<string[]> {
    const query = { filters: JSON.stringify({ label }) };
    const listed = await c.engine.docker.json<{ State: string }[]>('GET', '/containers/json', { query });
    return [...new Set(listed.map(({ State }) => State))];
  }
  const podStates = (node?: string) => states(`${kindLabel}=container`, node ? `${nodeLabel}=${node}` : nodeLabel);
  const request = async (from: string, to: string) =>
    (await c.sh(`kubectl exec ${from} -- timeout 5 wget -qO- $${to}`)).stdout.trim();
  const ticks = async (pod: string) => (await c.ok(`kubectl logs ${pod}`)).split('\n').length;
  const restarts = () =>
    c.ok(`kubectl get pods a b -o jsonpath='{.items[*].status.containerStatuses[0].restartCount}'`);
  const readAddresses = () => c.ok(`ip() { kubectl get pod $1 -o jsonpath='{.status.podIP}'; }; a=$(ip a) b=$(ip b)`);
  const hasDirectLink = async () => /^node[\da-f]{8}$/m.test(await c.ok('kubectl exec host -- ls -1 /sys/class/net'));

  beforeAll(async () => {
    c = await startDockerCluster(['--allow-host-access']);
    const body = { Image: 'busybox', Cmd: ['sleep', '3600'], Labels: { [kindLabel]: 'container' } };
    const query = { name: 'k8s_main_a_default' };
    foreign = (await c.engine.docker.json<{ Id: string }>('POST', '/containers/create', { query, body })).Id;
    await c.engine.docker.json('POST', `/containers/${foreign}/start`);
    foreignStart = (await inspectForeign()).StartedAt;
    await c.ok('kubectl apply -f -', webPod('a', 'node-1') + webPod('b', 'node-2'));
    const spec = { nodeName: 'node-2', hostNetwork: true };
    await c.ok(`kubectl run host --image=busybox --image-pull-policy=Never --overrides='${JSON.stringify({ spec })}' -- sleep 3600
      kubectl create service nodeport web --tcp=80:80 --node-port=30080
      kubectl wait pod/a pod/b pod/host --for=condition=Ready --timeout=200s`);
    await readAddresses();
  }, 400_000);
  afterEach(async () => {
    c.cluster.conductor.resume();
    expect(await inspectForeign()).toMatchObject({ Status: 'running', StartedAt: foreignStart });
  });
  afterAll(() => c?.stop(), 120_000);

  test('a pause freezes the containers, and no probe fails', async () => {
    c.cluster.conductor.pause();
    await eventually(podStates).toEqual(['paused']);
    expect((await inspectForeign()).Status).toBe('running');
    await sleep(realClock, 2000);
    const before = await ticks('a');
    await sleep(realClock, 4000);
    expect(await ticks('a')).toBe(before);
    c.cluster.conductor.resume();
    await eventually(() => ticks('a')).toBeGreaterThan(before + 30);
    expect(await restarts()).toBe('0 0');
  });

  test('during a pause, a node runs while an exec or a connection needs it', async () => {
    await c.ok('kubectl port-forward a 7310:80 &');
    await eventually(() => c.ok('curl -s localhost:7310')).toBe('a');
    c.cluster.conductor.pause();
    await eventually(podStates).toEqual(['paused']);
    expect(await c.ok(`kubectl exec a -- sh -c 'sleep 2; echo done'`)).toBe('done');
    expect(await c.ok('curl -s localhost:7310; kill %1')).toBe('a');
    expect(await c.ok('curl -s $b')).toBe('b');
    await eventually(podStates).toEqual(['paused']);
  });

  test('stepping starts and deletes a pod', async () => {
    const { conductor } = c.cluster;
    conductor.pause();
    const stepAndGet = async () => {
      while (conductor.step());
      return c.ok(`kubectl get pods -l name=c -o jsonpath='{.items[*].status.phase}'`);
    };
    const created = c.ok('kubectl create -f -', webPod('c', 'node-1'));
    await eventually(stepAndGet).toBe('Running');
    await created;
    await eventually(podStates).toEqual(['paused']);
    conductor.resume();
    await c.ok('kubectl wait pod/c --for=condition=Ready --timeout=90s');
    conductor.pause();
    const deleted = c.ok('kubectl delete pod c --wait=false');
    await eventually(stepAndGet).toBe('');
    await deleted;
  });

  test('rapid pauses and a fast-forward restart nothing', async () => {
    const { conductor, clock } = c.cluster;
    for (let i = 0; i < 40; i++) {
      conductor.pause();
      await sleep(realClock, (i % 5) * 40);
      conductor.resume();
      await sleep(realClock, (i % 7) * 40);
    }
    await eventually(podStates).toEqual(['running']);
    await clock.fastForward(60_000);
    expect(await restarts()).toBe('0 0');
    expect(await c.ok('kubectl get events --field-selector=reason=Unhealthy')).not.toContain('Liveness');
  });

  test('a cut between the nodes stops their traffic, and healing links them again', async () => {
    expect(await request('a', 'b')).toBe('b');
    expect(await hasDirectLink()).toBe(true);
    c.cluster.faults.cut('node-1', 'node-2');
    await eventually(hasDirectLink).toBe(false);
    expect(await request('a', 'b')).toBe('');
    c.cluster.faults.heal('node-1', 'node-2');
    await eventually(hasDirectLink).toBe(true);
    await eventually(() => request('a', 'b')).toBe('b');
  });

  test("a cut from the API server applies to the node's pods", async () => {
    // The server responds to a malformed TLS record with an alert. The pod logs the size of each response.
    const loop = String.raw`trap exit TERM; while sleep 0.3; do (printf "\26\3\1\0\4\1\0\0\0"; sleep 0.5) | timeout 5 nc $KUBERNETES_SERVICE_HOST 443 | wc -c; done`;
    const overrides = JSON.stringify({ spec: { nodeName: 'node-1' } });
    await c.ok(
      `kubectl run api --image=busybox --image-pull-policy=Never --overrides='${overrides}' -- sh -c '${loop}'`,
    );
    const isReached = async () => {
      const query = { filters: JSON.stringify({ name: ['k8s_api_api'] }) };
      const [pod] = await c.engine.docker.json<{ Id: string }[]>('GET', '/containers/json', { query });
      const log = await c.engine.docker.open('GET', `/containers/${pod?.Id}/logs`, {
        query: { stdout: true, tail: 1 },
      });
      return /[1-9]\d*\n$/.test(await text(log));
    };
    await eventually(isReached).toBe(true);
    c.cluster.faults.cut('node-1', '*');
    await eventually(isReached).toBe(false);
    c.cluster.faults.heal('node-1', '*');
    await eventually(isReached).toBe(true);
    await c.ok('kubectl delete pod api');
  });

  test('pods that exit on SIGTERM fail no request while they are replaced', async () => {
    const command = ['sh', '-c', 'echo ok > /tmp/index.html; httpd -h /tmp; trap exit TERM; sleep 3600 & wait'];
    const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1 };
    const main = { name: 'busybox', imagePullPolicy: 'Never', command, readinessProbe };
    await c.ok(`kubectl create deployment shop --image=busybox --replicas=0
      kubectl patch deployment shop -p '${JSON.stringify({ spec: { replicas: 4, template: { spec: { containers: [main] } } } })}'
      kubectl expose deployment shop --port=80 && shop=$(kubectl get service shop -o jsonpath='{.spec.clusterIP}')
      kubectl rollout status deployment shop`);
    await eventually(() => request('a', 'shop')).toBe('ok');
    const node = connectNode(c.cluster, 'node-1');
    const ip = await c.ok('echo $shop');
    const counts = { ok: 0, failed: 0 };
    let isDone = false;
    const get = async () => {
      const message = { method: 'GET', path: '/', headers: new Headers({ host: ip }), body: new Uint8Array() };
      await (await exchangeHttp(await node.dial(ip, 80), message)).text();
    };
    const load = async () => {
      while (!isDone) {
        const timeout = sleep(realClock, 10_000).then(() => 'failed' as const);
        counts[
          await Promise.race([
            get().then(
              () => 'ok' as const,
              () => 'failed' as const,
            ),
            timeout,
          ])
        ]++;
        await sleep(realClock, 20);
      }
    };
    const loads = Promise.all([load(), load(), load(), load()]);
    for (let i = 0; i < 2; i++)
      await c.ok('kubectl rollout restart deployment shop && kubectl rollout status deployment shop');
    isDone = true;
    await loads;
    await c.ok('kubectl delete deployment shop');
    expect(counts.failed).toBe(0);
  });

  test('latency applies to the traffic between pods', async () => {
    c.cluster.faults.setTrouble('node-1', { delay: 250 });
    await eventually(hasDirectLink).toBe(false);
    const ping = await c.ok('kubectl exec b -- ping -c 2 -W 10 $a');
    expect(Number(/min\/avg\/max = (\d+)/.exec(ping)?.[1])).toBeGreaterThanOrEqual(490);
    c.cluster.faults.setTrouble('node-1', {});
    await eventually(hasDirectLink).toBe(true);
  });

  test('a frozen node does not respond, and another node publishes the ports', async () => {
    await eventually(() => c.getFromComputer(30080)).toMatch(/^[ab]$/);
    c.cluster.faults.setTrouble('node-1', { frozen: true });
    await eventually(() => podStates('node-1')).toEqual(['paused']);
    expect(await podStates('node-2')).toEqual(['running']);
    await eventually(hasDirectLink).toBe(false);
    expect((await c.sh('kubectl exec b -- ping -c 1 -W 2 $a')).code).toBe(1);
    await eventually(() => c.getFromComputer(30080)).toBe('b');
    c.cluster.faults.setTrouble('node-1', {});
    await eventually(() => request('b', 'a')).toBe('a');
    await eventually(() => c.getFromComputer(30080)).toBe('a');
    expect(await restarts()).toBe('0 0');
    expect(await c.ok('kubectl get events')).not.toContain('PublishPortFailed');
  });

  test('a kill powers a node off, even a frozen one, and its pods restart with their volumes', async () => {
    c.cluster.faults.setTrouble('node-1', { frozen: true });
    await eventually(() => podStates('node-1')).toEqual(['paused']);
    c.cluster.faults.kill('node-1');
    await eventually(() => states(`${nodeLabel}=node-1`)).toEqual([]);
    await sleep(realClock, 3000);
    expect(await states(`${nodeLabel}=node-1`)).toEqual([]);
    expect(await podStates('node-2')).toEqual(['running']);
    c.cluster.faults.start('node-1');
    await eventually(() => c.ok('kubectl exec a -- cat /data/starts')).toBe('start\nstart');
    await eventually(restarts).toBe('1 0');
    await eventually(() => readAddresses().then(() => request('b', 'a'))).toBe('a');
  });

  test('restarts in quick succession reboot a node once, and a cut outlasts them', async () => {
    const { faults } = c.cluster;
    faults.cut('node-1', 'node-2');
    for (let i = 0; i < 3; i++) {
      faults.kill('node-1');
      faults.start('node-1');
    }
    await eventually(() => c.ok('kubectl exec a -- cat /data/starts')).toBe('start\nstart\nstart');
    await eventually(restarts).toBe('2 0');
    expect(await hasDirectLink()).toBe(false);
    faults.heal('node-1', 'node-2');
    await eventually(() => readAddresses().then(() => request('b', 'a'))).toBe('a');
  });
});
