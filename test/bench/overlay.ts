// npm run bench -- overlay: a request between pods in two racks, over VXLAN, against one across the default switch.
// Runs under Node and needs `npm run image`. Both clusters run for the whole time, and their rounds alternate.

import { loadavg } from 'node:os';
import { type ClusterConfig, defaultClusterConfig, racksConfig } from '../../src/cluster/config/config.ts';
import { startAddonCluster } from '../integration/support/index.ts';
import { alternate, median, runOnNode } from './addons/section.ts';

async function start(config: ClusterConfig) {
  const c = await startAddonCluster({ addons: [], nodes: 'linux', workers: 3, config });
  await c.ok(`${runOnNode('client', 'node-1')} && ${runOnNode('web', 'node-3')}`);
  await c.ok('kubectl wait --for=condition=Ready pods --all --timeout=5m');
  await c.ok(`kubectl exec web -- sh -c 'seq 150000 > /usr/share/nginx/html/large'`);
  const ip = await c.ok('kubectl get pod web -o jsonpath={.status.podIP}');
  /** The median of `count` requests, each on a new connection, in milliseconds. */
  async function time(path: string, count: number): Promise<number> {
    const urls = `'${ip}/${path}?[1-${count}]'`;
    const times = await c.ok(
      `kubectl exec client -- curl -fsS -m 60 -H 'Connection: close' -o /dev/null -w '%{time_total} ' ${urls}`,
    );
    return 1000 * median(times.trim().split(' ').map(Number));
  }
  await c.eventually(() => time('', 1));
  return { time, stop: c.stop };
}

const flat = await start(defaultClusterConfig);
const overlay = await start(racksConfig());
try {
  for (const [name, path, count] of [
    ['small response', '', 21],
    ['1 MB response', 'large', 1],
  ] as const) {
    const { baseline, measured } = await alternate(
      9,
      () => flat.time(path, count),
      () => overlay.time(path, count),
    );
    const ratio = (measured / baseline).toFixed(2);
    console.log(
      `Overlay / switch, ${name}: ${measured.toFixed(1)} ms / ${baseline.toFixed(1)} ms = ${ratio}x (aim 1.5x)`,
    );
  }
  console.log(`Load average: ${loadavg()[0]?.toFixed(1)}`);
} finally {
  await Promise.all([flat.stop(), overlay.stop()]);
}
