// Everyday workflows of several steps, which changes-parity.test.ts runs with both kubectls.

export type Step =
  | string
  | {
      line: string;
      /** What is replaced in the editor each time it opens. */
      edits?: [string, string][];
      /** $OUTPUT stands for the output of the previous step. */
      stdin?: string;
      /** A documented difference: ours succeeds with this warning. */
      warning?: string;
      /** Only this part of stderr has to agree. */
      error?: string;
    };

const piped = (line: string, stdin: string) => ({ line, stdin });
const manifest = (apiVersion: string, kind: string, name: string, fields: object = {}, metadata: object = {}) =>
  `${JSON.stringify({ apiVersion, kind, metadata: { name, ...metadata }, ...fields })}\n`;
const settings = (data: object) => manifest('v1', 'ConfigMap', 'settings', { data });
const secret = (data: object) => manifest('v1', 'Secret', 'login', { data });
const labels = { app: 'shop' };
const workload = (image: string) => ({
  selector: { matchLabels: labels },
  template: { metadata: { labels }, spec: { containers: [{ name: 'c', image }] } },
});
const ownedBy = (kind: string) => ({
  labels,
  ownerReferences: [{ apiVersion: 'apps/v1', kind, name: 'shop', uid: '$OUTPUT', controller: true }],
});
const print = '--dry-run=client -o yaml';

export const workflowFiles = {
  'first.json': settings({ colour: 'red', size: 'S' }),
  'second.json': settings({ colour: 'blue' }),
  'mixed.json': manifest('v1', 'ConfigMap', 'a') + manifest('v7', 'Boat', 'b') + manifest('v1', 'ConfigMap', 'c'),
  'node.json': manifest('v1', 'Node', 'worker'),
  'nested/deep/shop.json': manifest('apps/v1', 'Deployment', 'shop', { spec: { ...workload('nginx'), strategy: {} } }),
};

