// Our kubectl and the real one, side by side over one server: the same text on both streams and the same exit code.
// The times in tables and descriptions are the only thing that is masked.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findKubectl134 } from '../../../src/kubernetes/api/testing/real-kubectl.ts';
import { allCommands } from '../../../src/tools/kubectl/testing/all-commands.ts';
import { type KubectlFixture, runReal, startFixture } from './our-kubectl.ts';

const found = findKubectl134();
const binary = found.path ?? '';
const manifests = `
apiVersion: v1
kind: ServiceAccount
metadata: {name: default}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web}}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: nginx
        image: nginx:1.27
        ports: [{containerPort: 80}]
        env: [{name: A, value: b}, {name: C, valueFrom: {configMapKeyRef: {name: web, key: c}}}]
        resources: {requests: {cpu: 50m, memory: 32Mi}, limits: {memory: 64Mi}}
        readinessProbe: {httpGet: {path: /, port: 80}}
        volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, emptyDir: {}}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data: {c: d, lines: "a\\nb\\n"}
---
apiVersion: v1
kind: Secret
metadata: {name: s}
stringData: {k: value}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: pvc}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: cron}
spec:
  schedule: "*/5 * * * *"
  jobTemplate: {spec: {template: {spec: {restartPolicy: OnFailure, containers: [{name: j, image: busybox, command: [date]}]}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: ing}
spec:
  ingressClassName: nginx
  rules: [{host: a.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
---
apiVersion: v1
kind: Pod
metadata: {name: p1, labels: {app: web, tier: x}, annotations: {note: hello, lines: "a\\nb"}}
spec:
  containers:
  - {name: app, image: busybox, command: [sleep], args: ["1000"], env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}
  - {name: side, image: nginx, resources: {limits: {cpu: "1", memory: 1Gi}}}
  nodeSelector: {disk: ssd}
  tolerations: [{key: a, operator: Exists, effect: NoSchedule}]
  volumes: [{name: c, configMap: {name: c, optional: true}}, {name: h, hostPath: {path: /x}}]
`;

