<!-- The course overview: lessons in teaching order with their progress, filtered by learning path or search. -->
<script lang="ts">
  import { matches, paths } from '../../../lessons/course.ts';
  import { loadCourse } from '../../../lessons/courses/load.ts';
  import type { PathName } from '../../../lessons/format/format.ts';
  import { messageOf } from '../../../lib/errors.ts';
  import { groupBy } from '../../../lib/group-by.ts';
  import { counted } from '../../common/counted.ts';
  import Icon from '../../common/Icon.svelte';
  import { reload } from '../../common/load-failures.ts';
  import { readStored, writeStored } from '../../state/local-storage.ts';
  import Submissions from '../assignments/Submissions.svelte';
  import ClassFiles from '../classroom/ClassFiles.svelte';
  import { classLinkOf } from '../classroom/class-link.svelte.ts';
  import LessonCard from '../content/LessonCard.svelte';
  import ExamsSection from '../exams/ExamsSection.svelte';
  import ImportedLessons from '../imports/ImportedLessons.svelte';
  import { isDone, isPending, passedOf } from '../session/progress.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import { studentId } from '../session/student-id.ts';

  let { session }: { session: LessonSession } = $props();
  // svelte-ignore state_referenced_locally
  const inClass = classLinkOf(session);
  let search = $state('');
  let path = $state<PathName | ''>(readStored('lesson-path', ''));
  /** Imported lessons come first if there are any. The order does not change while the overview is open. */
  async function load() {
    const [course, all, imported] = await Promise.all([loadCourse(), session.catalog.list(), session.imports.load()]);
    const names = (Object.keys(paths) as PathName[]).filter((name) => all.some((lesson) => lesson.paths.includes(name)));
    if (path && !names.includes(path)) path = '';
    return { course, all, names, importedFirst: imported.length > 0 || session.imports.address !== '' };
  }
  const showsExams = $derived(!search || /exam|cka/i.test(search));
  const examsFirst = $derived(path === 'exam' || session.exam !== '' || search !== '');

  function choose(name: PathName | '') {
    path = name;
    writeStored('lesson-path', name);
  }

  const hours = (minutes: number) => (minutes < 90 ? `${minutes} minutes` : `${Math.round(minutes / 30) / 2} hours`);
</script>

