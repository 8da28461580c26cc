<!-- The course: lessons in teaching order with their progress, filtered by learning path or search. -->
<script lang="ts">
  import { matches } from '../../../lessons/course.ts';
  import { assignmentsTitle } from '../../../lessons/courses/language.ts';
  import type { PublishedCourse } from '../../../lessons/courses/published.ts';
  import type { PathName } from '../../../lessons/format/format.ts';
  import { lessonsOn, noteOn, paths } from '../../../lessons/paths.ts';
  import { counted } from '../../common/counted.ts';
  import Membership from '../classroom/Membership.svelte';
  import LessonCard from '../content/LessonCard.svelte';
  import Panel from '../content/Panel.svelte';
  import ExamsSection from '../exams/ExamsSection.svelte';
  import ReviewOffer from '../review/ReviewOffer.svelte';
  import type { LessonSummary } from '../session/catalog.ts';
  import { currentPath, storePath } from '../session/learning-path.ts';
  import { isDone, isPending } from '../session/progress.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import Continue from './Continue.svelte';
  import CourseFiles from './CourseFiles.svelte';
  import { formatDuration } from './duration.ts';
  import PathPicker from './PathPicker.svelte';
  import { mostRecent, resumeExam, resumeLesson } from './resume.ts';
  import StudentTools from './StudentTools.svelte';

  interface Props {
    session: LessonSession;
    course: PublishedCourse;
    lessons: readonly LessonSummary[];
    imported: readonly LessonSummary[];
    hasExams: boolean;
  }
  let { session, course, lessons, imported, hasExams }: Props = $props();
  /** A longer list shows only titles, unless it is a search result. */
  const maxSummaries = 18;
  const examQuery = /\bexams?\b|\bcka/i;
  let search = $state('');
  let path = $derived(currentPath(lessons));
  const all = $derived([...lessons, ...imported]);
  const onPath = $derived(lessonsOn(path, lessons));
  const isSearching = $derived(search.trim() !== '');
  const found = $derived(isSearching ? lessons.filter((lesson) => matches(lesson, search)) : onPath);
  /** A short path is one list with its own numbers, in place of the course's sections. */
  const shortPath = $derived(path && paths[path].isShort && !isSearching ? paths[path] : undefined);
  const compact = $derived(!isSearching && found.length > maxSummaries);
  const findsExams = $derived(hasExams && examQuery.test(search));
  const done = $derived(onPath.filter((lesson) => isDone(lesson)).length);
  const pending = $derived(onPath.filter((lesson) => isPending(lesson) && lesson.minutes > 0));

  const languageOf = (part: string) => (part === '' || part === assignmentsTitle ? undefined : course.language);

  function choose(name: PathName | undefined) {
    path = name;
    search = '';
    storePath(name);
  }

  function progressText(): string {
    const parts = [counted(onPath.length, 'hands-on lesson')];
    if (done > 0) parts.push(`${done} completed`);
    if (pending.length > 0) parts.push(`about ${formatDuration(pending)}${done > 0 ? ' left' : ''}`);
    return parts.join(' · ');
  }
</script>

{#snippet tools()}
  <StudentTools {session} lessons={all} hasProgress={all.length > 0 || hasExams}>
    <Continue {session} target={mostRecent(resumeExam(), resumeLesson(all, session.id, [...onPath, ...imported]))} />
  </StudentTools>
{/snippet}

{#if lessons.length > 0}{@render tools()}{/if}
<Membership {session} />
<ReviewOffer {session} lessons={all} />
<div class="heading wrap-row">
  <div class="title">
    <h2 {...course.language}>{course.title}</h2>
    {#if course.description}<p {...course.language}>{course.description}</p>{/if}
    {#if lessons.length > 0}
      <p>
        {progressText()}
      </p>
    {/if}
  </div>
  {#if lessons.length > 0}
    <input
      class="field"
      type="search"
      bind:value={search}
      placeholder="Search all lessons, e.g. quorum"
      aria-label="Search the lessons"
    />
  {/if}
</div>
<PathPicker {lessons} {path} onchoose={choose} />
{#if path && !shortPath && !isSearching}<p>{noteOn(path, lessons)}</p>{/if}
{#if findsExams}<ExamsSection {session} {course} />{/if}
{#if lessons.length === 0}
  <CourseFiles {session} {course} />
  {@render tools()}
{:else if shortPath}
  <Panel title={shortPath.label}>
    <p>{shortPath.note}</p>
    <ul class="short">
      {#each onPath as lesson (lesson.id)}
        <li><LessonCard {session} {lesson} course={onPath} /></li>
      {/each}
    </ul>
  </Panel>
{:else}
  <div class={{ compact }}>
    {#each Map.groupBy(found, ({ part }) => part) as [part, members] (part)}
      <div class="part">
        <Panel title={part || 'More lessons'} language={languageOf(part)}>
          <ul>
            {#each members as lesson (lesson.id)}
              <li><LessonCard {session} {lesson} {search} course={lessons} {compact} /></li>
            {/each}
          </ul>
        </Panel>
      </div>
    {:else}
      {#if !findsExams}
        <p role="status">No lesson matches “{search.trim()}”.</p>
      {/if}
    {/each}
  </div>
{/if}

<style>
  .heading {
    align-items: end;
    gap: 8px 16px;
  }

  .title {
    flex: 999 1 260px;
    min-width: 0;
  }

  .field {
    flex: 1 1 max(280px, (100% - 32px) / 3);
    min-width: 0;
    min-height: 34px;
    border-radius: var(--r-m);
    color: var(--ink);
    text-overflow: ellipsis;
  }

  input::placeholder {
    color: var(--ink-3);
  }

  .short {
    columns: 440px 2;
    gap: 16px;
  }

  li {
    break-inside: avoid;
  }

  .compact {
    columns: 310px 3;
    gap: 16px;
  }

  .part {
    padding-bottom: 16px;
    break-inside: avoid;
  }

  ul {
    margin: -2px -8px -8px;
  }
</style>
