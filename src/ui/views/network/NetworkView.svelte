<!--
  The Network view: traces one connection from a pod, and shows the latest trace. Closing it cancels a running one.
-->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { messageOf } from '../../../base/lib/errors.ts';
  import type { Cluster } from '../../../cluster/cluster.ts';
  import { tracePacketPath } from '../../../explain/packet-path/index.ts';
  import type { Pod } from '../../../kubernetes/api/generated/types.ts';
  import { download } from '../../common/download.ts';
  import { viewZoom } from '../../common/graph/view-zoom.ts';
  import Icon from '../../common/Icon.svelte';
  import NamedText from '../../common/NamedText.svelte';
  import { useFeatures } from '../../state/features.ts';
  import { isFigure } from '../../state/figure-mode.ts';
  import { keyOf } from '../../state/kube.ts';
  import { destinationsFor, hasPodNetwork } from './choices.ts';
  import EmptyState from './EmptyState.svelte';
  import PathStepper from './PathStepper.svelte';
  import PathText from './PathText.svelte';

  let { asText }: { asText: boolean } = $props();
  const { connection, latestPath, lists, namespaceFilter, selection } = useFeatures();
  const cluster = connection.cluster as Cluster;
  const id = $props.id();
  let width = $state(0);
  let height = $state(0);
  let running = $state.raw<AbortController>();
  onDestroy(() => running?.abort());

  const path = $derived(latestPath.path);
  const selected = untrack(() => selection.current);
  const selectedPod =
    selected?.type === 'object' && selected.kind === 'Pod' ? `${selected.namespace}/${selected.name}` : '';
  // The user's input overrides these until the next result, which may come from the terminal.
  let podKey = $derived(path ? `${path.request.namespace}/${path.request.pod}` : selectedPod);
  let destination = $derived(path?.request.destination ?? '');
  // Reading `path` makes each new result clear the error.
  let error = $derived(path && '');

  const isShown = ({ metadata }: Pick<Pod, 'metadata'>) => namespaceFilter.includes(metadata.namespace);
  const pods = $derived(
    lists.pods.allNow.filter((pod) => hasPodNetwork(pod) && (isShown(pod) || keyOf(pod) === podKey)),
  );
  const pod = $derived(pods.find((each) => keyOf(each) === podKey) ?? pods[0]);
  const destinations = $derived(pod ? destinationsFor(pod, lists.services.allNow.filter(isShown), pods) : []);
  const zoom = $derived(viewZoom({ width, height }, { width: 960, height: 330 }, 1.5));

  async function trace() {
    if (!pod) return;
    const { namespace = '', name = '' } = pod.metadata;
    const controller = new AbortController();
    running = controller;
    error = '';
    try {
      const result = await tracePacketPath(
        cluster,
        { namespace, pod: name, destination: destination.trim() },
        controller.signal,
      );
      if (!controller.signal.aborted) latestPath.set(result);
    } catch (cause) {
      if (!controller.signal.aborted) error = messageOf(cause);
    } finally {
      if (running === controller) running = undefined;
    }
  }

  function submit(event: SubmitEvent) {
    event.preventDefault();
    if (!running) void trace();
  }

  function cancel(event: MouseEvent) {
    // The button becomes the submit button again before the click's default action.
    event.preventDefault();
    running?.abort();
    running = undefined;
  }
</script>

<section class="vstack fill-height" aria-label="Network" bind:clientWidth={width} bind:clientHeight={height}>
  <div class="view scroll vstack fill-height" style:zoom>
    <header class="hstack">
      {#if !isFigure}
        <form class="hstack" onsubmit={submit}>
          <select
            class="field"
            aria-label="Source pod"
            disabled={!pod}
            value={pod ? keyOf(pod) : ''}
            onchange={({ currentTarget }) => (podKey = currentTarget.value)}
          >
            {#each pods as each (keyOf(each))}
              <option value={keyOf(each)} translate="no">
                {each.metadata.namespace === 'default' ? each.metadata.name : keyOf(each)} ({each.spec.nodeName})
              </option>
            {:else}
              <option value="">No running pods</option>
            {/each}
          </select>
          <span aria-hidden="true">→</span>
          <input
            class="field"
            aria-label="Destination"
            placeholder="Service, IP or URL"
            list={id}
            required
            autocomplete="off"
            autocapitalize="off"
            spellcheck="false"
            bind:value={destination}
          />
          <datalist {id} translate="no">
            {#each destinations as { address, label }}<option value={address}>{label}</option>{/each}
          </datalist>
          <button
            type={running ? 'button' : 'submit'}
            class={['btn', { primary: !running }]}
            disabled={!pod && !running}
            onclick={running && cancel}
          >
            {running ? 'Cancel' : 'Trace'}
          </button>
        </form>
      {/if}
      {#if path && !error && !isFigure}
        <button
          type="button"
          class="btn"
          aria-label="Download pcap"
          title="Download the captured packets, for Wireshark or tshark"
          onclick={() => download(`${path.request.pod}.pcap`, path.pcap.slice(), 'application/vnd.tcpdump.pcap')}
        >
          <Icon name="save" size={14} /><span class="format">pcap</span>
        </button>
      {/if}
      <p class={['summary hstack', { failed: !running && !path?.succeeded }]} role="status">
        {#if running}
          Tracing the connection…
        {:else if path && !error}
          <Icon name={path.succeeded ? 'check' : 'error'} /><NamedText text={path.summary} />
        {/if}
      </p>
    </header>
    {#if error}
      <div class="error scroll" role="alert">
        <h3>The connection could not be traced</h3>
        <p>{error}</p>
      </div>
    {:else if !path}
      <EmptyState
        {pod}
        example={destinations[0]?.address}
        busy={!!running}
        trace={(address) => {
          destination = address;
          void trace();
        }}
      />
    {:else if asText || path.hops.length === 0}
      <PathText {path} />
    {:else}
      <PathStepper {path} />
    {/if}
  </div>
</section>

<style>
  .view {
    --tunnel: #8f66d9;
    container-type: inline-size;
    font-size: var(--t-s);
  }

  header {
    flex: none;
    flex-wrap: wrap;
    gap: 3px 8px;
    min-height: 32px;
    padding: 0 12px 3px;
  }

  form {
    flex: 1 1 330px;
    max-width: 400px;
    gap: 5px;
    min-width: 0;
  }

  .field {
    flex: 1;
    width: 0;
    text-overflow: ellipsis;
  }

  form .btn {
    min-width: 60px;
  }

  /* A verdict that does not fit beside the form gets its own lines. */
  .summary {
    gap: 5px;
    font-weight: 600;
    line-height: 14px;
    overflow-wrap: anywhere;
  }

  .summary :global(svg) {
    color: var(--ready);
  }

  .failed,
  .failed :global(svg),
  h3 {
    color: var(--failed);
  }

  .error {
    max-width: 560px;
    margin: auto;
    padding: 8px 16px;
    font-size: var(--t-m);
    overflow-wrap: anywhere;
  }

  @container (max-width: 460px) {
    form {
      flex-basis: 70%;
    }

    .format {
      display: none;
    }
  }
</style>
