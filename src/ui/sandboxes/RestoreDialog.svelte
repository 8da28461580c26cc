<!-- Shows what a backup holds and, after confirmation, adds it to this browser. Needs no running cluster. -->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { formatSize } from '../../base/lib/encoding/bytes.ts';
  import { ownIdPrefix } from '../../cluster/browser/site.ts';
  import { isLessonSandbox } from '../../cluster/sandbox/kinds.ts';
  import { currentSandbox, removeStored } from '../../cluster/storage/index.ts';
  import {
    type Backup,
    NoSpaceError,
    openBackup,
    originOfBackup,
    type Restored,
    restoreBackup,
    type SavedSandbox,
    siteTitle,
  } from '../../cluster/storage/operations.ts';
  import { formatList } from '../../explain/explanation.ts';
  import { loadCourse } from '../../lessons/courses/load.ts';
  import { counted } from '../common/counted.ts';
  import Dialog from '../common/Dialog.svelte';
  import { useFeatures } from '../state/features.ts';
  import { learner } from '../state/learner.svelte.ts';
  import { countSandboxes } from './format.ts';
  import OperationStatus from './OperationStatus.svelte';
  import { Operation } from './operation.svelte.ts';
  import { hasOwnWork } from './own-work.ts';
  import SandboxError from './SandboxError.svelte';
  import { leaveFor } from './sandboxes.svelte.ts';

  const { dialogs, files } = useFeatures();
  const operation = new Operation();
  let dialog: Dialog;
  let chooser: HTMLInputElement;
  let backup = $state.raw<Backup>();
  let lessonsHere = $state.raw<string[]>();
  let selected = $state<string[]>([]);
  let result = $state.raw<Restored>();
  /** The learner's own backup brings dotfiles that run, so `isOwn` has no default unless the backup shows whose it is. */
  let isOwn = $state<boolean>();
  let withCourseLessons = $state(true);
  const ofLessons = $derived(backup?.sandboxes.filter(({ entry }) => isLessonSandbox(entry)) ?? []);
  let showsLessons = $state(false);
  const first = $derived(result?.added.find((each) => !each.isolated) ?? result?.added[0]);
  const hadWork = hasOwnWork(files);
  /** A browser that had no work of its own continues in the restored sandbox. */
  const destination = $derived(!hadWork && isOwn ? first : undefined);

  function selectLessons(isSelected: boolean) {
    const ids = ofLessons.map(({ entry }) => entry.id);
    selected = [...selected.filter((id) => !ids.includes(id)), ...(isSelected ? ids : [])];
  }

  function select(id: string, isSelected: boolean) {
    selected = isSelected ? [...selected, id] : selected.filter((each) => each !== id);
  }

  function read(file: Blob | undefined) {
    if (!file || operation.busy) return;
    backup = undefined;
    result = undefined;
    chooser.value = '';
    void operation.run('Reading…', async () => {
      lessonsHere = await loadCourse().then(
        ({ ownLessons }) => Object.keys(ownLessons),
        () => undefined,
      );
      backup = await openBackup(file);
      selected = backup.sandboxes.map(({ entry }) => entry.id);
      const { isSomeoneElses, isKnownAsOwn, isOtherCourse, foreignLessons } = originOfBackup(backup);
      isOwn = isSomeoneElses || isKnownAsOwn ? !isSomeoneElses : undefined;
      withCourseLessons = foreignLessons.length === 0 || !isOtherCourse;
      return '';
    });
  }

  function summaryOf({ added, unchanged, trashed, merged }: Restored): string {
    const lessons = added.filter(isLessonSandbox).length;
    const parts = [
      ...(added.length > lessons ? [countSandboxes(added.length - lessons)] : []),
      ...(lessons > 0 ? [counted(lessons, 'lesson cluster')] : []),
      ...(trashed > 0 ? [`${counted(trashed, 'earlier version')} of files`] : []),
      ...merged,
    ];
    const summary = parts.length > 0 ? `Restored ${new Intl.ListFormat('en-GB').format(parts)}.` : 'Nothing was added.';
    return unchanged > 0
      ? `${summary} ${countSandboxes(unchanged)} ${unchanged === 1 ? 'was' : 'were'} already here.`
      : summary;
  }

  const restore = (whole: Backup) =>
    operation.run('Restoring…', async () => {
      if (isOwn === undefined) throw new Error('choose whose backup this is');
      const sandboxes = whole.sandboxes.filter(({ entry }) => selected.includes(entry.id));
      const choices = {
        isOthersWork: !isOwn,
        takesLesson: (lesson: string) => withCourseLessons || !lesson.startsWith(ownIdPrefix),
        onCommit: () => (operation.cancel = undefined),
      };
      result = await operation.transfer(
        (options) => restoreBackup({ ...whole, sandboxes }, { ...options, ...choices }),
        files.flush(),
      );
      // An open lesson would pass the solved tasks at once.
      if (!isOwn || !withCourseLessons) for (const { id } of result.added) removeStored('lesson-open', id);
      return summaryOf(result);
    });

  const open = (id: string, hash = '') => operation.run('Opening…', () => leaveFor({ files }, id, hash));

  function changeLearner() {
    dialog.close();
    dialogs.learner = 'choose';
  }

  function focus(button: HTMLElement) {
    if (!operation.busy && !operation.error) button.focus({ preventScroll: true });
  }

  function onbeforeunload(event: Event) {
    const isRestoring = operation.busy && backup && !result;
    if (isRestoring) event.preventDefault();
  }

  function onclose() {
    dialogs.restore = undefined;
    if (destination) void open(destination.id);
    // The page reads preferences when it loads, and could overwrite the restored ones.
    else if (result?.merged.length) void open(currentSandbox.id, location.hash);
  }

  // A file may also be dropped while the dialog is open.
  $effect(() => {
    const file = dialogs.restore?.file;
    untrack(() => read(file));
  });
  onDestroy(() => operation.cancel?.());
