<!-- A result: the score, each domain's share, and for each task its marks, a solution and the lesson to revisit. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { parseLanguage } from '../../../lessons/courses/language.ts';
  import { curricula, passMark } from '../../../lessons/exams/curricula.ts';
  import { extraTimeLabel } from '../../../lessons/exams/extra-time.ts';
  import { isPractice, parsePaperId } from '../../../lessons/exams/paper-id.ts';
  import {
    type ExamResult,
    pointsOf,
    roundedWeights,
    scoreOf,
    type TaskResult,
  } from '../../../lessons/exams/result.ts';
  import { currentId } from '../../../lessons/progress/former-ids.ts';
  import { renderInline } from '../../../lessons/render/markdown.ts';
  import { announce } from '../../common/announce.ts';
  import { counted } from '../../common/counted.ts';
  import Icon from '../../common/Icon.svelte';
  import Prose from '../../common/Prose.svelte';
  import type { LessonSession } from '../session/session.svelte.ts';
  import ExamFrame from './ExamFrame.svelte';
  import { focusHeading, isTyping } from './focus-heading.ts';
  import { newPaper } from './papers.ts';
  import TaskText from './TaskText.svelte';

  interface Props {
    session: LessonSession;
    result: ExamResult;
    onclose?: () => void;
    notice?: Snippet;
    action?: Snippet | undefined;
  }
  let { session, result, onclose, notice, action }: Props = $props();
  const paper = $derived(parsePaperId(result.paper)!);
  const score = $derived(scoreOf(result.tasks));
  const domains = $derived(
    Object.entries(curricula[paper.exam].domains)
      .map(([id, { title }]) => ({ title, tasks: result.tasks.filter(({ domain }) => domain === id) }))
      .filter(({ tasks }) => tasks.length > 0),
  );
  const lessons = $derived(
    Promise.all([session.catalog.list(), session.imports.list()]).then(([own, imported]) => [
      ...own,
      ...imported.lessons,
    ]),
  );

  const languageOf = (task: TaskResult | undefined) => (task?.language ? parseLanguage(task.language) : undefined);

  /** A longer sitting, which only an untimed paper can have, is given in hours. */
  const maxMinutesShown = 300;

  function timeTaken({ began, ended }: ExamResult): string {
    const minutes = Math.max(1, Math.round((ended - began) / 60_000));
    return minutes > maxMinutesShown ? counted(Math.round(minutes / 60), 'hour') : counted(minutes, 'minute');
  }

  /** Runs again for each new result. A practice task is marked in the background, so typing is not interrupted. */
  function presentScore(heading: HTMLElement) {
    if (isPractice(paper) && isTyping()) announce(`Your score is ${scoreOf(result.tasks)}%.`);
    else void focusHeading(heading);
  }

  /** An imported lesson, whose ID starts with "~", takes precedence over the course's lesson of the same name. */
  function lessonToRevisit({ revisit }: TaskResult, all: Awaited<typeof lessons>) {
    const imported = all.find(({ id }) => id === `~${revisit}`);
    return imported ?? all.find(({ id }) => id === currentId(revisit));
  }
</script>