export const workflows: Record<string, Step[]> = {
  'workflow: apply --overwrite=false': [
    'apply -f first.json',
    'apply -f first.json --overwrite=false',
    `patch cm settings -p '{"data":{"size":"L"}}'`,
    { line: 'apply -f first.json --overwrite=false', error: 'conflicts with changes made from original to current' },
    'get cm settings -o jsonpath={.data}',
    'apply -f shop.yaml',
    'set image deploy/shop c=redis',
    { line: 'apply -f shop.yaml --overwrite=false', error: 'conflicts with changes' },
  ],
  'workflow: from client-side to server-side apply': [
    'apply -f first.json',
    'diff -f second.json',
    'diff -f second.json --server-side',
    'apply -f second.json --server-side',
    'get cm settings -o yaml',
    `get cm settings -o jsonpath='{.metadata.managedFields[?(@.manager=="kubectl")].fieldsV1}'`,
    'apply -f first.json',
  ],
  'workflow: diff of a Secret': [
    piped('apply -f -', secret({ same: 'YQ==', changed: 'YQ==' })),
    piped('diff -f -', secret({ same: 'YQ==', changed: 'Yg==' })),
  ],
  'workflow: generated manifests': [
    'scale -f shop.yaml --replicas=5 --dry-run=client',
    `expose -R -f nested --port=80 ${print}`,
    'apply -R -f nested',
    'apply -R -f nested',
    `patch deploy shop -p '{"spec":{"replicas":7}}' --dry-run=client -o jsonpath={.spec.replicas}`,
    `patch deploy shop -p '{"spec":{"replicas":7}}' --dry-run=client`,
    'set resources --local -f shop.yaml --requests=cpu=0.25,memory=2048Ki -o jsonpath={..requests}',
    `create cm quoted --from-literal='a="b"' ${print}`,
    `create quota q --hard=cpu=1.5 ${print}`,
    `create deploy two --image=httpd --image=redis --port=81 ${print}`,
  ],
  'workflow: overrides and wildcards': [
    `run p --image=redis --override-type=strategic --overrides='{"spec":{"containers":[{"name":"p","stdin":true}]}}' ${print}`,
    `expose -f shop.yaml --port=80 --override-type=json --overrides='[{"op":"add","path":"/spec/type","value":"NodePort"}]' ${print}`,
    `run p --image=redis --override-type=other --overrides={} ${print}`,
    ...['*', '*.*', '*.apps', 'jobs,pods,po', 'pods,*'].map(
      (list) => `create role r --verb=get --resource='${list}' ${print}`,
    ),
  ],
  'workflow: flags in any position': [
    '-f first.json apply',
    '-o NAME get cm settings',
    '-l run get cm',
    `${print} create --image nginx deploy web`,
    'get cm settings -o Yaml',
    "get cm -o jsonpath='{range.items[*]}{.kind}{end}'",
    'get endpoints nope --ignore-not-found --warnings-as-errors',
    'get cm -o name --warnings-as-errors',
    { line: 'get cm --insecure-skip-tls-verify', warning: 'without TLS' },
  ],
  'workflow: pipes and globs': [
    "apply -f 'bo*/[ab].y?ml'",
    "apply -f 'none*'",
    piped('create -f -', settings({ text: '}"{\\' }) + secret({})),
    piped('delete -f -', settings({}) + secret({})),
    'apply -f shop.yaml',
    piped('set env deploy/shop -e - --prefix=X_', '# comment\nA=1\n\nB=c=d\n'),
    'set env deploy/shop --list',
    piped(`create cm c --from-file=key=/dev/stdin ${print}`, 'text\n'),
    piped(`create secret generic s --from-env-file=/dev/stdin ${print}`, 'A=b\n'),
  ],
  'workflow: selecting from files': [
    'create -f both -l app=other',
    'apply -f both -l app=web',
    { line: 'get -f mixed.json', error: 'no matches for kind "Boat"' },
    'get cm --sort-by=.missing',
    { line: 'get -f both --field-selector=metadata.name=a', warning: '--field-selector is ignored' },
    { line: 'get --raw /api/v1/configmaps -l app=web', warning: '--selector is ignored' },
    'label -f both -l app=other x=y',
    'delete -f both -l app=web',
    'get cm -o name',
  ],
  'workflow: revisions of a Deployment': [
    'apply -f shop.yaml -o jsonpath={.metadata.uid}',
    piped(
      'create -f -',
      ['httpd', 'nginx']
        .map((image, i) =>
          manifest(
            'apps/v1',
            'ReplicaSet',
            image,
            { spec: workload(image) },
            { ...ownedBy('Deployment'), annotations: { 'deployment.kubernetes.io/revision': `${i + 1}` } },
          ),
        )
        .join(''),
    ),
    'rollout history deploy/shop -o name',
    'rollout undo deploy/shop --dry-run=client',
  ],
  'workflow: revisions of a StatefulSet': [
    piped(
      'create -f - -o jsonpath={.metadata.uid}',
      manifest('apps/v1', 'StatefulSet', 'shop', { spec: workload('nginx') }),
    ),
    piped(
      'create -f -',
      ['httpd', 'nginx']
        .map((image, i) =>
          manifest(
            'apps/v1',
            'ControllerRevision',
            image,
            { revision: i + 1, data: { spec: workload(image) } },
            ownedBy('StatefulSet'),
          ),
        )
        .join(''),
    ),
    "rollout history sts/shop -o jsonpath='{.kind} {..image}'",
    'rollout undo sts/shop --dry-run=client',
    `patch sts shop --subresource=status -p '{"status":{"observedGeneration":1,"replicas":1,"readyReplicas":1,"updatedReplicas":1}}'`,
    'rollout status sts/shop',
  ],
  'workflow: a drain that times out': [
    'apply -f account.yaml -f node.json',
    'taint node/worker a:NoSchedule --dry-run=client',
    `run p --image=nginx --overrides='{"spec":{"nodeName":"worker"}}'`,
    `patch pod p --subresource=status -p '{"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}}'`,
    'create pdb p --selector=run=p --min-available=1',
    `patch pdb p --subresource=status -p '{"status":{"observedGeneration":1}}'`,
    {
      line: 'drain worker',
      error: 'default/p, continuing command...\nThere are pending nodes to be drained:\n worker\n',
    },
    'drain worker --force --timeout=3s',
  ],
  'workflow: a strategic patch of a custom resource': [
    piped(
      'create -f -',
      manifest('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'boats.sea.example', {
        spec: {
          group: 'sea.example',
          scope: 'Cluster',
          names: { plural: 'boats', kind: 'Boat' },
          versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
        },
      }),
    ),
    'wait crd --all --for=condition=Established',
    piped('create -f -', manifest('sea.example/v1', 'Boat', 'tall')),
    'patch boat tall -p {}',
  ],
};
