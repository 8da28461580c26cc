<!-- Takes the place of the page before it can start. -->
<script lang="ts">
  import { onMount, type Snippet } from 'svelte';
  import Logo from '../common/Logo.svelte';

  /** `describedBy`: the ID of the text that a screen reader reads with the heading. */
  let { title, describedBy, children }: { title: string; describedBy?: string; children: Snippet } = $props();
  let heading: HTMLElement;

  onMount(() => {
    // This makes a screen reader read the heading. An embedded page must not take the focus from its host.
    if (window === top) heading.focus();
  });
</script>

<!-- At a high zoom it scrolls, which must work by keyboard too. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<main class="vstack" tabindex="0">
  <div class="card vstack">
    <span class="logo"><Logo size={32} /></span>
    <h1 bind:this={heading} tabindex="-1" aria-describedby={describedBy}>{title}</h1>
    {@render children()}
  </div>
</main>

<style>
  main {
    height: 100dvh;
    padding: 16px;
    overflow-y: auto;
    outline-offset: -2px;
  }

  .card {
    gap: 12px;
    max-width: min(32em, 100%);
    margin: auto;
    padding: 24px;
    border: 1px solid var(--line);
    border-radius: var(--r-l);
    background: var(--surface);
    font-size: var(--t-l);
  }

  .logo {
    display: flex;
    color: var(--accent);
  }

  h1 {
    font-size: var(--t-xl);
    line-height: 1.25;
    outline: none;
  }
</style>
