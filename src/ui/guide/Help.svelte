<!-- The help dialog. -->
<script lang="ts">
  import { manualUrl } from '../../base/lib/manual.ts';
  import { dockerClusterOf } from '../../cluster/sandbox/kinds.ts';
  import { currentSandbox, loadPage } from '../../cluster/storage/index.ts';
  import Dialog from '../common/Dialog.svelte';
  import Glossary from '../glossary/Glossary.svelte';
  import { useFeatures } from '../state/features.ts';
  import About from './About.svelte';
  import { clearClusterState } from './reset.ts';
  import SupportedKinds from './SupportedKinds.svelte';

  let { open = $bindable() }: { open: boolean } = $props();
  const { connection, dialogs, layout, lists } = useFeatures();

  const isDockerCluster = dockerClusterOf(currentSandbox) !== undefined;

  const title = $derived.by(() => {
    if (layout.window) return 'Viewing a real cluster';
    return `A whole Kubernetes cluster, ${isDockerCluster ? 'on your Docker engine' : 'in this tab'}`;
  });

  async function startOver() {
    const question =
      'Delete this cluster and everything in it? Your files in the editor and your other sandboxes are kept.';
    if (!confirm(question)) return;
    await connection.cluster?.destroy();
    clearClusterState();
    await loadPage();
  }

  const keys: [string, string][] = [
    ['Ctrl Enter', 'apply the open file'],
    ['p', 'pause or resume the cluster'],
    ['n', 'run the next step while paused'],
    ['F6', 'go to the next pane; from the terminal, back to your place in the lesson'],
    ['Shift F6', 'go to the previous pane'],
    ['l', 'go to the lesson, or open the course'],
    ['c', 'go to the cluster view'],
    ['e', 'go to the editor'],
    ['t', 'go to the timeline'],
    ['`', 'go to the terminal (Shift Tab leaves it)'],
    ['F2', 'rename the open file; in the terminal, show its output as text'],
    ['Esc', 'restore a maximised pane, or close the inspector'],
    ['Esc Tab', 'leave the editor or the terminal'],
  ];
  const simulationOnlyKeys = ['p', 'n', 'l', 't'];
  const isAvailable = (key: string) => !layout.window || !simulationOnlyKeys.includes(key);
</script>

<Dialog {title} onclose={() => (open = false)}>
  {#if layout.window}
    <p>
      This page shows a real cluster, with the same access as kubectl has with your kubeconfig. The credentials stay in
      the drydock process that you started.
    </p>
  {:else if isDockerCluster}
    <p>
      The control plane and the kubelets run on your computer, with or without this tab, until you run
      <code translate="no">drydock down</code>. The pods run on your Docker engine. You can pause the cluster, step
      through its decisions, kill any component and trace the cause of any change. To start over with an empty cluster,
      run <code translate="no">drydock down --volumes</code>.
    </p>
  {:else}
    <p>
      Everything you see runs here: three etcd members, an API server, controllers, schedulers and nodes, each in its
      own process. Your work is stored in this browser. You can pause the cluster, step through its decisions, kill any
      component and trace the cause of any change.
    </p>
  {/if}
  <About />
  <h3>Manual</h3>
  <p>
    The <a href={manualUrl('README.md')} target="_blank" rel="noopener">manual</a> has a
    <a href={manualUrl('learning/user-guide.md')} target="_blank" rel="noopener">user guide</a>, help with
    <a href={manualUrl('learning/troubleshooting.md')} target="_blank" rel="noopener">troubleshooting</a>, advice on
    <a href={manualUrl('teaching/teaching.md')} target="_blank" rel="noopener">teaching</a>, a page on
    <a href={manualUrl('reference/accessibility.md')} target="_blank" rel="noopener">accessibility</a> and the
    <a href={manualUrl('reference/differences.md')} target="_blank" rel="noopener">differences from real Kubernetes</a>.
  </p>
  <h3>Keyboard shortcuts</h3>
  <dl>
    {#each keys.filter(([key]) => isAvailable(key)) as [key, what] (key)}
      <dt translate="no">
        {#each key.split(' ') as each (each)}<kbd>{each}</kbd>{' '}{/each}
      </dt>
      <dd>{what}</dd>
    {/each}
  </dl>
  {#if !layout.singleKeys}
    <p>Single-key shortcuts are off. Turn them on in the menu.</p>
  {/if}
  <h3>Browser console</h3>
  <p>
    <code translate="no">await drydock.kubectl('get pods -o wide')</code> returns what the terminal would print;
    <code translate="no">drydock.fetch('/api/v1/pods')</code>
    sends a request to the API server. See the
    <a href={manualUrl('reference/console.md')} target="_blank" rel="noopener">scripting reference</a>.
  </p>
  <SupportedKinds />
  <Glossary />
  {#if !layout.window}
    <footer class="wrap-row">
      <button
        type="button"
        class="btn"
        onclick={() => {
          open = false;
          dialogs.sandboxOpen = true;
        }}
      >
        Sandboxes
      </button>
      <button
        type="button"
        class="btn"
        disabled={!lists.serving}
        onclick={() => {
          open = false;
          dialogs.shareOpen = true;
        }}
      >
        Share this cluster
      </button>
      <button
        type="button"
        class="btn"
        onclick={() => {
          open = false;
          dialogs.addonsOpen = true;
        }}
      >
        Add-ons
      </button>
      {#if !isDockerCluster}
        <button
          type="button"
          class="btn danger"
          disabled={!connection.cluster || connection.readOnly}
          onclick={startOver}
        >
          Start over with an empty cluster
        </button>
      {/if}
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
    gap: 8px;
    margin-top: 20px;
    padding-top: 14px;
    border-top: 1px solid var(--line);
  }
</style>
