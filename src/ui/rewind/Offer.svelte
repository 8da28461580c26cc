<!-- After the reader's first deed: it went by in a blink, and can be seen again, slowly. It stands in the bar, in the place of `children`: what is below may be in use. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { viewPod } from '../state/kube.ts';
  import { useWorkspace } from '../state/workspace.svelte.ts';
  import type { Replay } from './replay.svelte.ts';
  import { rewindOf } from './rewind.svelte.ts';

  let { replay, children }: { replay: Replay; children: Snippet } = $props();
  const page = useWorkspace();
  const rewind = rewindOf(page);

  const first = $derived(rewind.marks.find(({ kind, text, time }) => kind === 'you' && text.startsWith('You created ') && time >= rewind.told));
  // once there is something to tell: its pods run
  const running = $derived(page.pods.allNow.some((pod) => !pod.metadata.namespace?.startsWith('kube-') && viewPod(pod).tone === 'ready'));
</script>

{#if first && page.timeNow - first.time < 5 * 60_000 && running && !replay.offered && !page.past}
  <section aria-label="Offer">
    <p>That was quick.</p>
    <button type="button" class="btn primary" onclick={() => replay.start(first.time - 1)}>See that again, slowly</button>
    <button type="button" class="btn quiet" onclick={() => replay.decline()}>No, thanks</button>
  </section>
{:else}
  {@render children()}
{/if}

<style>
  section {
    display: flex;
    align-items: center;
    gap: 8px;
    white-space: nowrap;
  }

  @media (max-width: 1300px) {
    p {
      display: none;
    }
  }

  @media (max-width: 820px) {
    section {
      flex-basis: 100%;
    }
  }
</style>
