<!-- A container's log, followed. -->
<script lang="ts">
  import type { Pod } from '../../api/generated/types.ts';
  import { messageOf } from '../../lib/errors.ts';
  import { useFeatures } from '../state/features.ts';

  let { pod }: { pod: Pod } = $props();
  const { connection } = useFeatures();
  const containers = $derived([...(pod.spec.initContainers ?? []), ...pod.spec.containers].map((container) => container.name));
  // svelte-ignore state_referenced_locally
  let container = $state(pod.spec.containers[0]?.name ?? '');
  let previous = $state(false);
  let text = $state('');
  let problem = $state('');
  let box: HTMLElement | undefined = $state();
  const path = $derived(
    `/api/v1/namespaces/${pod.metadata.namespace}/pods/${pod.metadata.name}/log?container=${encodeURIComponent(container)}&tailLines=500${previous ? '&previous=true' : '&follow=true'}`,
  );
  // a restart begins another log
  const life = $derived(pod.status?.containerStatuses?.find((status) => status.name === container)?.containerID ?? '');

  $effect(() => {
    void life;
    const cluster = connection.cluster;
    const at = path;
    if (!cluster) return;
    const abort = new AbortController();
    text = '';
    problem = '';
    void (async () => {
      try {
        const response = await connection.read(at, { signal: abort.signal });
        if (!response.ok) {
          const status = (await response.json().catch(() => ({}))) as { message?: string };
          problem = status.message ?? `the server responded with ${response.status}`;
          return;
        }
        const reader = response.body?.pipeThrough(new TextDecoderStream() as ReadableWritablePair<string, Uint8Array>).getReader();
        for (;;) {
          const chunk = await reader?.read();
          if (!chunk || chunk.done) break;
          text = (text + chunk.value).slice(-200_000);
        }
      } catch (error) {
        if (!abort.signal.aborted) problem = messageOf(error);
      }
    })();
    return () => abort.abort();
  });

  $effect(() => {
    void text;
    if (box) box.scrollTop = box.scrollHeight;
  });
</script>

<div class="bar hstack text-secondary">
  {#if containers.length > 1}
    <select class="field" aria-label="Container" bind:value={container}>
      {#each containers as name (name)}<option>{name}</option>{/each}
    </select>
  {/if}
  <label><input type="checkbox" bind:checked={previous} />Previous container</label>
</div>
{#if problem}<p class="problem">{problem}</p>{/if}
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<!-- biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be within reach of the keyboard -->
<pre class="mono scroll" bind:this={box} tabindex="0" role="log" aria-label="Log of {container}">{text || (problem ? '' : 'No log output yet.')}</pre>

<style>
  .bar {
    gap: 12px;
    margin-bottom: 8px;
  }

  label {
    display: inline-flex;
    align-items: center;
    gap: 5px;
  }

  pre {
    min-height: 120px;
    max-height: 60vh;
    padding: 10px 12px;
    border-radius: var(--r-m);
    background: var(--term-bg);
    color: #d5e2ec;
    font-size: 11.5px;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }

  .problem {
    margin-bottom: 8px;
    color: var(--failed);
    font-size: var(--t-s);
  }
</style>
