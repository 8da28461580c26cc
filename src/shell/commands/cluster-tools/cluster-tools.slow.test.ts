// Runs on a simulated cluster. The container engine and the node pool, which need Linux and a page, are fakes.

import { beforeAll, expect, test, vi } from 'vitest';
import { openTerminal } from '../../../../test/integration/support/terminal.ts';
import { type Time, virtualTime } from '../../../../test/integration/support/time.ts';
import type { Cluster, ProcessStatus } from '../../../cluster/cluster.ts';
import { singleControlPlane, useSimulatedCluster } from '../../../cluster/testing/simulated-cluster.ts';
import { fullName } from '../../../kubernetes/cri/image-reference.ts';
import { decodeValue, encodeValue } from '../../../kubernetes/cri/wire/calls.ts';

const { cluster, pass } = useSimulatedCluster(singleControlPlane);
let time: Time;
beforeAll(async () => {
  time = await virtualTime(cluster.simulation);
});
const sh = (line: string, target: Cluster = cluster) => time.run(openTerminal(target, time.clock).run(line), true);

async function ok(line: string, target?: Cluster): Promise<string> {
  const { code, stdout, stderr } = await sh(line, target);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  return stdout;
}

const name = 'docker.io/ann/shop:1';
const image = { id: 'sha256:1', names: [name], matched: name };
const nodePool = { whyNot: () => undefined, add: () => 'node-3', remove: vi.fn(async () => 'node-2') };
const fakes: Partial<Cluster> = {
  config: cluster.config,
  faults: { ...cluster.faults, start() {} },
  nodePool,
  processes: () => [{ name: 'node-1', role: 'node', state: 'running', runtime: 'linux' }],
  async fetchNode(_, path) {
    const { pathname, searchParams } = new URL(path, 'http://node');
    if (pathname !== '/docker/findImage') return new Response(encodeValue([image]));
    const [reference] = decodeValue(searchParams.get('with') ?? '') as [string];
    return new Response(encodeValue(fullName(reference) === name ? image : null));
  },
};
const fake = fakes as Cluster;
const withConfig = (fields: string) =>
  `echo '{kind: Cluster, apiVersion: kind.x-k8s.io/v1alpha4, ${fields}}' | kind create cluster --config -`;

test.each([
  [
    'minikube start --driver docker -n 3 --kubernetes-version=v1.28.3',
    /has 2, not 3.*not v1\.28.*Ignored: --driver\n/s,
  ],
  ['minikube start --nodes 2 -p demo', /already running: Kubernetes v\S+ on node-1, node-2\.\n$/],
  ['minikube start -p demo && kubectl --context demo get nodes', /node-1 +Ready/],
  [
    'k3d cluster create --port 8082:30080@agent:0 -p 8081:80@loadbalancer --agents 2',
    /not 3.*localhost:30080 instead of localhost:8082.*localhost:80 instead of localhost:8081/s,
  ],
  ['k3d cluster create --api-port 6550 lab -p 127.0.0.1:90:9000/tcp', /port-forward \S+ 90:9000.*--api-port/s],
  ['kind create cluster --name lab --image kindest/node:v1.30.0', /not 1.*not v1\.30/s],
  [
    withConfig('nodes: [{extraMounts: [], extraPortMappings: [{containerPort: 80, hostPort: 81}]}]'),
    /localhost:81.*extraMounts/s,
  ],
  ['eval $(minikube docker-env); echo $MINIKUBE_ACTIVE_DOCKERD', /^minikube\n$/],
  [
    'eval $(minikube -p minikube docker-env) && eval "$(minikube docker-env -u)"; echo $MINIKUBE_ACTIVE_DOCKERD',
    /^\n$/,
  ],
  ['minikube -p demo kubectl -- get nodes -o name', /^node\/node-1/],
  ['minikube ssh -n minikube-m02 hostname', /^node-2\n$/],
  ['minikube addons enable metrics-server -p demo', /nothing to enable/],
  ['minikube start --addons=metrics-server,dashboard --addons metallb', /(nothing to enable.*){3}/s],
  ['minikube start --addons missing,gateway-api 2>&1; addons list', /error: .*missing.*gateway-api +\S+ +Ready/s],
  [
    'minikube config set cpus 4 2>&1; minikube config get cpus; minikube config view; minikube config unset cpus; minikube config view',
    /no effect.*\n4\n- cpus: 4\n$/,
  ],
  ['k3d kubeconfig get lab > config && kubectl --kubeconfig config get nodes -o name', /^node\/node-1/],
  ['mkdir ~/.kube; k3d kubeconfig get -a > ~/.kube/config && kubectl get nodes -o name', /^node\/node-1/],
  [
    'export KUBECONFIG=$(k3d kubeconfig write lab); ls $KUBECONFIG; kubectl get nodes -o name',
    /\.config\/k3d\/kubeconfig-lab\.yaml\nnode\/node-1/,
  ],
  ['k3d kubeconfig merge lab -d -s && kubectl get nodes -o name', /\.kube\/config\nnode\/node-1/],
  [
    'export KUBECONFIG=c; kubectl config set-context mine; k3d kubeconfig merge -o c; kubectl config get-contexts',
    /^(?=.*\n +mine)(?=.*\n\* )/s,
  ],
  ['mvn package 2>&1 || true', /no Java toolchain.*`drydock up`/],
  ['make deploy 2>&1 || true', /commands from the Makefile/],
  ['minikube ip; minikube node list', /^(\S+)\nnode-1\t\1\n/],
  ['minikube stop --help; minikube help stop; help kind; minikube status', /Usage.*apiserver: Running/s],
])('%s', async (line, output) => expect(await ok(line)).toMatch(output));

