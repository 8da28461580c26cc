<!-- Describes a paper or a practice task, and starts it in a new sandbox. -->
<script lang="ts">
  import { messageOf } from '../../../base/lib/errors.ts';
  import { learnerSettings } from '../../../cluster/storage/index.ts';
  import { curricula, passMark } from '../../../lessons/exams/curricula.ts';
  import { type ExtraTime, extraTimeLabel, readExtraTime, withExtraTime } from '../../../lessons/exams/extra-time.ts';
  import { isClusterFault } from '../../../lessons/exams/faults.ts';
  import { minutesFor } from '../../../lessons/exams/paper.ts';
  import { formatPaperId, isPractice, type PaperId } from '../../../lessons/exams/paper-id.ts';
  import { drawPaper } from '../../../lessons/exams/task-sets.ts';
  import { counted } from '../../common/counted.ts';
  import SandboxError from '../../sandboxes/SandboxError.svelte';
  import { leaveFor } from '../../sandboxes/sandboxes.svelte.ts';
  import { useFeatures } from '../../state/features.ts';
  import { setHash } from '../session/lesson-url.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import ExamFrame from './ExamFrame.svelte';
  import { focusHeading } from './focus-heading.ts';
  import { createExamSandbox, loadBank, storedSitting, unfinishedPapers } from './papers.ts';
  import TimeChoice from './TimeChoice.svelte';

  let { session, paper }: { session: LessonSession; paper: PaperId } = $props();
  const { files, layout } = useFeatures();
  const id = $derived(formatPaperId(paper));
  const drawing = $derived(loadBank().then((bank) => drawPaper(bank, session.imports.all, paper)));
  const unfinished = $derived(unfinishedPapers().find(({ sandbox }) => sandbox.owner === id)?.sandbox);
  let extraTime = $state(readExtraTime(learnerSettings.get('exam-extra-time')));
  let isBusy = $state(false);
  let error = $state.raw<unknown>();

  function choose(choice: ExtraTime | undefined) {
    extraTime = choice;
    learnerSettings.set('exam-extra-time', choice ?? 'standard');
  }

  async function enter(existing?: string) {
    isBusy = true;
    try {
      const sandbox = existing ?? (await createExamSandbox(paper, (await drawing).tasks, extraTime));
      setHash('');
      await leaveFor({ files }, sandbox, `#${id}`);
    } catch (cause) {
      error = cause;
      isBusy = false;
    }
  }
</script>

<ExamFrame {paper} onclose={() => session.close()}>
  {#await drawing}
    <p>Loading…</p>
  {:then { tasks, hollowTasks, origins }}
    {const source = $derived(Object.values(origins)[0]?.source)}
    {const needLinux = $derived(tasks.length - hollowTasks.length)}
    {#if isPractice(paper)}
      <h3 tabindex="-1" {@attach (heading) => void focusHeading(heading)} {...tasks[0]?.language}>{tasks[0]?.title}</h3>
      <p {...tasks[0]?.language}>{tasks[0]?.summary}</p>
      <ul>
        <li>There is no time limit. In an exam, plan about {counted(tasks[0]?.minutes ?? 0, 'minute')} for it.</li>
        <li>Hints, diagnoses and the editor's help are off until you ask for your marks.</li>
        <li>
          It gets a disposable sandbox, which replaces that of your last practice task unless you kept it. Your results
          stay.
        </li>
      </ul>
    {:else}
      {const minutes = $derived(withExtraTime(minutesFor(tasks.length), extraTime))}
      <h3 tabindex="-1" {@attach (heading) => void focusHeading(heading)}>
        {counted(tasks.length, 'task')}
        {extraTime === 'untimed' ? 'without a time limit' : `in ${minutes} minutes`}
      </h3>
      <TimeChoice value={extraTime} onchange={choose} />
      <ul>
        {#if source}<li>A new paper takes its tasks from <span translate="no">{source}</span>.</li>{/if}
        <li>
          The pass mark is {passMark}%. Only the final state counts, and a partly solved task earns part of its weight.
        </li>
        {#if tasks.some(isClusterFault)}
          <li>
            The cluster starts broken, and task 1 is to fix it. If you give that task up, the cluster is repaired for
            the others.
          </li>
        {/if}
        {#if extraTime === 'untimed'}
          <li>There is no timer. The paper ends only when you press “End exam”, even if you close the tab.</li>
        {:else}
          <li>The timer starts after the set-up. It keeps running if you pause the cluster or close the tab.</li>
        {/if}
        <li>
          Hints, <code translate="no">why</code>, diagnoses and the editor's help are off. You may use
          <code translate="no">kubectl explain</code>,
          <code translate="no">--help</code>
          and
          <a class="text-link" href="https://kubernetes.io/docs/" target="_blank" rel="noopener noreferrer">
            the Kubernetes documentation
          </a>.
        </li>
        <li>
          The paper gets a sandbox of its own, with
          {curricula[paper.exam].cluster === 'kubeadm' ? 'a kubeadm-style cluster' : 'two nodes'}. Your other sandboxes
          are kept.
        </li>
        <li>To give a class the same paper, share this page's URL.</li>
      </ul>
    {/if}
    {#if layout.narrow && needLinux > 0}
      <p>
        On a small screen the nodes are hollow, so
        {isPractice(paper)
          ? 'this task cannot run'
          : `the paper leaves out ${counted(needLinux, 'task')} and is shorter`}.
      </p>
    {/if}
    {#if unfinished}
      {const timing = $derived(extraTimeLabel(readExtraTime(storedSitting(unfinished).extraTime)))}
      <p>You have started this paper ({timing}) and not finished it. “Continue” does not change its time limit.</p>
    {/if}
    {#if error}<SandboxError {error} />{/if}
  {:catch cause}
    <p class="text-error" role="alert">{messageOf(cause)}</p>
  {/await}
  {#snippet footer()}
    {#if unfinished}
      <button type="button" class="btn primary" disabled={isBusy} onclick={() => enter(unfinished.id)}>Continue</button>
    {/if}
    {#await drawing then}
      <button type="button" class={['btn', { primary: !unfinished }]} disabled={isBusy} onclick={() => enter()}>
        Start in a new cluster
      </button>
    {:catch}
      <button type="button" class="btn" onclick={() => session.showOverview('exams')}>All exams</button>
    {/await}
    <button type="button" class="btn" onclick={() => session.close()}>Cancel</button>
  {/snippet}
</ExamFrame>

<style>
  h3 {
    font-size: 17px;
    font-weight: 650;
  }

  ul {
    display: grid;
    gap: 6px;
    padding-left: 18px;
    list-style: disc;
    color: var(--ink-2);
    line-height: 1.5;
  }
</style>
