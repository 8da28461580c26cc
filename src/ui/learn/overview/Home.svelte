<!-- Learn: a full-window dialog with the course, assignments, exams and teaching tools, each at its own URL. -->
<script lang="ts">
  import { messageOf } from '../../../base/lib/errors.ts';
  import { loadCourse } from '../../../lessons/courses/load.ts';
  import type { PublishedCourse } from '../../../lessons/courses/published.ts';
  import { announceChanges } from '../../common/announce-changes.svelte.ts';
  import Dialog from '../../common/Dialog.svelte';
  import Icon from '../../common/Icon.svelte';
  import Logo from '../../common/Logo.svelte';
  import { reload } from '../../common/load-failures.ts';
  import TabScope from '../../common/TabScope.svelte';
  import LearnerBadge from '../../learners/LearnerBadge.svelte';
  import { useFeatures } from '../../state/features.ts';
  import { learner } from '../../state/learner.svelte.ts';
  import ExamsSection from '../exams/ExamsSection.svelte';
  import { examOffers, unfinishedPapers } from '../exams/papers.ts';
  import { listResults } from '../exams/results.ts';
  import Review from '../review/Review.svelte';
  import type { LessonSummary } from '../session/catalog.ts';
  import type { Place } from '../session/lesson-url.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import Assignments from './Assignments.svelte';
  import Continue from './Continue.svelte';
  import Overview from './Overview.svelte';
  import { resumeExam } from './resume.ts';
  import Teaching from './Teaching.svelte';

  let { session }: { session: LessonSession } = $props();
  const { layout } = useFeatures();
  /** The review is part of the course, and has no tab. */
  const labels = {
    lessons: 'Course',
    assignments: 'Assignments',
    exams: 'Exams',
    teaching: 'Teaching',
  } satisfies Partial<Record<Place, string>>;
  let dialog: Dialog;
  let course = $state.raw<PublishedCourse>();
  let lessons = $state.raw<readonly LessonSummary[]>([]);
  let imported = $state.raw<readonly LessonSummary[]>([]);
  let problem = $state('');
  const assignments = $derived([...lessons, ...imported].filter(({ assignment }) => assignment));

  async function load() {
    [course, lessons, { lessons: imported }] = await Promise.all([
      loadCourse(),
      session.catalog.list(),
      session.imports.list(),
    ]);
  }

  $effect(() => {
    void session.imports.all;
    load().catch((error) => (problem = messageOf(error)));
  });

  const hasExams = $derived(
    !!course && examOffers(course, session.imports.all).length + listResults().length + unfinishedPapers().length > 0,
  );
  function isEmpty(name: string): boolean {
    if (name === 'exams') return !hasExams;
    return name === 'assignments' && assignments.length === 0;
  }
  const place = $derived(session.overview && !isEmpty(session.overview) ? session.overview : 'lessons');
  const tab = $derived(place === 'review' ? 'lessons' : place);
  const announced = $derived(place === 'review' ? 'Review' : labels[place]);
  announceChanges(() => `${announced} page`);
</script>

<Dialog
  title="Learn"
  variant="window"
  bind:this={dialog}
  onclose={() => session.overview && session.showOverview(false)}
>
  <TabScope>
    <!-- svelte-ignore a11y_autofocus (the dialog would otherwise focus the button that closes it) -->
    <section class="bar wrap-row" aria-label="Learn" tabindex="-1" autofocus>
      <h1 class="hstack wide"><Logo />Learn</h1>
      <nav aria-label="Learn">
        {#each Object.entries(labels).filter(([each]) => course && !isEmpty(each)) as [each, label] (each)}
          <a class="hstack" href="#{each}" aria-current={each === tab ? 'page' : undefined}>{label}</a>
        {/each}
      </nav>
      {#if learner.isKnown && !layout.narrow}<LearnerBadge place="bar" />{/if}
      <button type="button" class="back hstack" aria-label="Back to the cluster" onclick={() => dialog.close()}>
        <Icon name="back" size={14} /><span class="wide">Back to the cluster</span><span class="narrow">Cluster</span>
      </button>
    </section>
    {#if learner.isKnown && layout.narrow}<LearnerBadge place="line" />{/if}
    {#key place}
      <div class="scroll fill-height">
        <div class="place">
          {#if problem}
            <p role="alert">The lessons could not be loaded: {problem}</p>
            <p><button type="button" class="btn" onclick={reload}>Try again</button></p>
          {:else if !course}
            <p>Loading…</p>
          {:else if place === 'assignments'}
            <Assignments {session} {lessons} {assignments} />
          {:else if place === 'exams'}
            <Continue {session} target={resumeExam()} />
            <ExamsSection {session} {course} />
          {:else if place === 'review'}
            <Review {session} {course} lessons={[...lessons, ...imported]} />
          {:else if place === 'teaching'}
            <Teaching {lessons} {imported} />
          {:else}
            {#if session.overview !== place}
              <p class="banner outlined" role="status">
                This course has no {session.overview}.
              </p>
            {/if}
            <Overview {session} {course} {lessons} {imported} {hasExams} />
          {/if}
        </div>
      </div>
    {/key}
  </TabScope>
</Dialog>

<style>
  .bar,
  .place {
    padding-inline: max(24px, 50% - 620px);
  }

  .bar {
    flex: none;
    align-items: center;
    background: var(--bar);
    color: var(--bar-ink);
    border-radius: 0;
    outline: 0;
  }

  .bar :focus-visible {
    outline-color: var(--bar-ink);
    outline-offset: -3px;
  }

  h1 {
    gap: 8px;
    margin-right: 24px;
    font-size: var(--t-l);
  }

  nav {
    display: flex;
    height: 44px;
    margin-right: auto;
  }

  a {
    padding: 3px 14px;
    color: var(--bar-ink-2);
    font-size: 14px;
    font-weight: 500;
    text-decoration: none;
  }

  a:hover,
  a[aria-current] {
    color: var(--bar-ink);
  }

  a[aria-current] {
    padding-bottom: 0;
    border-bottom: 3px solid var(--flag-bar);
  }

  .back {
    gap: 3px;
    height: 32px;
    padding: 0 10px 0 5px;
    border: 1px solid var(--bar-line);
    border-radius: var(--r-m);
    background: var(--bar-raised);
  }

  .back:hover {
    border-color: var(--bar-ink-2);
  }

  .narrow {
    display: none;
  }

  .place {
    position: relative;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 16px;
    padding-block: 20px 40px;
    color: var(--ink-2);
    overflow-wrap: break-word;
  }

  .place :global(h2) {
    color: var(--ink);
    font-size: var(--t-xl);
    font-weight: 650;
  }

  .place :global(h3) {
    color: var(--ink);
    font-size: var(--t-l);
    font-weight: 650;
  }

  @media (max-width: 820px) {
    .bar {
      padding-inline: 0;
    }

    .place {
      gap: 12px;
      padding: 12px 12px 32px;
    }

    .wide {
      display: none;
    }

    .narrow {
      display: inline;
    }

    a {
      padding-inline: 1.8vw;
      font-size: var(--t-m);
    }

    .back {
      order: -1;
      height: 44px;
      margin-right: 4px;
      border-width: 0 1px 0 0;
      border-radius: 0;
    }
  }
</style>
