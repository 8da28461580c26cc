// The layers of docs/contributing/architecture.md. A folder may import only from lower layers.

const { existsSync, readdirSync } = require('node:fs');

// The layers inside each folder, highest first. '.' stands for the folder's own files. Type-only and dynamic imports count,
// so no two subfolders can depend on each other.
const layers = {
  src: [
    ['.'],
    ['ui', 'cli'],
    ['lessons'],
    ['shell'],
    ['experiments'],
    ['tools'],
    ['cluster', 'explain'],
    ['addons', 'package-managers'],
    ['nodes'],
    ['kubernetes'],
    ['base'],
  ],
  'src/base': [['command', 'files', 'trace'], ['env'], ['lib']],
  'src/kubernetes': [
    ['apiserver', 'controllers', 'scheduler', 'kubelet', 'proxy', 'etcdctl'],
    ['client', 'cri', 'etcd'],
    ['api'],
  ],
  'src/nodes': [['docker', 'dockerd'], ['v86', 'image-builder'], ['hollow', 'image-store'], ['machine'], ['network']],
  'src/tools': [['manifests'], ['compose'], ['docker', 'helm', 'kubeadm', 'yq'], ['kubectl']],
  'src/experiments': [['explore'], ['assignments', 'whatif']],
  'src/cli': [['.'], ['check'], ['course'], ['bridge']],
  'src/ui': [
    ['testing'],
    ['figure'],
    ['app', 'manual'],
    ['learn', 'terminal', 'inspector', 'guide', 'preview', 'recovery'],
    ['editor', 'logs'],
    ['whatif', 'explore'],
    ['share', 'replay'],
    ['views'],
    ['faults', 'kubeadm', 'learners', 'rewind'],
    ['diagnosis', 'sandboxes', 'timeline'],
    ['glossary'],
    ['addons'],
    ['common'],
    ['state', 'design'],
  ],
  'src/ui/learn': [
    ['player'],
    ['overview'],
    ['assignments'],
    ['classroom', 'imports', 'review'],
    ['exams'],
    ['content'],
    ['session'],
  ],
  'src/ui/views': [['.'], ['cluster', 'objects', 'sequence', 'scheduling', 'network', 'raft', 'etcd-keys']],
  'src/ui/editor': [
    ['.'],
    ['live', 'project', 'references', 'schema', 'validation', 'vim'],
    ['problems'],
    ['extensions'],
    ['monaco'],
  ],
  'src/tools/manifests': [['schema'], ['validation'], ['references'], ['addons'], ['rules'], ['.']],
};

// Tests and their helpers may import from any layer, because no shipped code imports them.
const testCode = '\\.test\\.ts$|/testing/';

const layerRules = Object.entries(layers).flatMap(([parent, rows]) => {
  const pathOf = (name) => `^${parent}/${name === '.' ? '[^/]+$' : `${name}/`}`;
  const unlisted = {
    name: `unlisted-in-${parent}`,
    severity: 'error',
    comment: 'add the folder to its layers',
    from: {},
    to: { path: `^${parent}/`, pathNot: rows.flat().map(pathOf) },
  };
  const ordered = rows.flatMap((names, index) =>
    names.map((name) => ({
      name: `layers-${parent}/${name}`,
      severity: 'error',
      comment: `${name} may import only from lower layers of ${parent}`,
      from: { path: pathOf(name), pathNot: testCode },
      to: { path: `^${parent}/`, pathNot: [name, ...rows.slice(index + 1).flat()].map(pathOf) },
    })),
  );
  return [unlisted, ...ordered];
});

const addons = readdirSync(`${__dirname}/src/addons`).filter((name) =>
  existsSync(`${__dirname}/src/addons/${name}/addon.ts`),
);
const addonsFolder = '^src/(|explain/|tools/manifests/|shell/|ui/)addons';

// Other importers of an add-on: Istio implements Gateway API, and Docker and hollow nodes run DNS outside any pod.
const addonImporters = {
  'gateway-api': ['^src/(explain/)?addons/istio/'],
  istio: ['^src/explain/addons/gateway-api/'],
  prometheus: ['^src/shell/addons/istio/'],
  coredns: ['^src/cli/bridge/docker/node-dns\\.ts$', '^src/cluster/processes/hollow-routes\\.ts$'],
};

