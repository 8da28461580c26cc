<!-- Shows the editor's open Markdown file as formatted text. The course's own files open this way. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { on } from 'svelte/events';
  import { plainLines } from '../../../base/lib/encoding/text.ts';
  import { courseTitle } from '../../../cluster/browser/site.ts';
  import { readStored } from '../../../cluster/storage/index.ts';
  import { localUrl } from '../../../lessons/render/handout-links.ts';
  import { useFeatures } from '../../state/features.ts';
  import { starterFilesKey } from '../../state/files/starter-files.ts';
  import { keysFor } from '../session/commands.ts';
  import StepText from './StepText.svelte';

  let { isRendered = $bindable() }: { isRendered: boolean } = $props();
  const { connection, editorState, files, layout, terminalRequests } = useFeatures();

  const name = $derived(files.openName);
  const file = $derived(/\.(md|markdown)$/i.test(name) && !editorState.session ? files.open : undefined);
  const text = $derived(file?.kind === 'text' ? plainLines(file.text) : undefined);
  /** The learner's choice for each file. */
  const chosen = $state<Record<string, boolean>>({});
  const scrollPositions = new Map<string, number>();
  const isStarterFile = () => Object.hasOwn(readStored(starterFilesKey, {}) ?? {}, name);

  $effect.pre(() => {
    // A search result names a line of the source.
    if (editorState.revealed && text !== undefined) chosen[name] = false;
    isRendered = text !== undefined && (chosen[name] ?? isStarterFile());
  });

  /** The keystrokes of commands that wait for the nodes, without which `docker` fails. */
  let waitingKeys = $state('');

  $effect(() => {
    if (!waitingKeys || !(connection.hasStarted || connection.failure)) return;
    const keys = waitingKeys;
    waitingKeys = '';
    untrack(() => terminalRequests.open({ kind: 'handout', keys }));
  });

  function showInPreview({ origin, pathname, search }: URL) {
    const path = pathname + search;
    layout.previewTarget = { kind: 'published', via: 'container', namespace: '', name: origin, port: '', path };
    layout.showBottomPanel('preview');
  }

  function onClick(event: MouseEvent) {
    const { run, go } = (event.target as HTMLElement).closest<HTMLElement>('[data-run], [data-go]')?.dataset ?? {};
    const page = event.currentTarget as HTMLElement;
    const url = localUrl(go ?? '');
    if (run !== undefined) waitingKeys += keysFor(run);
    else if (url) showInPreview(url);
    else if (go?.startsWith('#')) page.querySelector(`[data-anchor="${CSS.escape(go.slice(1))}"]`)?.scrollIntoView();
    else if (go) files.show(go);
  }

  function attach(page: HTMLElement) {
    const shown = untrack(() => name);
    page.scrollTop = scrollPositions.get(shown) ?? 0;
    on(page, 'scroll', () => scrollPositions.set(shown, page.scrollTop));
    on(page, 'click', onClick);
  }
</script>

{#if waitingKeys}<p class="bar sized" role="status">The command will run once the nodes have started.</p>{/if}
{#if isRendered}
  {#await import('../../../lessons/render/handout.ts') then { renderHandout }}
    {#key name}
      {const blocks = $derived([{ html: renderHandout(name, text ?? '', files) }])}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <section class="scroll fill-height" tabindex="0" aria-label={name} {@attach attach}>
        <div class="page sized">
          <button type="button" class="btn edit" onclick={() => (chosen[name] = false)}>Edit</button>
          {#if isStarterFile()}<p class="course">{courseTitle}</p>{/if}
          <StepText session={{ revealed: true, answer() {} }} step={{ blocks, tasks: [] }} whole />
        </div>
      </section>
    {/key}
  {/await}
{:else if text !== undefined}
  <p class="bar end sized">
    <button type="button" class="link-btn" onclick={() => (chosen[name] = true)}>Show as formatted text</button>
  </p>
{/if}

<style>
  section {
    background: var(--surface);
    outline-offset: -2px;
  }

  .page {
    max-width: 52em;
    margin-inline: auto;
    padding: 14px 18px 24px;
    overflow-wrap: break-word;
  }

  .course {
    margin-bottom: 4px;
    color: var(--ink-2);
    font-size: var(--t-s);
  }

  .edit {
    float: right;
    margin: 0 0 6px 10px;
  }

  .page :global(.text h2) {
    margin: 20px 0 10px;
    font-size: 1.45em;
    font-weight: 650;
    line-height: 1.25;
  }

  .page :global(.text h3) {
    margin-top: 20px;
    font-size: 1.17em;
  }

  .page :global(.text > div > :first-child) {
    margin-top: 0;
  }

  .bar {
    flex: none;
    padding: 4px 14px;
    border-bottom: 1px solid var(--line);
    background: var(--raised);
    font-size: var(--t-s);
  }

  .end {
    text-align: right;
  }
</style>
