// Annotates each node with how long its kubelet may cache ConfigMaps and Secrets. The TTL grows with cluster size.
// Upstream: pkg/controller/ttl.
// Invariant: the size ranges overlap (hysteresis), so a cluster at a boundary does not update every node whenever one
// joins or leaves. A node gets a new TTL on its next update.

import type { Node } from '../../api/generated/types.ts';
import {
  ignoreNotFound,
  nodes,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

const name = 'ttl-controller';
const annotation = 'node.alpha.kubernetes.io/ttl';

/** Node count ranges and their TTLs. */
const steps: readonly { min: number; max: number; seconds: number }[] = [
  { min: 0, max: 100, seconds: 0 },
  { min: 90, max: 500, seconds: 15 },
  { min: 450, max: 1000, seconds: 30 },
  { min: 900, max: 2000, seconds: 60 },
  { min: 1800, max: Number.POSITIVE_INFINITY, seconds: 300 },
];

export const initTtlController: InitController = ({ env, client, informers, config, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const informer = informers.of(nodes);
  let count = 0;
  let step = 0;

  const wanted = () => String(steps[step]?.seconds);
  const onNode = (node: Node) => {
    if (node.metadata.annotations?.[annotation] !== wanted()) queue.addObject(node);
  };
  informer.addHandler({
    onAdd(node) {
      count++;
      if (count > (steps[step]?.max ?? 0)) step++;
      onNode(node);
    },
    onUpdate: (_, node) => onNode(node),
    onDelete() {
      count--;
      if (count < (steps[step]?.min ?? 0)) step--;
    },
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const node = informer.lister.getByKey(key);
    const seconds = wanted();
    if (!node || node.metadata.annotations?.[annotation] === seconds) return {};
    await context.plan({
      subject: referenceTo(node),
      intent: { type: 'setCacheTTL', seconds: Number(seconds) },
    });
    const patch = { metadata: { annotations: { [annotation]: seconds } } };
    await client
      .patch(nodes, node.metadata, 'application/merge-patch+json', patch, { trace: context.trace })
      .catch(ignoreNotFound);
    return {};
  }

  return controller(name, { queue, reconcile, workers: config.workers });
};
