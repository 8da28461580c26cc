import { describe, expect, test, vi } from 'vitest';
import { memoryFiles } from '../../../base/files/memory-files.ts';
import type { PodSpec } from '../../../kubernetes/api/generated/types.ts';
import { at, type KubeObject, put } from '../../../tools/kubectl/object.ts';
import { planRows } from '../experiment/plan.ts';
import { defaultOptions } from '../report.ts';
import type { Scenario } from '../scenario.ts';
import { manifestText, notModelledOf, scenarioOfFile } from '../testing/files.ts';
import { barePod, budget, claim, daemonSet, deployment, object, service, statefulSet } from '../testing/scenarios.ts';
import { scenarioFromFiles } from './from-files.ts';
import { NothingToTestError } from './input-error.ts';
import { checkExperiments, limits } from './limits.ts';

const zone = 'topology.kubernetes.io/zone';
const web = deployment('web');
const withMetadata = (base: KubeObject, metadata: object) => ({ ...base, metadata: { ...base.metadata, ...metadata } });
const ownedBy = (base: KubeObject, apiVersion: string, kind: string, name: string) =>
  withMetadata(base, { uid: '1', ownerReferences: [{ apiVersion, kind, name, uid: '2', controller: true }] });
const find = ({ objects }: Scenario, kind: string) => objects.find((each) => each.kind === kind);
const namesOf = (objects: readonly { kind: string; name?: string }[]) =>
  objects.map(({ kind, name }) => `${kind}/${name}`);
const assumed = ({ assumptions }: Scenario) => assumptions.map(({ type }) => type);

describe('reading', () => {
  test('takes Lists, empty documents and keys without values, and the last manifest of an object', async () => {
    const list = { apiVersion: 'v1', kind: 'List', items: [web, service('web')] };
    const later = deployment('web', { replicas: 4, pod: { volumes: null, affinity: null } as unknown as PodSpec });
    const scenario = await scenarioOfFile(`---\n# nothing\n---\n${manifestText([list, later])}\n---\n`);
    expect(namesOf([...scenario.workloads, ...scenario.services])).toEqual(['Deployment/web', 'Service/web']);
    expect(find(scenario, 'Deployment')?.spec?.['replicas']).toBe(4);
  });

  test('leaves out of `kubectl get -o yaml` what the cluster created', async () => {
    const exported = { uid: '2', resourceVersion: '7' };
    const scenario = await scenarioOfFile([
      { ...withMetadata(web, exported), status: { replicas: 1 } },
      ownedBy({ ...deployment('web-1'), kind: 'ReplicaSet' }, 'apps/v1', 'Deployment', 'web'),
      ownedBy(barePod('web-1-a'), 'apps/v1', 'ReplicaSet', 'web-1'),
      withMetadata(service('web', { clusterIP: '10.43.0.7', ipFamilies: ['IPv6'] }), exported),
      withMetadata(service('kubernetes', { selector: undefined }), exported),
    ]);
    expect(scenario.objects.map(({ kind }) => kind)).toEqual(['Service', 'Deployment']);
    expect(JSON.stringify(scenario.objects)).not.toMatch(/10\.43|IPv6|resourceVersion|"uid"/);
    expect(scenario.notModelled).toEqual([]);
  });

  test('takes UTF-16 on stdin, as Windows PowerShell writes it', async () => {
    const stdin = new Blob([Buffer.from(`\ufeff${manifestText([web])}`, 'utf16le')]).stream();
    const scenario = await scenarioFromFiles(
      { files: memoryFiles({}), stdin },
      { paths: ['-'] },
      { validate: async () => [] },
    );
    expect(namesOf(scenario.workloads)).toEqual(['Deployment/web']);
  });

  test('creates the namespace that -n gives to objects without one', async () => {
    const scenario = await scenarioOfFile([withMetadata(web, { namespace: undefined })], { namespace: 'shop' });
    expect(scenario.workloads[0]?.namespace).toBe('shop');
    expect(scenario.objects[0]).toMatchObject({ kind: 'Namespace', metadata: { name: 'shop' } });
  });

  describe('beside a valid file', () => {
    const files = memoryFiles({
      'app/web.yaml': manifestText([web]),
      'app/disabled.yaml': '# nothing\n',
      'chart/Chart.yaml': 'apiVersion: v2\nname: web\n',
    });
    const read = (path: string) =>
      scenarioFromFiles(
        { files, stdin: new Blob([]).stream() },
        { paths: ['app/web.yaml', path] },
        { validate: async () => [] },
      );

    test.each([
      ['-', 'standard input has no objects'],
      ['app/disabled.yaml', '"app/disabled.yaml" has no objects'],
      ['chart', /^"chart\/Chart.yaml" is not a Kubernetes manifest: kind not set\. .* helm template to -f -$/],
    ])('refuses %s', (path, message) => expect(read(path)).rejects.toThrow(message));

    test('allows an empty file in a folder', async () => {
      expect(namesOf((await read('app')).workloads)).toEqual(['Deployment/web']);
    });
  });

  test.each([[''], ['# a comment\n'], [manifestText([object('v1', 'ConfigMap', 'settings')])]])(
    'has nothing to test in %j',
    (text) => expect(scenarioOfFile(text)).rejects.toThrow(NothingToTestError),
  );
});

