// The test files of the full tier that every run of CI includes: the main workflow, and a few files for each
// feature area. The `upgrade` step belongs to the core too. budgets.test.ts limits its cost.

const spec = (name: string) => `test/e2e/${name}.spec.ts`;
const integration = (path: string) => `${path}.integration.test.ts`;
const slow = (path: string) => `${path}.slow.test.ts`;
const browser = (path: string) => `src/ui/${path}.browser.test.ts`;
const conformance = (path: string) => `test/conformance/${path}.test.ts`;
const simulation = (name: string) => `test/simulation/${name}.test.ts`;

const areas: Record<string, string[]> = {
  'the main workflow on Linux nodes': [spec('first-visit')],
  'window.drydock': [spec('console')],
  terminal: [spec('terminal')],
  editor: [spec('editor-validation')],
  'pausing and stepping': [spec('stepping')],
  rewinding: [spec('rewinding')],
  faults: [browser('faults/faults')],
  'views and logs': [browser('views/views'), browser('logs/logs')],
  diagnoses: [simulation('why')],
  whatif: [slow('src/experiments/whatif/experiment/outcomes')],
  'sandboxes and backups': [slow('src/cluster/storage/sandboxes/sandboxes'), slow('src/cluster/storage/backup/backup')],
  'share links': [integration('src/ui/share/reconstruct')],
  lessons: [spec('learn'), 'test/course/lessons/lessons.test.ts', 'test/course/lessons/scenarios/part-2.test.ts'],
  exams: [integration('src/lessons/exams/marking'), integration('src/lessons/exams/exams')],
  assignments: [integration('src/cli/grade')],
  courses: [spec('course-site')],
  etcd: [conformance('etcd/random')],
  'API server': [conformance('apiserver/behaviours')],
  controllers: [slow('src/kubernetes/controllers/all-controllers'), conformance('controllers/replicas')],
  scheduler: [conformance('scheduler/scheduling')],
  'container runtime': [integration('src/nodes/v86/conformance')],
  networking: [integration('src/nodes/v86/network/network')],
  volumes: [conformance('node/volumes')],
  'building images': [spec('build-image')],
  'parsers under fuzzing': [slow('test/fuzz/fuzz')],
  kubectl: [conformance('kubectl/our-kubectl')],
  Helm: [conformance('helm/releases')],
  kubeadm: [integration('test/integration/kubeadm/command')],
  'Gateway API': [integration('test/integration/addons/gateway-api/controller')],
  Knative: [integration('test/integration/addons/knative-serving/conformance')],
  mesh: [integration('test/integration/addons/istio/traffic')],
  'overlay network': [integration('test/integration/addons/flannel/hollow')],
  Prometheus: [spec('prometheus')],
  'drydock serve': [conformance('cli/serve')],
};

export const coreFiles: string[] = Object.values(areas).flat();