test.each([
  ['minikube image load ann/shop:1', 'present on all Linux nodes'],
  ['kind load docker-image ann/shop:1 --name lab', 'present on all Linux nodes'],
  ['k3d image import -c lab ann/shop:1', 'present on all Linux nodes'],
  ['minikube image ls', name],
  ['minikube image rm ann/shop:1', 'Nothing was removed'],
  ['minikube node add', 'Successfully added node-3'],
])('%s', async (line, output) => expect(await ok(line, fake)).toContain(output));

test.each([
  ['kind load docker-image shop', 'ERROR: image: "shop" not present locally'],
  ['kind load image-archive shop.tar', 'open shop.tar: no such file'],
  ['k3d image import ./shop.tar', 'no valid images specified'],
  ['mkdir app; minikube image build -t shop -f Other app', 'open app/Other: no such file'],
  ['kind create cluster --config none.yaml', 'open none.yaml: no such file'],
  ['echo "apiVersion: v1" > c; kind create cluster --config c', 'unknown apiVersion: v1'],
  [withConfig('nodes: [{role: master}]'), '"master" is not a valid node role'],
  [withConfig('nodes: 3'), 'nodes must be a list'],
  ['k3d cluster create -p 80:http', 'invalid containerPort: http'],
  ['k3d cluster create --agent 2', 'unknown flag: --agent'],
  ['k3d kubeconfig merge -d -o c', 'Cannot use both'],
  ['minikube config get memory', 'could not be found in config'],
  ['minikube config set memory', 'usage: minikube config set PROPERTY_NAME PROPERTY_VALUE'],
  ['mkdir -p ~/.minikube/config; echo { > ~/.minikube/config/config.json; minikube config view', 'decode /'],
  ['minikube start --nodes two', 'invalid argument "two"'],
  ['minikube node stop m09', 'Could not find node m09'],
  ['minikube stop --schedule 5m', 'cannot be scheduled'],
  ['minikube delete --all || kind delete cluster || k3d cluster delete', 'was not deleted'],
  ['docker push ann/shop:1', 'Pods in this cluster can already use ann/shop:1'],
  ['docker push ann/other', 'An image does not exist locally'],
  ['podman push ann/shop:1 quay.io/ann/shop:1', 'after: podman tag'],
  ['docker login -u ann', 'no login is needed'],
  ['docker compose up', 'no configuration file provided'],
])('%s fails', async (line, message) =>
  expect(await sh(line, fake)).toMatchObject({
    code: line.startsWith('podman') ? 125 : 1,
    stderr: expect.stringContaining(message),
  }),
);

