// What each view shows in a figure that has no link.

import { type ClusterConfig, defaultClusterConfig, racksConfig } from '../../cluster/config/config.ts';
import type { SandboxRecipe } from '../../cluster/sandbox/sandbox-recipe.ts';
import type { ViewId } from '../state/view-ids.ts';

interface Example {
  caption: string;
  manifests: string[];
  /** Used unless the URL names a preset. */
  config?: Partial<ClusterConfig>;
  addon?: string;
}

/** `container` has the container's fields, as lines of YAML. */
const deployment = (name: string, replicas: number, container = ['image: nginx']) => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
spec:
  replicas: ${replicas}
  selector:
    matchLabels: {app: ${name}}
  template:
    metadata:
      labels: {app: ${name}}
    spec:
      containers:
        - name: ${[name, ...container].join('\n          ')}
`;

const pod = (name: string, node: string, container: string) => `apiVersion: v1
kind: Pod
metadata:
  name: ${name}
  labels: {app: ${name}}
spec:
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          preference:
            matchExpressions:
              - {key: kubernetes.io/hostname, operator: In, values: [${node}]}
  containers:
    - {name: ${name}, ${container}}
`;

const service = (name: string, port = 80) => `apiVersion: v1
kind: Service
metadata:
  name: ${name}
spec:
  selector: {app: ${name}}
  ports:
    - {name: http, port: ${port}}
`;

function shop(name: string, variables: Record<string, string> = {}): string {
  const env = Object.entries(variables).map(([key, value]) => `{name: ${key}, value: "${value}"}`);
  return deployment(name, 1, ['image: drydock.dev/shop:1.0', `args: [${name}]`, `env: [${env.join(', ')}]`]);
}

const injection = `apiVersion: v1
kind: Namespace
metadata:
  name: default
  labels: {istio-injection: enabled}
`;

const knativeService = `apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: hello
spec:
  template:
    metadata:
      annotations:
        autoscaling.knative.dev/metric: rps
        autoscaling.knative.dev/target: "2"
    spec:
      containers:
        - image: ghcr.io/knative/helloworld-go
`;

const web = [deployment('web', 3), service('web')];
const workers = [256, 512, 1024].map((memory) => ({ role: 'worker' as const, memory }));

const examples: Record<ViewId, Example> = {
  cluster: { caption: 'Select a pod and delete it, or kill a node.', manifests: web },
  objects: { caption: 'Select the Deployment and scale it.', manifests: web },
  sequence: { caption: 'From kubectl apply to running pods.', manifests: [deployment('web', 2)] },
  scheduling: {
    caption: 'The pod requests 300Mi of memory.',
    config: { nodes: [{ role: 'control-plane' }, ...workers] },
    manifests: [deployment('web', 1, ['image: nginx', 'resources: {requests: {memory: 300Mi}}'])],
  },
  network: {
    caption: 'A recording, since tracing needs Linux nodes.',
    config: racksConfig(),
    manifests: [
      pod('client', 'node-1', 'image: busybox, command: [sleep, "86400"]'),
      pod('web', 'node-3', 'image: nginx'),
      service('web'),
    ],
  },
  raft: { caption: 'Kill the leader to start an election.', manifests: web },
  keys: { caption: 'Select a key to see its revisions.', manifests: web },
  autoscaling: {
    caption: 'A client sends five requests a second.',
    addon: 'knative-serving',
    manifests: [
      knativeService,
      shop('loadgenerator', { FRONTEND_URL: 'http://hello.default.svc.cluster.local', RATE: '5', PURCHASES: 'false' }),
    ],
  },
  mesh: {
    caption: 'One in five requests to catalog fails.',
    addon: 'istio',
    manifests: [
      injection,
      ...['inventory', 'catalog', 'frontend'].map((name) => service(name, 8080)),
      shop('inventory'),
      shop('catalog', { ERROR_RATE: '0.2', ERROR_STATUS: '500' }),
      shop('frontend'),
      shop('loadgenerator', { PURCHASES: 'false' }),
    ],
  },
};

/** Standby replicas would only take up room. */
const controlPlane = { ...defaultClusterConfig.controlPlane, controllerManagers: 1, schedulers: 1 };

export function exampleFor(view: ViewId, preset?: ClusterConfig): { recipe: SandboxRecipe; caption: string } {
  const { caption, addon, ...example } = examples[view];
  const base = preset ?? { ...defaultClusterConfig, ...example.config, controlPlane };
  const config = addon ? { ...base, addons: [...(base.addons ?? []), addon] } : base;
  const manifests = example.manifests.join('---\n');
  const files = { 'example.yaml': manifests };
  return { caption, recipe: { note: '', config, files, manifests, faults: { killed: [], cuts: [] }, seed: 1 } };
}
