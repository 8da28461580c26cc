<!-- A task's Markdown. A click on a name copies it. -->
<script lang="ts">
  import { on } from 'svelte/events';
  import type { TextLanguage } from '../../../lessons/courses/language.ts';
  import { renderMarkdown } from '../../../lessons/render/markdown.ts';
  import { announce } from '../../common/announce.ts';
  import { later } from '../../state/page-time.ts';
  import StepText from '../content/StepText.svelte';
  import { keysFor } from '../session/commands.ts';
  import type { LessonSession } from '../session/session.svelte.ts';

  interface Props {
    session: LessonSession;
    markdown: string;
    language: TextLanguage | undefined;
    /** Whether commands have run buttons. A result may be shown in any sandbox. */
    runnable?: boolean;
  }
  let { session, markdown, language, runnable = false }: Props = $props();

  const statusDurationMs = 1200;

  const html = $derived.by(() => {
    const template = Object.assign(document.createElement('template'), {
      innerHTML: renderMarkdown(markdown, { language }),
    });
    for (const code of template.content.querySelectorAll(':not(pre, a, button) > code')) {
      const button = Object.assign(document.createElement('button'), { type: 'button', title: 'Copy' });
      button.dataset['name'] = code.textContent ?? '';
      code.replaceWith(button);
      button.append(code);
    }
    return template.innerHTML;
  });

  async function onClick(event: MouseEvent) {
    const button = (event.target as HTMLElement).closest('button');
    const { name, run, on: target, go } = button?.dataset ?? {};
    if (run !== undefined) session.panes.typeCommand(keysFor(run), target === 'node');
    else if (go !== undefined) session.panes.go(go);
    else if (button && name !== undefined) {
      const copying = async () => navigator.clipboard.writeText(name);
      const status = await copying().then(
        () => 'Copied',
        () => 'Copying is blocked',
      );
      button.dataset['status'] = status;
      announce(status);
      later(statusDurationMs, () => delete button.dataset['status']);
    }
  }
</script>

<div class={{ inert: !runnable }} {@attach (element) => on(element, 'click', onClick)}>
  <StepText {session} step={{ blocks: [{ html }], tasks: [] }} />
</div>

<style>
  .inert :global(.text .command [data-run]) {
    display: none;
  }

  div :global(li + li) {
    margin-top: 6px;
  }

  div :global([data-name]) {
    position: relative;
    max-width: 100%;
    color: var(--accent);
    line-height: inherit;
    text-align: left;
    cursor: copy;
    overflow-wrap: anywhere;
    user-select: text;
  }

  div :global([data-status]::after) {
    /* It is announced instead, so it must not become part of the button's name. */
    content: attr(data-status) / '';
    position: absolute;
    bottom: 100%;
    left: 0;
    padding: 0 6px;
    border-radius: var(--r-s);
    background: var(--ink);
    color: var(--surface);
    font-size: var(--t-xs);
    white-space: nowrap;
  }
</style>
