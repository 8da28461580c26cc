<!-- Offers to bring back the attempts that a reset has replaced. -->
<script lang="ts">
  import { earlierAttempts } from '../../../lessons/sandboxes/reset.ts';
  import { formatAgo } from '../../sandboxes/format.ts';
  import { sandboxes } from '../../sandboxes/sandboxes.svelte.ts';
  import { pageNow } from '../../state/page-time.ts';
  import type { LessonView } from '../session/catalog.ts';
  import type { LessonSession } from '../session/session.svelte.ts';

  let { session, view }: { session: LessonSession; view: LessonView } = $props();
  const tasks = $derived(view.steps.flatMap((step) => step.tasks).length);
  const attempts = $derived.by(() => {
    // the list changes when a sandbox is deleted
    void sandboxes.all;
    return session.lesson ? earlierAttempts(session.lesson) : [];
  });
  let showsAll = $state(false);
</script>

{#if attempts.length > 0}
  <ul aria-label="Earlier attempts">
    {#each showsAll ? attempts : attempts.slice(0, 1) as { sandbox, progress }, index (sandbox.id)}
      {@const passed = tasks > 0 ? `${progress.passed.length} of ${tasks} tasks, ` : ''}
      <li>
        {index === 0 ? 'Last' : 'Earlier'} attempt: {passed}opened {formatAgo(pageNow() - sandbox.opened)}.
        <button
          type="button"
          class="text-link"
          title="Continue with its cluster, files and progress. The current attempt is kept."
          disabled={session.isSwitching}
          onclick={() => session.bringBack(sandbox.id)}
        >
          Bring it back
        </button>
        {#if index === 0 && attempts.length > 1}
          ·
          <button type="button" class="text-link" aria-expanded={showsAll} onclick={() => (showsAll = !showsAll)}>
            Older attempts
          </button>
        {/if}
      </li>
    {/each}
  </ul>
{/if}

<style>
  ul {
    display: grid;
    gap: 4px;
    margin: 0 0 10px;
    padding: 8px 10px;
    border-radius: 6px;
    background: var(--accent-soft);
    list-style: none;
  }

  button {
    font: inherit;
  }
</style>
