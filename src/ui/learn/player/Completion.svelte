<!-- Ends the last step of a completed lesson, and links to the next lesson. -->
<script lang="ts">
  import { paths } from '../../../lessons/paths.ts';
  import { counted } from '../../common/counted.ts';
  import Icon from '../../common/Icon.svelte';
  import type { LessonView } from '../session/catalog.ts';
  import { keepCorePath, whatFollows } from '../session/learning-path.ts';
  import type { LessonSession } from '../session/session.svelte.ts';

  let { session, view }: { session: LessonSession; view: LessonView } = $props();

  const maxReportedSeconds = 3 * 3600;

  /** Empty for a lesson that was left open for hours. */
  function duration(milliseconds: number): string {
    const seconds = Math.round(milliseconds / 1000);
    if (seconds <= 0 || seconds > maxReportedSeconds) return '';
    const minutes = Math.floor(seconds / 60);
    if (minutes === 0) return ` in ${counted(seconds, 'second')}`;
    return minutes < 10 ? ` in ${minutes} min ${seconds % 60} s` : ` in ${minutes} minutes`;
  }

  async function findNext() {
    const { id } = view;
    const isImported = id.startsWith('~');
    const lessons = isImported ? (await session.imports.list()).lessons : await session.catalog.list();
    keepCorePath(lessons);
    return whatFollows(id, lessons);
  }
  const following = findNext();
  const unanswered = $derived(
    view.steps[view.step]?.blocks.filter((block) => 'question' in block && block.question.chosen === undefined).length,
  );
</script>

<div class="completion">
  <p class="title hstack"><Icon name="check" />Lesson completed{duration(view.took)}.</p>
  {#if view.goals.length > 0}
    <p>You can now:</p>
    <ul>
      {#each view.goals as goal, i (i)}<li>{@html goal}</li>{/each}
    </ul>
  {/if}
  {#if unanswered}<p>This step has {counted(unanswered, 'unanswered question')} above.</p>{/if}
  {#await following then { next, endOf }}
    {#if next}
      <button type="button" class={['btn next', { primary: !unanswered }]} onclick={() => session.open(next.id)}>
        <span>Next lesson: <span {...next.language}>{next.title}</span></span>
      </button>
    {:else if endOf}
      <p>
        You have reached the end of the {paths[endOf].label.toLowerCase()}. Choose what to learn next under
        <em>All lessons</em>.
      </p>
    {/if}
  {/await}
  <button type="button" class="btn" onclick={() => session.showOverview()}>All lessons</button>
</div>

<style>
  .completion {
    display: grid;
    gap: 8px;
    margin-top: 16px;
    padding: 12px 14px;
    border: 1px solid var(--ready);
    border-radius: var(--r-m);
    zoom: var(--lesson-size, 1);
  }

  .title {
    gap: 8px;
    font-weight: 600;
    color: var(--ready);
  }

  ul {
    padding-left: 20px;
    list-style: disc;
  }

  .next {
    height: auto;
    padding-block: 10px;
    white-space: normal;
  }
</style>
