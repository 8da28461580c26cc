// Ten cases of each common manifest mistake: the edit to a valid manifest, the expected line and cause, and whether a
// fix must be offered.

import { configMap, cronJob, deployment, ingress, pod, service } from './sound.ts';

export interface Broken {
  text: string;
  /** The text of the line that must be reported. */
  line: string;
  cause: string;
  fix: boolean;
  /** The server accepts the manifest despite the mistake. */
  taken?: boolean;
}

/** Makes one replacement in a valid manifest. */
const broken = (
  sound: string,
  from: string,
  to: string,
  cause: string,
  options: { line?: string; fix?: boolean; taken?: boolean } = {},
): Broken => {
  const text = sound.replace(from, () => to);
  if (text === sound) throw new Error(`nothing to change: ${from}`);
  return {
    text,
    line:
      options.line ??
      to
        .split('\n')
        .find((line) => line.trim() !== '')!
        .trim(),
    cause,
    fix: options.fix ?? true,
    taken: options.taken ?? false,
  };
};

const old = (
  sound: string,
  from: string,
  to: string,
  cause: string,
  fix = true,
  ...more: [string, string][]
): Broken => {
  const first = broken(sound, from, to, cause, { fix });
  return { ...first, text: more.reduce((text, [a, b]) => text.replace(a, () => b), first.text) };
};

const oldBackend: [string, string] = [
  'service:\n                name: shop\n                port:\n                  number: 80',
  'serviceName: shop\n              servicePort: 80',
];
const noSelector: [string, string] = ['  selector:\n    matchLabels:\n      app: shop\n', ''];
const hpa = (version: string, metric: string) => `apiVersion: autoscaling/${version}
kind: HorizontalPodAutoscaler
metadata:
  name: shop
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: shop
  maxReplicas: 3
  metrics:
    - type: Resource
      resource:
        name: cpu
        ${metric}
`;
const budget = `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: shop
`;
const role = `apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: reader
rules:
  - apiGroups: [""]
    resources: ["pods"]
    verbs: ["get"]
`;

