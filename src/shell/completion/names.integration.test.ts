import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../test/integration/support/index.ts';

let lab: AddonCluster;

beforeAll(async () => {
  lab = await startAddonCluster({ addons: [], workers: 1 });
  await lab.ok('kubectl run web --image=nginx && kubectl wait pod/web --for=condition=Ready --timeout=5m');
  await lab.ok('helm create chart && helm install cart ./chart -n shop --create-namespace');
}, 300_000);
afterAll(() => lab.stop());

test.each([
  ['helm -n shop uninstall ', /^cart$/],
  ['helm uninstall ', /^$/],
  ['helm list -n sh', /^shop$/],
  ['HELM_NAMESPACE=shop helm get values ', /^cart$/],
  ['kubectl -nshop get deploy ', /^cart-chart$/],
  ['kubectl logs web -c ', /^web$/],
  ['why pod/w', /^pod\/web$/],
  ['istioctl proxy-config all ', /^web$/],
  ['addons enable kn', /^knative-serving$/],
  ['etcdctl get /reg', /^\/registry\/$/],
  ['etcdctl get /registry/pods/default/', /^\S+\/web$/],
  ['ssh root@no', /^root@node-1$/],
  ['scp node-1:/etc/kubern', /^node-1:\/etc\/kubernetes\/$/],
  ['ssh -t node-1 sudo systemctl restart ', /^containerd kubelet$/],
  ["ssh node-1 'journalctl -fu k", /^kubelet$/],
  ['ssh node-1 crictl logs ', /^(\w{13} ?)+$/],
  ['ssh node-1 crictl rmi ', /library\/nginx:latest/],
])('completes %j', async (line, expected) => {
  expect((await lab.complete(line)).join(' ')).toMatch(expected);
});
