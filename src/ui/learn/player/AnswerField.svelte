<!-- The answer field of a task. -->
<script lang="ts">
  import type { TextLanguage } from '../../../lessons/courses/language.ts';
  import NamedText from '../../common/NamedText.svelte';

  interface Props {
    label: string;
    /** The language of the label. */
    language?: TextLanguage | undefined;
    /** The last submitted answer. */
    value: string;
    checking: boolean;
    passed: boolean;
    /** Why the submitted answer is wrong. */
    verdict: string;
    onsubmit: (answer: string) => void;
  }
  let { label, language, value, checking, passed, verdict, onsubmit }: Props = $props();
  const id = $props.id();
  // Every check produces a new task object. Only a changed answer may overwrite what the learner is typing.
  const submitted = $derived(value);
  let draft = $derived(submitted);
  const isWrong = $derived(!passed && verdict !== '' && draft.trim() === submitted);

  const status = $derived.by(() => {
    if (passed) return '';
    return checking ? 'Checking…' : verdict;
  });

  function submit(event: SubmitEvent) {
    event.preventDefault();
    if (draft.trim()) onsubmit(draft);
  }
</script>

<form onsubmit={submit}>
  <label for={id} {...language}>{label}</label>
  <input
    {id}
    class="field mono"
    translate="no"
    bind:value={() => (passed ? submitted : draft), (text) => (draft = text)}
    readonly={passed}
    required
    autocomplete="off"
    autocapitalize="off"
    spellcheck="false"
    aria-invalid={isWrong}
  />
  {#if !passed}<button type="submit" class="btn">Check</button>{/if}
  <!-- A right answer is announced as a passed task. -->
  <p role="status" class={{ wrong: isWrong, 'visually-hidden': passed }}>
    <NamedText text={status} />
  </p>
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    row-gap: 3px;
    margin-top: 6px;
  }

  label,
  p {
    grid-column: 1 / -1;
    color: var(--ink-2);
  }

  label {
    font-size: 0.92em;
  }

  input,
  button {
    zoom: var(--lesson-size, 1);
  }

  button {
    margin-left: 6px;
  }

  input[aria-invalid='true'] {
    border-color: var(--failed);
  }

  .wrong {
    color: var(--failed);
  }
</style>
