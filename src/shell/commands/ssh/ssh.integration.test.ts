// Runs on hollow nodes, or on Linux nodes in the release tier.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../../test/integration/support/index.ts';
import { openTerminal } from '../../../../test/integration/support/terminal.ts';
import { tierNodes } from '../../../../test/integration/support/tier.ts';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { consoleTokenHeader } from '../../../cluster/config/plan.ts';
import { upload } from '../../../lessons/killercoda/scripts.ts';

let lab: AddonCluster;
beforeAll(async () => {
  lab = await startAddonCluster({ addons: [], nodes: tierNodes });
}, 300_000);
afterAll(() => lab.stop());

test.each([
  ['ssh -o StrictHostKeyChecking=no me@node-2 -q -- "hostname; whoami; echo ~ \\$PWD"', 'node-2\nroot\n/root /root\n'],
  [`ssh node-1 '[ -x "$(command -v kubectl)" ] && hostname -I'`, '172.18.0.2\n'],
  ['ssh 172.18.0.2 ssh node-2 hostname', 'node-2\n'],
  ['ssh node-1 exit 7; echo $?', '7\n'],
  ['export X=1; ssh node-1 \'echo "[$X]"; sudo Y=2 printenv Y\'', '[]\n2\n'],
  ['echo hi | ssh node-1 "sudo tee /tmp/a > /dev/null"; ssh node-1 cat /tmp/a; test -e /tmp/a || echo no', 'hi\nno\n'],
  ["ssh node-1 <<'E'\ncd /etc\npwd\nE", '/etc\n'],
  ["echo 'echo $1' | ssh node-1 bash -s one", 'one\n'],
  [
    'ssh node-1\nsudo -i\nssh node-2\nhostname\nexit\nexit\nhostname\nexit 3\necho $? $HOSTNAME',
    'node-2\nnode-1\n3 drydock\n',
  ],
  [
    "ssh node-1 'mkdir -p g/a g/b; echo x > g/a/f; mv g/a g/c; sed -i s/x/y/ g/*/f; grep -r y g; ls g'",
    'g/c/f:y\nb\nc\n',
  ],
  [
    "ssh node-1 'mkdir -p r/a; echo 12 | tee r/a/f.yaml > r/a/g; grep -rnP --include=*.yaml 1.? r'",
    'r/a/f.yaml:1:12\n',
  ],
  ["ssh node-1 'seq 3 | while read i; do touch n$i; done; echo n?; rm n?; echo n?'", 'n1 n2 n3\nn?\n'],
  ['ssh node-1 \'echo hostname > s; [ -x s ] || chmod +x s; [ -x s ] && ./s; awk "{print NR}" s\'', 'node-1\n1\n'],
  [
    "ssh node-1 'mkdir m; kubectl create cm c --dry-run=client -o yaml > m/c.yaml; kubectl apply -f /root/m'",
    'configmap/c created\n',
  ],
  [
    'ssh node-1 \'mkdir t; cd t; echo a > f; chmod 600 f; sed -i.bak "s/a/\\U&/" f; tar czf z f; tar xzOf z; stat -c %a f; ls\'',
    'A\n600\nf\nf.bak\nz\n',
  ],
  ["ssh node-1 '{ echo ran >&3 > /opt/no/f; } 3>&1 2>&1; echo $?'", 'bash: /opt/no/f: No such file or directory\n1\n'],
  ["ssh node-1 'echo a | tee /etc/sysctl.d/k8s.conf > /etc/modules-load.d/k8s.conf; cat /etc/*.d/k8s.conf'", 'a\na\n'],
  [
    'ssh node-1 \'printf "#!/usr/bin/env bash\\nhostname" > e; ./e 2>&1; chmod +x e; ./e\'',
    'bash: ./e: Permission denied\nnode-1\n',
  ],
  ["ssh node-1 'echo a | tee /etc/containerd/f /etc/modprobe.d/f /var/tmp/f'", 'a\n'],
  ['timeout 1 ssh node-1 sleep 100; echo $?', '124\n'],
  [
    'mkdir -p d/e; echo 1 > d/e/f; scp -r d node-1:/opt; scp -r node-1:/opt/d node-2:; scp -r node-2:~/d back; cat back/e/f',
    '1\n',
  ],
  [
    "ssh node-1 'seq 30000 > /tmp/x1; echo /wD+ | base64 -d > /tmp/x2; scp /tmp/x? node-2:/tmp/'; scp 'node-2:/tmp/*1' .; tail -1 x1; ssh node-2 base64 /tmp/x2",
    '30000\n/wD+\n',
  ],
])('%s', async (script, stdout) => {
  expect(await lab.sh(script)).toMatchObject({ stdout, stderr: '', code: 0 });
});

