<!-- Says why the sandbox that the URL named is not the one shown. -->
<script lang="ts">
  import { lessonSlot } from '../../cluster/sandbox/kinds.ts';
  import { presets } from '../../cluster/sandbox/presets.ts';
  import { missingSandbox, sandboxUrl } from '../../cluster/storage/index.ts';
  import Dialog from '../common/Dialog.svelte';
  import { sandboxes } from './sandboxes.svelte.ts';

  let isOpen = $state(true);
  /** Matches the names of users' sandboxes, as opposed to those of presets. */
  const userSandboxName = /^((sandbox|separate)-|(fork|drydock)$)/;
</script>

{#if isOpen}
  <Dialog title="Sandbox not found" variant="prompt" width={480} onclose={() => (isOpen = false)}>
    <div>
      {#if missingSandbox === lessonSlot}
        <p>
          This URL is from the sandbox of a lesson or exam, but does not say which. Ask for a URL copied while it is
          open, or choose it under <em>Learn</em>.
        </p>
      {:else if userSandboxName.test(missingSandbox)}
        <p>
          The sandbox in this URL is stored in another browser, or was deleted. Its owner can send it with <em>
            Share this cluster
          </em>.
        </p>
      {:else}
        <p>There is no preset named <code translate="no">{missingSandbox}</code>. The presets are:</p>
        <p class="wrap-row">
          {#each Object.entries(presets) as [slot, { title }] (slot)}
            <a class="text-link mono" {title} href={sandboxUrl(slot)}>
              <span translate="no">{slot}</span>
            </a>
          {/each}
        </p>
      {/if}
      <p><strong translate="no">{sandboxes.currentTitle}</strong> is open instead.</p>
      <p><button type="button" class="btn primary" onclick={() => (isOpen = false)}>Continue</button></p>
    </div>
  </Dialog>
{/if}

<style>
  div {
    display: grid;
    gap: 12px;
    overflow-wrap: anywhere;
  }

  .wrap-row {
    column-gap: 16px;
  }
</style>
