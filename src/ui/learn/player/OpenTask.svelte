<!-- In a narrow window, shows the open task above the pane that has replaced the lesson. -->
<script lang="ts">
  import Icon from '../../common/Icon.svelte';
  import { useFeatures } from '../../state/features.ts';
  import type { LessonSession } from '../session/session.svelte.ts';

  let { session }: { session: LessonSession } = $props();
  const { layout } = useFeatures();
  const tasks = $derived(session.view?.steps[session.view.step]?.tasks ?? []);
  const open = $derived(tasks.find(({ state }) => state === 'open'));

  /** The title's text and code, without its links, which a button cannot contain. */
  function partsOf(html: string): { text: string; isCode: boolean }[] {
    const page = new DOMParser().parseFromString(html, 'text/html');
    const walker = page.createTreeWalker(page.body, NodeFilter.SHOW_TEXT);
    const parts = [];
    for (let node = walker.nextNode(); node; node = walker.nextNode())
      parts.push({ text: node.textContent ?? '', isCode: Boolean(node.parentElement?.closest('code, kbd')) });
    return parts;
  }
</script>

{#if tasks.length > 0}
  <button type="button" class={['hstack', { done: !open }]} onclick={() => layout.show('lesson')}>
    <Icon name={open ? 'book' : 'check'} size={14} />
    <span>
      {#if open}
        Task {tasks.indexOf(open) + 1}/{tasks.length}:
        <span {...session.view?.language}>
          {#each partsOf(open.title) as { text, isCode }, i (i)}
            {#if isCode}<code translate="no">{text}</code>{:else}{text}{/if}
          {/each}
        </span>
      {:else}
        Step completed. Back to the lesson
      {/if}
    </span>
  </button>
{/if}

<style>
  button {
    gap: 8px;
    min-height: var(--target);
    padding: 4px 12px;
    border-bottom: 1px solid var(--line);
    background: var(--accent-soft);
    text-align: left;
  }

  .done {
    background: var(--ready-soft);
  }

  button > span {
    --lines: 3;
    display: -webkit-box;
    flex: 1;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: var(--lines);
    line-clamp: var(--lines);
    overflow: hidden;
  }

  @media (max-height: 480px) {
    button > span {
      --lines: 1;
    }
  }
</style>
