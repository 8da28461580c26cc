<!-- Back, Next, the progress of the step's tasks, Show me and Reset. -->
<script lang="ts">
  import Icon from '../../common/Icon.svelte';
  import type { LessonView } from '../session/catalog.ts';
  import type { LessonSession } from '../session/session.svelte.ts';

  interface Props {
    session: LessonSession;
    view: LessonView;
    complete: boolean;
    paused: boolean;
    goToTasks: () => void;
  }

  let { session, view, complete, paused, goToTasks }: Props = $props();
  const step = $derived(view.steps[view.step]);
  const isApplying = $derived(view.solution?.stage === 'applying');

  function reset() {
    const effect = view.assignment ? 'from the starter code' : 'in a new cluster';
    const question = `Reset this lesson? It starts again ${effect}. The tasks that you passed still count, and you can bring this attempt back from step 1.`;
    if (confirm(question)) void session.sandbox.reset();
  }
</script>

<footer class="hstack">
  <button type="button" class="btn" disabled={view.step === 0} onclick={() => session.goTo(view.step - 1)}>Back</button>
  <button
    type="button"
    class={['btn', { primary: complete && !paused }]}
    disabled={view.step === view.steps.length - 1}
    onclick={() => session.goTo(view.step + 1)}
  >
    Next
  </button>
  {#if step && step.tasks.length > 0}
    {const passed = $derived(step.tasks.filter(({ state }) => state === 'passed').length)}
    <button
      type="button"
      class={['link-btn count hstack', { complete }]}
      title="Scroll to the tasks"
      onclick={goToTasks}
    >
      <Icon name={complete ? 'check' : 'down'} size={12} />Tasks {passed}/{step.tasks.length}
    </button>
  {/if}
  <span class="more">
    {#if isApplying || (view.solvable && step?.tasks.length)}
      <button
        type="button"
        class="link-btn"
        disabled={!isApplying && (session.isBusy || complete)}
        title={isApplying ? 'Stop applying the solution' : 'Read the solution of this step'}
        onclick={() => (isApplying ? session.showMe?.stop() : session.showMe?.open())}
      >
        {isApplying ? 'Stop' : 'Show me'}
      </button>
    {/if}
    <button type="button" class="link-btn" disabled={session.sandbox.isSwitching} onclick={reset}>Reset</button>
  </span>
</footer>

<style>
  footer {
    flex: none;
    gap: 8px;
    flex-wrap: wrap;
    padding: 8px var(--margin);
    border-top: 1px solid var(--line);
  }

  .more {
    display: flex;
    gap: 14px;
    margin-left: auto;
  }

  .link-btn {
    font-weight: 500;
  }

  .count {
    gap: 3px;
  }

  .count.complete {
    color: var(--ready);
  }

  @media (max-width: 820px) {
    .link-btn {
      min-width: var(--target);
    }
  }

  @media (max-width: 820px) and (max-height: 480px) {
    footer {
      padding-block: 3px;
    }
  }
</style>
