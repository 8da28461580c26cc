<!-- Asks for a sandbox's name. -->
<script lang="ts">
  import { maxTitleLength } from './format.ts';

  interface Props {
    value: string;
    verb: string;
    onsubmit: (title: string) => void;
    oncancel: () => void;
  }
  let { value, verb, onsubmit, oncancel }: Props = $props();

  function submit(event: SubmitEvent) {
    event.preventDefault();
    onsubmit(value.trim());
  }

  function onkeydown(event: KeyboardEvent) {
    if (event.key !== 'Escape') return;
    // Keeps the dialog open.
    event.preventDefault();
    oncancel();
  }

  function select(input: HTMLInputElement) {
    input.focus();
    input.select();
  }
</script>

<form class="wrap-row" onsubmit={submit}>
  <input class="field" aria-label="Sandbox name" maxlength={maxTitleLength} bind:value {onkeydown} {@attach select} />
  <button type="submit" class="btn primary" disabled={!value.trim()} {onkeydown}>{verb}</button>
  <button type="button" class="btn" onclick={oncancel} {onkeydown}>Cancel</button>
</form>

<style>
  form {
    flex: 1;
    gap: 8px;
  }

  input {
    flex: 1 1 200px;
    min-width: 0;
  }
</style>
