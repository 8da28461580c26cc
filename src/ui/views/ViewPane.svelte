<!-- The cluster pane: its toolbar and the current view. -->
<script lang="ts">
  import { messageOf } from '../../lib/errors.ts';
  import { useFeatures } from '../state/features.ts';
  import { readStored, writeStored } from '../state/local-storage.ts';
  import ClusterView from './cluster/ClusterView.svelte';
  import { DiagramControls } from './cluster/diagram-controls.svelte.ts';
  import { views } from './registry.ts';
  import Toolbar from './Toolbar.svelte';

  let { visible }: { visible: boolean } = $props();
  const features = useFeatures();
  const { connection, layout, lists } = features;
  const controls = new DiagramControls();
  const view = $derived(views[layout.view]);
  const unavailable = $derived(view.unavailable?.(features));
  // On a phone the inspector covers the view, which must keep its state until the user returns.
  const mounted = $derived(visible || (layout.narrow && layout.pane === 'picture'));

  let asText = $state(readStored('picture-as-text', false));
  function showAsText(wanted: boolean) {
    asText = wanted;
    writeStored('picture-as-text', asText);
  }
</script>

<Toolbar bind:asText={() => asText, showAsText} {controls} />
{#if unavailable && lists.serving}
  <p class="text-secondary" role="status">
    The {view.title} view is not available. {unavailable}
    <button type="button" class="btn quiet" onclick={() => layout.showView('cluster')}>Dismiss</button>
  </p>
{/if}
{#if mounted && (!view.load || unavailable || !connection.cluster)}
  <ClusterView {asText} {controls} />
{:else if mounted && view.load}
  {#await view.load() then { default: View }}
    {#key connection.cluster}<View {asText} />{/key}
  {:catch error}
    <p class="text-secondary" role="alert">The {view.title} view could not be loaded: {messageOf(error)}. Check your connection and reload the page.</p>
  {/await}
{/if}

<style>
  p {
    padding: 0 16px 6px;
  }
</style>
