<!-- An optional duration, entered in seconds. -->
<script lang="ts">
  import { maxDurationMs } from '../../experiments/whatif/flags.ts';

  interface Props {
    label: string;
    title: string;
    placeholder: string;
    milliseconds: number | undefined;
  }
  let { label, title, placeholder, milliseconds = $bindable() }: Props = $props();

  const maxSeconds = maxDurationMs / 1000;
  const read = () => (milliseconds === undefined ? null : milliseconds / 1000);

  function write(seconds: number | null) {
    milliseconds = seconds === null ? undefined : Math.round(seconds * 1000);
  }
</script>

<label {title}>
  {label}<span class="visually-hidden"> time in seconds</span>
  <input
    class="field"
    type="number"
    min="0"
    max={maxSeconds}
    step="any"
    {placeholder}
    style:width="{placeholder.length + 6}ch"
    bind:value={read, write}
  />
  <span aria-hidden="true">s</span>
</label>

<style>
  input {
    min-width: 64px;
  }
</style>
