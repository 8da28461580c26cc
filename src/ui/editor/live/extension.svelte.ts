// Shows how each visible document compares with the cluster, with Apply, Diff and Why?.

import { mount, unmount, untrack } from 'svelte';
import { objectKey } from '../../../tools/manifests/object.ts';
import { parseManifests } from '../../../tools/manifests/parse.ts';
import { kustomizeRole } from '../../../tools/manifests/validation/kustomize-patches.ts';
import { debounced } from '../../state/page-time.ts';
import { backgroundFetch } from '../extensions/background-fetch.ts';
import type { Extension, Lens } from '../extensions/extension.ts';
import * as monaco from '../monaco/monaco-api.ts';
import { othersInSync } from './compare.ts';
import DiffDialog from './DiffDialog.svelte';
import { type Document, documentAt, documentsOf, hasSeveralObjects } from './documents.ts';
import { impactOf } from './impact.ts';
import { liveStatus } from './status.ts';
import { highlightSteps } from './step-highlight.svelte.ts';
import { Tracker, trackManifests } from './tracker.svelte.ts';

const viewportDelayMs = 80;
/** Documents this close to the viewport count as visible. */
const marginLines = 10;

const { KeyMod, KeyCode } = monaco;
const tones = { 'not applied': 'neutral', 'not compared': 'neutral', 'in sync': 'ready', differs: 'waiting' } as const;

