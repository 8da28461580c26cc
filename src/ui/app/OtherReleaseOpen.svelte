<!-- Takes the place of the page while it waits for the tabs of another release to close. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import Logo from '../common/Logo.svelte';

  let heading: HTMLElement;

  onMount(() => {
    document.title = 'Close the other tab · Drydock';
    // This makes a screen reader read the heading. An embedded page must not take the focus from its host.
    if (window === top) heading.focus();
  });
</script>

<!-- At a high zoom it scrolls, which must work by keyboard too. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<main class="vstack" tabindex="0">
  <div class="card vstack">
    <span class="logo"><Logo size={32} /></span>
    <h1 bind:this={heading} tabindex="-1" aria-describedby="other-release">Close the other Drydock tab</h1>
    <p id="other-release">
      Another version of Drydock is open in this browser. Two versions cannot safely use your work at the same time.
    </p>
    <p><strong>Close or reload every other Drydock tab.</strong> This one then continues by itself, with your work.</p>
    <p>If this tab has the older version, as after going back in its history, reload this one instead.</p>
    <p class="more">
      Cannot find the other tab? Look in other windows, in the installed app, and in pages that embed Drydock. Or
      restart the browser.
    </p>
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
    max-width: 32em;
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

  .more {
    color: var(--ink-2);
    font-size: var(--t-m);
  }
</style>
