<!-- The footer of a buffer that a command waits for: Vim's mode line, Save, Cancel and the switch for Vim keys. -->
<script lang="ts">
  import type * as monaco from 'monaco-editor/editor';
  import { type Snippet, tick, untrack } from 'svelte';
  import { messageOf } from '../../../base/lib/errors.ts';
  import type { EditSession } from '../../state/editor/edit-session.svelte.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { VimMode } from './attach.ts';
  import { supportsVim, vimKeys } from './setting.svelte.ts';

  interface Props {
    session: EditSession;
    editor: monaco.editor.IStandaloneCodeEditor | undefined;
    /** False once the buffer is too large. Monaco then has another file's model, or none. */
    isEditable: boolean;
    problems: Snippet;
  }
  let { session, editor, isEditable, problems }: Props = $props();
  const { editorState, layout } = useFeatures();
  const supported = $derived(isEditable && supportsVim(session, { editorState, layout }));
  const wanted = $derived(supported && vimKeys.enabled);
  let vim = $state.raw<VimMode>();
  let mode = $state('NORMAL');
  let promptHost = $state<HTMLElement>();

  $effect(() => {
    const current = session;
    const target = editor;
    const host = promptHost;
    let isDisposed = false;
    async function start() {
      if (wanted) {
        current.loading = true;
        // Monaco must register its services before anything else imports it.
        if (!target || !host) return;
        const { attachVim } = await import('./attach.ts');
        if (isDisposed) return;
        vim = attachVim(target, current, host, (name) => (mode = name));
      } else {
        current.typeahead = '';
        const line = Number(current.startup.findLast((command) => /^\d+$/.test(command)));
        if (line) untrack(() => editorState.reveal(current.name, { line, column: 1, endLine: line, endColumn: 1 }));
      }
      current.loading = false;
      await tick();
      // If this buffer reappears because another one closed, the focus stays in the closed buffer's terminal.
      if (!current.wasShown || !document.activeElement?.closest('.xterm')) layout.editorFocus++;
      current.wasShown = true;
    }
    start().catch((error) => current.fail(`Vim keys could not be loaded. Turn them off to edit. ${messageOf(error)}`));
    return () => {
      isDisposed = true;
      vim?.dispose();
      vim = undefined;
    };
  });

  $effect(() => {
    if (vim && session.typeahead && !session.busy && !session.loading) void tick().then(() => vim?.drain());
  });

  $effect(() => {
    void [session.text, session.modified];
    untrack(() => session.updateSwap());
  });

  function answer(recover: boolean) {
    if (recover) session.recover();
    else session.deleteRecoverable();
    layout.editorFocus++;
  }
</script>

<footer class="sized">
  {#if session.recoverable}
    <div class="hstack" role="alert">
      <p>An earlier edit left unsaved changes.</p>
      <button type="button" class="btn" onclick={() => answer(true)}>Recover</button>
      <button type="button" class="btn quiet" onclick={() => answer(false)}>Discard</button>
    </div>
  {/if}
  {#if wanted || session.message}
    <div class="line mono" translate="no">
      <div class="prompt" bind:this={promptHost}></div>
      <p role="status" aria-label="Editor status">
        {#if wanted}<b>{vim ? mode : 'Loading…'}{session.modified ? ' [+]' : ''}</b>{/if}
        {#if session.message}
          <span class={{ error: session.message.isError }}>{session.message.text}</span>
        {:else if vim}
          <span class="text-muted">
            {mode === 'NORMAL' ? 'i insert · :wq save · :q! discard' : 'Esc, then :wq to save and quit'}
          </span>
        {/if}
      </p>
    </div>
  {/if}
  <div class="hstack">
    <button type="button" class="btn primary" disabled={session.busy} onclick={() => session.save()}>
      {session.options.file ? 'Save and close' : 'Save to the cluster'}
    </button>
    <button type="button" class="btn" onclick={() => session.cancel()}>Cancel</button>
    {#if supported}<label class="hstack"><input type="checkbox" bind:checked={vimKeys.enabled} />Vim keys</label>{/if}
    {@render problems()}
  </div>
</footer>

<style>
  footer {
    position: relative;
    display: grid;
    flex: none;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
    padding: 8px 12px;
    border-top: 1px solid var(--line);
    background: var(--raised);
  }

  .hstack {
    flex-wrap: wrap;
    gap: 4px 8px;
  }

  label.hstack {
    gap: 2px;
    font-size: var(--t-s);
  }

  .line {
    max-height: 8lh;
    overflow: auto;
    font-size: var(--t-s);
    overflow-wrap: anywhere;
  }

  span {
    white-space: pre-wrap;
  }

  .error {
    color: var(--failed);
  }

  .prompt:has(:global(input)) + p,
  .prompt :global(div > span + span) {
    display: none;
  }

  .prompt :global(input) {
    all: unset;
    min-width: 0;
    font-family: var(--mono);
  }

  @media (max-width: 820px) and (min-height: 481px) {
    .btn {
      flex: 1;
      height: 44px;
    }
  }
</style>
