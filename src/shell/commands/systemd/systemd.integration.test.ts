// systemctl, journalctl, crictl and the kubelet's files. The node is hollow, except in the release tier.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../../test/integration/support/index.ts';
import { needsLinux, tierNodes } from '../../../../test/integration/support/tier.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import type { Node } from '../../../kubernetes/api/generated/types.ts';
import { quantityMilliValue, quantityValue } from '../../../kubernetes/api/quantity.ts';

const config = '/var/lib/kubelet/config.yaml';
const kubeconfig = '/etc/kubernetes/kubelet.conf';
const dropIn = '/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf';
const web = '$(crictl ps -q --name web)';
const isReady = `kubectl get node node-1 -o jsonpath='{.status.conditions[?(@.type=="Ready")].status}'`;

let lab: AddonCluster;
let containerId: string;
const onNode = async (script: string) => (await lab.sh('ssh node-1 bash -s 2>&1', `${script}\n`)).stdout;
const until = (script: string, text: string | RegExp) =>
  lab.eventually(async () => {
    await lab.sleep(2000);
    expect(await onNode(script)).toMatch(text);
  }, 90_000);

beforeAll(async () => {
  lab = await startAddonCluster({ addons: [], workers: 1, nodes: tierNodes });
  await lab.ok('kubectl run web --image=nginx; kubectl wait pod/web --for=condition=Ready --timeout=5m');
  containerId = await onNode(`echo ${web}`);
}, 300_000);
afterAll(() => lab.stop());

test.each([
  ['service kubelet status', /└─10-kubeadm.conf\n +Active: active \(running\)[^$]*Successfully registered node/],
  ['systemctl status docker; echo $?', 'Unit docker.service could not be found.\n4\n'],
  ['systemctl isolate x', "Unknown command 'isolate'"],
  ['systemctl list-unit-files --type service --all | grep kube', /^kubelet.service +enabled\n$/],
  ['systemctl mask -q kubelet; systemctl restart kubelet; systemctl unmask kubelet', /is masked.\nRemoved/],
  ['journalctl -xeu containerd.service --since "1 hour ago" -g startcont -n1 -o cat', /^time=.*StartContainer.*\n$/],
  ['journalctl --until yesterday; journalctl -S soon', '-- No entries --\nFailed to parse timestamp: soon\n'],
  ['timeout 5 journalctl -n1 -fu kubelet; echo $?', /kubelet\[\d+\].*\n124\n$/],
  ['grep kubelet /var/log/syslog', 'Started kubelet'],
  ['ps aux | grep kubelet; whereis kubelet', `--config=${config}\nkubelet: /usr/bin/kubelet\n`],
  ['curl localhost:10248/healthz; curl -s node-1:10248/healthz; echo $?', /^ok7\n$/],
  ['curl -so /dev/null -w %{http_code} localhost:10256/healthz', /^200$/],
  ['ls -l $(which kubelet); ls -d /var/lib/containerd', /^-rwx.* \/usr\/bin\/kubelet\n\/var\/lib\/containerd\n$/],
  ['/usr/local/bin/kubelet; /usr/bin/kubelet --version', /No such file or directory\nKubernetes v/],
  ['crictl ps', /\n\w{13} +\w{13} .* ago +Running +web +0 +\w{13} +web +default\n/],
  ['crictl inspectp $(crictl pods -q --label run=web --namespace default)', '"ip": "10.244.'],
  [`crictl inspect -o go-template --template '{{.status.state}} {{.info.pid}}' ${web}`, /^CONTAINER_RUNNING \d+\n$/],
  [`crictl rm ${web}; crictl logs zzz`, /is running, please stop it first\n.*"zzz": not found/],
  ['crictl images; crictl rmi nginx', /library\/nginx +latest +\w{13} .*is in use/s],
  ['crictl pull redis && crictl rmi redis && crictl images | grep -c redis', /Deleted: .*redis:latest\n0\n$/],
])('%s', async (script, output) => expect(await onNode(script)).toMatch(output));

test('outside a node, the commands point to ssh', async () => {
  expect(await lab.sh('crictl ps')).toMatchObject({ code: 1, stderr: expect.stringContaining('ssh node-1') });
});

