// Data that is not where a pod expects it: out of a node's reach, outside its volumes, or in use by another pod.

import type { NodeSelectorTerm } from '../../../kubernetes/api/generated/types.ts';
import { storageLabel, unassignedLocation } from '../../../kubernetes/client/component-helpers/storage-location.ts';
import { defineCauses } from '../../causes/cause.ts';
import { describeSpecSource, type SpecSource } from '../../causes/spec-source.ts';
import { code, formatList, namespaceFlag, type ObjectKey } from '../../explanation.ts';
import { describeSelectorTerms } from '../scheduling/selector-terms.ts';

/** Why some nodes cannot mount a volume, worded to follow its name. */
export const locationClauses = {
  block: 'has volumeMode Block, which Docker nodes lack',
  unlabelled: `lacks the label ${code(storageLabel)}, so its data is in the browser`,
  docker: 'has its data on a Docker engine',
  browser: 'has its data in the browser',
};

/** A pod's use of a volume. `claim` is set for a PVC. */
export interface VolumeUse {
  pod: ObjectKey;
  volume: string;
  claim: string | undefined;
}

interface Sharing {
  own: VolumeUse;
  other: VolumeUse;
}

interface BesideVolume {
  own: VolumeUse;
  path: string;
  directory: string;
  /** Undefined if the program only has the directory as its working directory. */
  file: string | undefined;
  source: SpecSource;
}

const describeVolume = ({ volume, claim }: VolumeUse): string =>
  claim ? `PVC ${code(claim)}` : `volume ${code(volume)}`;

const describeUser = ({ own, other: { pod } }: Sharing): string =>
  pod.namespace === own.pod.namespace ? `pod ${pod.name}` : `pod ${pod.namespace}/${pod.name}`;

const outsidePod = (text: string, command?: string) => ({ text, outsidePod: true, ...(command && { command }) });
const title = ({ kind, name }: ObjectKey) => `${kind} ${code(name)}`;
const attached = 'Its volume is still attached to another node, and can be attached to only one at a time.';

export const dataCauses = defineCauses({
  dockerHostAbsent: ({ object, isOfPod }: { object: ObjectKey; isOfPod: boolean }) => ({
    text: `${isOfPod ? `Its node ${object.name}` : 'It'} was on a Docker host that this sandbox is not connected to.`,
    advice: outsidePod(
      'Add a Docker host again, or delete the Node, so that controllers replace its pods.',
      `kubectl delete node ${object.name}`,
    ),
  }),
  volumeOutOfReach(cause: { object: ObjectKey; location: keyof typeof locationClauses; nodes: string[] }) {
    const { object, location, nodes } = cause;
    const subject = `Its volume ${code(object.name)} ${locationClauses[location]}`;
    if (location === 'block') {
      const advice = 'Recreate the PVC with volumeMode Filesystem, or use a cluster with Linux nodes.';
      return { text: `${subject}.`, advice };
    }
    const addNode =
      location === 'docker' ? 'Use that engine from the sandbox that created the volume' : 'Use a Linux node';
    return {
      text: `${subject}, which ${formatList(nodes)} cannot reach.`,
      advice: outsidePod(
        `${addNode}, or let the pod's node provide the storage. The volume is then empty, unless that node's engine has its data.`,
        `kubectl label pv ${object.name} ${storageLabel}=${unassignedLocation} --overwrite`,
      ),
    };
  },
  volumeAffinityUnmet: ({ object, terms }: { object: ObjectKey; terms: NodeSelectorTerm[] }) => ({
    text: `Its volume ${code(object.name)} can be used only on a node with ${describeSelectorTerms(terms)}, and there is none.`,
    advice: outsidePod(
      "Compare the PersistentVolume's nodeAffinity with the nodes' labels.",
      'kubectl get nodes --show-labels',
    ),
  }),
  dataBesideVolume({ own, path, directory, file, source }: BesideVolume) {
    const uses = file ? `writes to ${directory} (such as ${code(file)})` : `has the working directory ${directory}`;
    const remount = directory === '/' ? '' : `set the mountPath of ${code(own.volume)} to ${directory}, or `;
    return {
      text: `The pod ${own.pod.name} ${uses}, which is not on a volume, so files there are lost when the container restarts or the pod is replaced. The ${describeVolume(own)} is mounted at ${path} and has no files.`,
      // It may be the cause of another pod's failure, so it names its own source.
      advice: outsidePod(
        `Save the files that you need with kubectl cp. Then ${remount}make the program write to ${path}. ${describeSpecSource(source)}`,
      ),
    };
  },
  hostPathSplit: ({ own, path, nodes }: { own: VolumeUse; path: string; nodes: string[] }) => ({
    text: `The ${describeVolume(own)} is the hostPath directory ${path} of each node, so the pods on ${formatList(nodes)} see different files.`,
    advice:
      'Run the pods on one node, or use a volume that all nodes share. Access modes do not make a hostPath shared.',
  }),

  databaseOpenTwice: (cause: Sharing & { file: string }) =>
    `The pod ${cause.own.pod.name} and the ${describeUser(cause)} both have ${code(cause.file)} in the ${describeVolume(cause.own)} open for writing, which can corrupt the database.`,
  fileLockTaken: (cause: Sharing) =>
    `A file lock that it needs is taken, and the running ${describeUser(cause)} uses the same ${describeVolume(cause.own)}.`,
  volumeAttachedElsewhere: ({ user }: { user?: Sharing & { node: string | undefined } }) =>
    user ? `${attached} The ${describeUser(user)} uses the ${describeVolume(user.own)} on ${user.node}.` : attached,

  // Why two pods use a volume at once. These continue the three above.
  volumeUserTerminating: ({ object }: { object: ObjectKey }) => ({
    text: 'That pod is terminating.',
    advice: outsidePod(`If it does not go away, run why pod/${object.name}${namespaceFlag(object.namespace)}.`),
  }),
  volumeHasOtherUser: ({ owner, isAttachment }: { owner: ObjectKey | undefined; isAttachment: boolean }) => ({
    text: owner ? `That pod belongs to the ${title(owner)}.` : '',
    advice: outsidePod(
      isAttachment
        ? 'Run both pods on one node, give each its own PVC, or use a ReadWriteMany volume.'
        : 'Stop one of the pods, or give each its own volume or subPath.',
    ),
  }),
  replicasShareVolume: ({ object }: { object: ObjectKey }) => ({
    text: `All pods of the ${title(object)} use the same volume.`,
    advice: outsidePod("Run a single pod, or give each its own PVC with a StatefulSet's volumeClaimTemplates."),
  }),
  rolloutSharesVolume: ({ object }: { object: ObjectKey }) => ({
    text: 'That pod belongs to the previous revision, and a rolling update stops it only once the new pod is ready.',
    advice: outsidePod(
      `Give the ${title(object)} the strategy Recreate, which stops the old pod first, at the cost of a short outage.`,
    ),
  }),
});
