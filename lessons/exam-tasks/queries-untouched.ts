// Assertions that objects are as the set-up left them, for objects whose UIDs it does not record.

import type { ObjectMeta, Pod } from '../../src/api/generated/types.ts';
import { formatLabels } from '../../src/api/selection/labels.ts';
import { must } from './queries-common.ts';

/** Asserts that an object is the one that `start/` applied, as the field manager `lesson`, with the same generation. */
export function fromSetUp(kind: string, { metadata }: { metadata: ObjectMeta }): void {
  const { name, managedFields, generation = 1 } = metadata;
  must(
    managedFields?.some(({ manager }) => manager === 'lesson'),
    `The ${kind} ${name} was deleted and created again.`,
  );
  must(generation === 1, `The ${kind} ${name} was modified.`);
}

/** Ignores the labels that Kubernetes adds. */
export function keepsLabels({ metadata }: Pod, labels: Record<string, string>): void {
  const own = Object.entries(metadata.labels ?? {}).filter(
    ([key]) => !/^pod-template-hash$|kubernetes\.io\//.test(key),
  );
  const found = formatLabels(Object.fromEntries(own));
  must(found === formatLabels(labels), `The labels of the Pod ${metadata.name} were changed to ${found}.`);
}
