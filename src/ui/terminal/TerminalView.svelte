<!-- One terminal: xterm, loaded when first shown, with a session in it. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { messageOf } from '../../base/lib/errors.ts';
  import type { Transcript } from './buffer-text.ts';
  import type { Screen } from './command.ts';
  import type { Session } from './sessions.ts';

  interface Props {
    label: string;
    active: boolean;
    /** Font scale factor. */
    scale: number;
    /** Incremented to request focus. */
    summon: number;
    open: (screen: Screen) => Session;
  }
  let { label, active, scale, summon, open }: Props = $props();
  let box: HTMLElement;
  let ready = $state(false);
  let problem = $state('');
  let refit: (() => void) | undefined;
  let focusTerminal: (() => void) | undefined;
  let readTranscript: (() => Transcript) | undefined;

  /** Undefined while the terminal is loading. */
  export const transcript = (): Transcript | undefined => readTranscript?.();

  onMount(() => {
    let isUnmounted = false;
    const disposers: (() => void)[] = [];
    void import('./xterm.ts').then(
      ({ openXterm }) => {
        if (isUnmounted) return;
        const { terminal, write, fit, transcript, close } = openXterm(box);
        terminal.textarea?.setAttribute('aria-description', 'F2 shows the output as text. F6 leaves the terminal.');
        disposers.push(close);
        const screen: Screen = {
          write,
          columns: () => terminal.cols,
          rows: () => terminal.rows,
        };
        ready = true;
        refit = fit;
        readTranscript = transcript;
        focusTerminal = () => terminal.focus();
        fit();
        const session = open(screen);
        terminal.onData((data) => {
          session.noteTyped?.(data);
          session.input(data);
        });
        terminal.onResize(({ cols, rows }) => session.resize(cols, rows));
        disposers.push(() => session.close());
        if (summon > 0) terminal.focus();
      },
      (error: unknown) => {
        problem = messageOf(error);
      },
    );
    const observer = new ResizeObserver(() => refit?.());
    observer.observe(box);
    return () => {
      isUnmounted = true;
      observer.disconnect();
      for (const dispose of disposers.reverse()) dispose();
    };
  });

  $effect(() => {
    void scale;
    if (active) refit?.();
  });

  $effect(() => {
    if (active && summon > 0) focusTerminal?.();
  });
</script>

<section class={['terminal fill-height', { hidden: !active }]} aria-label={label}>
  {#if problem}<p>The terminal could not be loaded: {problem}</p>{:else if !ready}<p>Loading the terminal…</p>{/if}
  <div class="box" translate="no" bind:this={box}></div>
</section>

<style>
  .terminal {
    position: relative;
    grid-column: 1 / -1;
    min-width: 0;
    padding: 4px 0 4px 12px;
    background: var(--term-bg);
  }

  .hidden {
    display: none;
  }

  .box {
    height: 100%;
  }

  /* The viewport would only add a black background and an unused scroll bar. */
  .box :global(.xterm-viewport) {
    visibility: hidden;
  }

  /* TerminalSpeech replaces its live region, and TranscriptDialog its rows, whose updates overload Orca. */
  .box :global(.xterm-accessibility) {
    display: none;
  }

  p {
    position: absolute;
    color: #a3b7c9;
    font-size: var(--t-s);
  }
</style>