const addonRules = addons.map((name) => ({
  name: `addon-${name}`,
  severity: 'error',
  comment: 'generic code reaches an add-on only through a registry',
  from: {
    pathNot: [
      `${addonsFolder}/(${name}/|(|reference-|installer-)registry\\.ts$)`,
      testCode,
      '^(test|lessons|scripts)/',
      ...(addonImporters[name] ?? []),
    ],
  },
  to: { path: `${addonsFolder}/${name}/` },
}));

const lessonRules = [
  {
    name: 'layers-course',
    severity: 'error',
    comment: "the course's checks run in the lesson engine, both in the page and under Node",
    from: { path: '^lessons/' },
    to: { path: '^src/(ui|cli|base/env/(worker|simulated|node))/' },
  },
  {
    name: 'lessons-share-only-helpers',
    severity: 'error',
    comment: 'move code that two lessons or exam tasks need to lessons/_helpers/',
    from: { path: '^lessons/(exam-tasks/[^/]+|[^/]+)' },
    to: { path: '^lessons/', pathNot: ['^lessons/$1/', '^lessons/_helpers/'] },
  },
  {
    name: 'engine-imports-no-lesson-code',
    severity: 'error',
    comment: "the lesson engine finds checks by pattern; only the assignments' starter files are imported, as text",
    from: { path: '^(src|workers)/', pathNot: testCode },
    to: { path: '^lessons/.*\\.ts$', pathNot: '^lessons/[^/]+/files/' },
  },
];

module.exports = {
  forbidden: [
    ...layerRules,
    ...addonRules,
    ...lessonRules,
    {
      name: 'shipped-code-imports-no-test-code',
      severity: 'error',
      comment: 'move what the product needs out of testing/',
      from: { path: '^(src|workers|lessons)/', pathNot: testCode },
      to: { path: [testCode, '^(scripts|test)/'] },
    },
    {
      name: 'storage-has-one-interface',
      severity: 'error',
      comment: 'import index.ts, or operations.ts for what is loaded on demand',
      from: { path: '^src/(ui|lessons)/', pathNot: testCode },
      to: { path: '^src/cluster/storage/', pathNot: '^src/cluster/storage/(index|operations)\\.ts$' },
    },
    {
      name: 'only-ui-imports-monaco-and-svelte',
      severity: 'error',
      comment: 'other modules, such as manifests, also run without a page',
      from: { path: '^src/(?!ui/)' },
      to: { path: '(^|node_modules/)(monaco-|svelte)|\\.svelte(\\.ts)?$' },
    },
    {
      name: 'state-is-behind-the-api',
      severity: 'error',
      comment: 'only what starts the API server or etcd imports them; all other modules use the HTTP API',
      from: {
        path: '^src/(?!kubernetes/(apiserver|etcd)|experiments/[^/]+/simulation|cluster|cli)',
        pathNot: testCode,
      },
      to: { path: '^src/kubernetes/(apiserver|etcd)/' },
    },
    {
      name: 'env-hosts-are-not-imported-by-components',
      severity: 'error',
      comment: 'a component is given its Env; only what assembles a cluster chooses the host',
      from: { path: '^src/(?!base/env|experiments|cluster|cli|ui|shell)', pathNot: testCode },
      to: { path: '^src/base/env/(worker|simulated|node)/' },
    },
    {
      name: 'request-does-not-import-server',
      severity: 'error',
      comment: 'routing depends on request parsing, not the reverse',
      from: { path: '^src/kubernetes/apiserver/request/' },
      to: { path: '^src/kubernetes/apiserver/server/' },
    },
    {
      name: 'no-circular',
      severity: 'error',
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ['type-only', 'dynamic-import'] } },
    },
    {
      name: 'no-lazy-circular',
      severity: 'error',
      comment: 'only an add-on may import the code that loads it',
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ['type-only'], pathNot: `${addonsFolder}/registry\\.ts$` } },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    skipAnalysisNotInRules: true,
    tsConfig: { fileName: 'tsconfig.json' },
    exclude: { path: 'node_modules/(?!monaco-|svelte/)|src/kubernetes/api/generated' },
    enhancedResolveOptions: { extensions: ['.ts', '.svelte', '.mjs', '.js'] },
  },
};
