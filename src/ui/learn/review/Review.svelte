<!-- A review: a few missed questions and tasks, one at a time. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { messageOf } from '../../../base/lib/errors.ts';
  import type { PublishedCourse } from '../../../lessons/courses/published.ts';
  import { loadAnyLesson } from '../../../lessons/index.ts';
  import { cardOf } from '../../../lessons/review/card.ts';
  import type { ReviewItem } from '../../../lessons/review/schedule.ts';
  import type { LessonSummary } from '../session/catalog.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import { planReview } from './items.ts';
  import ReviewCard from './ReviewCard.svelte';

  interface Props {
    session: LessonSession;
    course: PublishedCourse;
    lessons: readonly LessonSummary[];
  }
  let { session, course, lessons }: Props = $props();
  let items = $state.raw(untrack(() => planReview(lessons).items));
  let at = $state(0);
  let heading: HTMLElement;
  const item = $derived(items[at]);

  // The button that had the focus is removed with its item.
  $effect(() => {
    void item;
    heading.focus();
  });

  function restartWith(more: ReviewItem[]) {
    items = more;
    at = 0;
  }

  async function load(wanted: ReviewItem) {
    const { lesson } = await loadAnyLesson(
      wanted.lesson.id,
      untrack(() => session.imports.all),
    );
    return cardOf(lesson, wanted);
  }
</script>

<section aria-label="Review">
  <h2 tabindex="-1" bind:this={heading}>
    Review {#if item}<small class="text-muted">{at + 1} of {items.length}</small>{/if}
  </h2>
  {#if item}
    {#key item}
      {#await load(item)}
        <p>Loading…</p>
      {:then card}
        <ReviewCard {course} {item} {card} onnext={() => at++} />
      {:catch error}
        <p role="alert">“{item.lesson.title}” could not be loaded: {messageOf(error)}</p>
        <p><button type="button" class="btn" onclick={() => at++}>Skip</button></p>
      {/await}
    {/key}
  {:else}
    {const { items: more, nextDay } = $derived(planReview(lessons))}
    <p role="status">
      {items.length > 0 ? 'You have finished this review.' : 'There is nothing to review now.'}
      {#if nextDay}Your next review is on {nextDay}.{/if}
    </p>
    <p class="wrap-row">
      <button type="button" class="btn primary" onclick={() => session.showOverview()}>Back to the course</button>
      {#if more.length > 0}
        <button type="button" class="btn" onclick={() => restartWith(more)}>Review more</button>
      {/if}
    </p>
  {/if}
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 12px;
  }

  h2 {
    outline: none;
  }

  small {
    margin-left: 6px;
    font-size: var(--t-m);
    font-weight: 400;
  }

  .wrap-row {
    gap: 8px;
  }
</style>
