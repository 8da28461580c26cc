<!--
  Why a sandbox could not be created. If space is short, also the list, so that the user can delete one and retry.
-->
<script lang="ts">
  import { NoSpaceError } from '../../cluster/storage/index.ts';
  import { sentenceOf } from './format.ts';
  import { Operation } from './operation.svelte.ts';
  import SandboxList from './SandboxList.svelte';

  let { error }: { error: unknown } = $props();
  const operation = new Operation();
</script>

<p role="alert">{sentenceOf(error)}</p>
{#if error instanceof NoSpaceError}
  <p>Delete a sandbox that you no longer need, or free some disk space, then try again. You can save a sandbox to a file first.</p>
  <SandboxList {operation} cleanup />
{/if}

<style>
  p {
    margin-top: 10px;
    overflow-wrap: anywhere;
  }

  [role='alert'] {
    color: var(--failed);
  }
</style>