export const kinds: Record<string, Broken[]> = {
  'fields that do not exist': [
    broken(deployment, '  replicas: 2', '  xreplicas: 2', 'Did you mean `replicas`?'),
    broken(deployment, 'containerPort:', 'containerport:', 'Did you mean `containerPort`?', {
      line: 'containerport: 80',
    }),
    broken(deployment, 'matchLabels:', 'matchlabels:', 'Did you mean `matchLabels`?'),
    broken(pod, 'image: busybox', 'imagee: busybox', 'Did you mean `image`?'),
    broken(pod, 'volumeMounts:', 'volumeMount:', 'Did you mean `volumeMounts`?'),
    broken(pod, 'restartPolicy:', 'restart_policy:', 'Did you mean `restartPolicy`?', {
      line: 'restart_policy: Never',
    }),
    broken(service, 'targetPort:', 'targetport:', 'Did you mean `targetPort`?', { line: 'targetport: 8080' }),
    broken(ingress, 'pathType:', 'pathtype:', 'Did you mean `pathType`?', { line: 'pathtype: Prefix' }),
    broken(cronJob, 'schedule:', 'shedule:', 'Did you mean `schedule`?', { line: 'shedule:' }),
    broken(deployment, '  replicas: 2', '  replicas: 2\n  colour: red', 'There is no field `colour`', {
      line: 'colour: red',
      fix: false,
    }),
  ],
  tabs: [
    broken(deployment, '  replicas: 2', '\treplicas: 2', 'tab'),
    broken(pod, '    image: busybox', '\t\timage: busybox', 'tab'),
    broken(service, '  name: shop', '\tname: shop', 'tab'),
    broken(
      service,
      '  type: NodePort\n  selector:\n    app: shop',
      '\ttype: NodePort\n\tselector:\n\t\tapp: shop',
      'tab',
      { line: 'type: NodePort' },
    ),
    broken(configMap, '  colour: blue', '\tcolour: blue', 'tab'),
    broken(configMap, '  name: settings', '  \tname: settings', 'tab'),
    broken(ingress, '    - host: shop.example', '    -\thost: shop.example', 'tab'),
    broken(cronJob, '  schedule:', '\tschedule:', 'tab', { line: 'schedule:' }),
    {
      text: pod.replace(/^( +)/gm, (spaces) => '\t'.repeat(spaces.length / 2)),
      line: 'name: box',
      cause: 'tab',
      fix: true,
    },
    {
      text: service.replace(/^( +)/gm, (spaces) => '\t'.repeat(spaces.length / 2)),
      line: 'name: shop',
      cause: 'tab',
      fix: true,
    },
  ],
  'lines between documents': ['----', '--', '-----', '—', '–––', '—-', '-—', '——', '------------', '---- '].map(
    (rule) => ({
      text: `${service}${rule}\n${configMap}`,
      line: rule,
      cause: 'three dashes',
      fix: true,
    }),
  ),
  'typographic quotes': [
    broken(deployment, 'value: "on"', 'value: “on”', 'typographic quotes', { line: 'value: “on”', taken: true }),
    broken(deployment, 'image: nginx:1.27', 'image: “nginx:1.27”', 'typographic quotes', { taken: true }),
    broken(pod, '["sleep", "60"]', '[“sleep”, “60”]', 'typographic quotes', { line: 'command:', taken: true }),
    broken(pod, 'name: main', 'name: ‘main’', 'typographic quotes'),
    broken(service, 'name: http', 'name: „http“', 'typographic quotes'),
    broken(service, 'type: NodePort', 'type: “NodePort”', 'typographic quotes'),
    broken(ingress, 'path: /', 'path: “/”', 'typographic quotes'),
    broken(ingress, 'host: shop.example', 'host: «shop.example»', 'typographic quotes'),
    broken(cronJob, '"0 3 * * *"', '“0 3 * * *”', 'typographic quotes', { line: 'schedule:' }),
    broken(configMap, 'name: settings', 'name: ”settings”', 'typographic quotes'),
  ],
  'no-break spaces and invisible characters': [
    broken(deployment, '  replicas: 2', '\u00a0\u00a0replicas: 2', 'no-break space', { line: 'replicas: 2' }),
    broken(deployment, 'replicas: 2', 'replicas:\u00a02', 'no-break space', { line: 'replicas:' }),
    broken(pod, '    image: busybox', ' \u00a0\u00a0 image: busybox', 'no-break space', { line: 'image: busybox' }),
    broken(pod, 'kind: Pod', 'kind:\u00a0Pod', 'no-break space', { line: 'kind:' }),
    broken(service, '    - name: http', '    -\u00a0name: http', 'no-break space', { line: 'http' }),
    broken(service, 'port: 80\n', 'port: 80\u00a0\n', 'no-break space', { line: 'port: 80' }),
    broken(ingress, '  rules:', '\u2003rules:', 'no-break space', { line: 'rules:' }),
    broken(cronJob, 'kind: CronJob', 'kind: CronJob\u200b', 'invisible character', { line: 'kind: CronJob' }),
    broken(configMap, 'name: settings', 'name: settings\u200b', 'invisible character', { line: 'name: settings' }),
    {
      text: configMap.replace(/^( +)/gm, (spaces) => '\u00a0'.repeat(spaces.length)),
      line: 'name: settings',
      cause: 'no-break space',
      fix: true,
    },
  ],
  'full-width letters': [
    broken(deployment, 'kind: Deployment', 'kind: Ｄｅｐｌｏｙｍｅｎｔ', 'full-width'),
    broken(pod, 'kind: Pod', 'ｋｉｎｄ: Pod', 'full-width'),
    broken(pod, 'apiVersion: v1', 'ａｐｉＶｅｒｓｉｏｎ：ｖ１', 'full-width'),
    broken(deployment, 'replicas: 2', 'replicas: ２', 'full-width'),
    broken(deployment, 'name: server', 'name: ｓｅｒｖｅｒ', 'full-width'),
    broken(service, 'type: NodePort', 'ｔｙｐｅ: ＮｏｄｅＰｏｒｔ', 'full-width'),
    broken(service, 'port: 80\n', 'port: ８０\n', 'full-width', { line: 'port: ８０' }),
    broken(ingress, 'kind: Ingress', 'kind: Ｉngress', 'full-width'),
    broken(cronJob, 'kind: CronJob', 'kind：ＣｒｏｎＪｏｂ', 'full-width'),
    broken(configMap, 'metadata:', 'ｍｅｔａｄａｔａ:', 'full-width'),
  ],
  'blanks that are missing': [
    broken(deployment, 'apiVersion: apps/v1', 'apiVersion:apps/v1', 'a space'),
    broken(pod, 'apiVersion: v1', 'apiVersion:v1', 'a space'),
    broken(pod, 'kind: Pod', 'kind:Pod', 'a space'),
    broken(pod, 'image: busybox', 'image:busybox', 'a space'),
    broken(deployment, 'replicas: 2', 'replicas:2', 'a space'),
    broken(service, '    - name: http', '    -name: http', 'a space'),
    broken(service, 'app: shop', 'app:shop', 'a space'),
    broken(ingress, 'host: shop.example', 'host:shop.example', 'a space'),
    broken(cronJob, 'restartPolicy: OnFailure', 'restartPolicy:OnFailure', 'a space'),
    broken(configMap, 'colour: blue', 'colour:blue', 'a space'),
  ],
  indentation: [
    broken(deployment, '          image: nginx:1.27', '         image: nginx:1.27', 'indented'),
    broken(deployment, '  replicas: 2', 'replicas: 2', 'indented'),
    broken(deployment, '  template:\n', '    template:\n', 'indented'),
    broken(pod, '    image: busybox', '     image: busybox', 'indented'),
    broken(pod, '    image: busybox', '  image: busybox', 'indented'),
    broken(pod, '  name: box', ' name: box', 'indented'),
    broken(service, '  selector:\n    app: shop', 'selector:\n    app: shop', 'indented'),
    broken(service, '      targetPort: 8080', '    targetPort: 8080', 'indented'),
    broken(ingress, '            pathType: Prefix', '           pathType: Prefix', 'indented'),
    broken(cronJob, '  schedule:', ' schedule:', 'indented', { line: 'schedule:' }),
  ],
  'removed API versions': [
    old(deployment, 'apps/v1', 'extensions/v1beta1', 'removed', true, noSelector),
    old(deployment, 'apps/v1', 'apps/v1beta2', 'removed'),
    old(deployment, 'apps/v1', 'apps/v1beta1', 'removed', true, noSelector),
    old(ingress, 'networking.k8s.io/v1', 'extensions/v1beta1', 'removed', true, oldBackend, [
      '            pathType: Prefix\n',
      '',
    ]),
    old(ingress, 'networking.k8s.io/v1', 'networking.k8s.io/v1beta1', 'removed', true, oldBackend),
    old(cronJob, 'batch/v1', 'batch/v1beta1', 'removed'),
    old(budget, 'policy/v1', 'policy/v1beta1', 'removed'),
    old(role, 'rbac.authorization.k8s.io/v1', 'rbac.authorization.k8s.io/v1beta1', 'removed'),
    { text: hpa('v2beta1', 'targetAverageUtilization: 80'), line: 'autoscaling/v2beta1', cause: 'removed', fix: true },
    {
      text: hpa('v2beta2', 'target: {type: Utilization, averageUtilization: 80}'),
      line: 'autoscaling/v2beta2',
      cause: 'removed',
      fix: true,
    },
  ],
  kinds: [
    broken(deployment, 'kind: Deployment', 'kind: deployment', 'case-sensitive'),
    broken(pod, 'kind: Pod', 'kind: pod', 'case-sensitive'),
    broken(service, 'kind: Service', 'kind: SERVICE', 'case-sensitive'),
    broken(configMap, 'kind: ConfigMap', 'kind: Configmap', 'case-sensitive'),
    broken(cronJob, 'kind: CronJob', 'kind: Cronjob', 'case-sensitive'),
    broken(ingress, 'kind: Ingress', 'kind: ingress', 'case-sensitive'),
    broken(deployment, 'kind: Deployment', 'kind: Deploymnet', 'Did you mean `Deployment`?'),
    broken(service, 'kind: Service', 'kind: svc', 'Did you mean `Service`?'),
    broken(deployment, 'apiVersion: apps/v1', 'apiVersion: v1', 'A Deployment is in `apps/v1`'),
    broken(pod, 'apiVersion: v1', 'apiVersion: apps/v1', 'A Pod is in `v1`'),
  ],
  'selectors that miss their template': [
    broken(deployment, '      labels:\n        app: shop', '      labels:\n        app: shoop', 'selector requires', {
      line: 'app: shoop',
    }),
    broken(deployment, 'matchLabels:\n      app: shop', 'matchLabels:\n      app: store', 'selector requires', {
      line: 'app: shop',
    }),
    broken(deployment, '      labels:\n        app: shop', '      labels:\n        name: shop', 'selector requires', {
      line: 'name: shop',
    }),
    broken(
      deployment,
      'matchLabels:\n      app: shop',
      'matchLabels:\n      app: shop\n      tier: web',
      'selector requires',
      { line: 'app: shop' },
    ),
    broken(deployment, '    metadata:\n      labels:\n        app: shop\n', '', 'selector requires', { line: 'spec:' }),
    broken(deployment, '      labels:\n        app: shop', '      labels: {app: web}', 'selector requires'),
    broken(
      deployment,
      '      labels:\n        app: shop',
      '      annotations:\n        app: shop',
      'selector requires',
      { line: 'metadata:' },
    ),
    old(deployment, '      labels:\n        app: shop', '      labels:\n        app: web', 'selector requires', true, [
      'kind: Deployment',
      'kind: ReplicaSet',
    ]),
    old(deployment, '      labels:\n        app: shop', '      labels:\n        app: web', 'selector requires', true, [
      'kind: Deployment',
      'kind: StatefulSet',
    ]),
    old(
      deployment,
      '      labels:\n        app: shop',
      '      labels:\n        app: web',
      'selector requires',
      true,
      ['kind: Deployment', 'kind: DaemonSet'],
      ['  replicas: 2\n', ''],
    ),
  ].map((each) => ({ ...each, line: each.line === 'labels:' ? 'app: web' : each.line })),
  'fields that are missing': [
    broken(deployment, noSelector[0], '', '`selector` is missing', { line: 'replicas: 2' }),
    broken(deployment, '        - name: server\n          image', '        - image', '`name` is missing', {
      line: 'image: nginx:1.27',
    }),
    broken(deployment, 'apiVersion: apps/v1\n', '', '`apiVersion` is missing', { line: 'kind: Deployment' }),
    broken(pod, 'kind: Pod\n', '', '`kind` is missing', { line: 'apiVersion: v1', fix: false }),
    broken(pod, '  name: box\n', '', '`metadata.name` is missing', { line: 'metadata:', fix: false }),
    broken(service, '      port: 80\n', '', '`port` is missing', { line: 'name: http', fix: false }),
    broken(ingress, '            pathType: Prefix\n', '', '`pathType` is missing', { line: 'path: /' }),
    broken(cronJob, '  schedule: "0 3 * * *"\n', '', '`schedule` is missing', { line: 'jobTemplate:', fix: false }),
    broken(cronJob, '          restartPolicy: OnFailure\n', '', '`restartPolicy` must be', { line: 'containers:' }),
    broken(pod, '      mountPath: /data\n', '', '`mountPath` is missing', { line: 'name: data', fix: false }),
  ],
  'wrong types': [
    broken(deployment, 'replicas: 2', 'replicas: "2"', 'takes a number'),
    broken(deployment, 'containerPort: 80', 'containerPort: "80"', 'takes a number', { line: 'containerPort:' }),
    broken(deployment, 'containerPort: 80', 'containerPort: http', 'takes a number', {
      line: 'containerPort:',
      fix: false,
    }),
    broken(deployment, 'value: "on"', 'value: 8080', 'takes a string'),
    broken(deployment, 'value: "on"', 'value: yes', 'takes a string'),
    broken(deployment, 'memory: 64Mi', 'memory: 64MB', 'takes a quantity'),
    broken(pod, 'command: ["sleep", "60"]', 'command: sleep 60', 'takes a list'),
    broken(pod, 'readOnly: true', 'readOnly: "yes"', 'takes true or false'),
    broken(service, 'protocol: TCP', 'protocol: tcp', 'cannot be `tcp`'),
    broken(pod, '  - name: data\n    emptyDir: {}', '    name: data\n    emptyDir: {}', 'takes a list', {
      line: 'volumes:',
    }),
  ],
};