test.each([
  ['ssh controlplane', 255, /Could not resolve hostname controlplane.*\n.*kubeadm preset/],
  ['ssh -p 2222 node-1', 255, /port 2222: Connection refused/],
  ['ssh -L 80:a:80 node-1', 255, /-L is not supported/],
  ['ssh node-1 frobnicate', 127, /command not found/],
  ['scp node-1:/etc .', 1, /not a regular file/],
  ['ssh node-1 shutdown +5', 2, /usage in Drydock/],
  ['scp -r "" node-1:', 1, /No such file/],
  ['scp -r node-1:/etc ""', 1, /No such file/],
  ['ssh node-1 \'cd /tmp; rm -r ""\'', 1, /No such file/],
  ['ssh node-1 rm -f /', 1, /is a directory/i],
  ['ssh node-1 rm -fr /', 1, /dangerous to operate recursively/],
  ['scp missing node-1:', 1, /No such file/],
  ['touch t; scp t node-1:/tmp/missing/', 1, /dest open/],
])('%s fails', async (script, code, message) => {
  expect(await lab.sh(script)).toMatchObject({ code, stderr: expect.stringMatching(message) });
});

test.each(['exec', 'shell', 'files/read', 'units/kubelet/stop', 'runtime/listContainers', 'os/dial', 'health/kubelet'])(
  "a node refuses /%s without the administrator's token",
  async (path) => {
    for (const headers of [new Headers(), new Headers({ [consoleTokenHeader]: 'wrong' })]) {
      const sent = lab.cluster.host.outside.fetch(`http://node-1:22/${path}`, { method: 'POST', headers, body: '[]' });
      expect((await lab.run(sent)).status).toBe(403);
    }
  },
);

test('static pods follow their directory, also when it is moved', async () => {
  const hasPod = async () => (await lab.sh('kubectl get pod web-node-1')).code === 0;
  await lab.ok(
    'kubectl run web --image=nginx --dry-run=client -o yaml | ssh node-1 tee /etc/kubernetes/manifests/w.yaml',
  );
  await lab.eventually(hasPod);
  await lab.ok('ssh node-1 mv /etc/kubernetes/manifests /tmp/away');
  await lab.eventually(async () => !(await hasPod()));
  await lab.ok('ssh node-1 mv /tmp/away /etc/kubernetes/manifests');
  await lab.eventually(hasPod);
});

test('a power cut ends the session, and files outside /tmp survive it', async () => {
  const copied = await lab.sh(
    'ssh node-2\necho 1 > /tmp/k; mkdir /var/lib/a; cp /tmp/k /var/lib/a; mv /var/lib/a /var/lib/b',
  );
  await lab.ok('echo 10.0.0.1 old.test >> /etc/hosts; sed -i.bak s/old/new/ /etc/hosts; cp /tmp/k /etc/.copy');
  expect(copied.stderr).toBe('');
  lab.cluster.faults.kill('node-2');
  expect(await lab.sh('echo meant for the node')).toMatchObject({ code: 255, stdout: '' });
  expect((await lab.sh('ssh node-2 true')).stderr).toContain('No route to host');
  lab.cluster.faults.start('node-2');
  await lab.eventually(async () => (await lab.sh('ssh node-2 cd /root')).code === 0);
  expect(await lab.sh("ssh node-2 'cat /var/lib/?/k; test ! -e /tmp/k'")).toMatchObject({
    code: 0,
    stdout: '1\n',
    stderr: '',
  });
  expect(await lab.ok('ssh node-2 tail -qn1 /etc/hosts /etc/hosts.bak /etc/.copy')).toBe(
    '10.0.0.1 new.test\n10.0.0.1 old.test\n1\n',
  );
});

test('ssh needs the network, but not the API server', async () => {
  lab.cluster.faults.kill('kube-apiserver-1');
  lab.cluster.faults.cut('node-1', 'node-2');
  expect(await lab.ok('ssh node-1 ls -d /etc')).toBe('/etc\n');
  expect((await lab.sh('ssh node-1 ssh node-2 true')).stderr).toContain('Connection timed out');
});

test("a terminal's login reads the node's ~/.bashrc, and a remote command does not", async () => {
  const script = "ssh node-2 'echo RC=node > .bashrc'\nssh node-2 'echo $RC'\nssh node-2\necho $RC; rm .bashrc\nexit";
  const terminal = openTerminal(lab.cluster, new ScaledClock());
  terminal.io.readsBashrc = true;
  expect(await lab.run(terminal.run(script))).toMatchObject({ stdout: '\nnode\n', stderr: '' });
});

test.each([
  ['#!/bin/sh', '', '755'],
  ['#!/bin/sh', '600', '600'],
  ['a: 1', '', '644'],
])("a scenario's asset %j with chmod %j gets the mode %s", async (text, chmod, mode) => {
  const path = `/tmp/assets/${mode}`;
  const { io } = openTerminal(lab.cluster, new ScaledClock());
  await lab.run(upload({ node: 'node-1', path, text, binary: false, chmod }, io));
  expect(await lab.ok(`ssh node-1 stat -c %a ${path}`)).toBe(`${mode}\n`);
});