describe('limits', () => {
  const many = (length: number, create: (name: string) => KubeObject) =>
    Array.from({ length }, (_, index) => create(`app-${index}`));

  test.each([
    ['MiB', `# ${'x'.repeat(limits.bytes)}`, {}],
    ['workloads', many(limits.workloads + 1, deployment), {}],
    ['pods', [deployment('web', { replicas: 1e9 })], {}],
    ['pods', many(11, daemonSet), { nodes: limits.nodes }],
    ['nodes', many(limits.nodes + 1, (name) => object('v1', 'Node', name)), {}],
  ])('refuses too many %s before any simulation', async (what, input, options) => {
    const validate = vi.fn();
    await expect(scenarioOfFile(input, options, { validate })).rejects.toThrow(new RegExp(`^too large: .*${what}`));
    expect(validate).not.toHaveBeenCalled();
  });

  test('refuses too many simulations for the number of pods', async () => {
    const scenario = await scenarioOfFile([deployment('web', { replicas: 200 })]);
    expect(() => checkExperiments(scenario, defaultOptions)).not.toThrow();
    expect(() => checkExperiments(scenario, { ...defaultOptions, seeds: 100 })).toThrow(
      /\d{4} simulations times 200 pods/,
    );
    expect(() => checkExperiments(scenario, { ...defaultOptions, seeds: 100 }, 'Lower Seeds.')).toThrow(
      /0\. Lower Seeds\.$/,
    );
  });
});

describe('nodes', () => {
  test('are three, or as the flags say', async () => {
    const { nodes } = await scenarioOfFile([web]);
    expect(nodes.map(({ labels }) => [labels['kubernetes.io/arch'], labels[zone]])).toEqual(
      Array(3).fill(['amd64', undefined]),
    );
    const flagged = await scenarioOfFile([web], { nodes: 4, zones: 2, nodeCpu: 0.5, nodeMemoryBytes: 2 ** 30 });
    expect(flagged.nodes.map(({ labels }) => labels[zone])).toEqual(['zone-1', 'zone-2', 'zone-1', 'zone-2']);
    expect(flagged.nodes[3]?.allocatable).toEqual({ cpu: 0.5, memoryBytes: 2 ** 30, pods: 110 });
  });

  test('get zones if pods are spread by zone', async () => {
    const spread = { maxSkew: 1, topologyKey: zone, whenUnsatisfiable: 'DoNotSchedule' } as const;
    const scenario = await scenarioOfFile([deployment('web', { pod: { topologySpreadConstraints: [spread] } })]);
    expect(new Set(scenario.nodes.map(({ labels }) => labels[zone])).size).toBe(3);
    expect(assumed(scenario)).toEqual(['zones']);
  });

  test('are the Node objects of the input, on which a selector that fits none is a result', async () => {
    const taints = [{ key: 'dedicated', effect: 'NoSchedule' }];
    const up = object('v1', 'Node', 'a', {
      spec: { taints, unschedulable: true },
      status: { allocatable: { cpu: '1500m' } },
    });
    const down = object('v1', 'Node', 'b', { status: { conditions: [{ type: 'Ready', status: 'Unknown' }] } });
    const input = [up, down, deployment('web', { pod: { nodeSelector: { disk: 'ssd' } } })];
    const scenario = await scenarioOfFile(input);
    expect(scenario.nodes).toMatchObject([{ name: 'a', taints, unschedulable: true, allocatable: { cpu: 1.5 } }]);
    expect([assumed(scenario), scenario.notModelled]).toEqual([['nodeDown'], []]);
    await expect(scenarioOfFile(input, { nodes: 2 })).rejects.toThrow('--nodes and --zones cannot be used');
  });
});

