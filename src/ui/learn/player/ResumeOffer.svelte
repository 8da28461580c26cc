<!-- Asks where to continue a half-finished lesson whose results are not in this sandbox. -->
<script lang="ts">
  import type { Resumption } from '../../../lessons/sandboxes/placement.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import FormerWork from './FormerWork.svelte';

  let { session, resumption }: { session: LessonSession; resumption: Resumption } = $props();
  const { title, passed, tasks, sandbox } = $derived(resumption);
</script>

<section class="sized scroll" aria-label="Where to continue">
  <h2>{title}</h2>
  <p>
    You have passed {passed} of {tasks} tasks.
    {#if sandbox}Your objects and files for this lesson are in the sandbox <strong translate="no">
        <bdi>{sandbox.title}</bdi>
      </strong>.
    {:else if !session.formerWork}You passed some of them in another cluster.{/if}
  </p>
  <FormerWork {session} />
  <p>
    If you continue here, Drydock replays the lesson's solution, if it has one, for the tasks that you passed elsewhere.
    Your progress is kept.
  </p>
  <div class="wrap-row">
    {#if sandbox}
      <button type="button" class="btn primary" onclick={() => session.resume(sandbox.id)}>
        Return to that sandbox
      </button>
    {/if}
    <button type="button" class={['btn', { primary: !sandbox }]} onclick={() => session.resume()}>Continue here</button>
    <button type="button" class="btn" onclick={() => session.close()}>Cancel</button>
  </div>
</section>

<style>
  section {
    display: grid;
    align-content: start;
    gap: 10px;
    height: 100%;
    padding: 14px max(18px, 50% - 340px);
    background: var(--surface);
    overflow-wrap: anywhere;
  }

  h2 {
    padding-right: 16px;
    font-size: 17px;
    font-weight: 650;
    line-height: 1.3;
  }

  p {
    color: var(--ink-2);
  }

  div {
    gap: 8px;
  }

  @media (max-width: 820px) {
    .btn {
      min-height: var(--target);
    }
  }
</style>
