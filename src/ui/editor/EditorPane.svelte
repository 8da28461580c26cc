<!-- The editor: file tabs, Monaco (a textarea until it loads), Apply, Delete and their result. -->
<script lang="ts">
  import { onMount, tick, untrack } from 'svelte';
  import { formatSize } from '../../base/lib/encoding/bytes.ts';
  import { plainLines } from '../../base/lib/encoding/text.ts';
  import { isYours } from '../../base/trace/event.ts';
  import type { Place } from '../../tools/kubectl/advice/locate.ts';
  import { download } from '../common/download.ts';
  import Icon from '../common/Icon.svelte';
  import { examMode } from '../state/exam-mode.svelte.ts';
  import { useFeatures } from '../state/features.ts';
  import ApplyBar from './ApplyBar.svelte';
  import type { TextEditor } from './monaco/monaco.ts';
  import { scheduleMonacoPreload } from './monaco/monaco-preload.ts';
  import { editorLabel, isCode } from './monaco/user-code.ts';
  import type ProgramPanel from './ProgramPanel.svelte';
  import type { ProblemState } from './problems/problem-state.svelte.ts';
  import Project from './project/Project.svelte';

  // Lazy, because the YAML parser is larger than the rest of the initial bundle.
  const loadLocate = () => import('../../tools/kubectl/advice/locate.ts');
  const programPanel = () => import('./ProgramPanel.svelte');
  const chartOrKustomizationFile = /Chart\.|values|templates\/|ustomization/;
  const features = useFeatures();
  const { connection, editorState, files, layout, timeline, traffic } = features;
  let box: HTMLElement;
  let isRendered = $state(false);
  let editor = $state.raw<TextEditor | undefined>();
  let extensions = $state.raw<{ problems: ProblemState; stop(): void } | undefined>();
  const { working, outcomes } = $derived(editorState);
  const file = $derived(files.open);
  const openName = $derived(files.openName);
  /** Undefined for a file that cannot be edited. */
  const shownText = $derived(file?.kind === 'text' ? plainLines(file.text) : undefined);
  const outcome = $derived(file ? outcomes[file.name] : undefined);
  const code = $derived(shownText !== undefined && isCode(openName) ? file : undefined);
  const canApply = $derived(shownText !== undefined || /\.(ya?ml|json)$/.test(openName));
  const mayRender = $derived(
    !examMode.on && editorState.assistance && !editorState.awaitsLesson && chartOrKustomizationFile.test(openName),
  );
  let programPanelInstance: ProgramPanel | undefined = $state();
  const session = $derived(editorState.session);

  /** Extensions start only once the user interacts with the editor. */
  let markInteracted = $state(() => {});
  const interacted = new Promise<void>((resolve) => {
    markInteracted = resolve;
  });

  // Stepping highlights fields in the manifest.
  $effect(() => {
    if (features.stepping.conductor.paused) markInteracted();
  });

  // Each buffer starts with a fresh undo history.
  $effect(() => {
    const current = session;
    if (!current) return;
    markInteracted();
    return () => current.ended && editor?.forget(current.name);
  });

  const loadsMonaco = !layout.narrow && !editorState.plain;
  onMount(() => {
    let isUnmounted = false;
    if (loadsMonaco) void load();
    async function load() {
      await Promise.race([interacted, scheduleMonacoPreload(() => connection.hasStarted && traffic.isCalm)]);
      if (isUnmounted) return;
      const { openEditor } = await import('./monaco/monaco.ts');
      if (isUnmounted) return;
      const opened = openEditor(box, {
        dark: layout.dark,
        typed: (name, text) => {
          files.typed(name, text);
        },
        apply: () => void run(),
      });
      // Text typed before Monaco loaded is already in `files`.
      const { selectionStart = 0, selectionEnd = 0, scrollTop = 0 } = textarea ?? {};
      const hadFocus = document.activeElement === textarea;
      editor = opened;
      await tick();
      if (isUnmounted) return;
      // A text area that never had the focus has its cursor at the end.
      opened.takeOver(hadFocus ? selectionStart : 0, hadFocus ? selectionEnd : 0, scrollTop);
      if (hadFocus) opened.focus();
      await interacted;
      const { startExtensions } = await import('./host.svelte.ts');
      if (!isUnmounted) extensions = startExtensions(opened, features);
    }
    return () => {
      isUnmounted = true;
      extensions?.stop();
      editor?.close();
    };
  });

  $effect(() => {
    if (shownText !== undefined) editor?.show(openName, shownText);
  });

  $effect(() => {
    for (const name of Object.keys(outcomes)) if (!files.get(name)) editorState.setOutcome(name, undefined);
  });

  $effect(() => {
    editor?.setDark(layout.dark);
  });

  /** The cursor goes to a highlighted field once, and not at all if the user has typed since it was set. */
  let visitedField: typeof editorState.highlightedField;
  $effect(() => {
    const at = editorState.highlightedField;
    const open = editor;
    if (!open) return;
    const text = at && openName === at.file ? untrack(() => shownText) : undefined;
    if (!at || text === undefined) {
      open.point(undefined);
      return;
    }
    void loadLocate().then(({ locateAnywhere }) => {
      if (editorState.highlightedField !== at) return;
      open.point(locateAnywhere(text, at.path), { movesCursor: at !== visitedField });
      visitedField = at;
    });
  });

  $effect(() => {
    editor?.setScale(layout.scale);
  });

  let textarea: HTMLTextAreaElement | undefined = $state();
  $effect(() => {
    if (layout.editorFocus > 0) untrack(() => (editor ? editor.focus() : textarea?.focus()));
  });

  $effect(() => {
    const place = editorState.revealed;
    if (!place) return;
    editorState.revealed = undefined;
    void tick().then(() => reveal(place));
  });

  async function run() {
    if (!file || working) return;
    if (session) return session.save();
    if (editorState.tests?.file === file.name) return editorState.tests.testCurrent();
    if (code) {
      await programPanel();
      await tick();
      return programPanelInstance?.run();
    }
    markInteracted();
    await editorState.apply(file.name);
  }

  /** The user's latest write to the first object in the open file that has one. */
  async function lastChange() {
    const { objectsIn } = await loadLocate();
    const userWrites = connection.cluster?.trace.events({ gates: ['committed'] }).filter(isYours) ?? [];
    if (outcome?.command) return userWrites.at(-1);
    const changes = objectsIn(file?.text ?? '').map((object) =>
      userWrites.findLast(({ subject }) => subject?.kind === object.kind && subject.name === object.name),
    );
    return changes.find((change) => change !== undefined);
  }

  async function follow() {
    const event = await lastChange();
    if (!event) return;
    timeline.ask(event, 'outcome');
    layout.showBottomPanel('timeline');
  }

  function onTextareaInput(name: string, text: string) {
    visitedField = editorState.highlightedField;
    files.typed(name, text);
  }

  function onKey(event: KeyboardEvent) {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      void run();
    }
  }

  function reveal(place: Place) {
    if (editor) {
      editor.reveal(place);
      return;
    }
    const text = shownText ?? '';
    const precedingLines = text.split('\n').slice(0, place.line - 1);
    const start = precedingLines.join('\n').length + (place.line > 1 ? 1 : 0);
    const newline = text.indexOf('\n', start);
    const end = newline === -1 ? text.length : newline + 1;
    textarea?.focus();
    textarea?.setSelectionRange(start, end);
  }

  /** Replaces the file's text and lists the remaining problems. */
  async function applyFix(text: string) {
    if (!file) return;
    const { name } = file;
    files.typed(name, text);
    const saved = files.get(name)?.text;
    const { findMistakes } = await import('../../tools/kubectl/advice/index.ts');
    const problems = findMistakes(text);
    const done = problems.length === 0 ? ['Fixed. Apply the file again.'] : [];
    editorState.setOutcome(name, { ok: problems.length === 0, done, failed: [], problems, text: saved });
  }

  async function fixAll() {
    const { fixAll } = await import('../../tools/kubectl/advice/index.ts');
    if (file) await applyFix(fixAll(file.text));
  }