test.each([
  [config, 's/ca.crt/old.crt/', 'unable to load client CA file /etc/kubernetes/pki/old.crt'],
  [config, 's/^kind:/ kind:/', 'failed to decode: yaml: line'],
  [config, 's/^syncF.*/maxPods: many/', 'KubeletConfiguration.maxPods of type int32'],
  [config, 's/^syncF.*/kubeReserved: {memory: 9Ti}/', 'invalid Node Allocatable configuration'],
  [config, 's/^syncF.*/maxPod: 5/', 'has no effect in Drydock" field="maxPod"'],
  [config, 's/containerd.sock/cri.sock/', 'validate CRI v1 runtime API'],
  [kubeconfig, 's/6443/7443/', 'dial tcp 172.18.0.1:7443: connect: connection refused'],
  [kubeconfig, 's/client-current/client-old/', 'unable to read client-certificate'],
  ['/etc/default/kubelet', 's/=/=--fast/', 'failed to parse kubelet flag: unknown flag: --fast'],
  [dropIn, 's#/usr/bin#/opt#', 'status=203/EXEC'],
  [dropIn, '/^ExecStart=$/d', 'more than one ExecStart='],
])('the journal explains %s after %s', async (file, edit, reason) => {
  const restart = 'systemctl daemon-reload; systemctl restart kubelet';
  await onNode(`cp ${file} /tmp/saved; sed -i '${edit}' ${file}; ${restart}`);
  await until('journalctl -u kubelet -n 15', reason);
  expect(await onNode(`cp /tmp/saved ${file}; ${restart}; systemctl is-active kubelet`)).toBe('active\n');
});

test('pods accept traffic while the kubelet is stopped', async () => {
  const curl = 'curl -sS $(kubectl get pod hello -o jsonpath={.status.podIP}):8080';
  await lab.ok('kubectl run hello --image=ghcr.io/knative/helloworld-go');
  await until(curl, 'Hello');
  expect(await onNode(`systemctl stop kubelet; ${curl}; systemctl start kubelet`)).toContain('Hello');
});

test("curl uses the node's network", async () => {
  await lab.ok(`kubectl create service nodeport hello --tcp=8080 --node-port=30080
    kubectl label pod hello app=hello`);
  await until('curl localhost:30080; curl node-1:30080', /Hello.*Hello/s);
  expect(await onNode('systemctl stop kubelet; curl localhost:10248/healthz; systemctl start kubelet')).toContain(
    '(7)',
  );
});

test('`systemctl edit` can point the unit to an executable that was moved', async () => {
  const restart = 'systemctl restart kubelet; journalctl -u kubelet -n 4';
  expect(
    await onNode(`mkdir -p /usr/local/bin; mv /usr/bin/kubelet /usr/local/bin; which kubelet; ${restart}`),
  ).toMatch(/^\/usr\/local\/bin\/kubelet\n.*spawning \/usr\/bin\/kubelet: No such file/s);
  lab.io.edit = async () =>
    '[Service]\r\nExecStart=\rExecStart=/usr/local/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS\n';
  expect(await onNode('systemctl edit kubelet; systemctl restart kubelet; systemctl is-active kubelet')).toBe(
    'active\n',
  );
  expect(await onNode(`chmod 644 /usr/local/bin/kubelet; ${restart}`)).toContain('Permission denied');
  await onNode(`mv /usr/local/bin/kubelet /usr/bin; chmod +x /usr/bin/kubelet
    rm /etc/systemd/system/kubelet.service.d/override.conf; systemctl daemon-reload; ${restart}`);
  expect(await onNode('systemctl is-active kubelet')).toBe('active\n');
});

test('a missing file makes the node NotReady, and the restart loop picks up the fix', async () => {
  const status = await onNode(`mv ${config} /tmp; systemctl restart kubelet; systemctl status kubelet`);
  expect(status).toContain('activating (auto-restart) (Result: exit-code)');
  expect(await onNode('kubectl logs web')).toContain('10250: connect: connection refused');
  await until(isReady, 'Unknown');
  await onNode(`mv /tmp/config.yaml ${config}`);
  await until(isReady, 'True');
}, 180_000);

