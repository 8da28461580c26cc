<!-- The addresses on localhost at which Docker nodes publish a Service. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { PublishedServicePort } from '../../cluster/processes/docker/port-publisher.ts';
  import type { Service } from '../../kubernetes/api/generated/types.ts';
  import { publishedPorts } from '../../shell/commands/curl/published-ports.ts';
  import { useFeatures } from '../state/features.ts';
  import { repeat } from '../state/page-time.ts';
  import { localAddressesOf } from './local-addresses.ts';

  let { service }: { service: Service } = $props();
  const { commands, stepping } = useFeatures();
  const refreshIntervalMs = 2000;
  let ports = $state.raw<readonly PublishedServicePort[]>([]);
  const addresses = $derived(localAddressesOf(service, ports));

  async function refresh(): Promise<void> {
    // Paused nodes do not respond.
    if (!stepping.conductor.paused) ports = await publishedPorts(commands.kubectlIo());
  }

  onMount(() => {
    void refresh();
    return repeat(refreshIntervalMs, refresh);
  });
</script>

{#if addresses.length > 0}
  <h3>On your computer</h3>
  <ul>
    {#each addresses as { title, text, isUrl, error }, i (i)}
      <li>
        {#if error}
          <span class="text-error">The {title} is not published: {error}.</span>
        {:else}
          {#if isUrl}
            <a class="link-btn" href={text} target="_blank" rel="noopener" translate="no">{text}</a>
          {:else}
            <span translate="no">{text}</span>
          {/if}
          <span class="text-secondary">({title})</span>
        {/if}
      </li>
    {/each}
  </ul>
{/if}

<style>
  h3 {
    font-weight: 650;
  }

  ul {
    margin: 4px 0 8px;
  }

  h3,
  li {
    font-size: var(--t-s);
  }

  li {
    min-height: 24px;
    overflow-wrap: anywhere;
  }
</style>
