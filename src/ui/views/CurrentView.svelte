<!-- Loads and shows the current view, or the cluster diagram if that view is not available. -->
<script lang="ts">
  import '../design/system-colors.css';
  import { messageOf } from '../../base/lib/errors.ts';
  import { useFeatures } from '../state/features.ts';
  import ClusterView from './cluster/ClusterView.svelte';
  import type { DiagramControls } from './cluster/diagram-controls.svelte.ts';
  import { views } from './registry.ts';

  let { asText, controls }: { asText: boolean; controls: DiagramControls } = $props();
  const features = useFeatures();
  const { connection, layout, lists } = features;
  const view = $derived(views[layout.view]);
  const unavailable = $derived(view.unavailable?.(features));
</script>

{#if unavailable && lists.serving}
  <p class="text-secondary" role="status">
    The {view.title} view is not available. {unavailable}
    <button type="button" class="btn quiet" onclick={() => layout.showView('cluster')}>Dismiss</button>
  </p>
{/if}
{#if !view.load || unavailable || !connection.cluster}
  <ClusterView {asText} {controls} />
{:else}
  {#await view.load() then { default: View }}
    {#key connection.cluster}<View {asText} />{/key}
  {:catch error}
    <p class="text-secondary" role="alert">
      The {view.title} view could not be loaded: {messageOf(error)}. Check your connection and reload the page.
    </p>
  {/await}
{/if}

<style>
  p {
    padding: 0 16px 6px;
  }
</style>
