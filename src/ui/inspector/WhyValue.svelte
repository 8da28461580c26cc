<!-- Explains one value of an object: its meaning, its last change and the cause. -->
<script lang="ts">
  import { type LastChange, lastChange } from '../../explain/fields/last-change.ts';
  import { fetchAt } from '../../kubernetes/client/rest/at-revision.ts';
  import GlossaryProse from '../glossary/GlossaryProse.svelte';
  import { useFeatures } from '../state/features.ts';
  import type { KubeObject } from '../state/kube.ts';
  import { objectPath } from '../state/object-path.ts';
  import CausalChain from './CausalChain.svelte';

  interface Props {
    kind: string;
    object: KubeObject;
    /** The summary label. If omitted, the meaning is not shown. */
    figure?: string;
    /** Reads the value from any revision. Omitted for values that change without a write. */
    read?: ((object: KubeObject) => string) | undefined;
  }
  let { kind, object, figure, read }: Props = $props();
  const { clock, connection, diagnostics, layout } = useFeatures();
  let answer = $state.raw<{ meaning?: string | undefined; change?: LastChange | undefined }>({});
  const refreshIntervalMs = 5000;
  // Refreshes the durations in the text.
  const refreshCount = $derived(Math.floor(clock.time / refreshIntervalMs));

  $effect(() => {
    void refreshCount;
    let current = true;
    const meaning = figure ? diagnostics.figure({ ...object, kind }, figure) : undefined;
    void Promise.all([meaning, changeOf(object)]).then(([text, change]) => {
      if (current) answer = { meaning: text, change };
    });
    return () => {
      current = false;
    };
  });

  async function changeOf(now: KubeObject): Promise<LastChange | undefined> {
    const { cluster } = connection;
    const { namespace, name, resourceVersion } = now.metadata;
    const path = await objectPath(connection, { kind, namespace, name });
    if (!cluster || !read || !path || layout.window) return undefined;
    const time = connection.past?.time ?? cluster.clock.now();
    const valueAt = async (revision: number) => {
      const response = await fetchAt((at, init) => cluster.fetch(at, init), { revision, time })(path);
      if (!response.ok) throw new Error(await response.text());
      return read(await response.json());
    };
    return lastChange(
      { log: cluster.trace, now: time, valueAt },
      { kind, namespace, name },
      Number(resourceVersion),
      read(now),
    );
  }
</script>

<section aria-label="Why this value">
  <p><GlossaryProse text={[answer.meaning, answer.change?.sentence].filter(Boolean).join(' ')} /></p>
  {#if answer.change?.event}<CausalChain event={answer.change.event} />{/if}
</section>

<style>
  section {
    margin: 2px 0 6px;
    padding: 8px 4px 4px;
    border-left: 3px solid var(--accent);
    border-radius: 0 var(--r-m) var(--r-m) 0;
    background: var(--raised);
    color: var(--ink);
  }

  p {
    padding: 0 6px 4px;
    line-height: 1.5;
    overflow-wrap: anywhere;
  }
</style>
