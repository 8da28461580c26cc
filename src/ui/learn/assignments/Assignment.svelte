<!-- Owns the program and tests of the open assignment, and shows its replay and the submission form. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { messageOf } from '../../../base/lib/errors.ts';
  import { isIgnored } from '../../../lessons/assignment-grading/entries.ts';
  import {
    isProgramName,
    readProgram,
    readSubmission,
    writeSubmission,
  } from '../../../lessons/assignment-grading/submission-file.ts';
  import { counted } from '../../common/counted.ts';
  import { download } from '../../common/download.ts';
  import { chosenFiles } from '../../common/local-files.ts';
  import HandInForm from '../../learners/HandInForm.svelte';
  import ReplayDialog from '../../replay/ReplayDialog.svelte';
  import { examMode } from '../../state/exam-mode.svelte.ts';
  import { useFeatures } from '../../state/features.ts';
  import { debounced, pageNow } from '../../state/page-time.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import { studentId } from '../session/student-id.ts';
  import { handIn } from './hand-in.svelte.ts';
  import { failureTitle } from './outcome.ts';
  import { AssignmentTests } from './tests.svelte.ts';
  import VersionsDialog from './VersionsDialog.svelte';

  let { session, assignment }: { session: LessonSession; assignment: string } = $props();
  const features = useFeatures();
  const { dialogs, editorState, layout } = features;
  const tests = untrack(() => new AssignmentTests(assignment, session, features));
  const { program } = tests;
  const source = $derived(program.source);
  const syncDelayMs = 300;
  const syncSoon = debounced(syncDelayMs, () => void program.sync());
  let problem = $state('');
  let saved = $state.raw<{ file: string; source: string }>();
  let opened = $state.raw<{ file: string; source: string }>();

  $effect(() => untrack(() => program.connect()));

  $effect(() => {
    void source;
    syncSoon();
  });

  $effect(() => {
    editorState.tests = tests;
    untrack(() => void tests.load());
    return () => {
      tests.cancel();
      editorState.tests = undefined;
    };
  });

  // In a hidden pane, the replay would block the page without being visible.
  $effect(() => {
    if (tests.replay && layout.narrow) untrack(() => layout.show('lesson'));
  });

  function focusOnRequest(field: HTMLElement) {
    if (handIn.lesson !== session.id) return;
    handIn.lesson = '';
    field.focus();
  }

  async function open() {
    problem = '';
    for (const { name: origin, file } of await chosenFiles(false)) {
      try {
        if (isIgnored(origin)) throw new Error(`Choose ${tests.file} or a submission.`);
        const sources = isProgramName(origin)
          ? { [assignment]: await readProgram(file) }
          : (await readSubmission(origin, file)).sources;
        const source = sources[assignment];
        if (source === undefined)
          throw new Error(`It is for another assignment: ${Object.keys(sources).join(', ').slice(0, 80)}.`);
        await program.use({ source, saved: file.lastModified, origin });
        opened = { file: origin, source };
      } catch (error) {
        problem += `${origin} was not opened. ${messageOf(error)} `;
      }
    }
  }

  async function downloadProject() {
    problem = '';
    try {
      const { projectZip } = await import('./project-zip.ts');
      download(`${assignment}.zip`, projectZip(assignment, await program.read()), 'application/zip');
    } catch (error) {
      problem = messageOf(error);
    }
  }

  async function save(name: string) {
    problem = '';
    try {
      const source = await program.read();
      const text = writeSubmission(
        { name, studentId: studentId(), sources: { [assignment]: source } },
        new Date(pageNow()),
      );
      const nameSlug = name.replace(/[^\p{L}\p{N}]+/gu, '-');
      const file = `${assignment}-${nameSlug}-${studentId()}.json`;
      download(file, text, 'application/json');
      saved = { file, source };
    } catch (error) {
      problem = messageOf(error);
    }
  }
</script>

{#if tests.isExplorable && !examMode.on}
  <section class="wrap-row" aria-label="Explore">
    <p class="text-secondary">
      The tests pick their faults at random. Explore tries each fault at every point of a short scenario. It does not
      count towards your grade or progress.
    </p>
    <button type="button" class="btn" onclick={() => (dialogs.explore = tests.file)}>Explore</button>
  </section>
{/if}
<section class="wrap-row" aria-label="Submission">
  <p class="text-secondary">To hand in <code translate="no">{tests.file}</code>, save it as a submission file.</p>
  <HandInForm label="Save submission" focus={focusOnRequest} onsave={save} />
  <p aria-live="polite">
    {#if saved && saved.source === source}Send the downloaded file, <span translate="no">{saved.file}</span>, to your
      teacher.{/if}
  </p>
  <button type="button" class="link-btn" onclick={open}>Open a submission or .ts file</button>
  <button type="button" class="link-btn" onclick={downloadProject}>Download for your editor</button>
  {#if opened && opened.source === source}<p role="status">
      Your program is now the one from <span translate="no">{opened.file}</span>.
    </p>{/if}
  {#if program.others.length > 0}
    <p class="text-secondary">
      This program has <button type="button" class="link-btn" onclick={() => tests.showVersions()}>
        {counted(program.others.length, 'other version')}
      </button>. {#if program.hasNewer}<b>You are not using the newest.</b>{/if}
    </p>
  {/if}
  {#if program.problem}
    <p class="text-error" role="alert">
      Your program could not be stored: {program.problem}. Save a submission to keep a copy.
    </p>
  {/if}
  {#if problem}<p class="text-error" role="alert">{problem}</p>{/if}
</section>
{#if program.showsVersions}<VersionsDialog {program} />{/if}
{#if tests.replay}
  {const { recording, source, seed, failure } = untrack(() => tests.replay!)}
  <ReplayDialog
    title="Replay of seed {seed}"
    failure={failure && failureTitle(failure)}
    summary={failure?.message}
    {source}
    replay={recording}
    onclose={() => (tests.replay = undefined)}
  />
{/if}

<style>
  section {
    align-items: center;
    gap: 6px 14px;
    margin-top: 18px;
    padding-top: 12px;
    border-top: 1px solid var(--line);
  }

  p {
    flex-basis: 100%;
    overflow-wrap: anywhere;
  }
</style>