export const liveExtension: Extension = (host) => {
  const { editor, features } = host;
  const { connection, editorState, files, lists, selection } = features;
  let viewport = $state.raw(editor.getVisibleRanges());
  const updateViewport = debounced(viewportDelayMs, () => {
    viewport = editor.getVisibleRanges();
  });
  /** The file of `kubectl edit` is saved instead, and applying a patch would delete the fields that it omits. */
  const isApplicable = (name: string) =>
    !untrack(() => files.get(name)?.passing) && kustomizeRole(name, host.project) !== 'patch';
  const file = $derived(host.open && isApplicable(host.open.name) ? host.open : undefined);
  const documents = $derived(file ? documentsOf(file) : []);
  const visible = $derived(
    documents.filter(({ lensLine, endLine }) =>
      viewport.some(
        (range) => endLine >= range.startLineNumber - marginLines && lensLine <= range.endLineNumber + marginLines,
      ),
    ),
  );
  const trackers = trackManifests(features, () => visible.map(({ object }) => object));
  const canApply = $derived(lists.serving && !connection.readOnly);
  const workloads = $derived(
    [
      lists.deployments,
      lists.replicaSets,
      ...['StatefulSet', 'DaemonSet', 'Job'].map((kind) => lists.secondary[kind]!),
    ].flatMap((list) => [...list.now.values()]),
  );

  const isPartial = $derived(file !== undefined && hasSeveralObjects(file));
  const isTransformed = $derived(file !== undefined && kustomizeRole(file.name, host.project) === 'transformed');
  let closeDiff: (() => void) | undefined;

  /** Parses again, because `host.open` lags behind the last keystroke. */
  const parseNow = (name: string) => parseManifests(name, editor.getValue({ lineEnding: '\n', preserveBOM: false }));

  async function apply({ object }: Document) {
    if (!file || !canApply || editorState.working) return;
    const current = parseNow(file.name);
    const isWholeFile = current.manifests[0]?.object === object && !hasSeveralObjects(current);
    const saved = files.get(file.name);
    await editorState.apply(file.name, isWholeFile ? undefined : JSON.stringify(object));
    if (!saved || !editorState.outcomes[saved.name]?.ok || !files.changedSinceApplied(saved.name)) return;
    if (await othersInSync(backgroundFetch(features), current, object, editorState.namespace)) files.markApplied(saved);
  }

  function diff(target: Document) {
    closeDiff?.();
    const { object } = target;
    const tracker = new Tracker(features, object);
    const dialog = mount(DiffDialog, {
      target: document.body,
      props: {
        title: `Diff of ${object.kind} ${object.metadata.name}`,
        tracker,
        onapply: canApply ? () => apply(target) : undefined,
        onclose: () => closeDiff?.(),
      },
    });
    closeDiff = () => {
      closeDiff = undefined;
      tracker.stop();
      void unmount(dialog);
    };
  }

  const liveOf = ({ number }: Document) =>
    trackers.get(documents.find((each) => each.number === number)?.object ?? {})?.live;

  function why(target: Document) {
    const live = liveOf(target);
    if (live) selection.select({ type: 'object', ...objectKey(live), tab: 'why' });
  }

  const actions = [
    {
      title: 'Apply',
      label: 'Apply only this document',
      shortcut: 'Ctrl-Shift-Enter',
      key: KeyMod.CtrlCmd | KeyMod.Shift | KeyCode.Enter,
      run: apply,
    },
    {
      title: 'Diff',
      label: 'Diff this document against the cluster',
      shortcut: 'Alt-Shift-D',
      key: KeyMod.Alt | KeyMod.Shift | KeyCode.KeyD,
      run: diff,
    },
    {
      title: 'Why?',
      label: 'Explain why the object is in this state',
      shortcut: 'Alt-Shift-W',
      key: KeyMod.Alt | KeyMod.Shift | KeyCode.KeyW,
      run: why,
    },
  ];

  function runAt(line: number, action: (target: Document) => void) {
    const target = file && documentAt(parseNow(file.name), line);
    if (target) action(target);
  }

  /** Lessons say "Press Apply", so only a button that applies the whole file has that title. */
  const titleOf = ({ title }: { title: string }) => (title === 'Apply' && isPartial ? 'Apply only this' : title);

  function lensesOf(target: Document): Lens[] {
    const { comparison, live } = trackers.get(target.object) ?? {};
    if (!comparison) return [];
    const line = target.lensLine;
    if (isTransformed && comparison.state === 'not applied') {
      const tooltip = 'It may be in the cluster under another name or namespace. Compare it with kubectl diff -k.';
      return [{ line, title: 'changed by a kustomization', tooltip, tone: 'neutral' }];
    }
    const { effect, text } = impactOf(comparison);
    const isRejectedUpdate = effect === 'rejected' && live;
    const state = isRejectedUpdate ? 'differs, rejected' : comparison.state;
    const status = live && liveStatus(live, workloads, [...lists.pods.now.values()]);
    const title = [state, status?.text].filter(Boolean).join(' · ');
    return [
      {
        line,
        title,
        tooltip: `${title}\n${text}`,
        tone: isRejectedUpdate ? 'failed' : (status?.tone ?? tones[comparison.state]),
      },
      // The row is narrow, so actions that would do nothing give way to the status.
      ...actions
        .filter(({ run }) => !(run === apply && state === 'in sync') && !(run === why && !live))
        .map((action) => ({
          line,
          title: titleOf(action),
          label: `Document ${target.number}: ${titleOf(action)}`,
          tooltip: `${action.label} (${action.shortcut})`,
          disabled: action.run === apply && !canApply,
          run: (current: number) => runAt(current, action.run),
        })),
    ];
  }

  $effect(() => {
    if (host.open) host.setLenses('live', host.open, visible.flatMap(lensesOf));
  });
  highlightSteps(host);

  return [
    { dispose: () => closeDiff?.() },
    editor.onDidScrollChange(updateViewport),
    editor.onDidChangeModel(updateViewport),
    editor.onDidChangeModelContent(updateViewport),
    ...actions.map(({ title, label, key, run }, index) =>
      editor.addAction({
        id: `drydock.document.${title}`,
        label,
        keybindings: [key],
        precondition: 'editorLangId == yaml',
        contextMenuGroupId: '0_cluster',
        contextMenuOrder: index,
        run: () => runAt(editor.getPosition()?.lineNumber ?? 1, run),
      }),
    ),
  ];
};
