// Three Redis servers in a StatefulSet, each with a PVC, increment counters while pods and nodes
// are killed and the page is reloaded. No acknowledged increment may be lost.
//
//   npm run image && npm run build                         prerequisite
//   node test/suites/run-suite.ts database --rounds=12 --seed=1

import { expect, type Page, test } from '@playwright/test';
import { wholeOption } from '../../../scripts/lib/whole-option.ts';
import { pick, randomInt, seededRandom, shuffled } from '../../../src/base/env/random.ts';
import { args } from '../../support/suite-args.ts';
import { nodesTakePods, openCluster, shell, until } from '../docs/cluster.ts';

const rounds = wholeOption(args, 'rounds', 12);
const random = seededRandom(wholeOption(args, 'seed', 1));
const servers = ['db-0', 'db-1', 'db-2'];

// below a shell, which passes no signal on: a server's end is always a SIGKILL
const manifest = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: redis
        image: redis
        command: [sh, -c, 'redis-server --appendonly yes --appendfsync always --dir /data; exit']
        volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
  - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}}`;

const nodeOf = async (page: Page, server: string) =>
  shell(page, `kubectl get pod ${server} -o jsonpath={.spec.nodeName}`);
const lastNumber = (output: string) => Number(output.match(/^\d+(?=\r?\n)/gm)?.at(-1) ?? 0);

/** Counts until the server is gone, or `times` times; resolves with the last number that it answered. */
const count = async (page: Page, server: string, times = -1) =>
  lastNumber(await shell(page, `kubectl exec ${server} -- redis-cli -r ${times} -i 0.01 incr n`));

/** Each kills the server during writes, and resolves with its last acknowledged value. */
const faults: Record<string, (page: Page, server: string) => Promise<number>> = {
  async 'its pod is killed, and moves to the other node'(page, server) {
    const node = await nodeOf(page, server);
    const counted = count(page, server);
    await page.waitForTimeout(3000 + randomInt(random, 3000));
    await page.evaluate(
      async ([pod, from]) => {
        for (const line of [`cordon ${from}`, `delete pod ${pod}`, `wait --for=create pod/${pod}`])
          await window.drydock.kubectl(line);
        await window.drydock.kubectl(`wait --for=condition=PodScheduled pod/${pod}`);
        await window.drydock.kubectl(`uncordon ${from}`);
      },
      [server, node],
    );
    return counted;
  },
  async 'its node is killed'(page, server) {
    const node = await nodeOf(page, server);
    const counted = count(page, server);
    await page.waitForTimeout(3000 + randomInt(random, 3000));
    await page.evaluate((name) => window.drydock.cluster?.faults.kill(name), node);
    await counted;
    await page.evaluate((name) => window.drydock.cluster?.faults.start(name), node);
    return counted;
  },
  async 'the page is reloaded'(page, server) {
    const counted = await count(page, server, 20 + randomInt(random, 50));
    await page.reload();
    await nodesTakePods(page);
    return counted;
  },
};

test(`no acknowledged write is lost in ${rounds} faults`, async ({ page }) => {
  await openCluster(page);
  const acknowledged = new Map(servers.map((server) => [server, 0]));
  const stored = async (server: string) =>
    lastNumber(await until(page, `kubectl exec ${server} -- redis-cli incrby n 0`, (output) => /^\d+\n$/.test(output)));
  await shell(page, `kubectl apply -f - <<'END'${manifest}\nEND`);
  for (const server of servers) await stored(server);
  const kinds = shuffled(random, Object.entries(faults));
  for (let round = 0; round < rounds; round++) {
    const [[what, strike], victim] = [kinds[round % kinds.length]!, pick(random, servers)];
    const [before = 0, counted] = [acknowledged.get(victim), await strike(page, victim)];
    console.log(`${victim} at ${counted}: ${what}`);
    expect(counted, `${victim} has counted`).toBeGreaterThan(before);
    acknowledged.set(victim, counted);
    for (const [server, number] of acknowledged) {
      const storedCount = await stored(server);
      expect(storedCount, `${server} has kept its acknowledged writes`).toBeGreaterThanOrEqual(number);
      acknowledged.set(server, storedCount);
    }
  }
});
