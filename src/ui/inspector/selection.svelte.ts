// The object or process that the inspector shows and the views highlight.

import type { ObjectKey } from '../state/kube.ts';

/** With `fieldPath`, the inspector shows that field in the object's YAML. */
type Selected = { type: 'process'; name: string } | ({ type: 'object'; fieldPath?: string; tab?: 'why' } & ObjectKey);

export class Selection {
  current = $state.raw<Selected | undefined>();
  /** The pods that a selector in the editor matches, as "namespace/name". */
  highlightedPods = $state.raw<ReadonlySet<string> | undefined>();

  select(selection: Selected | undefined): void {
    this.current = selection;
    this.highlightedPods = undefined;
  }

  selectObject(kind: string, namespace: string | undefined, name: string): void {
    this.select({ type: 'object', kind, namespace, name });
  }

  isSelected(kind: string, namespace: string | undefined, name: string): boolean {
    const at = this.current;
    return at?.type === 'object' && at.kind === kind && at.name === name && (at.namespace ?? '') === (namespace ?? '');
  }
}
