<!-- The text of a step that a lesson links to. The other lesson starts only on request. -->
<script lang="ts">
  import { on } from 'svelte/events';
  import { messageOf } from '../../../base/lib/errors.ts';
  import { loadAnyLesson } from '../../../lessons/index.ts';
  import { viewLesson } from '../../../lessons/render/view.ts';
  import { readOnlyRenderer } from '../../../lessons/review/card.ts';
  import Dialog from '../../common/Dialog.svelte';
  import StepText from '../content/StepText.svelte';
  import { parseHash } from '../session/lesson-url.ts';
  import { progressOf } from '../session/progress.ts';
  import { clickedLessonLink, excerptOf } from './lesson-links.ts';

  /** `hash` is the link's target, or '' once the dialog has closed. */
  let { hash = $bindable() }: { hash: string } = $props();
  let dialog: Dialog;

  async function load(link: string) {
    const { id = '', step } = parseHash(link) ?? {};
    const { lesson } = await loadAnyLesson(id, {});
    return excerptOf(viewLesson(lesson, progressOf(id), readOnlyRenderer), step);
  }

  function follow(event: MouseEvent & { currentTarget: HTMLElement }) {
    const link = clickedLessonLink(event);
    if (!link) return;
    event.preventDefault();
    // the focused link is about to be removed
    event.currentTarget.focus();
    hash = link;
  }

  function open() {
    location.hash = hash;
    dialog.close();
  }
</script>

<Dialog title="From another lesson" width={640} onclose={() => (hash = '')} bind:this={dialog}>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <section class="scroll" tabindex="0" aria-label="Linked step" {@attach (element) => on(element, 'click', follow)}>
    {#await load(hash)}
      <p>Loading…</p>
    {:then { lesson, title, blocks }}
      <p class="text-secondary">{lesson}</p>
      <h3>{title}</h3>
      {#if blocks}
        <StepText session={{ revealed: false, answer() {} }} step={{ blocks, tasks: [] }} />
      {:else}
        <p>The recap explains the cause of the problem. It appears when you have completed that lesson.</p>
      {/if}
    {:catch error}
      <p role="alert">The lesson could not be loaded. {messageOf(error)}</p>
    {/await}
  </section>
  <footer class="wrap-row">
    <button type="button" class="btn primary" onclick={() => dialog.close()}>Go back</button>
    <button type="button" class="btn" onclick={open}>Open this lesson</button>
  </footer>
</Dialog>

<style>
  section {
    max-height: calc(96dvh / var(--size) - 180px);
    overflow-wrap: break-word;
  }

  h3 {
    margin: 2px 0 8px;
    font-size: 17px;
    font-weight: 650;
  }

  footer {
    gap: 8px;
    padding-top: 12px;
    border-top: 1px solid var(--line);
  }
</style>
