<!-- The errors and notices above a step's text. -->
<script lang="ts">
  import SandboxError from '../../sandboxes/SandboxError.svelte';
  import { useFeatures } from '../../state/features.ts';
  import type { LessonView } from '../session/catalog.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import FormerWork from './FormerWork.svelte';
  import OtherAttempts from './OtherAttempts.svelte';
  import ScriptText from './ScriptText.svelte';

  let { session, view }: { session: LessonSession; view: LessonView } = $props();
  const { connection } = useFeatures();
  const nodes = $derived(connection.processesNow.filter(({ role }) => role === 'node').length);
</script>

{#if session.sandbox.error}<SandboxError error={session.sandbox.error} />{/if}
<FormerWork {session} />
<OtherAttempts {session} {view} />
{#if session.unknownStep}
  <p class="notice" role="alert">
    This lesson has no step “<span translate="no">{session.unknownStep.slice(0, 80)}</span>”, so step {view.step + 1} is shown.
    The link may be mistyped or out of date.
  </p>
{/if}
{#if view.error}
  <p class="problem" role="alert">{view.error}</p>
  <button type="button" class="btn again" onclick={() => session.open(view.id, undefined, 'continue')}>
    Try again
  </button>
{/if}
{#each view.scripts?.failures ?? [] as { problem, output }, i (i)}
  <div class="problem">
    <p role="alert">Set-up did not complete. {problem}</p>
    {#if output}<ScriptText label="Set-up output" text={output} />{/if}
  </div>
{/each}
{#if nodes !== 2 && !session.plan?.config && connection.cluster?.nodePool}
  <p class="notice">
    The lessons assume two nodes, but this cluster has {nodes}. Use <em>Options</em> in the cluster view to add or remove
    nodes.
  </p>
{/if}
{#if view.passedElsewhere === 'all'}
  <p class="notice">
    You completed this lesson in another cluster. This one starts without your objects. Press <em>Reset</em> to take the lesson
    again.
  </p>
{:else if view.passedElsewhere === 'some' && view.solvable}
  <p class="notice">You passed some tasks in another cluster. Here, their objects come from the lesson's solution.</p>
{/if}

<style>
  .problem {
    margin-bottom: 10px;
    color: var(--failed);
  }

  .again {
    margin-bottom: 14px;
  }

  .notice {
    margin-bottom: 10px;
    color: var(--ink-2);
  }
</style>
