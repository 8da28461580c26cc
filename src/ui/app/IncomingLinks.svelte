<!-- Detects sandbox and class links and an opened sandbox's note, and loads their UI on demand. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { missingSandbox } from '../../cluster/storage/sandboxes/list.ts';
  import type { LessonSession } from '../learn/session/session.svelte.ts';
  import { useFeatures } from '../state/features.ts';
  import { readStored } from '../state/local-storage.ts';

  let { session }: { session: LessonSession } = $props();
  const { dialogs } = useFeatures();
  let inClass = $state(readStored('class', undefined) !== undefined);
  let hasIncomingSandbox = $state(
    readStored('arriving', undefined) !== undefined || readStored('shared-note', '') !== '',
  );

  // Latched, because the dialog clears `offeredFile` before showing it.
  $effect(() => {
    if (dialogs.offeredFile) hasIncomingSandbox = true;
  });

  onMount(() => {
    const checkHash = () => {
      if (location.hash.startsWith('#sandbox=')) hasIncomingSandbox = true;
      if (location.hash.startsWith('#class=')) inClass = true;
    };
    checkHash();
    addEventListener('hashchange', checkHash);
    return () => removeEventListener('hashchange', checkHash);
  });
</script>

{#if missingSandbox}
  {#await import('../sandboxes/MissingSandbox.svelte') then { default: MissingSandbox }}<MissingSandbox />{/await}
{/if}
{#if inClass}
  {#await import('../learn/classroom/JoinClass.svelte') then { default: JoinClass }}<JoinClass {session} />{/await}
{/if}
{#if hasIncomingSandbox}
  {#await import('../share/IncomingSandbox.svelte') then { default: IncomingSandbox }}<IncomingSandbox />{/await}
{/if}
