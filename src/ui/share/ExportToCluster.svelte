<!-- Downloads the cluster's objects as one manifest, and says how to apply it elsewhere. -->
<script lang="ts">
  import { messageOf } from '../../base/lib/errors.ts';
  import { useFeatures } from '../state/features.ts';
  import { exportManifests } from './export-manifests.ts';

  const features = useFeatures();
  /** null: there was nothing to export. */
  let exported = $state.raw<Awaited<ReturnType<typeof exportManifests>> | null>();
  let errorMessage = $state('');

  async function exportToCluster() {
    try {
      exported = (await exportManifests(features)) ?? null;
      errorMessage = '';
    } catch (error) {
      errorMessage = messageOf(error);
    }
  }
</script>

<p>One manifest for kind or any other cluster. It has all your objects and Secrets, whatever is ticked above.</p>
<p><button type="button" class="btn" onclick={exportToCluster}>Download cluster.yaml</button></p>
{#if exported}
  <p>Switch kubectl to that cluster, then run this in the download folder:</p>
  <code translate="no">{exported.command}</code>
  {#if exported.needs.length > 0}
    <p>The target cluster also needs:</p>
    <ul>
      {#each exported.needs as need (need)}<li>{need}</li>{/each}
    </ul>
  {/if}
{:else if exported === null}
  <p>The cluster has no objects to export.</p>
{/if}
{#if errorMessage}<p class="text-error" role="alert">{errorMessage}</p>{/if}

<style>
  p,
  ul,
  code {
    margin-top: 6px;
    font-size: var(--t-s);
  }

  p:not(.text-error) {
    color: var(--ink-2);
  }

  code {
    display: block;
    padding: 8px 10px;
    border-radius: var(--r-s);
    background: var(--raised);
    overflow-wrap: anywhere;
  }

  ul {
    padding-left: 18px;
    list-style: disc;
  }
</style>
