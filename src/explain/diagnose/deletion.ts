// Diagnoses a deletion that is blocked by a finalizer.

import { qualifiedKind } from '../../api/qualified-kind.ts';
import type { KubeObject } from '../cluster-reader.ts';
import { code, type Explanation, formatList } from '../explanation.ts';

const finalizerExplanations: Record<string, string> = {
  'kubernetes.io/pvc-protection': 'a PVC is protected while any pod refers to it',
  'kubernetes.io/pv-protection': 'a PersistentVolume is protected while a PVC is bound to it',
  foregroundDeletion: 'its dependents are deleted first',
  orphan: 'its dependents are orphaned first',
  'batch.kubernetes.io/job-tracking': 'its Job has not counted it yet',
};

/** Undefined if the object is not being deleted, or has no finalizers. */
export function explainDeletion({ apiVersion, kind, metadata }: KubeObject): Explanation | undefined {
  const finalizers = metadata.finalizers ?? [];
  if (!metadata.deletionTimestamp || finalizers.length === 0) return undefined;
  const known = finalizers.find((each) => finalizerExplanations[each]);
  if (known) {
    return {
      state: 'waiting',
      sentence: `It is Terminating: ${finalizerExplanations[known]}.`,
      facts: [`Finalizers: ${finalizers.join(', ')}`],
    };
  }

  const scope = metadata.namespace ? ` -n ${metadata.namespace}` : '';
  const names = formatList(finalizers.map(code));
  const blocking = finalizers.length === 1 ? `finalizer ${names} is` : `finalizers ${names} are`;
  return {
    state: 'stuck',
    sentence: `It is Terminating: its deletion is blocked until the ${blocking} removed.`,
    fix: {
      text: 'If the responsible controller no longer runs, remove the finalizers yourself.',
      command: `kubectl patch ${qualifiedKind({ apiVersion, kind }).toLowerCase()} ${metadata.name}${scope} --type=merge -p '{"metadata":{"finalizers":null}}'`,
    },
  };
}
