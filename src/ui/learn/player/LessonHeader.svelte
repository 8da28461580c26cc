<!-- The lesson's title and its row of steps. -->
<script lang="ts">
  import Icon from '../../common/Icon.svelte';
  import type { LessonView } from '../session/catalog.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import { isStepDone } from '../session/step-progress.ts';
  import type { Presenter } from './presenter.svelte.ts';

  let { session, view, presenter }: { session: LessonSession; view: LessonView; presenter: Presenter } = $props();
</script>

<header>
  <h2 class="fill-width" {...view.language}>{view.title}</h2>
  <button
    type="button"
    class="icon-btn"
    aria-label="Presenter mode: large text, with notes in a separate window"
    title="Presenter mode: large text, with notes in a separate window"
    aria-pressed={presenter.on}
    onclick={() => (presenter.on ? presenter.stop() : presenter.start(session))}
  >
    <Icon name="external" size={14} />
  </button>
  <button
    type="button"
    class="icon-btn"
    aria-label="Close the lesson"
    title="Close the lesson"
    onclick={() => session.close()}
  >
    <Icon name="close" size={14} />
  </button>
</header>
<nav aria-label="Lesson steps">
  {#each view.steps as each, i (i)}
    <button
      type="button"
      class={{ done: isStepDone(view, i) }}
      aria-current={view.step === i ? 'step' : undefined}
      aria-label="Step {i + 1}: {each.title}{isStepDone(view, i) ? ' (done)' : ''}"
      title={each.title}
      onclick={() => session.goTo(i)}
    ></button>
  {/each}
</nav>

<style>
  header {
    flex: none;
    display: flex;
    align-items: flex-start;
    gap: 2px;
    padding: 6px 8px 0 var(--margin);
  }

  h2 {
    align-self: center;
    font-size: var(--t-m);
    font-weight: 650;
    line-height: 1.3;
  }

  nav {
    flex: none;
    display: flex;
    padding: 0 calc(var(--margin) - 3px);
    border-bottom: 1px solid var(--line);
  }

  nav button {
    position: relative;
    flex: 1;
    height: 24px;
  }

  nav button::after {
    content: '';
    position: absolute;
    inset: 9px 3px;
    border: 1px solid var(--ink-3);
    border-radius: 3px;
  }

  /* A finished step is filled and an open one is hollow, so that they differ in more than colour. */
  nav button.done::after {
    border-color: var(--ready);
    background: var(--ready);
  }

  nav button[aria-current]::after {
    outline: 2px solid var(--accent);
    outline-offset: 1px;
  }

  @media (min-width: 821px) {
    nav {
      flex-wrap: wrap;
    }

    nav button {
      min-width: 24px;
    }
  }

  @media (max-width: 820px) {
    nav button {
      height: var(--target);
    }

    nav button::after {
      inset: 17px 3px;
    }
  }

  @media (max-width: 820px) and (min-height: 481px) {
    nav {
      overflow-x: auto;
    }

    nav button {
      min-width: var(--target);
    }
  }

  @media (max-width: 820px) and (max-height: 480px) {
    header {
      padding-top: 2px;
    }

    h2 {
      margin-right: 38%;
      overflow: hidden;
      text-overflow: ellipsis;
      white-space: nowrap;
    }

    nav {
      position: absolute;
      top: 2px;
      right: 72px;
      width: 35%;
      padding: 0;
      border: 0;
    }

    nav button::after {
      inset-block: 11px;
    }
  }

  @media (forced-colors: active) {
    nav button::after {
      forced-color-adjust: none;
      border-color: CanvasText;
      background: Canvas;
    }

    nav button.done::after {
      border-color: CanvasText;
      background: CanvasText;
    }

    nav button[aria-current]::after {
      outline-color: Highlight;
    }
  }
</style>
