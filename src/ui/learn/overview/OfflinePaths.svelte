<!-- Each learning path with what it lacks for offline use. The learner can save a path, and remove it again. -->
<script lang="ts">
  import { watchDownloads } from '../../../base/env/download-status.ts';
  import { isUnreachable } from '../../../base/env/file-response.ts';
  import { formatSize } from '../../../base/lib/encoding/bytes.ts';
  import { OfflineContent, type OfflineFile, totalSize } from '../../../cluster/browser/offline-content.ts';
  import { hasOnlyHollowNodes } from '../../../lessons/check.ts';
  import { type OfflinePlan, OfflinePlanner } from '../../../lessons/offline/plan.ts';
  import { paths } from '../../../lessons/paths.ts';
  import { counted } from '../../common/counted.ts';
  import Icon from '../../common/Icon.svelte';
  import { sentenceOf } from '../../sandboxes/format.ts';
  import OperationStatus from '../../sandboxes/OperationStatus.svelte';
  import { Operation } from '../../sandboxes/operation.svelte.ts';
  import { useFeatures } from '../../state/features.ts';
  import Panel from '../content/Panel.svelte';
  import { pathsOf } from '../session/learning-path.ts';
  import { defaultSelection, isAutomatic, lessonIdsOf, type Selection } from '../session/offline-paths.ts';
  import type { LessonSession } from '../session/session.svelte.ts';

  interface Row {
    selection: Selection;
    label: string;
    lessons: number;
    plan?: OfflinePlan;
    /** Why there is no plan. */
    problem?: string;
    missing: OfflineFile[];
    /** Every visit saves it, so it cannot be removed. */
    isFixed: boolean;
    isChosen: boolean;
  }

  let { session }: { session: LessonSession } = $props();
  const { connection, layout } = useFeatures();
  const operation = new Operation();
  /** A window that was wide at the start has Linux nodes, even if it is narrow now. */
  const wantsLinux = !layout.narrow || (!!connection.cluster && !hasOnlyHollowNodes(connection.cluster));
  const opening = OfflineContent.open(new URL('./', document.baseURI).href, wantsLinux);
  let rows = $state.raw<Row[]>();
  let isSiteSaved = $state(true);
  let problem = $state('');
  let list = $state<HTMLElement>();

  function labelOf(selection: Selection): string {
    if (selection === 'course') return 'Whole course';
    return selection === 'imported' ? 'Lessons from a teacher' : paths[selection].label;
  }

  function describeError(error: unknown): string {
    const isOffline = [error, (error as Error).cause].some(isUnreachable);
    return isOffline ? 'Reconnect to save it.' : sentenceOf(error);
  }

  async function load() {
    const [content, lessons, imported] = await Promise.all([opening, session.catalog.list(), session.imports.list()]);
    const planner = new OfflinePlanner(content, session.imports.all);
    const selections: Selection[] = [...pathsOf(lessons).filter((name) => name !== 'exam'), 'course'];
    if (imported.lessons.length > 0) selections.push('imported');
    const loaded: Row[] = [];
    for (const selection of selections) {
      const ids = lessonIdsOf(selection, lessons, imported.lessons);
      const row = { selection, label: labelOf(selection), lessons: ids.length, missing: [], isChosen: false };
      try {
        const plan = await planner.plan(ids);
        loaded.push({ ...row, plan, isFixed: selection === defaultSelection(lessons) && isAutomatic(plan) });
      } catch (error) {
        loaded.push({ ...row, problem: describeError(error), isFixed: false });
      }
    }
    await refresh(loaded);
  }

  async function refresh(current = rows) {
    if (!current) return;
    const content = await opening;
    const chosen = await content.chosen();
    const update = async (row: Row) => ({
      ...row,
      missing: await content.missing(row.plan?.files ?? []),
      isChosen: chosen.includes(row.selection),
    });
    [rows, isSiteSaved] = await Promise.all([Promise.all(current.map(update)), content.isSiteSaved()]);
  }

  load().catch((error) => (problem = sentenceOf(error)));
  $effect(() => watchDownloads(({ saved }) => saved && void refresh()));

  /** The pressed button disappears, so the focus moves to the list. */
  function change(label: string, action: (content: OfflineContent) => Promise<string>) {
    list?.focus();
    void operation.run(label, async () => action(await opening).finally(refresh));
  }

  function save({ selection, label, plan }: Row) {
    change(`Saving ${label}…`, async (content) => {
      await operation.transfer((options) => content.save(plan?.files ?? [], options));
      await content.choose(selection, true);
      return `Saved ${label}.`;
    });
  }

  function remove(row: Row) {
    const kept = (rows ?? []).filter((each) => each !== row && (each.isFixed || each.isChosen));
    const needed = new Set(kept.flatMap(({ plan }) => plan?.files ?? []).map(({ name }) => name));
    change(`Removing ${row.label}…`, async (content) => {
      await content.remove(row.plan?.files.filter(({ name }) => !needed.has(name)) ?? []);
      await content.choose(row.selection, false);
      return `Removed the images that only ${row.label} needs. Your work is kept.`;
    });
  }
