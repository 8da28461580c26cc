<!-- Tells a student that progress is reported to a class, or why it no longer is. -->
<script lang="ts">
  import { learner } from '../../state/learner.svelte.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import { studentId } from '../session/student-id.ts';
  import { classLinkOf } from './class-link.svelte.ts';

  let { session }: { session: LessonSession } = $props();
  // svelte-ignore state_referenced_locally
  const link = classLinkOf(session);
</script>

{#if link.member}
  <p>
    You are in a class as <strong translate="no">{learner.name}</strong> (ID
    <span translate="no">{studentId()}</span>). Your teacher can see which tasks you have passed and how you answered
    the questions.
    {#if link.errorMessage}<span role="status">{link.errorMessage}</span>{/if}
    <button type="button" class="btn" onclick={() => link.leave()}>Leave the class</button>
  </p>
{:else if link.errorMessage}
  <p role="status">You are no longer in a class. {link.errorMessage}</p>
{/if}