test('containers survive all of that, and a restart of the runtime', async () => {
  expect(await onNode('systemctl stop containerd; crictl ps')).toContain('containerd.sock: connect: no such file');
  await until(isReady, 'False');
  await onNode('systemctl start containerd');
  await until(isReady, 'True');
  await until('kubectl get pod web', /1\/1 +Running +0 /);
  expect(await onNode(`echo ${web}`)).toBe(containerId);
});

test('the kubelet replaces a container that was stopped or removed', async () => {
  await onNode(`crictl stop ${web}`);
  await until('kubectl get pod web', /Running +1 /);
  await onNode('crictl rmp -f $(crictl pods -q --name web)');
  await until('kubectl get pod web', /Running +2 /);
});

test('fields take effect at a restart, and drop-ins only after daemon-reload', async () => {
  const capacity = 'kubectl get node node-1 -o jsonpath={.status.capacity.pods}';
  const warning =
    await onNode(`mkdir /etc/pods; kubectl run cache --image=nginx --dry-run=client -o yaml > /etc/pods/a.yaml
    sed -i 's#/etc/kubernetes/manifests#/etc/pods#' ${config}; echo 'maxPods: 40' >> ${config}
    sed -i 's/config.yaml/& --max-pods=30/' ${dropIn}; systemctl restart kubelet`);
  expect(warning).toContain("Run 'systemctl daemon-reload'");
  await until(capacity, /^40$/);
  await until('kubectl get pod cache-node-1', 'Running');
  await onNode('systemctl daemon-reload; systemctl restart kubelet');
  await until(capacity, /^30$/);
});

test('a disabled kubelet stays down after a reboot, and keeps its configuration', async () => {
  expect(await onNode('systemctl disable kubelet; sudo reboot')).toContain('closed by remote host');
  await until('systemctl is-active containerd kubelet', /^active\ninactive\n$/);
  await onNode('systemctl enable --now kubelet');
  await until('kubectl get --raw /api/v1/nodes/node-1/proxy/configz', '"maxPods":30');
  await until('crictl ps', 'cache-node-1');
});

test('reservations, taints, labels and periods take effect', async () => {
  await onNode(`systemctl stop kubelet; kubectl delete node node-1; mkdir /etc/kubelet.d
echo 'KUBELET_EXTRA_ARGS=--config-dir=/etc/kubelet.d --node-labels=rack=7' > /etc/default/kubelet
cat > /etc/kubelet.d/10.conf <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
clusterDNS: [10.96.0.53]
clusterDomain: lab.test
kubeReserved: {cpu: 100m, memory: 10Mi}
systemReserved: {cpu: 50m, memory: 20Mi}
evictionHard: {memory.available: 40Mi}
nodeLeaseDurationSeconds: 24
nodeStatusReportFrequency: 10s
registerWithTaints: [{key: spare, effect: PreferNoSchedule}]
END
systemctl start kubelet`);
  await until(isReady, /^True/);
  const { metadata, spec, status } = await lab.get<Node>('node node-1');
  const reserved = (name: string, parse: (text: string) => number) =>
    parse(`${status?.capacity?.[name]}`) - parse(`${status?.allocatable?.[name]}`);
  expect([reserved('cpu', quantityMilliValue), reserved('memory', quantityValue)]).toEqual([150, 70 * 2 ** 20]);
  expect(metadata.labels).toMatchObject({ rack: '7' });
  expect(spec?.taints).toContainEqual({ key: 'spare', effect: 'PreferNoSchedule' });
  await until('kubectl -n kube-node-lease get lease node-1 -o yaml', 'leaseDurationSeconds: 24');
  const heartbeats = new Set<string>();
  await lab.eventually(async () => {
    await lab.sleep(5000);
    return heartbeats.add(await lab.ok(isReady.replace('].status', '].lastHeartbeatTime'))).size > 3;
  });
}, 180_000);

skipIf(needsLinux).test(
  'those DNS settings reach a new pod',
  async () => {
    await lab.ok('kubectl run dns --image=nginx');
    await until('kubectl exec dns -- cat /etc/resolv.conf', /^(?=.*svc.lab.test).*nameserver 10.96.0.53/s);
  },
  180_000,
);