describe('what is not modelled', () => {
  const besideCache = [{ topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'cache' } } }];

  test.each<[string, Parameters<typeof deployment>[1]]>([
    ['customScheduler', { pod: { schedulerName: 'volcano' } }],
    ['extendedResource', { container: { resources: { limits: { 'nvidia.com/gpu': '1' } } } }],
    ['resourceClaims', { pod: { resourceClaims: [{ name: 'gpu', resourceClaimName: 'gpu' }] } }],
    ['gate', { pod: { readinessGates: [{ conditionType: 'example.com/registered' }] } }],
    ['gate', { pod: { schedulingGates: [{ name: 'example.com/queue' }] } }],
    ['needsSpecialNode', { pod: { os: { name: 'windows' } } }],
    ['needsSpecialNode', { pod: { securityContext: { sysctls: [{ name: 'net.core.somaxconn', value: '9' }] } } }],
    ['unsupportedVolume', { pod: { volumes: [{ name: 'data', awsElasticBlockStore: { volumeID: 'vol-1' } }] } }],
    ['missingDependency', { pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'absent' } }] } }],
    [
      'missingDependency',
      { pod: { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: besideCache } } } },
    ],
    ['needsNodeLabel', { pod: { nodeSelector: { pool: 'batch' } } }],
    ['needsNodeLabel', { pod: { nodeName: 'worker-7' } }],
  ])('%s blocks the verdict for a workload and its Service: %j', async (reason, options) => {
    const scenario = await scenarioOfFile([deployment('web', options), service('web'), deployment('api')]);
    expect(notModelledOf(scenario)).toEqual([`Deployment/web ${reason}!`, 'Service/web selectsUnmodelledPods!']);
    expect(namesOf(scenario.workloads)).toEqual(['Deployment/api']);
  });

  test('only what may carry traffic blocks the verdict', async () => {
    const gpuPods = deployment('web', { pod: { schedulerName: 'volcano' } });
    const scenario = await scenarioOfFile([
      web,
      ownedBy(statefulSet('db'), 'example.com/v1', 'Database', 'db'),
      withMetadata(barePod('check'), { annotations: { 'helm.sh/hook': 'test' } }),
      object('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', 'policy'),
      object('serving.knative.dev/v1', 'Service', 'function', { spec: { template: { spec: { containers: [] } } } }),
      withMetadata(gpuPods, { name: 'web-gpu' }),
      service('web'),
      service('mail', { type: 'ExternalName', externalName: 'example.com' }),
      service('manual', { selector: undefined }),
    ]);
    expect(notModelledOf(scenario)).toEqual([
      'StatefulSet/db ownedBy!',
      'Pod/check helmHook',
      'Deployment/web-gpu customScheduler!',
      'Service/web selectsUnmodelledPods!',
      'Service/mail externalName',
      'Service/manual noSelector!',
      'ValidatingWebhookConfiguration/policy affectsNoRequest',
      'Service/function customResource!',
    ]);
    expect(scenario.objects.map(({ kind }) => kind)).toEqual(['Deployment']);
  });

  test('a pod finalizer, which would hold up a drain, blocks the verdict', async () => {
    const held = deployment('web');
    put(held, ['spec', 'template', 'metadata', 'finalizers'], ['example.com/hold']);
    expect(notModelledOf(await scenarioOfFile([held]))).toEqual(['Deployment/web finalizer!']);
  });

  test('an owner hides only what its controller creates', async () => {
    const scenario = await scenarioOfFile([
      web,
      ownedBy(statefulSet('db'), 'apps/v1', 'Deployment', 'web'),
      ownedBy(barePod('agent'), 'apps/v1', 'Deployment', 'web'),
      ownedBy(barePod('static'), 'v1', 'Node', 'node-1'),
      withMetadata(ownedBy(barePod('etcd'), 'v1', 'Node', 'node-1'), { namespace: 'kube-system' }),
    ]);
    expect(notModelledOf(scenario)).toEqual(['StatefulSet/db ownedBy!', 'Pod/agent ownedBy!', 'Pod/static ownedBy!']);
  });

  test('a budget for pods that are not simulated is listed', async () => {
    const budgets = ['web', 'backup'].map((name) => budget(name, { maxUnavailable: 0 }));
    const scenario = await scenarioOfFile([web, ...budgets]);
    expect(notModelledOf(scenario)).toEqual(['PodDisruptionBudget/backup selectsNoModelledPods']);
  });

  test.each([
    ['extenders: [{urlPrefix: "http://extender.default"}]', ['ConfigMap/kube-scheduler schedulerExtenders!'], false],
    ['extenders: []', [], true],
    ['extenders: [', [], true],
  ])("the scheduler's configuration is copied unless it has extenders: %s", async (text, listed, isCopied) => {
    const config = object('v1', 'ConfigMap', 'kube-scheduler', { data: { 'config.yaml': text } });
    const scenario = await scenarioOfFile([web, withMetadata(config, { namespace: 'kube-system' })]);
    expect(notModelledOf(scenario)).toEqual(listed);
    expect(find(scenario, 'ConfigMap') !== undefined).toBe(isCopied);
  });

  test('a selector that matches no pod template is told apart by where its pods may come from', async () => {
    const scenario = await scenarioOfFile([
      web,
      service('leader', { selector: { app: 'web', role: 'leader' } }),
      service('operated', { selector: { app: 'db', role: 'leader' } }),
      withMetadata(service('etcd'), { namespace: 'kube-system' }),
    ]);
    expect(scenario.notModelled).toMatchObject([
      { reason: { type: 'selectsUnsetLabel', workload: { name: 'web' }, label: 'role' }, blocksVerdict: true },
      { reason: { type: 'selectsNoModelledPods' }, blocksVerdict: true },
      { reason: { type: 'selectsSystemPods' }, blocksVerdict: true },
    ]);
  });

  test('a Service can select one replica of a StatefulSet', async () => {
    const replica = (ordinal: number) =>
      service(`db-${ordinal}`, { selector: { 'statefulset.kubernetes.io/pod-name': `db-${ordinal}` } });
    const scenario = await scenarioOfFile([statefulSet('db', { replicas: 2 }), replica(1), replica(2)]);
    expect(notModelledOf(scenario)).toEqual(['Service/db-2 selectsNoModelledPods!']);
  });
});