</script>

<Panel title="Use offline">
  <p>Lessons download their images when they first use them. Save a path now to take it without a network.</p>
  {#if !isSiteSaved}
    <p class="banner outlined" role="status">
      The page itself is not saved yet, so nothing works offline. A first visit saves it within a few minutes, unless
      the browser forbids that.
    </p>
  {/if}
  {#if problem}
    <p class="text-error" role="alert">{problem}</p>
  {:else if !rows}
    <p>Calculating sizes…</p>
  {:else}
    <ul aria-label="Paths" tabindex="-1" bind:this={list}>
      {#each rows as row (row.selection)}
        {const unavailable = $derived(row.plan?.unavailable ?? [])}
        <li>
          <span class="name"><strong>{row.label}</strong> <small>{counted(row.lessons, 'lesson')}</small></span>
          {#if !row.plan}
            <span>Not saved. {row.problem}</span>
          {:else if row.missing.length > 0}
            {const size = $derived(formatSize(totalSize(row.missing)))}
            <button
              type="button"
              class="btn"
              aria-label="Save {size}: {row.label}"
              disabled={operation.busy}
              onclick={() => save(row)}
            >
              Save {size}
            </button>
          {:else}
            <span class="saved hstack">
              <Icon name={unavailable.length > 0 ? 'warning' : 'check'} size={14} />
              {unavailable.length > 0 ? 'Partly saved' : 'Saved'}
            </span>
            {#if row.isChosen && !row.isFixed}
              <button
                type="button"
                class="btn"
                aria-label="Remove {row.label}"
                disabled={operation.busy}
                onclick={() => remove(row)}
              >
                Remove
              </button>
            {/if}
          {/if}
          {#if unavailable.length > 0}
            <small class="note">
              Not on this site, so they cannot be saved: <span translate="no">{unavailable.join(', ')}</span>
            </small>
          {/if}
        </li>
      {/each}
    </ul>
  {/if}
  <OperationStatus {operation} />
</Panel>

<style>
  ul {
    max-width: 640px;
    outline: 0;
  }

  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 2px 12px;
    min-height: 40px;
    padding-block: 4px;
    border-top: 1px solid var(--line);
  }

  .name {
    flex: 1 1 120px;
  }

  strong {
    margin-right: 6px;
    color: var(--ink);
    font-weight: 500;
  }

  small {
    color: var(--ink-3);
    font-size: var(--t-s);
  }

  .name small {
    white-space: nowrap;
  }

  .note {
    flex-basis: 100%;
    overflow-wrap: anywhere;
  }

  .saved {
    gap: 4px;
  }

  .btn {
    font-variant-numeric: tabular-nums;
  }
</style>
