// Measures what audit logging costs a kubeadm-style cluster on Linux nodes: npm run bench -- audit

import { setTimeout as sleep } from 'node:timers/promises';
import { kubeadmConfig } from '../../src/cluster/config/config.ts';
import { startAddonCluster } from '../integration/support/index.ts';

const idleSeconds = 20;
const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const policy = '/etc/kubernetes/pki/audit.yaml';
const c = await startAddonCluster({ addons: [], nodes: 'linux', config: kubeadmConfig() });
const ssh = (script: string) => c.ok(`ssh controlplane <<'END'\nset -e\n${script}\nEND`);

async function milliseconds(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return Math.round(performance.now() - began);
}

/** Every case restarts the API server, so that they differ only in the policy and the directory. */
async function measure(level: string, directory: string) {
  const log = `${directory}/audit.log`;
  await ssh(`echo '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: ${level}}]}' > ${policy}
    yq '.spec.containers[0].command += ["--audit-log-path=/audit/audit.log", "--audit-policy-file=${policy}"] |
      .spec.containers[0].volumeMounts += [{"name": "audit", "mountPath": "/audit"}] |
      .spec.volumes += [{"name": "audit", "hostPath": {"path": "${directory}", "type": "DirectoryOrCreate"}}]
    ' /root/original.yaml > /root/new.yaml; mv /root/new.yaml ${manifest}`);
  await c.eventually(() => ssh(`ls ${log}; kubectl get --raw /readyz`), 120_000);
  await sleep(15_000);
  const size = async () => Number(await ssh(`stat -c %s ${log}`));
  const before = await size();
  const usage = process.cpuUsage();
  await sleep(idleSeconds * 1000);
  const { user, system } = process.cpuUsage(usage);
  const idleBytes = (await size()) - before;
  const body = JSON.stringify({ metadata: { generateName: 'bench-' }, data: { a: 'x'.repeat(10_000) } });
  const create = () => c.cluster.fetch('/api/v1/namespaces/default/configmaps?dryRun=All', { method: 'POST', body });
  const requests = await milliseconds(async () => {
    for (let i = 0; i < 1000; i++) await (await create()).text();
  });
  const marker = `until grep -q last-request ${log} || [ ${level} = None ]; do sleep 0.1; done`;
  return {
    'idle, % of a core': Math.round((user + system) / idleSeconds / 10_000),
    'idle, kB/s': Math.round(idleBytes / idleSeconds / 100) / 10,
    '1,000 requests, ms': requests,
    'then logged, ms': await milliseconds(() => ssh(`kubectl get pod last-request --ignore-not-found; ${marker}`)),
    'ssh, ms': await milliseconds(() => ssh('touch /root/x')),
    'jq, ms': await milliseconds(() => ssh(`jq .verb ${log} | wc -l`)),
    'directory, KiB': Number.parseInt(await ssh(`du -sk ${directory}`), 10),
  };
}

await ssh(`cp ${manifest} /root/original.yaml`);
console.table({
  None: await measure('None', '/var/log/none'),
  Metadata: await measure('Metadata', '/var/log/metadata'),
  RequestResponse: await measure('RequestResponse', '/var/log/bodies'),
  'RequestResponse, in /etc': await measure('RequestResponse', '/etc/kubernetes/audit'),
});
await c.stop();
process.exit();
