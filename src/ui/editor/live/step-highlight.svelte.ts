// Highlights the field that the current step acts on, and names the actor beside it.

import { untrack } from 'svelte';
import { describeIntents } from '../../../base/trace/intent-text.ts';
import type { KubeObject, ObjectKey } from '../../state/kube.ts';
import { objectPath } from '../../state/object-path.ts';
import { describeWrites } from '../../views/objects/activity.ts';
import { followActivity } from '../../views/objects/step.svelte.ts';
import { backgroundFetch } from '../extensions/background-fetch.ts';
import type { ExtensionHost } from '../extensions/extension.ts';
import { activeField } from './active-field.ts';

export function highlightSteps(host: ExtensionHost): void {
  const { editor, features } = host;
  const activity = followActivity(features);
  const highlight = editor.createDecorationsCollection();
  let found = $state.raw<Awaited<ReturnType<typeof activeField>>>();

  async function read(key: ObjectKey): Promise<KubeObject | undefined> {
    if (!key.kind.includes('.')) return features.lists.ofKind(key.kind)?.get(key.namespace, key.name);
    const path = await objectPath(features.connection, key);
    const response = path ? await backgroundFetch(features)(path) : undefined;
    return response?.ok ? response.json() : undefined;
  }

  $effect(() => {
    const step = activity();
    const file = host.open;
    const { namespace } = features.editorState;
    if (!step || !file) {
      found = undefined;
      return;
    }
    // A step can reach the page before the object that it concerns.
    void [features.lists.pods.items, features.lists.replicaSets.items, features.lists.endpointSlices.items];
    let current = true;
    // An object that cannot be read highlights nothing.
    void activeField(step, file.manifests, namespace, (key) => read(key).catch(() => undefined)).then((field) => {
      if (current) found = field;
    });
    return () => {
      current = false;
    };
  });

  /** 0 if nothing is highlighted. */
  const line = $derived(
    found && host.open?.manifests.includes(found.manifest) ? found.manifest.locate(found.path, 'key').line : 0,
  );

  $effect(() => {
    if (!line) return;
    const range = { startLineNumber: line, startColumn: 1, endLineNumber: line, endColumn: 1 };
    highlight.set([
      { range, options: { isWholeLine: true, className: 'pointed', linesDecorationsClassName: 'pointer' } },
    ]);
    if (!editor.hasTextFocus()) untrack(() => editor.revealLineInCenterIfOutsideViewport(line));
    return () => highlight.clear();
  });

  $effect(() => {
    const step = activity();
    const action = step?.writes.length ? describeWrites(step.writes) : step && describeIntents(step.decision);
    const title = [step?.actor, action].filter(Boolean).join(': ');
    if (host.open) host.setLenses('step', host.open, step && line ? [{ line, title: `← ${title}` }] : []);
  });
}