</script>

<Project>
  <editorState.viewer bind:isRendered />
  <!-- svelte-ignore a11y_no_static_element_interactions -->
  <!-- biome-ignore lint/a11y/noStaticElementInteractions: only handles events that bubble from the editor -->
  <div
    class={['text fill-height', { hidden: isRendered }]}
    inert={session?.loading}
    onkeydown={editor ? undefined : onKey}
    onpointerenter={markInteracted}
    onfocusin={markInteracted}
  >
    {#if !file}
      <div class="empty">
        <Icon name="file" size={28} />
        <p>No file is open. Choose one in the file tree, or create one.</p>
        <button type="button" class="btn" onclick={() => files.create()}><Icon name="plus" size={14} />New file</button>
      </div>
    {:else if shownText === undefined}
      <div class="empty">
        <Icon name="file" size={28} />
        <p>
          This file ({formatSize(file.bytes.length)}) is
          {file.kind === 'large' ? 'too large to edit' : 'not UTF-8 text, so it cannot be edited'} here. Commands in the terminal
          can use it.
        </p>
        <button type="button" class="btn" onclick={() => download(file.name, file.bytes, 'application/octet-stream')}>
          Download
        </button>
      </div>
    {:else if !editor}
      <textarea
        bind:this={textarea}
        class="mono"
        translate="no"
        spellcheck="false"
        autocapitalize="off"
        autocomplete="off"
        aria-label={editorLabel(file.name)}
        value={shownText}
        oninput={(event) => onTextareaInput(file.name, event.currentTarget.value)}></textarea>
    {/if}
    <!-- Monaco keeps its hovers, suggestions and other overflow widgets inside this element. -->
    <div class={['monaco', { hidden: !editor || shownText === undefined }]} translate="no" bind:this={box}></div>
  </div>
  {#if mayRender}
    {#await import('./live/preview/Preview.svelte') then { default: Preview }}<Preview />{/await}
  {/if}
</Project>
{#snippet problems()}
  {#if extensions && shownText !== undefined}
    {#await import('./problems/ProblemBar.svelte') then { default: ProblemBar }}
      <ProblemBar problems={extensions.problems} />
    {/await}
  {/if}
{/snippet}
{#if session}
  {#await import('./vim/SessionBar.svelte') then { default: SessionBar }}
    <SessionBar {session} {problems} editor={editor?.instance} isEditable={shownText !== undefined} />
  {/await}
{:else if code}
  {#await programPanel() then { default: Panel }}
    <Panel bind:this={programPanelInstance} name={code.name} text={code.text} />
  {/await}
{:else if !isRendered}
  {#if outcome}
    {#await import('./ApplyResult.svelte') then { default: ApplyResult }}
      <ApplyResult
        {outcome}
        canFix={editorState.currentOutcome !== undefined}
        onreveal={reveal}
        onfix={(text) => void applyFix(text)}
        onfixall={() => void fixAll()}
        onfollow={outcome.done.some((line) => / (created|configured|deleted)/.test(line)) ? follow : undefined}
        onclose={() => {
          editorState.setOutcome(openName, { ...outcome, done: [], failed: [], problems: [] });
        }}
      />
    {:catch}
      <p role="alert" translate="no">{[...outcome.done, ...outcome.failed].join('; ')}</p>
    {/await}
  {/if}
  <ApplyBar {canApply} hasOutcome={outcome !== undefined} {problems} onapply={run} />
{/if}

<style>
  .text {
    position: relative;
  }

  textarea,
  .monaco {
    position: absolute;
    inset: 0;
  }

  textarea {
    width: 100%;
    height: 100%;
    padding: calc(24px * var(--size)) 14px 10px 42px;
    border: 0;
    resize: none;
    background: var(--surface);
    font-size: calc(12.5px * var(--size));
    line-height: calc(19px * var(--size));
    white-space: pre;
    overflow: auto;
    tab-size: 2;
  }

  .monaco :global(.pointed) {
    background: var(--accent-soft);
  }

  .monaco :global(.pointer) {
    margin-left: 2px;
    border-left: 3px solid var(--accent);
  }

  textarea:focus-visible {
    outline-offset: -2px;
  }

  .hidden {
    display: none;
  }

  .empty {
    display: grid;
    justify-items: center;
    align-content: center;
    gap: 12px;
    height: 100%;
    padding: 24px;
    color: var(--ink-3);
    text-align: center;
  }

  .empty p {
    max-width: 34ch;
  }

  @media (max-width: 820px) and (pointer: coarse) {
    textarea {
      font-size: 16px;
      line-height: 23px;
    }
  }

  @media (max-width: 820px) {
    textarea {
      padding: 10px 14px;
    }
  }
</style>
