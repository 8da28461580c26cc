<!-- Says that this tab shows another site's work, and leads back. Otherwise points to the work of a site that the course replaced. -->
<script lang="ts">
  import { ownSiteKey, showsOtherSite, siteKey } from '../../cluster/browser/site.ts';
  import { acknowledgeEarlierWork, hasEarlierWork, siteTitle } from '../../cluster/storage/operations.ts';
  import Banner from '../common/Banner.svelte';
  import { useFeatures } from '../state/features.ts';
  import { leaveForSite } from './leave-for-site.ts';

  const { dialogs, files, layout } = useFeatures();
  let showsNotice = $state(false);
  if (layout.whole && !layout.window) void hasEarlierWork().then((found) => (showsNotice = found));

  // Rejects only if the user chooses to stay.
  const leave = () => leaveForSite(files, ownSiteKey).catch(() => {});

  function dismiss() {
    void acknowledgeEarlierWork();
    showsNotice = false;
  }

  function showEarlierWork() {
    dismiss();
    dialogs.sandboxOpen = true;
  }
</script>

{#if showsOtherSite}
  <Banner icon="info" label="Work from another site">
    Work from another site: {siteTitle(siteKey)}. To copy it, back it up, return and restore the backup.
    {#snippet actions()}
      <button type="button" class="btn" onclick={() => (dialogs.backupOpen = true)}>Back up</button>
      <button type="button" class="btn" onclick={leave}>Return</button>
    {/snippet}
  </Banner>
{:else if showsNotice}
  <Banner icon="info" label="Earlier work">
    Your earlier sandboxes and progress are in Menu &gt; Sandboxes, under “Work from other sites”.
    {#snippet actions()}
      <button type="button" class="btn" onclick={showEarlierWork}>Show</button>
      <button type="button" class="btn" onclick={dismiss}>Dismiss</button>
    {/snippet}
  </Banner>
{/if}
