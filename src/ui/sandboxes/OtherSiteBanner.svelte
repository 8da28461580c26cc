<!-- Says that this tab shows another site's work, and leads back. -->
<script lang="ts">
  import { ownSiteKey, siteKey } from '../../cluster/storage/course.ts';
  import { siteTitle } from '../../cluster/storage/other-sites.ts';
  import Banner from '../common/Banner.svelte';
  import { useFeatures } from '../state/features.ts';
  import { leaveForSite } from './leave-for-site.ts';

  const { dialogs, files } = useFeatures();

  // Rejects only if the user chooses to stay.
  const leave = () => leaveForSite(files, ownSiteKey).catch(() => {});
</script>

<Banner icon="info" label="Work from another site">
  Work from another site: {siteTitle(siteKey)}. To copy it, back it up, return and restore the backup.
  {#snippet actions()}
    <button type="button" class="btn" onclick={() => (dialogs.backupOpen = true)}>Back up</button>
    <button type="button" class="btn" onclick={leave}>Return</button>
  {/snippet}
</Banner>
