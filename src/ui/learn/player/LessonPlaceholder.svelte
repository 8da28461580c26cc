<!-- The lesson column while no lesson runs: an offer, an earlier attempt, an error, or the wait for the lesson. -->
<script lang="ts">
  import { currentSandbox } from '../../../cluster/storage/index.ts';
  import SandboxError from '../../sandboxes/SandboxError.svelte';
  import type { LessonSession } from '../session/session.svelte.ts';
  import ClusterOffer from './ClusterOffer.svelte';
  import FormerWork from './FormerWork.svelte';
  import ResumeOffer from './ResumeOffer.svelte';

  let { session }: { session: LessonSession } = $props();
</script>

{#if session.resumption}
  <ResumeOffer {session} resumption={session.resumption} />
{:else if session.showsEarlierAttempt}
  <div class="placeholder">
    {#if session.sandbox.error}<SandboxError error={session.sandbox.error} />{/if}
    <p>
      This cluster is an earlier attempt at <strong {...session.plan?.language}>{session.plan?.title}</strong>. You can
      look around in it.
    </p>
    <button type="button" class="btn primary" onclick={() => session.sandbox.bringBack(currentSandbox.id)}>
      Bring it back
    </button>
    <button type="button" class="btn" onclick={() => session.open(session.id)}>Go to the current attempt</button>
  </div>
{:else if session.plan && !session.waiting && !session.problem}
  <ClusterOffer {session} plan={session.plan} />
{:else}
  <div class="placeholder">
    {#if session.problem}
      <p class="problem" role="alert">The lesson could not be opened. {session.problem}</p>
      <FormerWork {session} />
      <button type="button" class="btn" onclick={() => session.showOverview()}>All lessons</button>
    {:else}
      <p role="status">Opening the lesson…</p>
    {/if}
  </div>
{/if}

<style>
  .placeholder {
    display: flex;
    flex-direction: column;
    height: 100%;
    min-height: 0;
    background: var(--surface);
    align-items: flex-start;
    gap: 10px;
    color: var(--ink-2);
    overflow: auto;
  }

  .placeholder > p {
    margin: 20px 16px 0;
  }

  .placeholder > .btn {
    margin: 0 16px;
  }

  .problem {
    color: var(--failed);
  }
</style>
