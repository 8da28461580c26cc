<!-- Takes the place of the page while it waits for the tabs of another release to close. -->
<script lang="ts">
  import StartScreen from './StartScreen.svelte';

  document.title = 'Close the other tab · Drydock';
</script>

<StartScreen title="Close the other Drydock tab" describedBy="other-release">
  <p id="other-release">
    Another version of Drydock is open in this browser. Two versions cannot safely use your work at the same time.
  </p>
  <p><strong>Close or reload every other Drydock tab.</strong> This one then continues by itself, with your work.</p>
  <p>If this tab has the older version, as after going back in its history, reload this one instead.</p>
  <p class="more">
    Cannot find the other tab? Look in other windows, in the installed app, and in pages that embed Drydock. Or restart
    the browser.
  </p>
</StartScreen>

<style>
  .more {
    color: var(--ink-2);
    font-size: var(--t-m);
  }
</style>
