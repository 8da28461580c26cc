<!-- Replays the user's first Apply on the object graph: on request, or automatically if they have been idle since. -->
<script lang="ts">
  import { isSystemNamespace } from '../../addons/system-namespaces.ts';
  import { useFeatures } from '../state/features.ts';
  import { viewPod } from '../state/kube.ts';
  import { later } from '../state/page-time.ts';
  import type { Replay } from './replay.svelte.ts';
  import { rewindOf } from './rewind.svelte.ts';

  let { replay }: { replay: Replay } = $props();
  const features = useFeatures();
  const { clock, connection, editorState, layout, lists, stepping } = features;
  const rewind = rewindOf(features);

  const maxAgeMs = 5 * 60_000;
  const first = $derived(rewind.marks.find(({ wrote, time }) => wrote?.verb === 'create' && time >= rewind.traceStart));
  // Wait until its pods are running.
  const tones = $derived(
    lists.pods.allNow.filter((pod) => !isSystemNamespace(pod.metadata.namespace)).map((pod) => viewPod(pod).tone),
  );
  const due = $derived(
    first !== undefined &&
      clock.timeNow - first.time < maxAgeMs &&
      tones.includes('ready') &&
      !replay.known &&
      !connection.past,
  );
  const settled = $derived(due && tones.every((tone) => tone === 'ready'));
  /** Cluster ms of the last Apply, unless it wrote nothing or the user has done something else since. */
  let appliedAt: number | undefined;
  /** How long the user sees the result before the replay starts, in real ms. */
  const startDelayMs = 2500;

  $effect(() => {
    if (editorState.working === 'apply') appliedAt = connection.cluster?.clock.now();
    else if (editorState.currentOutcome?.done.length === 0) appliedAt = undefined;
  });

  $effect(() => {
    if (!settled) return;
    return later(startDelayMs, () => {
      const isIdleSinceApply = first && appliedAt !== undefined && appliedAt <= first.time;
      const isFree =
        !layout.lessonOpen && !stepping.conductor.paused && !matchMedia('(prefers-reduced-motion: reduce)').matches;
      const isSeen = !layout.narrow || layout.pane === 'picture';
      if (isIdleSinceApply && layout.maximised !== 'editor' && isFree && isSeen) replay.introduce(first.time - 1, true);
    });
  });

  /** Starts that replay if it is still due, or else an ordinary one. */
  export function start(): void {
    if (first && due && !layout.lessonOpen && layout.view === 'cluster') replay.introduce(first.time - 1);
    else replay.start();
  }

  function onUserInput(event: KeyboardEvent | PointerEvent) {
    // An impatient user repeats Apply while it runs.
    const mayApply =
      event instanceof KeyboardEvent
        ? (event.ctrlKey || event.metaKey) && ['Enter', 'Control', 'Meta'].includes(event.key)
        : event.target instanceof Element && event.target.closest('button.apply');
    if (!mayApply || editorState.working !== 'apply') appliedAt = undefined;
  }
</script>

<svelte:window onpointerdowncapture={onUserInput} onkeydowncapture={onUserInput} />
