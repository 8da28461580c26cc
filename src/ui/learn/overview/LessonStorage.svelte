<!-- The sandboxes of lessons with their sizes. The learner can delete single ones, or those of all completed lessons. -->
<script lang="ts">
  import { tick } from 'svelte';
  import { isLessonSandbox, type Sandbox } from '../../../cluster/sandbox/kinds.ts';
  import { currentSandbox } from '../../../cluster/storage/index.ts';
  import { deleteSandbox } from '../../../cluster/storage/operations.ts';
  import { recordIn, wasCreatedFor } from '../../../lessons/sandboxes/stored.ts';
  import { counted } from '../../common/counted.ts';
  import { sentenceOf } from '../../sandboxes/format.ts';
  import { Operation } from '../../sandboxes/operation.svelte.ts';
  import SandboxList from '../../sandboxes/SandboxList.svelte';
  import type { RowNote } from '../../sandboxes/SandboxRow.svelte';
  import { sandboxes } from '../../sandboxes/sandboxes.svelte.ts';
  import { SandboxSizes } from '../../sandboxes/sizes.svelte.ts';
  import Panel from '../content/Panel.svelte';
  import type { LessonSummary } from '../session/catalog.ts';
  import { isDone, passedOf, progressOf, tasksOf } from '../session/progress.ts';

  let { lessons }: { lessons: readonly LessonSummary[] } = $props();
  const operation = new Operation();
  const sizes = new SandboxSizes();
  const promptId = $props.id();
  let isAsking = $state(false);
  let deleteButton = $state<HTMLElement>();

  const lessonOf = (sandbox: Sandbox) => lessons.find((lesson) => wasCreatedFor(sandbox, lesson));
  const rows = $derived(sandboxes.all.filter(isLessonSandbox));
  /** Not the open one, whose deletion would reload the page. */
  const completed = $derived(
    rows.filter((sandbox) => {
      const lesson = lessonOf(sandbox);
      // A lesson that is being practised again is not completed here.
      return lesson && isDone(lesson, progressOf(lesson.id, lesson.source)) && sandbox.id !== currentSandbox.id;
    }),
  );

  function noteOf(sandbox: Sandbox): RowNote {
    const lesson = lessonOf(sandbox);
    if (!lesson) return { status: 'Not in the course', onDelete: '' };
    const { isReplaced, progress, lastSandbox } = recordIn(sandbox.id, lesson);
    const ofAll = (passed: number) => `${passed} of ${counted(tasksOf(lesson).length, 'task')}`;
    const onDelete = 'Your progress is kept.';
    if (isReplaced) return { status: `Earlier attempt, ${ofAll(progress.passed.length)}`, onDelete };
    const isCopy = lastSandbox !== sandbox.id && rows.some(({ id }) => id === lastSandbox);
    const status = isDone(lesson, progress) ? 'Completed' : ofAll(passedOf(lesson, progress));
    return { status: isCopy ? 'Other copy' : status, onDelete };
  }

  async function closePrompt() {
    isAsking = false;
    await tick();
    deleteButton?.focus();
  }

  function deleteCompleted() {
    const chosen = completed;
    void closePrompt();
    void operation.run('Deleting…', async () => {
      let deleted = 0;
      for (const [index, { id }] of chosen.entries()) {
        operation.status = `Deleting ${index + 1} of ${chosen.length}…`;
        await deleteSandbox(id).then(
          () => deleted++,
          (error) => operation.warnings.push(sentenceOf(error)),
        );
      }
      return `Deleted ${counted(deleted, 'cluster')}. Your progress is kept.`;
    });
  }
</script>

<Panel title="Storage used by lessons">
  {#if rows.length === 0}
    <p>Each lesson gets a cluster of its own when you open it. None is stored at the moment.</p>
  {:else}
    <p>
      Each lesson keeps its own cluster and files. In all: <strong>
        {counted(rows.length, 'cluster')}, {sizes.totalText(rows)}
      </strong>.
    </p>
  {/if}
  {#if isAsking}
    <p id={promptId}>
      <strong>Delete {counted(completed.length, 'cluster')} of completed lessons?</strong>
      Their objects, volumes and files cannot be recovered, including anything of your own and earlier attempts. Your progress
      and assignment programs are kept.
    </p>
    <div class="wrap-row">
      <button type="button" class="btn danger" aria-describedby={promptId} onclick={deleteCompleted}>Delete</button>
      <button
        type="button"
        class="btn"
        aria-describedby={promptId}
        onclick={closePrompt}
        {@attach (button) => button.focus()}
      >
        Cancel
      </button>
    </div>
  {:else if completed.length > 0}
    <div class="wrap-row">
      <button
        type="button"
        class="btn"
        disabled={operation.busy}
        bind:this={deleteButton}
        onclick={() => (isAsking = true)}
      >
        Delete those of completed lessons ({sizes.totalText(completed)})
      </button>
    </div>
  {/if}
  <SandboxList {operation} {rows} {sizes} {noteOf} label="Clusters of lessons" />
</Panel>
