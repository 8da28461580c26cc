// Why a PersistentVolumeClaim has no volume, or a volume cannot be mounted.

import { fileDriver } from '../../../kubernetes/client/component-helpers/disk-driver.ts';
import { type CauseFields, defineCauses } from '../../causes/cause.ts';
import { code, formatList, namespaceFlag, nearName, type ObjectKey } from '../../explanation.ts';
import { type SimilarObjects, withSimilar } from '../../similar-objects.ts';
import { type ComparedVolume, describeComparison } from './volume-matching.ts';

const listClasses = 'kubectl get storageclass';
const useClaim =
  'Use a PVC without a storageClassName: the default StorageClass provisions a volume for it. In place of NFS, use the StorageClass shared.';

export const claimCauses = defineCauses({
  claimMissing: ({
    claim,
    similar,
    edit,
  }: Pick<CauseFields, 'edit'> & { claim: ObjectKey; similar: SimilarObjects }) => ({
    text: withSimilar(
      `It needs the PersistentVolumeClaim ${code(claim.name)}, which does not exist in its namespace.`,
      similar,
    ),
    advice: {
      text: `Create the PVC ${claim.name}, or name one that exists.`,
      ...(!edit && { command: `kubectl get pvc${namespaceFlag(claim.namespace)}` }),
    },
  }),
  claimLost: ({ volume }: { volume: string }) => ({
    text: `Its volume ${code(volume)} no longer exists or is bound to another PVC.`,
    advice: 'Delete the PVC and create a new one.',
  }),
  storageClassMissing({ name, existing }: { name: string; existing: string[] }) {
    const suggestion = nearName(name, existing);
    const others = existing.length > 0 ? ` (there is ${formatList(existing.map(code))})` : '';
    const guess = suggestion ? ` Did you mean ${code(suggestion)}?` : '';
    const text = `Delete the PVC and create it again with a class that exists, or with none; or create a PersistentVolume with the storageClassName ${name}.`;
    return {
      text: `It requests the StorageClass ${code(name)}, which does not exist${others}.${guess}`,
      advice: { text, command: listClasses },
    };
  },
  claimConsumerBypassesScheduler: ({ name }: { name: string }) => ({
    text: `The StorageClass ${code(name)} waits for the scheduler (WaitForFirstConsumer), but the pod sets nodeName and bypasses it.`,
    advice: 'Use a nodeSelector instead of nodeName.',
  }),
  storageClassNotShareable({ name, modes, shared }: { name: string; modes: string[]; shared: string | undefined }) {
    const hint = shared ? ` The StorageClass ${code(shared)} supports that.` : '';
    const other = shared ? `storageClassName: ${shared}` : `a new StorageClass whose provisioner is ${fileDriver}`;
    return {
      text: `It requests ${formatList(modes)}, but the StorageClass ${code(name)} provisions directories on a single node.${hint}`,
      advice: {
        text: `Delete the PVC and create it again with ${other}, or with ReadWriteOnce.`,
        command: listClasses,
      },
    };
  },
  noVolumeMatches(cause: { name: string; volumeName: string | undefined; closest: ComparedVolume | undefined }) {
    const { name, volumeName, closest } = cause;
    const reason = name ? `The class ${code(name)} has no provisioner` : 'It has no StorageClass';
    const need = volumeName
      ? `Its volumeName is ${code(volumeName)}`
      : `${reason}, so it needs an existing PersistentVolume`;
    const text = 'Create a PersistentVolume that matches, or delete the PVC and create it again with another spec.';
    return {
      text: closest ? `${need}. ${describeComparison(closest)}` : `${need}, and no such volume is available.`,
      advice: { text, command: 'kubectl get pv' },
    };
  },

  runtimeSocketMissing: ({ path, node }: { path: string; node: string }) => ({
    text: `It cannot start: it mounts ${path} from its node, and ${node} has no such socket: its container runtime does not expose one.`,
    advice: "Workloads that need the container runtime's socket cannot run here.",
  }),
  volumeDriverMissing: ({ driver, node }: { driver: string | undefined; node: string }) => ({
    text: driver
      ? `It cannot start: one of its volumes needs the CSI driver ${code(driver)}, which ${node} does not have.`
      : 'It cannot start: one of its volumes has a type that these nodes cannot mount, such as NFS, iSCSI or a cloud disk.',
    advice: useClaim,
  }),
  fileServerUnreachable: ({ node }: { node: string }) => ({
    text: `It cannot start: ${node} cannot reach the file server of its shared volume.`,
    advice: 'Reconnect the node or its rack. The kubelet keeps retrying.',
  }),
});
