<!-- Asks the user to predict which component acts next, then reveals the answer. -->
<script lang="ts">
  import type { WaitingGate } from '../../base/trace/conductor.ts';
  import { type Actor, actorOf, actors } from './actors.ts';

  interface Props {
    /** The longest-waiting step. */
    next: WaitingGate | undefined;
    /** Whether the question is still unanswered. */
    open: boolean;
  }
  let { next, open = $bindable() }: Props = $props();
  let guess = $state.raw<{ id: number; actor: Actor } | undefined>();
  let total = $state(0);
  let right = $state(0);
  const answer = $derived(next && actorOf(next.event));
  const answered = $derived(next !== undefined && guess?.id === next.id);

  $effect(() => {
    open = next !== undefined && !answered;
  });

  /** The question replaces the previous answer and takes its focus. */
  function takeFocus(element: HTMLElement) {
    if (document.activeElement === document.body) (element.querySelector('button') ?? element).focus();
  }

  function submit(actor: Actor) {
    if (!next) return;
    guess = { id: next.id, actor };
    total++;
    if (actor === answer) right++;
  }
</script>

{#if next && !answered}
  <fieldset {@attach takeFocus}>
    <legend>Which component acts next?</legend>
    {#each Object.entries(actors) as [actor, words] (actor)}
      <button type="button" class="btn" onclick={() => submit(actor as Actor)}>{words}</button>
    {/each}
  </fieldset>
{:else if next && guess && answer}
  <p role="status" tabindex="-1" class={{ right: guess.actor === answer }} {@attach takeFocus}>
    <strong>{guess.actor === answer ? 'Correct.' : 'Incorrect.'}</strong>
    {actors[answer]}. <small>{right} of {total} correct</small>
  </p>
{/if}

<style>
  fieldset {
    display: grid;
    gap: 6px;
    padding: 10px 12px;
    border: 0;
  }

  legend {
    padding: 10px 0 0;
    font-weight: 600;
  }

  .btn {
    justify-content: flex-start;
    height: auto;
    min-height: 30px;
    text-align: left;
    white-space: normal;
  }

  p {
    margin: 8px 12px 0;
    padding: 6px 10px;
    border-left: 3px solid var(--failed);
    background: var(--surface);
    font-size: var(--t-s);
  }

  .right {
    border-color: var(--ready);
  }

  small {
    color: var(--ink-3);
  }

  @media (max-width: 820px) {
    .btn {
      min-height: var(--target);
    }
  }
</style>
