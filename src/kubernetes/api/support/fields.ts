// Fields that are stored but have no effect.
// The API server warns about them; docs/reference/differences.md and the page's Help list them.
//
// After implementing a field, delete its row; `npx vitest run --project unit src/kubernetes/api/support -u` regenerates the docs.
// Invariant: a row names a field that the schema knows (a test looks each up).

export interface UnusedField {
  /** "plural.group"; a row of `pods` also holds for every pod template. */
  readonly of: string;
  /** `[]` matches each item of a list. `containers[]` includes init containers. */
  readonly field: string;
  /** The missing behaviour. Completes the sentence "stored and not acted on in this cluster: ...". */
  readonly missing: string;
  /** The unsupported values. Default: all. */
  readonly values?: readonly (string | boolean)[];
}

const noMount = 'there is no such volume on the nodes, and the pod waits with FailedMount';
const noStart = (reason: string) => `except on hollow nodes, the pod waits with ${reason}`;
const noAppArmor = `the nodes have no AppArmor; ${noStart('CreateContainerError')}`;
const noSeLinux = 'like any node without SELinux, the nodes ignore it';

export const unusedFields: readonly UnusedField[] = [
  { of: 'pods', field: 'spec.volumes[].csi', missing: noMount },
  { of: 'pods', field: 'spec.volumes[].nfs', missing: noMount },
  { of: 'pods', field: 'spec.volumes[].iscsi', missing: noMount },
  { of: 'pods', field: 'spec.volumes[].fc', missing: noMount },
  {
    of: 'pods',
    field: 'spec.hostUsers',
    values: [false],
    missing: `the nodes have no user namespaces; ${noStart('FailedCreatePodSandBox')}`,
  },
  {
    of: 'pods',
    field: 'spec.containers[].volumeMounts[].recursiveReadOnly',
    values: ['Enabled'],
    missing: `the nodes have no recursive read-only mounts; ${noStart('CreateContainerConfigError')}`,
  },
  {
    of: 'pods',
    field: 'spec.securityContext.appArmorProfile.type',
    values: ['RuntimeDefault', 'Localhost'],
    missing: noAppArmor,
  },
  {
    of: 'pods',
    field: 'spec.containers[].securityContext.appArmorProfile.type',
    values: ['RuntimeDefault', 'Localhost'],
    missing: noAppArmor,
  },
  { of: 'pods', field: 'spec.securityContext.seLinuxOptions', missing: noSeLinux },
  { of: 'pods', field: 'spec.containers[].securityContext.seLinuxOptions', missing: noSeLinux },
  {
    of: 'pods',
    field: 'spec.containers[].securityContext.procMount',
    values: ['Unmasked'],
    missing: '/proc stays masked',
  },
  {
    of: 'runtimeclasses.node.k8s.io',
    field: 'handler',
    missing:
      'the nodes have one runtime; unless the handler is runc, crun or test-handler, or the node is hollow, pods wait with FailedCreatePodSandBox',
  },
];
