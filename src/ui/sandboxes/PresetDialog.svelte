<!-- Opens a preset cluster in a sandbox of its own, or returns to it. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { type PresetSlot, presets } from '../../cluster/sandbox/presets.ts';
  import { currentSandbox } from '../../cluster/storage/index.ts';
  import { createSandbox } from '../../cluster/storage/operations.ts';
  import Dialog from '../common/Dialog.svelte';
  import { useFeatures } from '../state/features.ts';
  import { Operation } from './operation.svelte.ts';
  import SandboxError from './SandboxError.svelte';
  import { leaveFor, sandboxes } from './sandboxes.svelte.ts';

  interface Props {
    title: string;
    /** What the presets differ in. */
    choice: string;
    options: readonly { slot: PresetSlot; label: string; note: string }[];
    onclose: () => void;
    children: Snippet;
  }
  let { title, choice, options, onclose, children }: Props = $props();
  const { files } = useFeatures();
  const operation = new Operation();

  const sandboxIn = (slot: string) => sandboxes.all.find((each) => each.slot === slot);

  // svelte-ignore state_referenced_locally
  let chosen = $state(
    Math.max(
      0,
      options.findIndex(({ slot }) => slot === currentSandbox.slot),
    ),
  );
  let startOver = $state(false);
  const preset = $derived(options[chosen]!);
  const stored = $derived(sandboxIn(preset.slot));

  function statusOf(slot: PresetSlot): string {
    if (slot === currentSandbox.slot) return ' (open now)';
    return sandboxIn(slot) ? ' (saved)' : '';
  }

  function open(event: SubmitEvent) {
    event.preventDefault();
    const { slot } = preset;
    const { title, config } = presets[slot];
    void operation.run('Opening…', async () => {
      const { id } = stored && !startOver ? stored : await createSandbox({ slot, title, config: config() });
      return leaveFor({ files }, id);
    });
  }
</script>

<Dialog {title} width={640} {onclose}>
  <form onsubmit={open}>
    <p>{@render children()}</p>
    <fieldset aria-label={choice}>
      {#each options as { slot, label, note }, i (slot)}
        <label class="preset">
          <input type="radio" name="preset" value={i} bind:group={chosen} onchange={() => (startOver = false)} />
          <span>
            <strong>{label}</strong>{statusOf(slot)}<small class="text-secondary">{note}</small>
          </span>
        </label>
      {/each}
    </fieldset>
    {#if stored}
      <label>
        <input type="checkbox" bind:checked={startOver} /><span>
          Start over in a new sandbox, and keep “<span translate="no" dir="auto">{stored.title}</span>”
        </span>
      </label>
    {/if}
    {#if operation.error}<SandboxError error={operation.error} />{/if}
    <footer>
      <small class="text-secondary">
        It runs in a sandbox of its own. The current one is kept, and you can go back at any time.
      </small>
      <button
        type="submit"
        class="btn primary"
        disabled={operation.busy || (stored?.id === currentSandbox.id && !startOver)}
      >
        {operation.status || 'Open cluster'}
      </button>
    </footer>
  </form>
</Dialog>

<style>
  form,
  fieldset {
    display: grid;
    gap: 14px;
  }

  fieldset {
    gap: 8px;
    margin: 0;
    padding: 0;
    border: 0;
  }

  label,
  footer {
    display: flex;
    align-items: center;
    gap: 12px;
  }

  .preset {
    padding: 10px 12px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    cursor: pointer;
  }

  .preset:has(:checked) {
    border-color: var(--accent);
    background: var(--accent-soft);
  }

  small {
    display: block;
    flex: 1;
  }
</style>