const reads = [
  'get pods',
  'get pods -o wide --show-labels',
  'get all',
  'get all -o name',
  'get pods,svc -A',
  'get deploy web -o yaml',
  'get deploy web -o json',
  'get pod p1 -o yaml',
  'get cm,secret',
  'get pods -L app,tier --no-headers',
  'get pods -l app=none',
  'get pods p1 nope',
  'get pod/p1 svc/web',
  'get pod/p1 pods',
  "get pod p1 -o jsonpath='{.spec.containers[*].name}'",
  "get pod p1 -o jsonpath-as-json='{.spec.containers[*].name}'",
  "get svc -o custom-columns='N:.metadata.name,P:.spec.ports[*].port,X:.foo'",
  "get svc -o go-template='{{range .items}}{{.metadata.name}}{{end}}'",
  'get svc -o yaml',
  'get svc --sort-by=.metadata.name',
  'get pods -o foo',
  'get foo',
  'get pods x',
  'get pods --field-selector=metadata.name=p1',
  'get pods p1 -l a=b',
  'get pods p1 -A',
  'get --raw /nope',
  'get deploy.apps',
  'get pods --foo',
  'get pods -n',
  'gett',
  'describe pod p1',
  'describe svc web',
  'describe cm web',
  'describe secret s',
  'describe sa default',
  'describe pvc pvc',
  'describe cronjob cron',
  'describe ing ing',
  'describe ns default',
  'describe pod nope',
  'describe',
  'api-versions',
  'api-resources',
  'api-resources -o wide --namespaced=false',
  'label deploy/web',
  'scale deploy/web --replicas=-1',
  'scale deploy/nope --replicas=1',
  'exec p1',
  'exec nope -- date',
  'logs nope',
  'logs p1 -c nope',
  'logs',
  'delete pod nope',
  'delete pods',
  'create deployment',
  'create foo',
  'create -f nope.yaml',
  'create deployment d --image=nginx --replicas=2 --port=80 --dry-run=client -o yaml',
  'create cm c --from-literal=a=b --dry-run=client -o yaml',
  'create secret generic c --from-literal=a=b --dry-run=client -o json',
  'create job j --image=busybox --dry-run=client -o yaml -- date',
  'create role r --verb=get,list --resource=pods,deployments.apps --dry-run=client -o yaml',
  'create ingress i --rule=foo.com/bar=svc1:8080,tls=my-cert --dry-run=client -o yaml',
  'create svc nodeport s --tcp=80 --node-port=30001 --dry-run=client -o yaml',
  'run p --image=busybox --dry-run=client -o yaml --env=A=b --command -- sleep 1',
  'run p',
  'expose deployment web --port=80 --target-port=8080 --dry-run=client -o yaml',
  'auth can-i',
  'explain pods',
  'explain pods.spec.containers',
  'explain deployments.spec.strategy',
  'explain svc.spec.type',
  'explain deployment --recursive',
  'explain pods.nope',
  'explain foo',
  'rollout pause',
  'cordon',
  // tables, columns and paths
  'get deploy,svc,pods -o wide',
  'get svc --sort-by=.spec.ports[0].port',
  'get pods --sort-by=.nope',
  'get deploy web --subresource=scale',
  'get DEPLOY',
  'get pods -n nope',
  'get pods/p1/x',
  "get pods -o jsonpath='{.items[*].metadata.labels}'",
  "get pod p1 -o go-template='{{.nope'",
  "get pod p1 -o go-template='{{if .a}}x'",
  'get priorityclasses,sc,csr',
  'describe deploy',
  'describe po p',
  'describe crd',
  'describe nodes',
  // generator output and errors
  'create ns',
  'create job j --from=deploy/web',
  'create cronjob c --image=busybox --schedule="*/1 * * * *" --dry-run=client -o yaml -- date',
  'create cm c --from-literal=a=b --from-literal=a=c --dry-run=client',
  'create cm c --append-hash --from-literal=a=b --dry-run=client -o yaml',
  'create secret generic x --append-hash --from-literal=a=b --dry-run=client -o yaml',
  'create secret tls t --cert=nope --key=nope',
  'create deployment x --image=a-2 --image=a --image=a --dry-run=client -o yaml',
  'attach pod a b',
  'attach pod nope',
  'create role r --verb=foo --resource=pods --dry-run=client -o yaml',
  'create role r --verb=get --resource=nope --dry-run=client -o yaml',
  'create clusterrole r --aggregation-rule="a=b" --dry-run=client -o yaml',
  'create deployment web --image=nginx',
  'create deployment D --image=nginx',
  'create svc clusterip web --tcp=80',
  'create ingress ing --rule=a/b=c:80',
  'create priorityclass high --value=10 --dry-run=client -o yaml',
  'create quota q --hard=cpu=1,pods=2 --dry-run=client -o yaml',
  'run p --image=nginx --port=80 --expose --dry-run=client -o yaml',
  'run p --image="ng inx"',
  'run p --image=nginx --restart=Foo',
  "run p --image=nginx --dry-run=client --overrides='{\"spec'",
  'expose cm web --port=80',
  'expose deploy web --port=x --name=y',
  'autoscale pod p1 --max=3',
  // changes that are refused, or change nothing
  'set image deploy/web nope=nginx:1.28',
  'set image deploy/web nginx=nginx:1.28 --dry-run=client',
  'set env deploy/web --list --resolve',
  'scale deploy web --current-replicas=9 --replicas=3',
  'scale pod p1 --replicas=2',
  'rollout status deploy/web --watch=false',
  'rollout history deploy/web --revision=9',
  'rollout history pod/p1',
  'rollout undo pod/p1',
  'rollout undo deploy/web',
  'label pod p1 tier=z',
  'label pod p1 nope-',
  'annotate pod p1',
  "patch pod p1 -p '{\"metadata'",
  'patch pod p1 --type=json -p \'[{"op":"remove","path":"/nope"}]\'',
  'delete pod/p1 --all',
  'delete cm nope --ignore-not-found',
  'delete pods -l a=b',
  'taint pod p1 a=b:NoSchedule',
  'exec p1 -c nope -- date',
  'attach',
  'auth can-i get nope',
  'wait',
  'wait pod/nope --for=condition=Ready --timeout=1s',
  "wait pod/p1 --for=jsonpath='{.status.phase}'=Pending --timeout=9s",
  'get pods --context=nope',
  'set image deploy/web nginx=x --local',
  'debug',
  'debug p1 --image=busybox --profile=foo',
  'debug svc/web --image=busybox --profile=general',
  'debug nope --image=busybox --profile=general',
  'debug p1 --copy-to=x -- sh',
  // authorization, discovery and Events
  'events --for pod/p1',
  'events --for p1',
  'events --types=Foo',
  'auth whoami',
  'auth whoami -o json',
  'auth can-i --list',
  'create token nope',
  'create token default --bound-object-kind=Foo --bound-object-name=x',
  'set env deploy/web --from=secret/s --prefix=X_ --dry-run=client -o yaml',
  'set env deploy/web --from=cm/web --keys=c --dry-run=client -o yaml',
  'rollout history deploy/web -o yaml',
  'certificate approve nope',
  'api-resources -o yaml --api-group=apps',
  'api-resources -o foo',
  'explain cm -o foo',
  "wait pod/p1 --for=jsonpath='{.status.nope}' --timeout=1s",
  'wait pod/p1 --for=create --timeout=1s',
  'wait pod/nope --for=delete --timeout=1s',
  'wait pod/p1 --for=foo',
  'get pods --watch-only --request-timeout=1s',
  'get pods -w --request-timeout=1s',
  'get deploy,svc --watch-only',
  'get pods p1 --output-watch-events',
  'top pods -l a=b --sort-by=foo',
  'logs -l app=web --tail=1',
  'edit pods nope',
  'delete --all',
  'set resources deploy/web --limits=cpu=x',
  'auth can-i foo pods',
  'auth can-i foo /healthz',
  'get --raw version',
  'get pods -o custom-columns-file=nope',
  'get pods --cluster=nope',
  'get pods --user=nope',
  'events -o name',
  'config get-contexts nope',
  'taint nodes nope a=b',
  'create quota q --hard=pods=x',
  'create cm b --from-file=a=b=c',
  'create secret docker-registry r --from-file=nope',
  // commands from courses and cheat sheets
  'get pods --server-print=false',
  'get deploy,svc --server-print=false --show-labels',
  'get ev',
  'get all --sort-by=.metadata.name',
  'get pods -L app,nope',
  "get pods -o jsonpath=\"{.items[*]['metadata.name', 'kind']}\"",
  "get pod p1 -o jsonpath='{.metadata.managedFields[0].apiVersion}'",
  'get pods -A -w --output-watch-events --request-timeout=1s',
  'explain pods.',
  'explain pods.spec.containers[*].name',
  'auth can-i get deployments.nope',
  'auth can-i impersonate users',
  'auth can-i get pod p1',
  'auth can-i get pods --as=ann',
  'set image deploy/web nginx',
  'set selector svc web',
  'edit pod p1 -l a=b',
  'rollout restart deploy/web --dry-run=client',
  'create svc clusterip a --tcp=80:x:y --dry-run=client -o yaml',
  'create deployment d --image=nginx --image=busybox -- sleep 1',
  'create ingress i --rule=a/b=c:80 --dry-run=server -o yaml',
  'create quota q --hard=pods=3 --dry-run=server -o yaml',
  'apply -f nope.yaml --subresource=status',
  'get --raw /apis/apps/v1 -o json',
  'logs p1 --since-time=x',
  'patch pod p1 -p \'{"spec":{"nodeName":"x"}}\'',
];

