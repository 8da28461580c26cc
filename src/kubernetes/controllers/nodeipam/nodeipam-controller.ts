// Allocates each node a pod CIDR from the cluster CIDR. Upstream: pkg/controller/nodeipam RangeAllocator.
// Invariants: pod CIDRs are unique and stay allocated until the node is deleted. The first subnet is skipped, because
// kind gives it to the control plane. A node whose name ends in a number gets that subnet if it is free, so node-2's
// pods are in 10.244.2.0/24.

import type { Node } from '../../api/generated/types.ts';
import { nodes, type ReconcileContext, type ReconcileResult, referenceTo, WorkQueue } from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

export const initNodeIpamController: InitController = (controllerContext) => {
  const { env, client, informers, config } = controllerContext;
  const queue = new WorkQueue({ clock: env.clock });
  const recorder = controllerContext.recorder('cidrAllocator');
  const nodeInformer = informers.of(nodes);
  const blocks = new CidrBlocks(config.clusterCidr, config.nodeCidrMaskSize);
  /** Observed and newly allocated pod CIDRs, by node name. */
  const allocated = new Map<string, string>();
  const taken = new Set<string>();

  function allocate(node: string, podCIDR: string): void {
    taken.delete(allocated.get(node) ?? '');
    allocated.set(node, podCIDR);
    taken.add(podCIDR);
  }
  function observe(node: Node): void {
    if (node.spec?.podCIDR) allocate(node.metadata.name, node.spec.podCIDR);
    else queue.addObject(node);
  }
  nodeInformer.addHandler({
    onAddOrUpdate: observe,
    onDelete: ({ metadata: { name } }) => {
      taken.delete(allocated.get(name) ?? '');
      allocated.delete(name);
    },
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const node = nodeInformer.lister.getByKey(key);
    if (!node || node.spec?.podCIDR || !config.allocateNodeCidrs) return {};
    const podCIDR = allocated.get(key) ?? blocks.choose(node, taken);
    if (podCIDR === undefined) {
      const message = `Node ${key} status is now: CIDRNotAvailable`;
      recorder.event(node, 'Normal', 'CIDRNotAvailable', message, { trace: context.trace });
      throw new Error('CIDR allocation failed; there are no remaining CIDRs left to allocate in the accepted range');
    }
    allocate(key, podCIDR);
    await context.plan({
      subject: referenceTo(node),
      saw: { podCIDR: '' },
      intent: { type: 'assignPodCIDR', cidr: podCIDR },
    });
    const { uid } = node.metadata;
    const patch = { metadata: { uid }, spec: { podCIDR, podCIDRs: [podCIDR] } };
    await client.patch(nodes, { name: key }, 'application/merge-patch+json', patch, { trace: context.trace });
    return {};
  }

  return controllerContext.controller('node-ipam-controller', {
    queue,
    reconcile,
    // A single worker, so that no subnet is allocated twice.
    workers: 1,
  });
};

const ipv4Cidr = /^(?<address>\d+\.\d+\.\d+\.\d+)\/(?<prefix>\d+)$/;
const trailingNumber = /[0-9]{1,5}$/;

/** The subnets of an IPv4 CIDR. */
export class CidrBlocks {
  readonly #base: number;
  readonly #mask: number;
  readonly count: number;

  /** Throws RangeError if `cidr` is not an IPv4 CIDR or is smaller than one subnet. */
  constructor(cidr: string, mask: number) {
    const { address, prefix } = ipv4Cidr.exec(cidr)?.groups ?? {};
    const prefixLength = Number(prefix);
    if (!address || prefixLength > mask || mask > 32) throw new RangeError(`no /${mask} subnets in ${cidr}`);
    this.#base = address.split('.').reduce((value, octet) => value * 256 + Number(octet), 0);
    this.#mask = mask;
    this.count = 2 ** (mask - prefixLength);
  }

  /** "10.244.3.0/24" for 3. */
  at(index: number): string {
    const address = this.#base + index * 2 ** (32 - this.#mask);
    const bytes = [24, 16, 8, 0].map((shift) => Math.floor(address / 2 ** shift) % 256);
    return `${bytes.join('.')}/${this.#mask}`;
  }

  choose(node: Node, taken: ReadonlySet<string>): string | undefined {
    const preferred = Number(trailingNumber.exec(node.metadata.name)?.[0] ?? 0);
    if (preferred > 0 && preferred < this.count && !taken.has(this.at(preferred))) return this.at(preferred);
    for (let index = 1; index < this.count; index++) {
      if (!taken.has(this.at(index))) return this.at(index);
    }
    return undefined;
  }
}
