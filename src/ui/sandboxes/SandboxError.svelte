<!--
  Why a sandbox could not be created. If space is short, also the list, so that the user can delete one and retry.
-->
<script lang="ts">
  import { NoSpaceError } from '../../cluster/storage/operations.ts';
  import { sentenceOf } from './format.ts';
  import { Operation } from './operation.svelte.ts';
  import SandboxList from './SandboxList.svelte';
  import { sandboxes } from './sandboxes.svelte.ts';

  let { error }: { error: unknown } = $props();
  const operation = new Operation();
</script>

<!-- One element, because a grid or flex parent would shrink the scrolling list to nothing. -->
<div {@attach (element) => element.scrollIntoView({ block: 'nearest' })}>
  <p role="alert">{sentenceOf(error)}</p>
  {#if error instanceof NoSpaceError}
    <p>
      Delete a sandbox that you no longer need, or free some disk space, then try again. You can back it up to a file
      first.
    </p>
    <SandboxList {operation} rows={sandboxes.all} cleanup />
  {/if}
</div>

<style>
  /* Clears a dialog's sticky footer. */
  div {
    scroll-margin-bottom: 80px;
  }

  p {
    margin-top: 10px;
    overflow-wrap: anywhere;
  }

  [role='alert'] {
    color: var(--failed);
  }
</style>