describe('assumptions', () => {
  const env = (key: string) => [{ name: 'A', valueFrom: { secretKeyRef: { name: 'login', key } } }];

  test('missing dependencies get placeholders, unless they are optional', async () => {
    const pod = { serviceAccountName: 'web', priorityClassName: 'high', runtimeClassName: 'gvisor' };
    const envFrom = [{ configMapRef: { name: 'extra', optional: true } }];
    const scenario = await scenarioOfFile([deployment('web', { pod, container: { env: env('password'), envFrom } })]);
    const listed = scenario.assumptions.flatMap((each) => (each.type === 'dependencyExists' ? each.dependency : []));
    expect(namesOf(listed)).toEqual([
      'ServiceAccount/web',
      'Secret/login',
      'PriorityClass/high',
      'RuntimeClass/gvisor',
    ]);
    expect(find(scenario, 'Secret')?.['data']).toHaveProperty('password');
  });

  test('a Secret keeps its keys but not its values, and a missing key is not assumed', async () => {
    const secret = object('v1', 'Secret', 'login', { stringData: { password: 'hunter2' } });
    const scenario = await scenarioOfFile([secret, deployment('web', { container: { env: env('password') } })]);
    expect(JSON.stringify(scenario)).not.toContain('hunter2');
    expect(find(scenario, 'Secret')?.['data']).toHaveProperty('password');
    const typo = await scenarioOfFile([secret, deployment('web', { container: { env: env('pasword') } })]);
    expect(typo.notModelled[0]?.reason).toMatchObject({ type: 'missingDependency', key: 'pasword' });
  });

  test.each([1, 5])('an autoscaled workload has minReplicas, not its own %i', async (replicas) => {
    const spec = {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
      minReplicas: 3,
      maxReplicas: 9,
    };
    const autoscaler = object('autoscaling/v2', 'HorizontalPodAutoscaler', 'web', { spec });
    const scenario = await scenarioOfFile([deployment('web', { replicas }), autoscaler]);
    expect(find(scenario, 'Deployment')?.spec?.['replicas']).toBe(3);
    expect(scenario.assumptions[0]).toMatchObject({ type: 'fixedReplicas', replicas: 3, minimumOf: { name: 'web' } });
  });

  const onDelete = { spec: { updateStrategy: { type: 'OnDelete' } } };
  const partitioned = (partition: number) =>
    statefulSet('db', { replicas: 3, spec: { updateStrategy: { rollingUpdate: { partition } } } });

  test.each([
    [[{ type: 'onDelete' }], 0, statefulSet('db', onDelete)],
    [[{ type: 'onDelete' }], 0, daemonSet('agent', onDelete)],
    [[{ type: 'partition', replaced: 0 }], 0, partitioned(3)],
    [[{ type: 'partition', replaced: 1 }], 2, partitioned(2)],
    [[], 2, partitioned(0)],
  ])('an update strategy with the assumptions %j has %i rows for rollouts', async (assumptions, count, workload) => {
    const scenario = await scenarioOfFile([workload]);
    expect(scenario.assumptions).toMatchObject(assumptions);
    const disruptions = planRows(scenario, defaultOptions).rows.flat();
    expect(disruptions.filter(({ type }) => type === 'rollout' || type === 'badRollout')).toHaveLength(count);
  });

  test('a pause, an NFS volume and a local image are replaced', async () => {
    const pod = { volumes: [{ name: 'media', nfs: { server: 'files', path: '/' } }] };
    const paused = deployment('web', { pod, container: { imagePullPolicy: 'Never' }, spec: { paused: true } });
    const scenario = await scenarioOfFile([paused]);
    expect(assumed(scenario)).toEqual(['volumeOnEveryNode', 'imageOnEveryNode', 'rolloutComplete']);
    expect(JSON.stringify(scenario.objects)).not.toMatch(/nfs|Never|paused/);
  });

  test('a local volume on a node that does not exist, or no volume at all, is not assumed', async () => {
    const user = deployment('db', {
      pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
    });
    const local = object('storage.k8s.io/v1', 'StorageClass', 'local', { provisioner: 'kubernetes.io/no-provisioner' });
    const input = [user, local, claim('data', { storageClassName: 'local' })];
    expect(notModelledOf(await scenarioOfFile(input))).toEqual(['Deployment/db missingDependency!']);

    const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['worker-7'] }];
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
    const spec = { storageClassName: 'local', local: { path: '/data' }, nodeAffinity };
    const pinned = await scenarioOfFile([...input, object('v1', 'PersistentVolume', 'disk', { spec })]);
    expect(notModelledOf(pinned)).toEqual(['Deployment/db needsNodeLabel!']);
  });
});

