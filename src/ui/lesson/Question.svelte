<!-- A multiple-choice question. A quiz is graded at once and can be retried; a prediction is graded when the step's tasks pass. -->
<script lang="ts">
  import Icon from '../common/Icon.svelte';
  import type { QuestionView } from './catalog.ts';

  interface Props {
    question: QuestionView;
    /** The step's tasks have passed, so the outcome is known. */
    happened: boolean;
    /** The presenter has revealed the answer. */
    revealed?: boolean;
    onanswer: (choice: number) => void;
  }
  let { question, happened, revealed = false, onanswer }: Props = $props();

  const group = $props.id();
  const chosen = $derived(question.chosen === undefined ? undefined : question.choices[question.chosen]);
  const settled = $derived(chosen !== undefined && (question.kind === 'quiz' || happened));
  /** A wrong prediction is explained; a wrong quiz answer is not, so that it can be retried. */
  const explained = $derived(revealed || (settled && (question.kind === 'predict' || chosen?.right === true)));
  const locked = $derived(question.kind === 'predict' ? chosen !== undefined : chosen?.right === true);
</script>

<fieldset class:settled={settled || revealed}>
  <legend>{question.kind === 'predict' ? 'Predict' : 'Quiz'}</legend>
  <p class="ask">{@html question.ask}</p>
  {#each question.choices as choice, i (i)}
    <!-- biome-ignore lint/a11y/noLabelWithoutControl: the label text is in the sanitised HTML -->
    <label class:right={choice.right && explained} class:wrong={settled && i === question.chosen && !choice.right}>
      <input
        type="radio"
        name={group}
        checked={question.chosen === i}
        disabled={locked && question.chosen !== i}
        onchange={() => onanswer(i)}
      />
      <span>{@html choice.html}</span>
    </label>
  {/each}
  <div role="status">
    {#if settled && chosen?.right}
      <p class="verdict yes hstack"><Icon name="check" size={13} />{question.kind === 'predict' ? 'Your prediction was correct.' : 'Correct.'}</p>
    {:else if settled && question.kind === 'predict'}
      <p class="verdict hstack">The result differs from your prediction.</p>
    {:else if settled}
      <p class="verdict hstack">Incorrect. Try again.</p>
    {:else if chosen}
      <p class="verdict hstack">Complete the tasks to test your prediction.</p>
    {/if}
    {#if explained}<div class="answer">{@html question.answer}</div>{/if}
  </div>
</fieldset>

<style>
  fieldset {
    min-width: 0;
    margin: 4px 0 16px;
    padding: 10px 14px 12px;
    border: 1px solid var(--line-2);
    border-left: 3px solid var(--accent);
    border-radius: var(--r-s);
    background: var(--raised);
  }

  legend {
    float: left;
    width: 100%;
    color: var(--accent);
    font-size: var(--t-s);
    font-weight: 600;
  }

  .ask {
    clear: both;
    margin-bottom: 6px;
    font-weight: 600;
  }

  label {
    display: flex;
    gap: 9px;
    padding: 4px 6px;
    margin: 0 -6px;
    border-radius: var(--r-s);
    cursor: pointer;
  }

  label:hover:not(:has(:disabled)) {
    background: var(--sunken);
  }

  label:has(:disabled) {
    color: var(--ink-3);
    cursor: default;
  }

  .right {
    background: var(--ready-soft);
  }

  .wrong {
    background: var(--waiting-soft);
  }

  input {
    flex: none;
    margin: 0.3em 0 0;
    accent-color: var(--accent);
  }

  .verdict {
    gap: 6px;
    margin-top: 8px;
    color: var(--ink-2);
    font-weight: 600;
  }

  .yes {
    color: var(--ready);
  }

  .answer {
    margin-top: 4px;
  }

  .answer :global(p + p) {
    margin-top: 8px;
  }

  @media (max-width: 820px) {
    label {
      min-height: 40px;
      align-items: center;
    }

    input {
      margin: 0;
    }
  }
</style>
