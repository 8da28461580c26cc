<script lang="ts">
  import type { HTMLInputAttributes } from 'svelte/elements';
  import { maxNameLength } from './switch-learner.ts';

  let { value = $bindable(), ...rest }: { value: string } & HTMLInputAttributes = $props();
</script>

<!-- The browser must not suggest the name of whoever used the computer before. -->
<input
  class="field"
  required
  maxlength={maxNameLength}
  pattern=".*\S.*"
  title="Your name"
  placeholder="Your name"
  aria-label="Your name"
  autocomplete="off"
  dir="auto"
  bind:value
  {...rest}
/>

<style>
  input {
    flex: 1 1 16ch;
    min-width: 0;
    max-width: 36ch;
  }
</style>
