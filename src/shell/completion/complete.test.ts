import { beforeAll, expect, test, vi } from 'vitest';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { FileTree } from '../../base/files/file-tree.ts';
import { shellFilesOf } from '../../base/files/shell-files.ts';
import { createKubeconfig } from '../../tools/kubectl/kubeconfig.ts';
import { collector } from '../interpreter/streams.ts';
import { Shell } from '../shell.ts';

vi.setConfig({ testTimeout: 60_000 });

const shell = new Shell();
const io = {
  fetch: () => Promise.reject(new Error('down')),
  files: shellFilesOf(new FileTree({ capacity: 1e6, now: () => 0 })),
  clock: new ScaledClock(),
  config: createKubeconfig(),
  stdout() {},
  stderr() {},
};

beforeAll(async () => {
  await shell.run(`: > values.yaml; : > 'my notes'; alias h='helm -n shop' docker='sudo docker'`, io);
});

test.each([
  ['etcd', 'etcdctl etcdutl'],
  ['k -n shop rollout st', 'status'],
  ['kubectl apply -f v', 'values.yaml'],
  ['kubectl get pods -o=y', '-o=yaml'],
  ['kubectl get p', ''],
  ['echo "a|b" | h repo a', 'add'],
  ['helm list -o ', 'json table yaml'],
  ['helm install --values=v', '--values=values.yaml'],
  ['helm status ', ''],
  ['helm list 2>&1 > v', 'values.yaml'],
  ['docker image pr', 'prune'],
  ['docker run -dp 80:80 --na', '--name='],
  ['docker run nginx --na', ''],
  ['sudo -u root ETCDCTL_API=3 etcdctl --cert c snapshot s', 'save status'],
  ['watch -n 1 kubeadm certs ch', 'check-expiration'],
  ['echo $(crictl inspectp', 'inspectp'],
  ['timeout 5 kn service de', 'delete describe'],
  ['if istioctl x des', 'describe'],
  ['systemctl is-a', 'is-active'],
  ['explore a.ts --inv', '--invariant='],
  ['explore a.ts -f v', 'values.yaml'],
  ['whatif rep', 'replay'],
  ['whatif --fau', '--faults='],
  ['whatif -f v', 'values.yaml'],
  ['curl --cac', '--cacert'],
  ['openssl x509 -noo', '-noout'],
  ['yq v', 'values.yaml'],
  ['cat my', 'my\\ notes'],
  ['cat my\\ n', 'my\\ notes'],
])('completes %j', async (line, candidates) => {
  expect((await shell.complete(line, io)).candidates.join(' ')).toBe(candidates);
});

test.each([
  ['help', /^docker, podman +build/m],
  ['help explore', /explore PROGRAM.ts -f FILE \[options\].+--budget/s],
  ['help whatif', /whatif \[replay NUMBER\] \[options\].+--seeds/s],
  ['help helm repo', 'helm repo COMMAND'],
  ['helm version --qps 5', '--qps has no effect'],
  ['type helm', 'helm is /usr/bin/helm'],
  ['podman -H host ps', '"podman -H" is not supported here'],
  ['kn service create --target x', "--target is not supported by Drydock's kn"],
  ['istioctl version -Z', "unknown shorthand flag: 'Z' in -Z"],
  ['kubeadm init --patches dir', "'--patches' is not supported"],
  ['ssh -qp', 'ssh: option requires an argument -- p'],
  ['scp --x', 'scp: unknown option -- -'],
  ['hey --x1 url', 'flag provided but not defined: -x1'],
  ['yq -nZ', 'unknown or unsupported flag: -Z'],
  ['yq -nI0 -o=json [1]', /^\[1\]\n$/],
])('the same declarations serve %j', async (line, expected) => {
  const output = collector();
  await shell.run(line, { ...io, stdout: output.write, stderr: output.write });
  expect(output.text()).toMatch(expected);
});
