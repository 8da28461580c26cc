<!-- Tells a student in a lesson that the teacher's board is not getting their progress. -->
<script lang="ts">
  import { announce } from '../../common/announce.ts';
  import Banner from '../../common/Banner.svelte';
  import { passFocusOn } from '../../common/preserve-focus.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import { classLinkOf } from './class-link.svelte.ts';

  let { session }: { session: LessonSession } = $props();
  // svelte-ignore state_referenced_locally
  const link = classLinkOf(session);
  const status = $derived(
    link.member ? 'Your progress is not reaching your teacher.' : 'You are no longer in a class.',
  );
  const message = $derived(link.errorMessage && `${status} ${link.errorMessage}`);
  /** Until the message changes. */
  let isShown = $derived(message !== '');

  $effect(() => {
    if (message) announce(message);
  });

  function dismiss(event: MouseEvent) {
    void passFocusOn(event);
    isShown = false;
  }
</script>

{#if isShown}
  <Banner icon="warning" warns isSilent>
    {message}
    {#snippet actions()}<button type="button" class="btn" onclick={dismiss}>Dismiss</button>{/snippet}
  </Banner>
{/if}
