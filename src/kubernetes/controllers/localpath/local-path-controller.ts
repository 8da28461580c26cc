// Provisions volumes as Rancher's local-path-provisioner does: a helper pod creates a directory on the node that the
// scheduler selected, and the PersistentVolume's nodeAffinity keeps later pods there.
// Invariant: a PV is created only after its directory, and deleted only after it.

import type { Node, PersistentVolume, PersistentVolumeClaim, StorageClass } from '../../api/generated/types.ts';
import {
  causeOf,
  classOf,
  type Draft,
  ignoreAlreadyExists,
  ignoreNotFound,
  isOnDocker,
  type KubernetesObject,
  keyOf,
  localPathProvisioner,
  namespacedKey,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  requestedStorage,
  storageClasses,
  storageConflict,
  storageLabel,
  storageLocationOf,
  volumeAnnotations,
  WorkQueue,
} from '../../client/index.ts';
import { isDisposable, volumeNameFor, wantsVolume } from '../diskdriver/provision.ts';
import type { InitController } from '../shared/context.ts';
import { type Action, helperKey, helperPod, rootDirectory, volumeOfHelper } from './helper-pod.ts';

const nodeAnnotation = 'local.path.provisioner/selected-node';
const hostnameLabel = 'kubernetes.io/hostname';
const maxFileNameLength = 255;
const retryMs = 15_000;
const retry: ReconcileResult = { requeueAfterMs: retryMs };

const isLocalPath = (name: string | undefined) => name === localPathProvisioner;

function refusal({ spec }: PersistentVolumeClaim): string | undefined {
  if (spec.selector) return 'claim.Spec.Selector is not supported';
  if (spec.volumeMode === 'Block') return `${localPathProvisioner} does not support block volume provisioning`;
  if (spec.accessModes?.some((mode) => mode.endsWith('Many')))
    return 'NodePath only supports ReadWriteOnce and ReadWriteOncePod (1.22+) access modes';
  return undefined;
}

function volumeFor(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  node: Node,
  path: string,
): Draft<PersistentVolume> {
  const { namespace, name, uid, resourceVersion } = claim.metadata;
  const hostname = node.metadata.labels?.[hostnameLabel] ?? node.metadata.name;
  const matchExpressions = [{ key: hostnameLabel, operator: 'In', values: [hostname] }];
  return {
    metadata: {
      name: volumeNameFor(claim),
      ...(isOnDocker(node) && { labels: { [storageLabel]: storageLocationOf(node) } }),
      annotations: { [volumeAnnotations.provisionedBy]: localPathProvisioner, [nodeAnnotation]: node.metadata.name },
    },
    spec: {
      capacity: { storage: requestedStorage(claim) },
      accessModes: claim.spec.accessModes ?? [],
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? 'Delete',
      storageClassName: classOf(claim),
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid, resourceVersion },
      // A Docker node's folder can be removed while the PV exists, and must not come back empty.
      hostPath: { path, type: isOnDocker(node) ? 'Directory' : 'DirectoryOrCreate' },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  };
}

