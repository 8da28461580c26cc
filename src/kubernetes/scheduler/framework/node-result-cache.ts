// Caches per-node results for pods with the same signature. Upstream: SignPlugin and opportunistic batching.
//
// Invariant: a result is reused only while the node, its pods and its nominated pods are unchanged.

import type { Pod } from '../../api/generated/types.ts';
import type { NodeInfo } from '../cache/node-info.ts';
import type { Handle } from './types.ts';

/** Signatures in the LRU cache. */
const maxSignatures = 10;

class NodeResults<T> {
  readonly nodes: readonly NodeInfo[];
  readonly #handle: Handle;
  readonly #generations: number[];
  readonly #nominated: (readonly Pod[])[];
  readonly #results: (T | undefined)[];

  constructor(handle: Handle) {
    this.#handle = handle;
    this.nodes = handle.nodes();
    this.#generations = this.nodes.map(() => -1);
    this.#nominated = this.nodes.map(() => []);
    this.#results = this.nodes.map(() => undefined);
  }

  /** Returns the result for node `i`, calling `compute` on a cache miss. */
  at(i: number, pod: Pod, compute: (node: NodeInfo) => T): T {
    const node = this.nodes[i] as NodeInfo;
    const nominated = this.#handle.nominatedPods(node.name);
    // A pod ignores its own nomination, so this result cannot be shared.
    for (const { metadata } of nominated) if (metadata.uid === pod.metadata.uid) return compute(node);
    if (this.#generations[i] !== node.generation || this.#nominated[i] !== nominated) {
      this.#results[i] = compute(node);
      this.#generations[i] = node.generation;
      this.#nominated[i] = nominated;
    }
    return this.#results[i] as T;
  }
}

export class NodeResultCache<T> {
  readonly #handle: Handle;
  readonly #bySignature = new Map<string, NodeResults<T>>();

  constructor(handle: Handle) {
    this.#handle = handle;
  }

  of(signature: string): NodeResults<T> {
    let results = this.#bySignature.get(signature);
    this.#bySignature.delete(signature);
    if (results?.nodes !== this.#handle.nodes()) results = new NodeResults(this.#handle);
    this.#bySignature.set(signature, results);
    if (this.#bySignature.size > maxSignatures)
      this.#bySignature.delete(this.#bySignature.keys().next().value as string);
    return results;
  }
}
