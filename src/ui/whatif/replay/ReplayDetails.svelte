<!-- The causes of a replay's outcome, the limits of its model, and what becomes of its sandbox. -->
<script lang="ts">
  import { keepSandbox } from '../../../cluster/storage/index.ts';
  import type { Cause } from '../../../experiments/whatif/causes/cause.ts';
  import NamedText from '../../common/NamedText.svelte';
  import { disposalOf } from '../../sandboxes/disposal.ts';
  import { sandboxes } from '../../sandboxes/sandboxes.svelte.ts';
  import TestedEdit from '../TestedEdit.svelte';
  import type { describeReplay } from './describe.ts';
  import { manifestName } from './manifest.ts';

  interface Props {
    words: ReturnType<typeof describeReplay>;
    onedit: (cause: Cause) => void;
    onend: () => void;
  }
  let { words, onedit, onend }: Props = $props();
  const { causes, model, tested } = $derived(words);
  const current = $derived(sandboxes.all[0]);
</script>

<dl>
  {#if causes.length > 0}
    <dt>Why</dt>
    <dd>
      {#each causes as { cause, field, explanation }, i (i)}
        <p>
          <code translate="no">{field}</code>. <NamedText text={explanation} />
          {#if cause.field !== undefined}<button
              type="button"
              class="link-btn"
              aria-label="Edit {field}"
              onclick={() => onedit(cause)}
            >
              Edit
            </button>{/if}
        </p>
      {/each}
    </dd>
  {/if}
  {#if tested}
    <dt>What would help</dt>
    <dd class="tested"><TestedEdit {...tested} /></dd>
  {/if}
  <dt>Try a fix</dt>
  <dd>
    Edit and apply <code translate="no">{manifestName}</code>, or use kubectl, before you inject any disruption. Run
    <code translate="no">whatif</code> here to see what changed in the table. Your own sandbox is not affected.
  </dd>
  <dt>Model</dt>
  <dd>
    <NamedText text={model} /> Durations can differ from the table's by several seconds, or more during a fast-forward. The
    scheduler may break a tie differently.
  </dd>
  <dt>Sandbox</dt>
  <dd>
    {#if current.disposable}
      Disposable: {disposalOf(current)}.
      <button type="button" class="link-btn" onclick={() => keepSandbox(current.id)}>Keep it</button> ·
    {:else}
      It stays until you delete it.
    {/if}
    <button type="button" class="link-btn" onclick={onend}>Make it an ordinary sandbox</button>
  </dd>
</dl>

<style>
  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 140ch);
    justify-content: start;
    gap: 4px 12px;
    padding: 6px 0 2px;
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  .tested {
    max-width: 80ch;
  }

  dt {
    font-weight: 600;
  }

  @media (max-width: 560px) {
    dl {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
