<!-- Migrates to and from an external etcd. Shown when the local server can connect to one. -->
<script lang="ts">
  import type { ClusterStorage } from '../../cluster/cluster.ts';
  import { loadPage } from '../../cluster/storage/index.ts';
  import { useFeatures } from '../state/features.ts';
  import type { Operation } from './operation.svelte.ts';

  let { storage, operation }: { storage: ClusterStorage; operation: Operation } = $props();
  const { connection, files } = useFeatures();
  const currentEndpoints = $derived(connection.cluster?.config.etcd?.external.endpoints);
  const isUnreachable = $derived(
    !connection.processes.some(({ role, state, message }) => role === 'etcd' && state === 'running' && !message),
  );
  let endpoints = $state('http://127.0.0.1:2379');

  const questions = {
    'left behind':
      'That etcd holds this sandbox as it was when you disconnected. Return to that state? ' +
      'Changes made here since then will not be carried over.',
    another:
      'That etcd holds a different sandbox, from another browser or an earlier session. Use it here? ' +
      'Any page that is using it will be disconnected, and your current objects will not be carried over.',
  };

  const move = (newEndpoints?: string[]) =>
    operation.run('Moving…', async () => {
      await files.flush();
      await storage.move(newEndpoints, (whose) => confirm(questions[whose]));
      await loadPage();
    });

  function submit(event: SubmitEvent) {
    event.preventDefault();
    void move(endpoints.split(/[\s,]+/).filter(Boolean));
  }

  function disconnect() {
    if (
      !confirm(
        'Disconnect and return to the objects as they were before the move? The data in the external etcd is not deleted.',
      )
    )
      return;
    void operation.run('Disconnecting…', async () => {
      await storage.forsake();
      await loadPage();
    });
  }
</script>

{#if currentEndpoints}
  <section>
    <p>
      The current sandbox's objects are stored in the external etcd at <span translate="no">
        {currentEndpoints.join(', ')}
      </span>. You can rewind as far back as the move. A saved file includes the objects but not their history.
    </p>
    <button type="button" class="btn" disabled={operation.busy || isUnreachable} onclick={() => move()}>
      Move back to this browser
    </button>
    {#if isUnreachable}<button type="button" class="btn" disabled={operation.busy} onclick={disconnect}>
        Disconnect…
      </button>{/if}
  </section>
{:else if connection.cluster?.bridge?.open}
  <details>
    <summary>Use an external etcd for the current sandbox</summary>
    <form onsubmit={submit}>
      <p>The objects move to that etcd. The rewind history is not moved.</p>
      <label>
        <span translate="no">etcd.external.endpoints</span>
        <input class="field mono" bind:value={endpoints} spellcheck="false" />
      </label>
      <button type="submit" class="btn" disabled={operation.busy || endpoints.trim() === ''}>
        Move to external etcd
      </button>
    </form>
  </details>
{/if}

<style>
  details,
  form {
    margin-top: 10px;
  }

  summary {
    color: var(--ink-2);
    cursor: pointer;
  }

  section {
    margin-top: 18px;
    padding-top: 14px;
    border-top: 1px solid var(--line);
  }

  p {
    margin-bottom: 10px;
    color: var(--ink-2);
    overflow-wrap: anywhere;
  }

  label {
    display: block;
    margin-bottom: 10px;
    font-size: var(--t-s);
  }

  input {
    display: block;
    width: 100%;
    margin-top: 4px;
  }
</style>
