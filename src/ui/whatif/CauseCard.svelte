<!-- One cause of an outcome: the field with its value, and what it did. -->
<script lang="ts">
  import { stringify } from 'yaml';
  import type { Cause } from '../../experiments/whatif/causes/cause.ts';
  import { causeText } from '../../experiments/whatif/causes/types/index.ts';
  import { unsetText } from '../../experiments/whatif/text/field-text.ts';
  import { objectText } from '../../experiments/whatif/text/names.ts';
  import NamedText from '../common/NamedText.svelte';

  interface Props {
    cause: Cause;
    heading: string;
    /** Absent if the object is from a file, and need not be in the cluster. */
    oninspect: (() => void) | undefined;
  }
  let { cause, heading, oninspect }: Props = $props();
  const { object, field, value } = $derived(cause);

  /** What follows the field's name and colon. A map or list starts on the next line, indented. */
  const valueText = $derived.by(() => {
    if (value === undefined) return '';
    const text = stringify(value, { lineWidth: 0 }).trimEnd();
    return typeof value === 'object' ? `\n${text}`.replaceAll('\n', '\n  ') : ` ${text}`;
  });
</script>

<div class="cause vstack">
  <div class="heading wrap-row">
    <h4 class="label">{heading}</h4>
    {#if oninspect}
      <button type="button" class="link-btn" onclick={oninspect}>
        Inspect <span translate="no">{objectText(object)}</span>
      </button>
    {:else}
      <span translate="no">{objectText(object)}</span>
    {/if}
  </div>
  {#if field !== undefined}
    <p class="field-value">
      <code translate="no">
        {#each field.split('.') as step, i (i)}{#if i > 0}.<wbr />{/if}{step}{/each}:{valueText}
      </code>
      {#if value === undefined}<span class="text-secondary">{unsetText(cause)}</span>{/if}
    </p>
  {/if}
  <p><NamedText text={causeText(cause)} /></p>
</div>

<style>
  .cause {
    gap: 4px;
    padding-top: 6px;
    border-top: 1px solid var(--line);
    font-size: var(--t-s);
  }

  .heading {
    align-items: center;
    justify-content: space-between;
    column-gap: 12px;
  }

  button {
    min-height: 24px;
    text-align: left;
  }

  .field-value {
    padding: 4px 8px;
    border: 1px solid var(--line);
    border-radius: var(--r-s);
    background: var(--surface);
  }

  code {
    white-space: pre-wrap;
  }
</style>
