// Counts affinity and anti-affinity matches between existing pods and an incoming pod, by topology domain.

import type { Pod } from '../../../api/generated/types.ts';
import type { NodeInfo } from '../../cache/node-info.ts';
import type { Tally } from '../../framework/tallies.ts';
import type { Handle } from '../../framework/types.ts';
import { PairCounts } from './pair-counts.ts';
import { preferredTerms, requiredAffinity, requiredAntiAffinity, type Term, termMatches } from './terms.ts';

function add(counts: PairCounts, { node }: NodeInfo, term: Term, amount: number): void {
  const value = node?.metadata.labels?.[term.topologyKey];
  if (value !== undefined) counts.add(term.topologyKey, value, amount);
}

/** Counts for Filter. */
export class Required implements Tally {
  readonly affinity: readonly Term[];
  readonly antiAffinity: readonly Term[];
  /** Existing pods that match all affinity terms, match an anti-affinity term, or repel the incoming pod. */
  affinityCounts = new PairCounts();
  antiAffinityCounts = new PairCounts();
  existingCounts = new PairCounts();
  readonly #incoming: Pod;
  readonly #handle: Handle;

  constructor(incoming: Pod, handle: Handle) {
    this.#incoming = incoming;
    this.#handle = handle;
    this.affinity = requiredAffinity(incoming);
    this.antiAffinity = requiredAntiAffinity(incoming);
  }

  /** Whether the incoming pod has terms of this kind. */
  get wants(): boolean {
    return this.affinity.length > 0 || this.antiAffinity.length > 0;
  }

  clone(): Required {
    const copy = new Required(this.#incoming, this.#handle);
    copy.affinityCounts = this.affinityCounts.clone();
    copy.antiAffinityCounts = this.antiAffinityCounts.clone();
    copy.existingCounts = this.existingCounts.clone();
    return copy;
  }

  change(other: Pod, info: NodeInfo, by: number): void {
    const matches = (term: Term) => termMatches(term, other, this.#handle);
    // all of the incoming pod's affinity terms must match the same pod
    if (this.affinity.length > 0 && this.affinity.every(matches))
      for (const term of this.affinity) add(this.affinityCounts, info, term, by);
    for (const term of this.antiAffinity) if (matches(term)) add(this.antiAffinityCounts, info, term, by);
    for (const term of requiredAntiAffinity(other))
      if (termMatches(term, this.#incoming, this.#handle)) add(this.existingCounts, info, term, by);
  }
}

/** Weights for Score, from the terms of both the incoming pod and existing pods. */
export class Preferred implements Tally {
  readonly counts = new PairCounts();
  readonly #incoming: Pod;
  readonly #handle: Handle;
  readonly #preferred;
  readonly #hardWeight: number;

  /** `hardWeight` is the weight of an existing pod's required affinity to the incoming pod. */
  constructor(incoming: Pod, handle: Handle, hardWeight: number) {
    this.#incoming = incoming;
    this.#handle = handle;
    this.#preferred = preferredTerms(incoming);
    this.#hardWeight = hardWeight;
  }

  /** Whether the incoming pod has terms of this kind. */
  get wants(): boolean {
    return this.#preferred.length > 0;
  }

  change(other: Pod, info: NodeInfo, by: number): void {
    for (const term of this.#preferred)
      if (termMatches(term, other, this.#handle)) add(this.counts, info, term, by * term.weight);
    if (!other.spec.affinity) return;
    for (const term of preferredTerms(other))
      if (termMatches(term, this.#incoming, this.#handle)) add(this.counts, info, term, by * term.weight);
    for (const term of requiredAffinity(other))
      if (termMatches(term, this.#incoming, this.#handle)) add(this.counts, info, term, by * this.#hardWeight);
  }
}
