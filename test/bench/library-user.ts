// A process that uses the bundled library as a test would, for library.ts. Its arguments are the library's URL and the
// options as JSON. It starts a cluster at once, and then follows the commands "stop" and "start" on its input.
//
// For each cluster it prints a line: in real time the kubeconfig's path, so that the benchmark writes over HTTPS, and
// in virtual time the status of its own write.

import type { ClusterOptions } from '../../types/cluster.d.ts';
import { configMap, configMaps } from './apiserver-objects.ts';

type Library = typeof import('../../src/cli/bridge/library/index.ts');

const [url, json] = process.argv.slice(2) as [string, string];
const options: ClusterOptions = JSON.parse(json);
const { startCluster }: Library = await import(url);

async function start() {
  const cluster = await startCluster(options);
  if (options.time !== 'virtual') console.log(cluster.kubeconfig);
  else console.log((await cluster.fetch(configMaps, { method: 'POST', body: configMap('first') })).status);
  return cluster;
}

let cluster = await start();
for await (const command of process.stdin) {
  if (String(command).trim() === 'start') cluster = await start();
  else {
    await cluster.stop();
    console.log('stopped');
  }
}
