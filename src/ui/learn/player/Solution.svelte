<!-- "Show me": the question before a solution is revealed, the solution, and the choice to apply it. -->
<script lang="ts">
  import { trashLimits } from '../../../base/files/trash.ts';
  import type { SolutionView } from '../../../lessons/render/view.ts';
  import Icon from '../../common/Icon.svelte';
  import { reveal } from '../../common/reveal.ts';
  import { takeFocus } from '../../common/take-focus.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { LessonView } from '../session/catalog.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import FileDiff from './FileDiff.svelte';
  import { FileChanges } from './file-changes.ts';

  let { session, view, solution }: { session: LessonSession; view: LessonView; solution: SolutionView } = $props();
  const { files } = useFeatures();
  const { stage, steps, line, replaced, error } = $derived(solution);
  const textOf = (name: string) => files.get(name)?.text;

  const actions = $derived(steps.flatMap(({ parts }) => parts.flatMap((part) => part.actions)));
  const comparison = $derived(new FileChanges(actions, textOf));
  const changes = $derived(comparison.byLine());
  const hasOverwritten = $derived([...changes.values()].flat().some(({ before }) => before !== undefined));
  const current = $derived(actions.find((action) => action.line === line));

  const taskOf = (step: number, id: string) => view.steps[step]?.tasks.find((task) => task.id === id);
  const isOpen = (step: number) => view.steps[step]?.tasks.some(({ state }) => state === 'open');
  const openSteps = $derived(steps.filter(({ index }) => isOpen(index)).map(({ index }) => String(index + 1)));
  const openActions = $derived(
    steps.flatMap(({ index, parts }) =>
      parts
        .filter(({ tasks }) =>
          tasks.length === 0 ? isOpen(index) : tasks.some((id) => taskOf(index, id)?.state === 'open'),
        )
        .flatMap((part) => part.actions),
    ),
  );
  const pending = $derived(comparison.pending(openActions));
  const isApplying = $derived(stage === 'applying');
  const canApply = $derived(stage !== 'applied' && openSteps.length > 0);
  const trashDays = trashLimits.age / 86_400_000;
  const list = new Intl.ListFormat('en-GB');

  /** Each time that the question or the solution opens. */
  function bringIntoView(section: HTMLElement) {
    void steps;
    section.focus({ preventScroll: true });
    reveal(section, 'start');
  }

  /** The button that applied the solution disappears when it is done. */
  function keepFocus(button: HTMLElement) {
    if (stage === 'applied' && document.activeElement === document.body) button.focus({ preventScroll: true });
  }
</script>

