// Parses and matches pod affinity terms. Upstream: pkg/scheduler/framework AffinityTerm.

import type { Pod, PodAffinityTerm } from '../../../api/generated/types.ts';
import { labelSelectorAsSelector, nothing, type Selector, selectorMatches } from '../../../api/selection/labels.ts';
import type { Handle } from '../../framework/types.ts';

export interface Term {
  topologyKey: string;
  selector: Selector;
  namespaces: ReadonlySet<string>;
  namespaceSelector: Selector;
}

export interface WeightedTerm extends Term {
  weight: number;
}

function prepare(pod: Pod, term: PodAffinityTerm): Term {
  const named = term.namespaces ?? [];
  const own = named.length === 0 && !term.namespaceSelector ? [pod.metadata.namespace ?? ''] : named;
  return {
    topologyKey: term.topologyKey,
    selector: term.labelSelector ? labelSelectorAsSelector(term.labelSelector) : nothing,
    namespaces: new Set(own),
    namespaceSelector: term.namespaceSelector ? labelSelectorAsSelector(term.namespaceSelector) : nothing,
  };
}

interface Terms {
  affinity: Term[];
  antiAffinity: Term[];
  preferred: WeightedTerm[];
}

const none: Terms = { affinity: [], antiAffinity: [], preferred: [] };
/** Cached by affinity object, since every scheduling cycle may read the terms of existing pods. */
const known = new WeakMap<object, Terms>();

function termsOf(pod: Pod): Terms {
  const { affinity } = pod.spec;
  if (!affinity?.podAffinity && !affinity?.podAntiAffinity) return none;
  let terms = known.get(affinity);
  if (!terms) {
    const { podAffinity, podAntiAffinity } = affinity;
    const required = (list: PodAffinityTerm[] = []) => list.map((term) => prepare(pod, term));
    const weighted = (sign: number) => (term: { weight: number; podAffinityTerm: PodAffinityTerm }) => ({
      ...prepare(pod, term.podAffinityTerm),
      weight: sign * term.weight,
    });
    terms = {
      affinity: required(podAffinity?.requiredDuringSchedulingIgnoredDuringExecution),
      antiAffinity: required(podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution),
      preferred: [
        ...(podAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(weighted(1)),
        ...(podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(weighted(-1)),
      ],
    };
    known.set(affinity, terms);
  }
  return terms;
}

export const requiredAffinity = (pod: Pod): readonly Term[] => termsOf(pod).affinity;
export const requiredAntiAffinity = (pod: Pod): readonly Term[] => termsOf(pod).antiAffinity;
/** Preferred terms of both signs: anti-affinity has negative weights. */
export const preferredTerms = (pod: Pod): readonly WeightedTerm[] => termsOf(pod).preferred;

export function termMatches(term: Term, pod: Pod, handle: Handle): boolean {
  const namespace = pod.metadata.namespace ?? '';
  const inNamespace =
    term.namespaces.has(namespace) ||
    (term.namespaceSelector !== nothing &&
      selectorMatches(term.namespaceSelector, handle.namespaceLabels(namespace) ?? {}));
  return inNamespace && selectorMatches(term.selector, pod.metadata.labels);
}
