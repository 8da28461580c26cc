<!-- Detects sandbox, class and access links and an opened sandbox's note, and loads their UI on demand. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { learnerSettings, missingSandbox, readStored } from '../../cluster/storage/index.ts';
  import type { LessonSession } from '../learn/session/session.svelte.ts';
  import { useFeatures } from '../state/features.ts';

  let { session }: { session: LessonSession } = $props();
  const { dialogs } = useFeatures();
  const membership = learnerSettings.get('class');
  let inClass = $state(membership !== undefined);
  let hasIncomingSandbox = $state(
    readStored('arriving', undefined) !== undefined || readStored('shared-note', '') !== '',
  );

  // Latched, because the dialog clears `offeredFile` before showing it.
  $effect(() => {
    if (dialogs.offeredFile) hasIncomingSandbox = true;
  });

  /** A server on another machine downloads only for browsers that have its link's code (src/cli/bridge/site/access.ts). */
  function sendAccessCode(code: string | undefined) {
    if (code) fetch('./access', { method: 'POST', body: code }).catch(() => {}); // a download reports the failure
  }

  onMount(() => {
    const checkHash = () => {
      sendAccessCode(/^#(?:class|access)=(\w+)$/.exec(location.hash)?.[1]?.toLowerCase());
      if (location.hash.startsWith('#access=')) history.replaceState(null, '', location.pathname + location.search);
      if (location.hash.startsWith('#sandbox=')) hasIncomingSandbox = true;
      if (location.hash.startsWith('#class=')) inClass = true;
    };
    sendAccessCode(membership?.code);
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