describe('start-up time', () => {
  const livenessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1 };

  test.each([
    ['is 5 s behind a probe', {}, undefined, 5000, []],
    ['is less if a liveness probe would kill the container', { livenessProbe }, undefined, 1500, []],
    ['is none without a readiness probe', { readinessProbe: undefined }, undefined, 0, ['noReadinessProbe']],
    ['is that of the flag, whatever the probes', { livenessProbe }, 30_000, 30_000, []],
  ])('%s', async (_, container, flag, startupMs, assumptions) => {
    const scenario = await scenarioOfFile([deployment('web', { container })], { startupMs: flag });
    expect(scenario.workloads).toMatchObject([{ timing: { startupMs }, timingSource: flag ? 'flag' : 'default' }]);
    const annotations = at(find(scenario, 'Deployment'), 'spec', 'template', 'metadata', 'annotations');
    expect(annotations).toMatchObject({ 'hollow.drydock.dev/startup-time': `${startupMs / 1000}s` });
    expect(assumed(scenario)).toEqual(assumptions);
  });

  test('is none if only a sidecar has a probe, which would not hide it', async () => {
    const sidecar = { name: 'proxy', restartPolicy: 'Always', readinessProbe: { tcpSocket: { port: 81 } } };
    const options = { container: { readinessProbe: undefined }, pod: { initContainers: [sidecar] } };
    const scenario = await scenarioOfFile([deployment('web', options)]);
    expect([scenario.workloads[0]?.timing.startupMs, assumed(scenario)]).toEqual([0, ['noReadinessProbe']]);
  });
});
