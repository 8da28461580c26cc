<!--
  A multiple-choice question. A quiz is graded at once and can be retried; a prediction is graded when the step's tasks
  pass. In a review, either is graded at once and cannot be retried. A graded choice shows its feedback.
-->
<script lang="ts">
  import { choiceOrder, isCorrect } from '../../../lessons/progress/answers.ts';
  import type { Answer } from '../../../lessons/render/view.ts';
  import { announce } from '../../common/announce.ts';
  import Icon from '../../common/Icon.svelte';
  import type { QuestionView } from '../session/catalog.ts';
  import { studentId } from '../session/student-id.ts';

  interface Props {
    question: QuestionView;
    /** The step's tasks have passed, so the outcome is known. */
    happened: boolean;
    /** The presenter has revealed the answer. */
    revealed?: boolean;
    onanswer: (answer: Answer) => void;
  }
  let { question, happened, revealed = false, onanswer }: Props = $props();

  const legends = { quiz: 'Quiz', predict: 'Predict', review: 'Question' };
  const group = $props.id();
  const { choices, chosen, kind } = $derived(question);
  const order = $derived(
    choiceOrder(
      choices.map(({ html }) => html),
      studentId() + question.ask + (kind === 'review' ? question.id : ''),
    ),
  );
  const isMultiple = $derived(choices.filter(({ right }) => right).length > 1);
  const submitted = $derived([chosen ?? []].flat());
  const correct = $derived(chosen !== undefined && isCorrect(choices, chosen));
  const locked = $derived(kind === 'quiz' ? correct : chosen !== undefined);

  /** Checkboxes that have not been submitted. The component is reused for other steps' questions. */
  let draft = $state.raw<{ of: string; checked: number[] }>();
  const identity = $derived(question.id + question.ask);
  const pending = $derived(draft?.of === identity ? draft.checked : undefined);
  const checked = $derived(pending ?? submitted);
  /** The submitted answer has been graded. */
  const settled = $derived(chosen !== undefined && !pending && (kind !== 'predict' || happened));
  /** A wrong prediction is explained; a wrong quiz answer is not, so that it can be retried. */
  const explained = $derived(revealed || (settled && locked));

  // A live region would also speak when another step's question is shown, and stay silent at a second wrong answer.
  let fieldset: HTMLElement;
  let last: { of: string; outcome: string } | undefined;
  $effect(() => {
    const outcome = JSON.stringify([submitted, settled, explained]);
    if (last?.of === identity && last.outcome !== outcome) announce(outcomeText());
    last = { of: identity, outcome };
  });

  function outcomeText(): string {
    // A review's verdict names the right answer. Feedback that followed it would seem to refute that answer.
    const outcome = kind === 'review' ? ['.feedback', '.verdict', '.solution'] : ['.verdict', '.feedback'];
    const parts = [...outcome, '.answer'].flatMap((selector) => [...fieldset.querySelectorAll(selector)]);
    return parts.map(({ textContent }) => textContent).join(' ');
  }

  function choose(index: number) {
    if (!isMultiple) return onanswer(index);
    const isCheckedAfterToggle = (i: number) => (i === index ? !checked.includes(i) : checked.includes(i));
    draft = { of: identity, checked: [...choices.keys()].filter(isCheckedAfterToggle) };
  }

  /** Arrow keys would submit each radio button on the way, so they only move the focus. Space or Enter chooses. */
  function onKey(event: KeyboardEvent & { currentTarget: HTMLInputElement }) {
    if (isMultiple || event.altKey || event.metaKey) return;
    const input = event.currentTarget;
    if (event.key === 'Enter') input.click();
    const step = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[event.key];
    if (!step) return;
    event.preventDefault();
    const inputs = [...document.getElementsByName(group)];
    inputs.at((inputs.indexOf(input) + step) % inputs.length)?.focus();
  }

  function submit() {
    onanswer(checked);
    draft = undefined;
  }
