<!-- The help dialog. -->
<script lang="ts">
  import Dialog from '../common/Dialog.svelte';
  import Glossary from '../glossary/Glossary.svelte';
  import { useWorkspace } from '../state/workspace.svelte.ts';
  import { clearClusterState } from './reset.ts';
  import SupportedKinds from './SupportedKinds.svelte';

  let { open = $bindable() }: { open: boolean } = $props();
  const page = useWorkspace();

  async function startOver() {
    if (!confirm('Delete the cluster and everything in it? Your files in the editor are kept.')) return;
    await page.cluster?.destroy();
    clearClusterState();
    location.reload();
  }

  const keys: [string, string][] = [
    ['Ctrl Enter', 'apply the open file'],
    ['p', 'pause or resume the cluster'],
    ['n', 'run the next step while paused'],
    ['`', 'focus the terminal (Shift Tab leaves it)'],
    ['F2', 'rename the open file'],
    ['Esc', 'restore a maximised pane, or close the inspector'],
    ['Esc Tab', 'leave the editor or the terminal'],
  ];
</script>

<Dialog title={page.layout.window ? 'Viewing a real cluster' : 'A whole Kubernetes cluster, in this tab'} onclose={() => (open = false)}>
  {#if page.layout.window}
    <p>This page shows a real cluster, with the same access as kubectl has with your kubeconfig. The credentials stay in the drydock process that you started.</p>
  {:else}
    <p>
      Everything you see runs here: three etcd members, an API server, controllers, schedulers and nodes, each in its own process. Nothing leaves
      this browser. You can pause the cluster, step through its decisions, kill any component and trace the cause of any change.
    </p>
  {/if}
  <h3>Keyboard shortcuts</h3>
  <dl>
    {#each keys.filter(([key]) => !page.layout.window || (key !== 'p' && key !== 'n')) as [key, what] (key)}
      <dt>{#each key.split(' ') as each (each)}<kbd>{each}</kbd>{' '}{/each}</dt>
      <dd>{what}</dd>
    {/each}
  </dl>
  <h3>Browser console</h3>
  <p><code>await drydock.kubectl('get pods -o wide')</code> returns what the terminal would print; <code>drydock.fetch('/api/v1/pods')</code> sends a request to the API server.</p>
  <SupportedKinds />
  <Glossary />
  {#if !page.layout.window}
  <footer>
    <button
      type="button"
      class="btn"
      onclick={() => {
        open = false;
        page.sandboxOpen = true;
      }}>Save or open a sandbox</button>
    <button
      type="button"
      class="btn"
      disabled={!page.serving}
      onclick={() => {
        open = false;
        page.shareOpen = true;
      }}>Share this cluster</button>
    <button
      type="button"
      class="btn"
      onclick={() => {
        open = false;
        page.addonsOpen = true;
      }}>Add-ons</button>
    <button type="button" class="btn danger" disabled={!page.cluster || page.readOnly} onclick={startOver}>Start over with an empty cluster</button>
  </footer>
  {/if}
</Dialog>

<style>
  h3 {
    margin: 18px 0 6px;
    font-size: var(--t-m);
  }

  p {
    color: var(--ink-2);
    max-width: 64ch;
  }

  dl {
    display: grid;
    grid-template-columns: auto 1fr;
    gap: 6px 18px;
  }

  footer {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
    margin-top: 20px;
    padding-top: 14px;
    border-top: 1px solid var(--line);
  }
</style>