<div class="overview">
  {#await load()}
    <p>Loading…</p>
  {:then { course, all, names, importedFirst }}
    {@const onPath = all.filter((lesson) => path === '' || lesson.paths.includes(path))}
    {@const found = groupBy(onPath.filter((lesson) => matches(lesson, search)), ({ part }) => part)}
    {@const next = onPath.find(isPending)}
    {@const left = onPath.filter(isPending).reduce((sum, { minutes }) => sum + minutes, 0)}
    <header>
      <h2>{course.title}</h2>
      {#if course.description}<p>{course.description}</p>{/if}
      {#if all.length > 0}
        <p>
          {counted(onPath.length, 'hands-on lesson')}, checked against the live cluster.
          {#if left > 0}About {hours(left)} {onPath.some(isDone) ? 'remaining' : 'in total'}.{:else if !next}You have completed all of them.{/if}
        </p>
      {/if}
      {#if inClass.member}
        <p>
          You are in a class as <strong>{inClass.member.name}</strong> (ID {studentId()}). Your teacher can see which tasks you have passed and how you answered the questions.
          {#if inClass.errorMessage}<span role="status">{inClass.errorMessage}</span>{/if}
          <button type="button" class="btn" onclick={() => inClass.leave()}>Leave the class</button>
        </p>
      {:else if inClass.errorMessage}
        <p role="status">You are no longer in a class. {inClass.errorMessage}</p>
      {/if}
      {#if names.length > 0}
        <fieldset class="choice wrap-row" aria-label="Learning path">
          <button type="button" aria-pressed={path === ''} onclick={() => choose('')}>All topics</button>
          {#each names as name (name)}
            <button type="button" aria-pressed={path === name} title={paths[name].note} onclick={() => choose(name)}>{paths[name].label}</button>
          {/each}
        </fieldset>
      {/if}
      {#if path}<p>{paths[path].note}</p>{/if}
      <div class="find hstack">
        <label class="hstack">
          <Icon name="search" size={14} />
          <input type="search" bind:value={search} placeholder="Search: quorum, probe, PVC…" aria-label="Search the lessons" />
        </label>
        {#if next && !search}
          <button type="button" class="btn primary" onclick={() => session.open(next.id)}>{passedOf(next) > 0 || onPath.some(isDone) ? 'Continue with' : 'Start'} lesson {all.indexOf(next) + 1}: {next.title}</button>
        {/if}
      </div>
    </header>
    {#if importedFirst && !search}<ImportedLessons {session} />{/if}
    {#if showsExams && examsFirst}<ExamsSection {session} {course} />{/if}
    {#each found as [part, lessons] (part)}
      <section aria-label={part || 'More lessons'}>
        <h3>{part || 'More lessons'}</h3>
        <ul>
          {#each lessons as lesson (lesson.id)}
            <li>
              <LessonCard {lesson} {search} number={all.indexOf(lesson) + 1} prerequisites={all.flatMap((each, i) => (lesson.after.includes(each.id) && isPending(each) ? [i + 1] : []))} onopen={() => session.open(lesson.id)} />
            </li>
          {/each}
        </ul>
      </section>
    {:else}
      <section role="status">{#if all.length > 0}No lesson {path ? 'on this learning path ' : ''}matches “{search.trim()}”.{:else}This course has no lessons yet.{/if}</section>
    {/each}
    {#if showsExams && !examsFirst}<ExamsSection {session} {course} />{/if}
    {#if !importedFirst && !search}<ImportedLessons {session} />{/if}
    {#if !search}<ClassFiles {session} lessons={all} />{/if}
    {#if !search && all.some(({ assignment }) => assignment)}<Submissions lessons={all} />{/if}
  {:catch error}
    <p role="alert">The lessons could not be loaded: {messageOf(error)}</p>
    <p><button type="button" class="btn" onclick={reload}>Try again</button></p>
  {/await}
</div>

<style>
  .overview {
    container-type: inline-size;
    width: 100%;
    padding: 18px clamp(14px, 3cqi, 32px) 32px;
    color: var(--ink-2);
  }

  header {
    display: grid;
    gap: 10px;
  }

  h2 {
    color: var(--ink);
    font-size: var(--t-xl);
    font-weight: 650;
  }

  .choice {
    margin: 0;
    padding: 0;
    border: 0;
    gap: 6px;
  }

  .choice button {
    padding: 5px 12px;
    border: 1px solid var(--line-2);
    border-radius: 20px;
    color: var(--ink);
    font-size: var(--t-s);
    font-weight: 500;
  }

  .choice button[aria-pressed="true"] {
    border-color: var(--accent);
    background: var(--accent-soft);
  }

  .find {
    flex-wrap: wrap;
    gap: 10px;
  }

  label {
    gap: 6px;
    height: 30px;
    padding: 0 10px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-s);
  }

  input {
    width: 28ch;
    border: 0;
    background: none;
    outline: 0;
  }

  label:focus-within {
    outline: 2px solid var(--accent);
    outline-offset: 1px;
  }

  .btn {
    height: auto;
    min-height: 30px;
    padding: 4px 12px;
    white-space: normal;
    text-align: left;
  }

  section {
    margin-top: 24px;
  }

  h3 {
    margin-bottom: 10px;
    color: var(--ink);
    font-size: var(--t-l);
    font-weight: 650;
  }

  ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 280px), 1fr));
    gap: 12px;
  }

  li {
    display: grid;
  }

  @media (max-width: 820px) {
    .choice button,
    label,
    .btn {
      min-height: 40px;
    }

    input {
      font-size: 16px;
    }
  }
</style>