</script>

<fieldset bind:this={fieldset} class={{ settled: settled || revealed }} aria-labelledby="{group}-kind {group}-ask">
  <legend id="{group}-kind">{legends[kind]}{isMultiple ? ': select all that apply' : ''}</legend>
  <p class="ask" id="{group}-ask">{@html question.ask}</p>
  {#each order as i (identity + i)}
    {const isRight = $derived(choices[i]?.right && explained)}
    {const isWrong = $derived(settled && checked.includes(i) && !choices[i]?.right)}
    {const feedback = $derived(settled && checked.includes(i) ? choices[i]?.feedback : undefined)}
    {const descriptions = $derived([
      (isRight || isWrong) && `${group}-mark-${i}`,
      feedback && `${group}-feedback-${i}`,
    ])}
    <!-- biome-ignore lint/a11y/noLabelWithoutControl: the label text is in the sanitised HTML -->
    <label class={{ right: isRight, wrong: isWrong }}>
      <input
        type={isMultiple ? 'checkbox' : 'radio'}
        name={group}
        checked={checked.includes(i)}
        disabled={locked && (isMultiple || chosen !== i)}
        aria-describedby={descriptions.filter(Boolean).join(' ') || undefined}
        onchange={() => choose(i)}
        onkeydown={onKey}
      />
      <span>{@html choices[i]?.html}</span>
      {#if isRight || isWrong}
        <span class="mark" title={isRight ? 'Right answer' : 'Wrong answer'} aria-hidden="true">
          <Icon name={isRight ? 'check' : 'close'} size={14} />
        </span>
      {/if}
    </label>
    {#if isRight || isWrong}<span id="{group}-mark-{i}" hidden>{isRight ? 'Right answer' : 'Wrong answer'}</span>{/if}
    {#if feedback}<div class="feedback" id="{group}-feedback-{i}">{@html feedback}</div>{/if}
  {/each}
  {#if isMultiple && !locked}
    <button type="button" class="btn" disabled={checked.length === 0} onclick={submit}>Submit</button>
  {/if}
  <div>
    {#if settled && correct}
      <p class="verdict yes hstack">
        <Icon name="check" size={13} />{question.kind === 'predict' ? 'Your prediction was correct.' : 'Correct.'}
      </p>
    {:else if settled && question.kind === 'predict'}
      <p class="verdict hstack">The result differs from your prediction.</p>
    {:else if settled && locked}
      <p class="verdict hstack">Incorrect. The right answer is:</p>
      {#each choices.filter(({ right }) => right) as choice, i (i)}<p class="ask solution">
          {@html choice.html}
        </p>{/each}
    {:else if settled && submitted.every((i) => choices[i]?.right)}
      <p class="verdict hstack">Right so far, but at least one more choice applies.</p>
    {:else if settled}
      <p class="verdict hstack">Incorrect. Try again.</p>
    {:else if locked}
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

  label:has(:disabled:not(:checked)) {
    color: var(--ink-3);
    cursor: default;
  }

  .right {
    background: var(--ready-soft);
  }

  .wrong {
    background: var(--waiting-soft);
  }

  .feedback {
    margin-block: 4px 8px;
    margin-inline-start: 6px;
    padding-inline-start: 13px;
    border-inline-start: 3px solid var(--accent);
  }

  .feedback:has(> :global([dir='rtl'])) {
    direction: rtl;
  }

  .mark {
    align-self: center;
    color: var(--ink);
  }

  input {
    flex: none;
    height: 1em;
    margin: 0.3em 0 0;
    accent-color: var(--accent);
  }

  button {
    margin: 8px 0 4px;
  }

  @media print {
    button {
      display: none;
    }
  }

  .verdict {
    gap: 6px;
    padding-top: 6px;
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
      min-height: var(--target);
      align-items: center;
    }

    input {
      margin: 0;
    }
  }
</style>
