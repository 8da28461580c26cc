<!-- A failed test: the property or program error, the seed, and the faults that are needed to cause it. -->
<script lang="ts">
  import type { Failure } from '../../../experiments/assignments/protocol.ts';
  import { counted } from '../../common/counted.ts';
  import { failureTitle, formatSeconds, lineOf } from './outcome.ts';

  let { failure, onreveal }: { failure: Failure; onreveal: (line: number) => void } = $props();
  const { reason, message, seed, time, faults, originalFaults } = $derived(failure);
  const line = $derived(lineOf(failure));
</script>

<div class="failure vstack">
  <p>
    <strong class="text-error">{failureTitle(failure)}</strong>
    {#if line !== undefined}
      <button type="button" class="link-btn" onclick={() => onreveal(line)}>
        Line {line}
      </button>
    {/if}
  </p>
  <p class="message">{message}</p>
  {#if reason.kind !== 'compile'}
    <p class="text-secondary">
      Seed {seed}, at {formatSeconds(time)}.
      {#if faults.length > 0}
        Reduced to {faults.length} of its {counted(originalFaults, 'fault')}:
      {:else}
        It fails without any fault.
      {/if}
    </p>
    {#if faults.length > 0}
      <ul>
        {#each faults as { id, time, description } (id)}
          <li>
            <span class="text-muted">{formatSeconds(time)}</span>
            {description}
          </li>
        {/each}
      </ul>
    {/if}
  {/if}
</div>

<style>
  .failure {
    gap: 4px;
    padding: 8px 10px;
    border-radius: var(--r-s);
    background: var(--failed-soft);
  }

  .message {
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
