<!-- In a tab that follows the cluster of another: says so, and moves the cluster here. -->
<script lang="ts">
  import { messageOf } from '../../base/lib/errors.ts';
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';

  const { clock, connection } = useFeatures();
  let isTakingOver = $state(false);
  let takeOverError = $state('');

  async function takeOver() {
    isTakingOver = true;
    takeOverError = '';
    try {
      await connection.cluster?.takeOver?.();
    } catch (error) {
      takeOverError = messageOf(error);
    }
    isTakingOver = false;
  }
</script>

<div class="sized banner" role="status">
  <Icon name="info" />
  <p>
    <strong>This tab is read-only.</strong>
    {clock.stopped
      ? 'The cluster is paused in another tab of this browser.'
      : 'The cluster is running in another tab of this browser.'}
    {takeOverError ? `It could not be moved to this tab: ${takeOverError}.` : ''}
  </p>
  <button type="button" class="btn" disabled={isTakingOver} onclick={takeOver}>Use this tab</button>
</div>

<style>
  .btn {
    color: var(--ink);
  }
</style>
