<!-- Says how to make a first trace, or why the chosen pod cannot be traced. -->
<script lang="ts">
  import type { Pod } from '../../../kubernetes/api/generated/types.ts';
  import { useFeatures } from '../../state/features.ts';

  interface Props {
    pod: Pod | undefined;
    /** A destination to offer. */
    example: string | undefined;
    busy: boolean;
    trace: (destination: string) => void;
  }
  let { pod, example, busy, trace }: Props = $props();
  const { connection } = useFeatures();

  const obstacles = {
    hollow: 'Hollow nodes run no processes and send no packets.',
    docker: 'Packets cannot be captured on a Docker node.',
  };
  const runtimes = $derived(
    connection.processesNow.flatMap(({ name, runtime }) =>
      runtime && (!pod || name === pod.spec.nodeName) ? [runtime] : [],
    ),
  );
  const runtime = $derived(runtimes.includes('linux') ? undefined : runtimes[0]);
</script>

<div class="empty scroll">
  {#if runtime && runtime !== 'linux'}
    <h3>Tracing needs a pod on a Linux node</h3>
    <p>{obstacles[runtime]} This view draws only what a node's kernel observes.</p>
  {:else}
    <h3>Follow one connection, hop by hop</h3>
    {#if pod}
      <p>
        Choose a pod and a destination, and press <b>Trace</b>. The pod opens a real connection, and the view draws its
        DNS lookups and each device, rule and route that its packets pass. In the terminal, run
        <code translate="no">trace POD URL</code>.
      </p>
      {#if example}
        <button type="button" class="btn" disabled={busy} onclick={() => trace(example)}>
          <span class="truncate">
            Trace from <span translate="no">{pod.metadata.name}</span> to <span translate="no">{example}</span>
          </span>
        </button>
      {/if}
    {:else}
      <p>A trace starts at a running pod. Create a server and a client:</p>
      <code translate="no">
        kubectl run web --image=nginx --port=80 --expose<br />kubectl run client --image=busybox -- sleep 3600
      </code>
    {/if}
  {/if}
</div>

<style>
  .empty {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    justify-items: start;
    gap: 8px;
    max-width: 560px;
    margin: auto;
    padding: 8px 16px;
    font-size: var(--t-m);
  }

  .btn {
    max-width: 100%;
  }
</style>