{#snippet review(task: TaskResult)}
  {const language = $derived(languageOf(task))}
  <ul aria-label="Criteria">
    {#each task.marks as { title, passed, points, found }, i (i)}
      <li class="mark">
        <span class={{ passed, 'text-error': !passed }} role="img" aria-label={passed ? 'Passed' : 'Failed'}>
          <Icon name={passed ? 'check' : 'close'} size={14} />
        </span>
        <!-- sanitised by src/lessons/render/markdown.ts -->
        <p>
          {@html renderInline(title, { language })}{#if found}<small class="text-secondary" translate="no">
              <Prose text={found} />
            </small>{/if}
        </p>
        <span class="text-secondary">{passed ? points : 0}/{points}</span>
      </li>
    {/each}
  </ul>
  {#if task.text}
    <h4>Task</h4>
    <TaskText {session} markdown={task.text} {language} />
  {/if}
  {#if task.solution.trim()}
    <details open={!isPractice(paper)}>
      <summary class="text-link">Solution</summary><TaskText {session} markdown={task.solution} {language} />
    </details>
  {/if}
  {#await lessons then all}
    {const lesson = $derived(lessonToRevisit(task, all))}
    {#if lesson}
      <p>
        Lesson to revisit: <button type="button" class="link-btn" onclick={() => session.open(lesson.id)}>
          <span {...lesson.language}>{lesson.title}</span>
        </button>
      </p>
    {/if}
  {/await}
{/snippet}

<ExamFrame {paper} {onclose}>
  {@render notice?.()}
  {#if isPractice(paper)}
    <h3 tabindex="-1" {@attach presentScore}>
      <span {...languageOf(result.tasks[0])}>{result.tasks[0]?.title}</span>: {score}%
    </h3>
  {:else}
    <h3 class={['score', { passed: score >= passMark }]} tabindex="-1" {@attach presentScore}>
      {score}%: {score >= passMark ? 'passed' : 'not passed'}
    </h3>
    <p class="text-secondary">
      The pass mark is {passMark}%. You took {timeTaken(result)} ({extraTimeLabel(result.extraTime)}).
    </p>
  {/if}
  {#each result.notes as note, i (i)}<p class="note">{note}</p>{/each}
  {#if isPractice(paper)}
    {#each result.tasks as task, i (i)}{@render review(task)}{/each}
  {:else}
    <table aria-label="Score by domain">
      <tbody>
        {#each domains as { title, tasks } (title)}
          <tr>
            <th scope="row">{title}</th><td><span class="bar" style:--score="{scoreOf(tasks)}%"></span></td><td>
              {scoreOf(tasks)}%
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
    <div>
      {#each result.tasks as task, i (i)}
        {const { earned, total } = $derived(pointsOf(task.marks))}
        <details class="task">
          <summary class="hstack">
            <Icon name="chevron" size={12} /><span class="fill-width">
              {i + 1}. <span {...languageOf(task)}>{task.title}</span>
            </span>
            <span class="text-muted">weight {roundedWeights(result.tasks)[i]}%</span>
            <b class={{ passed: earned === total, 'text-error': earned === 0 }}>{earned}/{total}</b>
          </summary>
          <div class="review">{@render review(task)}</div>
        </details>
      {/each}
    </div>
  {/if}
  {#snippet footer()}
    {@render action?.()}
    <button type="button" class="btn" onclick={() => session.openExam(newPaper(paper.exam, paper.selection))}>
      {isPractice(paper) ? 'New variation' : 'New paper'}
    </button>
    <button type="button" class="btn" onclick={() => session.showOverview('exams')}>All exams</button>
  {/snippet}
</ExamFrame>

<style>
  h3 {
    font-size: 17px;
    font-weight: 650;
  }

  .score {
    font-size: var(--t-xl);
  }

  h4 {
    font-weight: 650;
  }

  .passed {
    color: var(--ready);
  }

  .note {
    padding: 6px 10px;
    border-radius: var(--r-s);
    background: var(--waiting-soft);
  }

  th {
    padding: 3px 10px 3px 0;
    font-weight: 400;
    text-align: left;
  }

  td:last-child {
    width: 5ch;
    font-weight: 600;
    text-align: right;
  }

  .bar {
    display: block;
    width: 72px;
    height: 6px;
    margin-left: auto;
    border-radius: 3px;
    background: linear-gradient(to right, var(--accent) var(--score), var(--line-2) var(--score));
  }

  summary {
    min-height: 24px;
    cursor: pointer;
  }

  .task {
    border-top: 1px solid var(--line);
  }

  .task > summary {
    gap: 8px;
    min-height: 40px;
    padding-block: 4px;
  }

  .task[open] > summary :global(svg) {
    rotate: 90deg;
  }

  .review {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    padding-bottom: 14px;
  }

  .mark {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr) auto;
    gap: 8px;
    padding-block: 4px;
    line-height: 1.45;
  }

  .mark > :first-child {
    padding-top: 2px;
  }

  .mark small {
    display: block;
    font-size: var(--t-s);
  }

  .link-btn {
    padding-block: 3px;
    text-align: left;
  }

  @media (forced-colors: active) {
    .bar {
      border: 1px solid CanvasText;
      background: linear-gradient(to right, CanvasText var(--score), Canvas var(--score));
      forced-color-adjust: none;
    }

    .note {
      border: 1px solid;
    }
  }
</style>
