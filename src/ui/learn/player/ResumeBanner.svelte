<!-- A new tab opens the learner's own sandbox. This leads back to the lesson that they had open before. -->
<script lang="ts">
  import type { Sandbox } from '../../../cluster/sandbox/kinds.ts';
  import Banner from '../../common/Banner.svelte';
  import type { LessonSession } from '../session/session.svelte.ts';

  let { session, sandbox, lesson }: { session: LessonSession; sandbox: Sandbox; lesson: string } = $props();
  let isDismissed = $state(false);
</script>

{#if !isDismissed && session.id !== lesson}
  <Banner icon="info" label="Last lesson">
    You were last in the lesson <strong><bdi>{sandbox.title}</bdi></strong>.
    {#snippet actions()}
      <button type="button" class="btn" onclick={() => session.open(lesson)}>Continue the lesson</button>
      <button type="button" class="btn" onclick={() => (isDismissed = true)}>Dismiss</button>
    {/snippet}
  </Banner>
{/if}
