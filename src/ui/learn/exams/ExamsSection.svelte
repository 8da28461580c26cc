<!-- Starts papers and practice tasks, and lists results. -->
<script lang="ts">
  import { messageOf } from '../../../base/lib/errors.ts';
  import { examResults } from '../../../cluster/storage/index.ts';
  import type { PublishedCourse } from '../../../lessons/courses/published.ts';
  import { curricula, type ExamName, passMark } from '../../../lessons/exams/curricula.ts';
  import { extraTimeLabel } from '../../../lessons/exams/extra-time.ts';
  import { formatPaperId, importedTasks, isPractice, paperTitle } from '../../../lessons/exams/paper-id.ts';
  import { scoreOf } from '../../../lessons/exams/result.ts';
  import { counted } from '../../common/counted.ts';
  import Icon from '../../common/Icon.svelte';
  import { passFocusOn } from '../../common/preserve-focus.ts';
  import Panel from '../content/Panel.svelte';
  import type { LessonSession } from '../session/session.svelte.ts';
  import PaperTitle from './PaperTitle.svelte';
  import { examOffers, loadBank, newPaper, unfinishedPapers } from './papers.ts';
  import { type ListedResult, listResults } from './results.ts';

  let { session, course }: { session: LessonSession; course: PublishedCourse } = $props();
  const offers = $derived(examOffers(course, session.imports.all));
  let results = $state.raw(listResults());
  const papers = $derived(results.filter(({ paper }) => !isPractice(paper)));
  const practised = $derived(results.filter(({ paper }) => isPractice(paper)));
  /** The exam whose tasks are listed. */
  let listed = $state<ExamName>();
  const unfinished = unfinishedPapers();
  const audiences = {
    ckad: 'Building, configuring and exposing applications.',
    cka: 'Administering and troubleshooting a kubeadm cluster.',
  };

  /** Shortens a long source to its last 20 characters. */
  const shortened = (source: string) => source.replace(/.{2,}(.{20})$/, '…$1');

  function remove(id: string, title: string, event: MouseEvent) {
    if (!confirm(`Remove your result of ${title}?`)) return;
    void passFocusOn(event);
    examResults.set(id, undefined);
    results = listResults();
  }

  /** The list is below all the exams' cards, far from the button that opens it. */
  function reveal(heading: HTMLElement) {
    heading.scrollIntoView({ block: 'center' });
    heading.focus({ preventScroll: true });
  }
</script>

