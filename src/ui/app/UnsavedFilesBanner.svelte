<!-- Says that the editor's files are not stored, and why. -->
<script lang="ts">
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';

  const { files } = useFeatures();
  const [first, ...others] = $derived(files.unsaved);
</script>

<div class="sized banner waiting" role="alert">
  <Icon name="warning" />
  {#if first}
    <p>
      <strong>
        Your changes to <span translate="no">{first.name}</span>{others.length > 0 ? ` and ${others.length} more` : ''} are
        not saved: {first.error}.
      </strong> They stay in the editor, and saving is retried. Free some space, or download your files before you close the
      tab.
    </p>
  {:else}
    <p>
      <strong>Your files may not be saved.</strong> Browser storage is unavailable ({files.openError}). Files saved
      earlier may be missing here, but have not been deleted. Download your work before you reload or close the tab.
    </p>
  {/if}
</div>

<style>
  .waiting {
    background: var(--waiting-soft);
    color: var(--waiting);
  }
</style>
