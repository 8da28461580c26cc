// Tells each node for how long its kubelet may go by the ConfigMaps and Secrets that it read before: the longer, the more nodes there are. Upstream: pkg/controller/ttl.
//
// Invariant: the sizes at which the time grows and shrinks again overlap, so that a cluster at a boundary does not write to all its nodes with every one that comes or
// goes; nodes learn of a new time when they next change.

import type { Node } from '../../api/generated/types.ts';
import {
  causeOf,
  isNotFound,
  keyOf,
  newController,
  nodes,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

const name = 'ttl-controller';
const annotation = 'node.alpha.kubernetes.io/ttl';

/** From how many nodes to how many, and the time in seconds. */
const steps: readonly [min: number, max: number, seconds: number][] = [
  [0, 100, 0],
  [90, 500, 15],
  [450, 1000, 30],
  [900, 2000, 60],
  [1800, Number.POSITIVE_INFINITY, 300],
];

export const initTtlController: InitController = ({ env, client, informers, config, onError }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const informer = informers.of(nodes);
  let count = 0;
  let step = 0;

  const wanted = () => String(steps[step]?.[2]);
  const look = (node: Node) => {
    if (node.metadata.annotations?.[annotation] !== wanted()) queue.add(keyOf(node), causeOf(node));
  };
  informer.addHandler({
    onAdd(node) {
      count++;
      if (count > (steps[step]?.[1] ?? 0)) step++;
      look(node);
    },
    onUpdate: (_, node) => look(node),
    onDelete() {
      count--;
      if (count < (steps[step]?.[0] ?? 0)) step--;
    },
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const node = informer.lister.getByKey(key);
    const seconds = wanted();
    if (!node || node.metadata.annotations?.[annotation] === seconds) return {};
    await context.plan({
      subject: referenceTo(node),
      will: `tell Node ${key} how long it may use its copies of ConfigMaps and Secrets unchecked: ${seconds} s`,
    });
    const patch = { metadata: { annotations: { [annotation]: seconds } } };
    try {
      await client.patch(nodes, node.metadata, 'application/merge-patch+json', patch, { trace: context.trace });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    return {};
  }

  return newController({ env, name, queue, reconcile, workers: config.workers, onError: onError(name) });
};