</script>

<!-- Sandboxes and learner data are committed one by one, so leaving could restore only some. -->
<svelte:window {onbeforeunload} />

{#snippet row({ entry, file }: SavedSandbox)}
  <li>
    <label class="hstack">
      <input
        type="checkbox"
        disabled={operation.busy}
        checked={selected.includes(entry.id)}
        onchange={({ currentTarget }) => select(entry.id, currentTarget.checked)}
      /><span translate="no" dir="auto">{entry.title}</span><small>{formatSize(file.size)}</small>
    </label>
  </li>
{/snippet}

<Dialog title="Restore a backup" variant="prompt" bind:this={dialog} oncancel={operation.onEscape} {onclose}>
  {#if !result}
    <p>
      Restoring adds a backup's sandboxes, progress, imported lessons and preferences. Nothing here is removed: if a
      sandbox has changed, you get both versions.
    </p>
  {/if}
  {#if backup && !result}
    {const { author, isSomeoneElses, isKnownAsOwn, isOtherCourse, foreignLessons, namesakes } = $derived(
      originOfBackup(backup, lessonsHere),
    )}
    {const date = $derived(new Date(backup.created).toLocaleString('en-GB', { dateStyle: 'long', timeStyle: 'short' }))}
    <h3>
      Backup of {date}{#if author}, by <span translate="no">{author}</span>{/if}
    </h3>
    <ul class="scroll" aria-label="Sandboxes to restore">
      {#each backup.sandboxes.filter((each) => !ofLessons.includes(each)) as saved (saved.entry.id)}
        {@render row(saved)}
      {/each}
      {#if ofLessons.length > 0}
        {const chosen = $derived(ofLessons.filter(({ entry }) => selected.includes(entry.id)).length)}
        {const size = $derived(ofLessons.reduce((sum, { file }) => sum + file.size, 0))}
        <li>
          <label class="hstack">
            <input
              type="checkbox"
              disabled={operation.busy}
              checked={chosen === ofLessons.length}
              indeterminate={chosen > 0 && chosen < ofLessons.length}
              onchange={({ currentTarget }) => selectLessons(currentTarget.checked)}
            /><span>
              {counted(ofLessons.length, 'lesson cluster')}
              <button
                type="button"
                class="link-btn"
                aria-expanded={showsLessons}
                onclick={() => (showsLessons = !showsLessons)}
              >
                Choose
              </button>
            </span><small>{formatSize(size)}</small>
          </label>
        </li>
        {#each showsLessons ? ofLessons : [] as saved (saved.entry.id)}{@render row(saved)}{/each}
      {/if}
    </ul>
    {#if isSomeoneElses}
      <p class="warning">
        This page has the work of <bdi translate="no">{learner.name}</bdi>, and the backup has another name. If the
        backup is yours, first
        <button type="button" class="text-link" disabled={operation.busy} onclick={changeLearner}>
          change the learner or correct your name
        </button>.
      </p>
    {/if}
    <fieldset disabled={operation.busy}>
      <legend>Whose backup is this?</legend>
      <label class="hstack option">
        <input
          type="radio"
          name="owner"
          value={true}
          disabled={isSomeoneElses && !isKnownAsOwn}
          bind:group={isOwn}
        />This is my own work. Add its progress, exam results, programs, dotfiles, preferences and class details to
        mine.
      </label>
      <label class="hstack option">
        <input type="radio" name="owner" value={false} bind:group={isOwn} />It is someone else's. Leave those out, and
        give its sandboxes nothing of mine.
      </label>
    </fieldset>
    {#if isOwn && (isOtherCourse ? foreignLessons : namesakes).length > 0}
      <p class="warning">
        {backup.site === undefined
          ? 'This backup does not say which course it is from.'
          : `This backup is from another site: ${isOtherCourse ? siteTitle(backup.site, backup.courseTitle) : backup.origin}.`}
        {#if namesakes.length > 0}
          Its lessons ({formatList(namesakes, 5, 5)}) may differ from those with the same names here.
        {:else}
          Its own lessons are not here, so their progress is left out.
        {/if}
      </p>
      {#if namesakes.length > 0}
        <label class="hstack option">
          <input type="checkbox" disabled={operation.busy} bind:checked={withCourseLessons} />They are the same lessons.
          Add their progress too.
        </label>
      {/if}
    {/if}
    {#each backup.warnings as warning, i (i)}<p class="warning">{warning}</p>{/each}
  {/if}
  <OperationStatus {operation} showError={false} />
  {#if result?.merged.length && !destination}<p>The page reloads when you close this dialog.</p>{/if}
  {#if operation.error}<SandboxError error={operation.error} />{/if}
  {#if operation.error instanceof NoSpaceError}
    <p>You can also select fewer sandboxes, and restore the others later.</p>
  {/if}
  <footer class="wrap-row">
    {#if result}
      {#if first}
        <button
          type="button"
          class="btn primary"
          disabled={operation.busy}
          onclick={() => open(first.id)}
          {@attach focus}
        >
          <span>Open “<span translate="no" dir="auto">{first.title}</span>”</span>
        </button>
      {/if}
      <button
        type="button"
        class={['btn', { primary: !first }]}
        disabled={operation.busy}
        onclick={() => dialog.close()}
        {@attach first ? undefined : focus}
      >
        Done
      </button>
    {:else}
      {#if backup}
        <button
          type="button"
          class="btn primary"
          disabled={operation.busy}
          onclick={() => backup && restore(backup)}
          {@attach focus}
        >
          Restore
        </button>
      {/if}
      <button
        type="button"
        class={['btn', { primary: !backup }]}
        disabled={operation.busy}
        onclick={() => chooser.click()}
      >
        Choose {backup ? 'another' : 'a'} file…
      </button>
      <button type="button" class="btn" disabled={operation.busy} onclick={() => dialog.close()}>Cancel</button>
    {/if}
  </footer>
  <input
    bind:this={chooser}
    type="file"
    accept=".backup"
    aria-label="Backup to restore"
    hidden
    onchange={() => read(chooser.files?.[0])}
  />
</Dialog>

<style>
  p,
  small {
    color: var(--ink-2);
  }

  p {
    margin-top: 8px;
    overflow-wrap: anywhere;
  }

  .warning {
    color: var(--waiting);
  }

  fieldset {
    margin: 0;
    padding: 0;
    border: 0;
  }

  legend {
    padding: 12px 0 0;
    font-weight: 650;
  }

  h3 {
    margin: 14px 0 6px;
    font-size: inherit;
    font-weight: 650;
    overflow-wrap: anywhere;
  }

  ul {
    max-height: max(110px, 32dvh / var(--size));
    border: 1px solid var(--line);
    border-radius: var(--r-m);
  }

  label {
    gap: 8px;
    padding: 6px 10px;
  }

  .option {
    padding: 8px 0 0;
  }

  span {
    flex: 1;
    overflow: hidden;
    text-overflow: ellipsis;
  }

  button {
    max-width: 100%;
  }

  footer {
    gap: 8px;
    margin-top: 16px;
  }
</style>