{#snippet names(all: readonly string[])}
  {#each list.formatToParts(all) as { type, value }, i (i)}
    {#if type === 'element'}<code translate="no">{value}</code>{:else}{value}{/if}
  {/each}
{/snippet}

<section tabindex="-1" aria-label="Solution" {@attach () => takeFocus(() => undefined)} {@attach bringIntoView}>
  {#if stage === 'asking'}
    <h4>Show the solution?</h4>
    <p>It covers the open tasks of {steps.length === 1 ? 'this step' : 'these steps, which build on each other'}:</p>
    <ul>
      {#each steps as { index } (index)}
        <li>Step {index + 1}: <span {...view.language}>{view.steps[index]?.title}</span></li>
      {/each}
    </ul>
    <p>
      <strong>These tasks then count as solved with Show me, even if you type the commands yourself.</strong>
      A teacher who gets your progress can see that. Your files and the cluster change only if you then apply the solution.
    </p>
  {:else}
    <h4>Solution</h4>
    {#each steps as { index, parts } (index)}
      {#if steps.length > 1 || index !== view.step}
        <h5>Step {index + 1}: <span {...view.language}>{view.steps[index]?.title}</span></h5>
      {/if}
      {#each parts as part, i (i)}
        <div class="part">
          {#each part.tasks as id (id)}
            {const task = $derived(taskOf(index, id))}
            <p class="task">
              {#if task?.state === 'passed'}<Icon name="check" size={12} />{/if}
              {@html task?.title}
            </p>
          {/each}
          {#each part.actions as action (action.line)}
            <div class="action" aria-current={action === current ? 'step' : undefined}>
              {#if action.why}<p class="text-secondary" dir="auto">{action.why}</p>{/if}
              {#each changes.get(action.line) ?? [] as change (change.name)}
                <FileDiff
                  {change}
                  isSaved={textOf(change.name) === change.text}
                  disabled={isApplying}
                  onsave={() => session.showMe?.save(change)}
                />
              {/each}
              {#if action.command}<pre class="mono" translate="no">{action.command}</pre>{/if}
              {#if action.instruction}<p>{action.instruction}</p>{/if}
            </div>
          {/each}
        </div>
      {/each}
    {:else}
      <p>The lesson has no solution for this step.</p>
    {/each}
  {/if}

  <div class={{ choice: stage !== 'asking' }}>
    <p role="status">
      {#if isApplying}
        Applying the solution…
      {:else if stage === 'applied'}
        The solution was applied.
      {:else if stage === 'stopped'}
        The solution stopped. What it had already changed is not undone.
      {/if}
    </p>
    {#if current}
      <p class="text-secondary">
        {isApplying ? 'Now' : 'It was at'}:
        {#if current.command}<code translate="no">{current.command}</code>{:else}{current.instruction}{/if}
      </p>
    {/if}
    {#if error}<p class="text-error" role="alert" {@attach reveal}>{error}</p>{/if}
    {#if replaced.length > 0}<p>It replaced what you had created as {@render names(replaced)}.</p>{/if}
    {#if stage === 'applied' && hasOverwritten}
      <p>Your earlier versions are under <em>Files</em> > <em>Recover files</em> in the editor.</p>
    {:else if canApply && stage !== 'asking' && !isApplying}
      <p>Follow the solution yourself, or apply it. Applying:</p>
      <ul>
        <li>
          solves {openSteps.length === 1 ? 'step' : 'steps'}
          {list.format(openSteps)}, and replaces objects of yours that are in the way
        </li>
        {#if pending.created.length > 0}<li>creates {@render names(pending.created)}</li>{/if}
        {#if pending.replaced.length > 0}
          <li>
            changes {@render names(pending.replaced)}. Your version stays under <em>Files</em> > <em>Recover files</em>
            for {trashDays} days
          </li>
        {:else if pending.created.length === 0}
          <li>changes none of your files</li>
        {/if}
      </ul>
    {/if}
    <div class="wrap-row">
      {#if stage === 'asking'}
        <button type="button" class="btn primary" onclick={() => session.showMe?.reveal()}>Show the solution</button>
      {:else if canApply || isApplying}
        <!-- One button, which keeps the focus. -->
        <button
          type="button"
          class="btn"
          onclick={() => (isApplying ? session.showMe?.stop() : session.showMe?.apply())}
        >
          {isApplying ? 'Stop applying' : 'Apply the solution'}
        </button>
      {/if}
      {#if !isApplying}
        <button type="button" class="btn" onclick={() => session.showMe?.close()} {@attach keepFocus}>
          {stage === 'asking' ? 'Keep trying' : 'Hide the solution'}
        </button>
      {/if}
    </div>
  </div>
</section>

<style>
  section {
    margin-top: 16px;
    padding-top: 10px;
    border-top: 2px solid var(--accent);
    border-radius: 0;
    outline: none;
    font-size: calc(var(--t-m) * var(--lesson-size, 1));
    overflow-wrap: anywhere;
  }

  h4,
  h5 {
    font-size: inherit;
    font-weight: 650;
  }

  h4 {
    font-size: 1.15em;
  }

  h5 {
    margin: 14px 0 0;
  }

  p:not(:empty),
  ul,
  pre {
    margin-top: 6px;
  }

  ul {
    padding-left: 18px;
    list-style: disc;
  }

  .part {
    margin-top: 10px;
  }

  .task > :global(svg) {
    display: inline;
    color: var(--ready);
  }

  .action {
    padding-left: 10px;
    border-left: 2px solid var(--line);
  }

  .action[aria-current] {
    border-color: var(--accent);
  }

  pre {
    padding: 6px 10px;
    border-radius: var(--r-m);
    background: var(--term-bg);
    color: #d9e5ee;
    font-size: 0.92em;
    white-space: pre-wrap;
  }

  .choice {
    margin-top: 12px;
    padding-top: 4px;
    border-top: 1px solid var(--line);
  }

  .wrap-row {
    gap: 8px;
    margin-top: 10px;
  }

  button {
    zoom: var(--lesson-size, 1);
  }
</style>