{#snippet row({ id, paper, result }: ListedResult, title: string)}
  {const score = $derived(scoreOf(result.tasks))}
  <li class="paper wrap-row">
    <button type="button" class="link-btn" onclick={() => session.openExam(`exam/result/${id}`)}>
      {#if isPractice(paper)}{title}{:else}<PaperTitle {paper} />{/if}
    </button>
    <b class={{ passed: score >= passMark }}>{score}%, {score >= passMark ? 'passed' : 'not passed'}</b>
    {#if result.extraTime}<span class="text-secondary">{extraTimeLabel(result.extraTime)}</span>{/if}
    <span class="text-muted">{new Date(result.ended).toLocaleDateString()}</span>
    <button
      type="button"
      class="icon-btn"
      aria-label="Remove the result of {title}"
      title="Remove"
      onclick={(event) => remove(id, title, event)}
    >
      <Icon name="trash" size={14} />
    </button>
  </li>
{/snippet}

<section aria-label="Practice exams">
  <div>
    <h2>Practice exams</h2>
    <p>
      Take a paper with standard time, extra time or no timer, or practise one task. The tasks follow the public
      curricula and are not those of the real exams.
    </p>
  </div>
  <div class="cards">
    {#each offers as { exam, inCourse, sets } (exam)}
      {const { title } = $derived(curricula[exam])}
      <Panel {title}>
        <p>{audiences[exam]} {course.examTasks ? 'With tasks chosen for this course.' : '16 tasks in two hours.'}</p>
        <p class="wrap-row">
          {#if inCourse}
            <button type="button" class="btn primary" onclick={() => session.openExam(newPaper(exam))}>
              New {title} paper
            </button>
          {/if}
          {#each sets as { source, size, selection } (source)}
            <button
              type="button"
              class="btn"
              title={source}
              onclick={() => session.openExam(newPaper(exam, selection))}
            >
              <span>
                {title} paper from {#if sets.length > 1}<span translate="no">{shortened(source)}</span>{:else}{counted(
                    size,
                    'imported task',
                  )}{/if}
              </span>
            </button>
          {/each}
          <button
            type="button"
            class="btn"
            aria-expanded={listed === exam}
            onclick={() => (listed = listed === exam ? undefined : exam)}
          >
            Practise one {title} task<Icon name={listed === exam ? 'down' : 'chevron'} size={12} />
          </button>
        </p>
      </Panel>
    {/each}
  </div>
  {#if listed}
    {const exam = $derived(listed)}
    {#await loadBank(session.imports.all)}
      <p>Loading…</p>
    {:then bank}
      {const tasks = $derived(
        Map.groupBy(
          bank.filter(({ id }) => course.exams.includes(exam) || id.startsWith(importedTasks)),
          ({ domains }) => domains[exam] ?? '',
        ),
      )}
      {const domainsWithTasks = $derived(
        Object.entries(curricula[exam].domains).filter(([domain]) => tasks.has(domain)),
      )}
      <h3 tabindex="-1" {@attach reveal}>Choose a {curricula[exam].title} task</h3>
      <div class="domains">
        {#each domainsWithTasks as [domain, { title, weight }] (domain)}
          <Panel title="{title} ({weight}%)">
            <ul>
              {#each tasks.get(domain) as { id, title: name, summary, language } (id)}
                {const last = $derived(
                  practised.find(({ paper }) => paper.exam === exam && paper.selection === id)?.result,
                )}
                <li>
                  <button
                    type="button"
                    class="link-btn"
                    title={summary}
                    {...language}
                    onclick={() => session.openExam(newPaper(exam, id))}
                  >
                    {name}
                  </button>
                  <small class="text-muted">
                    {[id.startsWith(importedTasks) && 'imported', last && `last score ${scoreOf(last.tasks)}%`]
                      .filter(Boolean)
                      .join(', ')}
                  </small>
                </li>
              {/each}
            </ul>
          </Panel>
        {/each}
      </div>
    {:catch error}
      <p class="text-error" role="alert">The tasks could not be loaded: {messageOf(error)}</p>
    {/await}
  {/if}
  <Panel title="Your papers">
    {#if unfinished.length + papers.length > 0}
      <ul>
        {#each unfinished as { sandbox, paper } (sandbox.id)}
          <li class="paper wrap-row">
            <button type="button" class="link-btn" onclick={() => session.openExam(formatPaperId(paper))}>
              <PaperTitle {paper} />
            </button>Not marked yet
          </li>
        {/each}
        {#each papers as each (each.id)}{@render row(each, paperTitle(each.paper))}{/each}
      </ul>
    {:else}
      <p>None yet. Papers are marked with partial credit, and the pass mark is {passMark}%.</p>
    {/if}
  </Panel>
  {#if practised.length > 0}
    <details>
      <summary class="text-link">{counted(practised.length, 'practice result')}</summary>
      <ul>
        {#each practised as each (each.id)}
          {@render row(each, `${curricula[each.paper.exam].title}: ${each.result.tasks[0]?.title}`)}
        {/each}
      </ul>
    </details>
  {/if}
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 16px;
  }

  .cards,
  .domains {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 310px), 1fr));
    gap: 16px;
  }

  .btn[aria-expanded='true'] {
    border-color: var(--accent);
    background: var(--accent-soft);
  }

  .btn {
    flex: auto;
    height: auto;
    min-height: 36px;
    white-space: normal;
  }

  .link-btn {
    min-height: 28px;
    font-size: var(--t-m);
    text-align: left;
  }

  .paper {
    align-items: center;
    gap: 0 14px;
  }

  summary {
    min-height: 24px;
  }

  .passed {
    color: var(--ready);
  }

  @media (max-width: 820px) {
    .btn,
    .link-btn {
      min-height: var(--target);
    }
  }
</style>
