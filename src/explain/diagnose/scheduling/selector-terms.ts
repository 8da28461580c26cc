import type { NodeSelectorTerm } from '../../../kubernetes/api/generated/types.ts';

/** "disk In ssd and zone In a, or gpu Exists" */
export function describeSelectorTerms(terms: readonly NodeSelectorTerm[]): string {
  const describeTerm = ({ matchExpressions = [], matchFields = [] }: NodeSelectorTerm) =>
    [...matchExpressions, ...matchFields]
      .map(({ key, operator, values = [] }) => `${key} ${operator} ${values.join(', ')}`.trim())
      .join(' and ');
  return terms.map(describeTerm).join(', or ');
}