test('in a viewer, minikube waits for the state that its calls lead to', async () => {
  let state: ProcessStatus['state'] = 'running';
  let shown: ProcessStatus['state'] = state;
  const viewer: Cluster = {
    ...fake,
    dockerLink: { state: 'connected', visitors: [], subscribe: () => () => {} },
    faults: { ...cluster.faults, kill: () => (state = 'killed'), start: () => (state = 'failed') },
    processes: () => [{ name: 'node-1', role: 'node', state: shown, runtime: 'docker', message: 'no engine' }],
    async sync() {
      shown = state;
    },
  };
  await ok('minikube node stop node-1', viewer);
  expect(shown).toBe('killed');
  expect((await sh('minikube node start node-1', viewer)).stderr).toContain('node-1 failed to start: no engine');
  expect((await sh('minikube delete', viewer)).stderr).toContain('drydock down --volumes');
});

const classes = () => ok('kubectl get storageclass --no-headers');
const defaults = async () => (await classes()).match(/\S+(?= \(default\))/g);
const claimPhase = () => ok('sleep 20; kubectl get pvc data -o jsonpath={.status.phase}');
const createClaim = (name: string) =>
  ok(`echo '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {storageClassName: ${name},
    accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}}' | kubectl create -f -`);

test.each([
  ['k3d cluster create', 'local-path', 'kind create cluster'],
  ['kind create cluster', 'standard', 'k3d cluster create'],
])(
  '%s makes %s the only default, until there are claims',
  async (create, name, other) => {
    await ok(`${create} && ${create}`);
    expect(await defaults()).toEqual([name]);
    expect(await classes()).toMatch(/\(default\) +\S+ +Delete +WaitForFirstConsumer/);
    await createClaim(name);
    expect(await claimPhase()).toBe('Pending');
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    await ok(`kubectl run user --image=nginx --overrides='${JSON.stringify({ spec: { volumes } })}'`);
    expect(await claimPhase()).toBe('Bound');
    expect(await ok(other)).toContain('already has claims');
    expect(await defaults()).toEqual([name]);
    await ok('kubectl delete pod/user pvc/data');
  },
  60_000,
);

test("a user's default class stays the default", async () => {
  const annotate = (name: string, value: boolean) =>
    ok(`kubectl annotate --overwrite storageclass ${name} storageclass.kubernetes.io/is-default-class=${value}`);
  await annotate('standard', false);
  await annotate('shared', true);
  await ok('k3d cluster create');
  expect(await defaults()).toEqual(['shared']);
});

test('on Docker nodes, images need no loading, and docker is the one of the computer', async () => {
  const processes: Cluster['processes'] = () => [
    { name: 'docker-1', role: 'node', state: 'running', runtime: 'docker' },
  ];
  const onDocker = { ...fakes, processes } as Cluster;
  for (const line of ['kind load docker-image shop', 'k3d image import shop', 'minikube image load shop'])
    expect(await ok(line, onDocker)).toContain('"shop" needs no loading');
  expect((await sh('kind load image-archive shop.tar', onDocker)).stderr).toContain('docker load --input shop.tar');
  expect((await sh('docker images', onDocker)).stderr).toContain('Use docker in a terminal of your computer');
});

test('node delete removes no other node than the one named', async () => {
  expect((await sh('minikube node delete node-1', fake)).stderr).toContain('only the last node, node-2');
  expect(nodePool.remove).not.toHaveBeenCalled();
  expect(await ok('minikube node delete m02', fake)).toContain('node-2 was successfully deleted');
});

test('a node stops and starts', async () => {
  await ok('minikube node stop minikube-m02');
  expect((await sh('ssh node-2 true')).code).toBe(255);
  await ok('minikube node start node-2 && ssh node-2 true');
});

test('status lists a stopped node', async () => {
  const stdout = expect.stringMatching(/apiserver: Running.*node-2\ntype: Worker\nhost: Stopped/s);
  expect(await sh('minikube node stop m02; minikube status')).toMatchObject({ code: 7, stdout });
  await ok('minikube node start m02 && minikube status');
});

test('pods and files survive a stop that outlasts the eviction timeout', async () => {
  await ok(`kubectl run web --image=nginx && ssh node-1 'echo kept > /root/note' && sleep 5 && minikube stop`);
  expect(await sh('minikube status')).toMatchObject({ code: 7, stdout: expect.stringContaining('host: Stopped') });
  await pass(600);
  expect(await ok('minikube start')).toContain('is now running: Kubernetes');
  expect(await ok(`sleep 60; kubectl get pod web; ssh node-1 'echo $(</root/note)'`)).toMatch(/Running.*kept/s);
}, 60_000);
