// The audit log of a kubeadm-style cluster, on the node: where it is written, its rotation and its limits.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { releaseOnly, skipIf } from '../../../src/base/lib/testing/skip.ts';
import { kubeadmConfig } from '../../../src/cluster/config/config.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const directory = '/var/log/kubernetes/audit';
const log = `${directory}/audit.log`;

for (const nodes of ['hollow', 'linux'] as const)
  skipIf(nodes === 'linux' && releaseOnly).describe(`on ${nodes} nodes`, { timeout: 600_000 }, () => {
    let c: AddonCluster;
    const ssh = (script: string) => c.ok(`ssh controlplane <<'END'\nset -e\n${script}\nEND`);
    const prints = (script: string, text: string | RegExp) =>
      c.eventually(async () => expect(await ssh(script)).toMatch(text), 180_000);
    const containerLog = 'crictl logs $(crictl ps -q --latest --name kube-apiserver) 2>&1';

    /** Each call restarts the API server, provided that its flags or mount differ. */
    async function configure(rules: string, flags: string[], mount: object = { mountPath: `${directory}/` }) {
      const policy = '/etc/kubernetes/audit-policy.yaml';
      const json = JSON.stringify;
      await ssh(`echo '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [${rules}]}' > ${policy}
        yq '.spec.containers[0].command += ${json([`--audit-policy-file=${policy}`, ...flags])} |
          .spec.containers[0].volumeMounts += ${json([
            { name: 'policy', mountPath: policy },
            { name: 'log', ...mount },
          ])} |
          .spec.volumes += ${json([
            { name: 'policy', hostPath: { path: policy, type: 'File' } },
            { name: 'log', hostPath: { path: directory, type: 'DirectoryOrCreate' } },
          ])}' /root/original.yaml > /root/new.yaml
        mv /root/new.yaml ${manifest}`);
    }

    beforeAll(async () => {
      c = await startAddonCluster({ addons: [], nodes, config: kubeadmConfig({ workers: 1 }) });
      await ssh(`cp ${manifest} /root/original.yaml`);
    }, 600_000);
    afterAll(() => c.stop());

    test('why finds a policy that is on the node, but not mounted', async () => {
      await ssh(`echo {} > /root/policy.yaml
        sed -i 's#^    - kube-apiserver$#&\\n    - --audit-policy-file=/root/policy.yaml#' ${manifest}`);
      await c.eventually(async () =>
        expect((await c.sh('kubectl get ns; why')).stdout).toMatch(
          /no such file.*but is not mounted.*Next: Add a hostPath/s,
        ),
      );
    });

    test('an invalid policy and a read-only volume crash the container', async () => {
      await configure('{level: All}', []);
      await prints(containerLog, /"command failed" err="loading audit policy file: rules\[0].level: Unsupported value/);
      await configure('{level: None}', [`--audit-log-path=${log}`], { mountPath: directory, readOnly: true });
      await prints(containerLog, `ensureLogFile: open ${log}: read-only file system`);
    });

    test('without a mount the log stays in the container', async () => {
      await configure('{level: Metadata}', [`--audit-log-path=${log}`, '--audit-webhook-mode=batch'], {
        mountPath: '/x',
      });
      await prints(containerLog, /no effect.*--audit-webhook-mode[\s\S]*Ready to serve/);
      await c.sleep(2000);
      expect(await ssh(`ls ${directory}`)).toBe('');
    });

    test('"-" is the container\'s log', async () => {
      await configure('{level: Metadata, verbs: [watch]}', ['--audit-log-path=-']);
      await prints(containerLog, /^{"kind":"Event".*"stage":"ResponseStarted"/m);
    });

    test('a file is rotated, and old backups are removed', async () => {
      await ssh(`cd ${directory}; echo old > audit-2001-01-01T00-00-00.000.log; echo mine > audit-copy.log`);
      const limits = ['--audit-log-maxsize=1', '--audit-log-maxbackup=2', '--audit-log-maxage=30'];
      await configure('{level: RequestResponse}', [`--audit-log-path=${log}`, ...limits]);
      await prints(`ls ${directory}`, /^audit-copy.log\naudit.log\n$/);
      await c.eventually(() => c.ok('kubectl create configmap big --from-literal=a=$(printf %090000d 0)'));
      await c.ok('for i in $(seq 45); do kubectl get configmap big -o name; done; kubectl delete configmap big');
      const deletion = `jq -c 'select(.verb == "delete" and .objectRef.name == "big") | [.stage, .user.username]' ${log}`;
      await prints(deletion, '["ResponseComplete","kubernetes-admin"]');
      await prints(`ls ${directory}`, /^(audit-20\S+\.\d{3}\.log\n){2}audit-copy.log\naudit.log\n$/);
      const sizes = await ssh(`cd ${directory}; for f in audit-20*; do jq -c .kind $f | uniq; wc -c < $f; done`);
      for (const [, size] of sizes.matchAll(/"Event"\n *(\d+)\n/g)) expect(Number(size) / 2 ** 20).toBeCloseTo(0.9, 0);
      expect(sizes).toMatch(/^("Event"\n *\d+\n){2}$/);
    });

    // A hollow node has no tail -f.
    if (nodes === 'linux')
      test('tail -f follows the log', async () => {
        const follow = `ssh controlplane timeout 8 tail -f -n 0 ${log} > followed & sleep 4; kubectl get pod followed; wait`;
        await c.sh(follow);
        expect(await c.ok('grep -c pods/followed followed')).toBe('2\n');
      });

    test('a watch and an exec are logged when they start and when they end', async () => {
      await c.eventually(() => c.ok('kubectl run shell --image=busybox -- sleep 3600'));
      await c.eventually(() => c.ok('kubectl wait --for=condition=Ready pod/shell'));
      await c.sh('timeout 2 kubectl get pod shell --watch; kubectl exec shell -- true');
      const stagesOf = (filter: string) =>
        `cat ${directory}/audit-20* ${log} | jq -j 'select(.objectRef.name == "shell" and ${filter}) | .stage + " "'`;
      for (const filter of ['.verb == "watch"', '.objectRef.subresource == "exec"'])
        await prints(stagesOf(filter), /RequestReceived ResponseStarted ResponseComplete $/);
    });
  });