export const initLocalPathController: InitController = ({ env, client, informers, recorder, controller }) => {
  /** Keys are the names of PVs, which need not exist yet. */
  const queue = new WorkQueue({ clock: env.clock });
  const events = recorder(localPathProvisioner);
  const claims = informers.of(persistentVolumeClaims);
  const volumes = informers.of(persistentVolumes);
  const classes = informers.of(storageClasses);
  const nodeInformer = informers.of(nodes);
  const podInformer = informers.of(pods);

  function watch<T extends KubernetesObject>(volumeOf: (object: T) => string | false | undefined) {
    const enqueue = (object: T) => {
      const volume = volumeOf(object);
      if (volume) queue.add(volume, causeOf(object));
    };
    return { onAddOrUpdate: enqueue, onDelete: enqueue };
  }
  const onClaim = watch<PersistentVolumeClaim>(
    (claim) => isLocalPath(claim.metadata.annotations?.[volumeAnnotations.storageProvisioner]) && volumeNameFor(claim),
  );
  claims.addHandler(onClaim);
  classes.addHandler({ onAdd: () => claims.lister.list().forEach(onClaim.onAddOrUpdate) });
  volumes.addHandler(
    watch(({ metadata }) => isLocalPath(metadata.annotations?.[volumeAnnotations.provisionedBy]) && metadata.name),
  );
  podInformer.addHandler(watch(volumeOfHelper));

  function helperOf(action: Action, volume: string) {
    const { namespace, name } = helperKey(action, volume);
    return podInformer.lister.getByKey(namespacedKey(namespace, name));
  }

  async function removeHelper(action: Action, volume: string, { trace }: ReconcileContext): Promise<void> {
    const metadata = helperOf(action, volume)?.metadata;
    if (metadata && !metadata.deletionTimestamp)
      await client.delete(pods, metadata, { preconditions: { uid: metadata.uid } }, { trace }).catch(ignoreNotFound);
  }

  /** Starts the helper pod if necessary. A failed one is replaced at the next retry. */
  async function runHelper(action: Action, volume: string, node: Node, path: string, context: ReconcileContext) {
    // A hollow node runs no processes.
    if (node.status?.nodeInfo?.containerRuntimeVersion?.startsWith('hollow')) return 'Succeeded';
    const pod = helperOf(action, volume);
    if (!pod) {
      const draft = helperPod(action, volume, node.metadata.name, path);
      await client.create(pods, draft, { trace: context.trace }).catch(ignoreAlreadyExists);
    } else if (pod.status?.phase === 'Failed') {
      const age = env.clock.now() - Date.parse(pod.metadata.creationTimestamp ?? '');
      if (age > retryMs) await removeHelper(action, volume, context);
    }
    return pod?.status?.phase;
  }

  async function provision(claim: PersistentVolumeClaim, storageClass: StorageClass, context: ReconcileContext) {
    const { trace } = context;
    const { namespace, name, annotations } = claim.metadata;
    const volume = volumeNameFor(claim);
    const fail = (why: string) => {
      const message = `failed to provision volume with StorageClass "${storageClass.metadata.name}": ${why}`;
      events.event(claim, 'Warning', 'ProvisioningFailed', message, { trace });
      return retry;
    };
    const nodeName = annotations?.[volumeAnnotations.selectedNode];
    const why = refusal(claim);
    if (why || !nodeName) return fail(why ?? 'configuration error, no node was specified');
    const node = nodeInformer.lister.getByKey(nodeName);
    if (!node) {
      // Without the annotation, the scheduler selects another node.
      const { [volumeAnnotations.selectedNode]: _, ...rest } = annotations ?? {};
      const metadata = { ...claim.metadata, annotations: rest };
      await client.update(persistentVolumeClaims, { ...claim, metadata }, { trace });
      return fail(`node "${nodeName}" not found`);
    }
    if (!helperOf('create', volume)) {
      const message = `External provisioner is provisioning volume for claim "${keyOf(claim)}"`;
      events.event(claim, 'Normal', 'Provisioning', message, { trace });
    }
    const directory = `${volume}_${namespace}_${name}`.slice(0, maxFileNameLength);
    const path = `${rootDirectory}/${directory}`;
    const phase = await runHelper('create', volume, node, path, context);
    if (phase === 'Failed')
      return fail(`failed to create volume ${volume}: ${helperKey('create', volume).name} failed`);
    if (phase !== 'Succeeded') return {};
    await context.plan({
      subject: referenceTo(claim),
      intent: { type: 'create', kind: 'PersistentVolume', name: volume },
    });
    const draft = volumeFor(claim, storageClass, node, path);
    if (await client.create(persistentVolumes, draft, { trace }).catch(ignoreAlreadyExists))
      events.event(claim, 'Normal', 'ProvisioningSucceeded', `Successfully provisioned volume ${volume}`, { trace });
    return {};
  }

  async function reclaim(volume: PersistentVolume, context: ReconcileContext) {
    const { trace } = context;
    const { name, uid, annotations, deletionTimestamp } = volume.metadata;
    const path = volume.spec.hostPath?.path ?? '';
    const fail = (why: string) => {
      events.event(volume, 'Warning', 'VolumeFailedDelete', `failed to delete volume ${name}: ${why}`, { trace });
      return retry;
    };
    if (!path.startsWith(`${rootDirectory}/${name}_`)) return fail(`it has no directory in ${rootDirectory}`);
    const node = nodeInformer.lister.getByKey(annotations?.[nodeAnnotation] ?? '');
    // Another machine may have taken the node's name.
    const hasData = node && !storageConflict(volume, storageLocationOf(node));
    const phase = hasData ? await runHelper('delete', name, node, path, context) : 'Succeeded';
    if (phase === 'Failed') return fail(`${helperKey('delete', name).name} failed`);
    if (phase !== 'Succeeded' || deletionTimestamp) return {};
    await client.delete(persistentVolumes, { name }, { preconditions: { uid } }, { trace }).catch(ignoreNotFound);
    return {};
  }

  async function reconcile(name: string, context: ReconcileContext): Promise<ReconcileResult> {
    const volume = volumes.lister.getByKey(name);
    const claim = volume ? undefined : claims.lister.list().find((each) => volumeNameFor(each) === name);
    const storageClass = claim && classes.lister.getByKey(classOf(claim));
    if (claim && storageClass && wantsVolume(claim, storageClass, isLocalPath))
      return provision(claim, storageClass, context);
    await removeHelper('create', name, context);
    if (volume && isDisposable(volume, isLocalPath)) return reclaim(volume, context);
    await removeHelper('delete', name, context);
    return {};
  }

  return controller('local-path-controller', { queue, reconcile, workers: 2 });
};
