<!-- Speaker notes for the current step, with its hints and the controls to navigate and reveal answers. -->
<script lang="ts">
  import NamedText from '../../common/NamedText.svelte';
  import type { LessonSession } from '../session/session.svelte.ts';

  let { session }: { session: LessonSession } = $props();
  const view = $derived(session.view);
  const step = $derived(view?.steps[view.step]);
  const next = $derived(view?.steps[view.step + 1]);
</script>

<div class="notes">
  {#if view && step}
    <small><span {...view.language}>{view.title}</span>, step {view.step + 1} of {view.steps.length}</small>
    <h3 {...view.language}>{step.title}</h3>
    <!-- sanitised by src/lessons/render/markdown.ts -->
    {#if step.notes}<div class="words">{@html step.notes}</div>{:else}<p>This step has no notes.</p>{/if}
    {#if step.tasks.length > 0}
      <ul>
        {#each step.tasks as task (task.id)}
          <li>
            {task.state === 'passed' ? '✓' : '○'}
            {@html task.title}
            {#if task.state === 'open'}
              {#if task.hint}<small><NamedText text={task.hint} /></small>{/if}
              {#each task.tips as tip (tip)}<small>Hint: {@html tip}</small>{/each}
            {/if}
          </li>
        {/each}
      </ul>
    {/if}
    <div class="buttons wrap-row">
      <button type="button" class="btn" disabled={view.step === 0} onclick={() => session.goTo(view.step - 1)}>
        Back
      </button>
      <button type="button" class="btn primary" disabled={!next} onclick={() => session.goTo(view.step + 1)}>
        Next
      </button>
      <button
        type="button"
        class="btn"
        aria-pressed={session.revealed}
        onclick={() => (session.revealed = !session.revealed)}
      >
        {session.revealed ? 'Hide the answers' : 'Reveal the answers'}
      </button>
      {#if view.solvable && step.tasks.some(({ state }) => state === 'open')}
        <button type="button" class="btn" disabled={session.isBusy} onclick={() => session.showMe?.open()}>
          Show me
        </button>
      {/if}
    </div>
    <p>{next ? `Next: ${next.title}` : 'This is the last step.'}</p>
  {:else}
    <p>No lesson is open.</p>
  {/if}
</div>

<style>
  .notes {
    display: grid;
    align-content: start;
    gap: 12px;
    height: 100%;
    padding: 18px 20px;
    overflow: auto;
    background: var(--surface);
    color: var(--ink-2);
    font-size: 15px;
  }

  h3 {
    color: var(--ink);
    font-size: 20px;
    font-weight: 650;
  }

  .words {
    color: var(--ink);
    font-size: 17px;
    line-height: 1.5;
  }

  li {
    margin-bottom: 6px;
  }

  small {
    display: block;
    color: var(--ink-3);
  }

  .buttons {
    gap: 8px;
  }
</style>