const commands = [
  ...['create', 'create deployment', 'create secret generic', 'create role', 'expose', 'run', 'set image', 'set env'],
  ...['set selector', 'explain', 'get', 'edit', 'delete', 'rollout restart', 'rollout undo', 'scale', 'autoscale'],
  ...['cluster-info dump', 'cordon', 'drain', 'taint', 'describe', 'logs', 'exec', 'port-forward', 'proxy', 'cp'],
  ...[
    'auth can-i',
    'auth reconcile',
    'events',
    'diff',
    'apply',
    'patch',
    'replace',
    'label',
    'annotate',
    'api-resources',
  ],
  ...['config set-credentials', 'config set-context', 'config view', 'version'],
];

const flagsIn = (help: string) => [...help.matchAll(/^ {4}((-\w, )?--.*):$/gm)].map(([, flag]) => flag!);

const mask = (text: string): string =>
  text
    .replace(/^( +"?(creationTimestamp|uid|resourceVersion)"?: ).*$/gm, '$1X')
    .replace(/\b\d+(ms|s|m|h)(\d+s)?\b( +)?/g, 'T ')
    .replace(/ +\n/g, '\n');

skipIf(found.missing).describe('the same as the real kubectl', () => {
  let world: KubectlFixture;
  let server: Awaited<ReturnType<KubectlFixture['serve']>>;
  beforeAll(async () => {
    world = await startFixture();
    world.files.set('all.yaml', manifests);
    server = await world.serve();
    const applied = await world.ours('apply -f all.yaml');
    expect(applied.code).toBe(0);
  }, 60_000);
  afterAll(async () => {
    server.close();
    await world.stop();
  });

  test.each(commands)('kubectl %s --help has the same usage, flags and defaults', async (line) => {
    // Leaves out what was added between 1.34 and 1.36.
    const facts = (help: string) => ({
      usage: /^Usage:\n(.*)$/m.exec(help)?.[1],
      flags: flagsIn(help)
        .filter((flag) => !/--(detach-keys|show-secrets)=/.test(flag))
        .map((flag) => (line === 'explain' ? flag.replace('-R, ', '') : flag)),
    });
    const real = await runReal(binary, server.url, `${line} --help`);
    const ours = await world.ours(`${line} --help`);
    expect(facts(ours.out)).toEqual(facts(real.out));
  });

  const helpLines = allCommands.filter(([path]) => path !== 'convert').map(([path]) => `${path} --help`);
  test.each([...helpLines, 'options'])('kubectl %s lists every real flag', async (line) => {
    const names = (help: string) => flagsIn(help).flatMap((flag) => flag.split('=')[0]!.split(', '));
    const real = await runReal(binary, server.url, line);
    const ours = names((await world.ours(line)).out);
    expect(real.code).toBe(0);
    expect(names(real.out).filter((name) => !ours.includes(name))).toEqual([]);
  });

  test.each([5, 6, 7, 8, 9])('-v=%i logs the same fields of a request', async (level) => {
    const line = `get --raw /version -v=${level}`;
    const fields = (log: string) =>
      log.match(/"(Request|Response)" \w+|(verb|status)="[^"]*"|(url|headers| milliseconds)=|curl -v -X\w+/g);
    expect(fields((await world.ours(line)).err)).toEqual(fields((await runReal(binary, server.url, line)).err));
  });

  test.each(reads)('kubectl %s', async (line) => {
    const real = await runReal(binary, server.url, line);
    const ours = await world.ours(line);
    expect({ ...ours, out: mask(ours.out), err: mask(ours.err) }).toEqual({
      ...real,
      out: mask(real.out),
      err: mask(real.err),
    });
  });
});
