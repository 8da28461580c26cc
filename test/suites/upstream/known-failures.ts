// The conformance tests that fail. Each reason is a change in Kubernetes, or a limit in docs/reference/differences.md.

export interface KnownFailure {
  /** The test's name, without its leading and trailing tags. */
  test: string;
  reason: string;
  /** It passes on an idle machine, so neither result is unexpected. */
  onlyUnderLoad?: true;
}

const changed = (reason: string, ...tests: string[]) => tests.map((test) => ({ test, reason }));
const underLoad = (reason: string, ...tests: string[]) =>
  tests.map((test): KnownFailure => ({ test, reason, onlyUnderLoad: true }));

const hook = 'Container Lifecycle Hook when create a pod with lifecycle hook should execute';

const onAnyNodes: KnownFailure[] = [
  // These fail in the same way against kube-apiserver and kube-controller-manager 1.34.
  ...changed(
    'it waits for a ServiceAccount token Secret, which Kubernetes has not created since v1.24',
    'ServiceAccounts should mount an API token into pods',
    'ServiceAccounts should allow opting out of API token automount',
    'Namespaces [Serial] should ensure that all pods are removed when a namespace is deleted',
    'Namespaces [Serial] should ensure that all services are removed when a namespace is deleted',
  ),
  ...changed(
    "it patches an Event's note, which events.k8s.io/v1 has since made immutable",
    'Events API should ensure that an event can be fetched, patched, deleted, and listed',
  ),
  // kube-controller-manager 1.34 writes the ControllerRevision without that field too.
  ...changed(
    'it expects "creationTimestamp":null in a ControllerRevision, which Kubernetes omits since v1.34',
    'Daemon set [Serial] should update pod when spec was updated and update strategy is RollingUpdate',
  ),
];

// Each reason below begins with its topic in docs/reference/differences.md.

const onLinuxNodes: KnownFailure[] = [
  {
    test: 'Aggregator Should be able to support the 1.17 Sample API Server using the current Aggregator',
    reason: 'Speed: the extension API server must start within 60 s',
  },
  ...underLoad(
    'Clients of a starting container: the hook calls its server once, as soon as that is Running',
    'PreStop should call prestop when killing a pod',
    ...['poststart exec', 'poststart http', 'prestop exec', 'prestop http'].map(
      (kind) => `${hook} ${kind} hook properly`,
    ),
  ),
  ...underLoad(
    'Speed: agnhost must print within 3 s of starting',
    'Docker Containers should use the image defaults if command and args are blank',
  ),
];

export const knownFailures = { linux: [...onAnyNodes, ...onLinuxNodes], docker: onAnyNodes };
