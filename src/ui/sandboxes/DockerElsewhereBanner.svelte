<!-- In any other sandbox while drydock up is serving: says that this is not the Docker cluster, and whether that runs. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { type DockerClusterStatus, watchDockerCluster } from '../../cluster/browser/docker-watch.ts';
  import { isLessonSandbox } from '../../cluster/sandbox/kinds.ts';
  import { currentSandbox } from '../../cluster/storage/index.ts';
  import Banner from '../common/Banner.svelte';

  let status = $state.raw<DockerClusterStatus>();
  let isDismissed = $state(false);
  const subject = isLessonSandbox(currentSandbox) ? 'lesson' : 'sandbox';

  onMount(() => watchDockerCluster((now) => (status = now)));
</script>

{#if status && !(status.isRunning && isDismissed)}
  <Banner icon={status.isRunning ? 'info' : 'warning'} warns={!status.isRunning} label="Docker cluster">
    This {subject} uses Linux nodes in the tab. The Docker cluster {status.isRunning
      ? 'runs in another tab'
      : 'is stopped'}.
    {#snippet actions()}
      {#if status?.isRunning}
        <button type="button" class="btn" onclick={() => (isDismissed = true)}>Dismiss</button>
      {:else}
        <button type="button" class="btn" onclick={() => window.open(status?.url, '_blank', 'noopener')}>
          Resume it
        </button>
      {/if}
    {/snippet}
  </Banner>
{/if}
