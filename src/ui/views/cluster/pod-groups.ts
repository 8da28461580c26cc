// Groups pods by node, namespace and owner, and picks a level of detail for their number.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { blockOf, type PodBlock } from './model.ts';

/** 'blocks': each with its name. 'squares': one colour each, under the owner's name. 'heat': a field of points. */
export type Detail = 'blocks' | 'squares' | 'heat';

const maxBlocks = 60;
const maxSquares = 1000;

function detailFor(pods: number): Detail {
  if (pods > maxSquares) return 'heat';
  return pods > maxBlocks ? 'squares' : 'blocks';
}

interface PodGroup {
  key: string;
  namespace: string;
  owner: string;
  blocks: readonly PodBlock[];
  ready: number;
}

/** The pods of one node, or the unscheduled pods. */
export interface Place {
  blocks: readonly PodBlock[];
  groups: readonly PodGroup[];
}

const nowhere: Place = { blocks: [], groups: [] };

/** Pods by the name of their node; '' has those without. */
export class Places {
  readonly #places = new Map<string, Place>();
  readonly total: number;
  readonly detail: Detail;
  /** Whether pods span several namespaces, so that groups must show theirs. */
  readonly manyNamespaces: boolean;

  constructor(pods: Iterable<Pod>) {
    const blocks = [...pods].map(blockOf).sort(inOrder);
    this.total = blocks.length;
    this.detail = detailFor(blocks.length);
    this.manyNamespaces = blocks.some(({ pod }) => pod.metadata.namespace !== blocks[0]?.pod.metadata.namespace);
    const byNode = new Map<string, PodBlock[]>();
    for (const block of blocks) {
      const node = block.pod.spec.nodeName ?? '';
      const known = byNode.get(node);
      if (known) known.push(block);
      else byNode.set(node, [block]);
    }
    for (const [node, own] of byNode) this.#places.set(node, { blocks: own, groups: groupsOf(own) });
  }

  at(node: string): Place {
    return this.#places.get(node) ?? nowhere;
  }

  get nodes(): string[] {
    return [...this.#places.keys()].filter(Boolean);
  }
}

const sortKeys = new WeakMap<PodBlock, string>();

function sortKeyOf(block: PodBlock): string {
  let sortKey = sortKeys.get(block);
  if (sortKey === undefined) {
    sortKey = `${block.pod.metadata.namespace ?? ''} ${block.owner} ${block.key}`;
    sortKeys.set(block, sortKey);
  }
  return sortKey;
}

function inOrder(a: PodBlock, b: PodBlock): number {
  return sortKeyOf(a) < sortKeyOf(b) ? -1 : 1;
}

function groupsOf(blocks: readonly PodBlock[]): PodGroup[] {
  const groups = new Map<string, { namespace: string; owner: string; blocks: PodBlock[] }>();
  for (const block of blocks) {
    const namespace = block.pod.metadata.namespace ?? '';
    const key = `${namespace}/${block.owner}`;
    const group = groups.get(key);
    if (group) group.blocks.push(block);
    else groups.set(key, { namespace, owner: block.owner, blocks: [block] });
  }
  return [...groups].map(([key, group]) => ({
    key,
    ...group,
    ready: group.blocks.filter(({ view }) => view.tone === 'ready' || view.tone === 'ended').length,
  }));
}
