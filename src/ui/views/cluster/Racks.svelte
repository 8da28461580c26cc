<!-- The physical network in the cluster view: racks side by side, above the router that joins them. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { useFeatures } from '../../state/features.ts';
  import { viewRacks, visibleRouterFaults } from '../../state/racks.ts';
  import type { Geometry } from './geometry.svelte.ts';
  import Rack from './Rack.svelte';

  let { card, geometry }: { card: Snippet<[string]>; geometry: Geometry } = $props();
  const features = useFeatures();
  const racks = $derived(viewRacks(features));
  const routerFaults = $derived(visibleRouterFaults(features));
  const podSubnet = $derived(features.connection.cluster?.config.networking.podSubnet);
</script>

<div class="network vstack">
  <div class="racks">
    {#each racks as rack (rack.name)}<Rack {rack} {card} {geometry} />{/each}
  </div>
  <section class={['router', { faulty: routerFaults.length > 0 }]} aria-label="Router">
    <p class="wrap-row" {@attach geometry.anchor('label router')}>
      <svg viewBox="0 0 16 16" aria-hidden="true">
        <path
          d="M8 1a7 7 0 100 14A7 7 0 008 1zM8 4v8M4 8h8M6.7 5.2 8 4l1.3 1.2M6.7 10.8 8 12l1.3-1.2M5.2 6.7 4 8l1.2 1.3M10.8 6.7 12 8l-1.2 1.3"
        />
      </svg>
      <strong>Router</strong>
      {#each routerFaults as fault (fault)}
        <em>{fault}</em>
      {:else}
        <span>
          knows only node addresses, not pods (<span translate="no">{podSubnet}</span>)
        </span>
      {/each}
    </p>
  </section>
</div>

<style>
  .network {
    --cable: var(--ink-3);
    min-width: min-content;
  }

  .racks {
    flex: 1;
    display: flex;
    gap: 12px;
  }

  .router {
    display: flex;
    justify-content: center;
    padding: 1px 10px;
    border: 1.5px solid var(--cable);
    border-radius: 14px;
    background: var(--surface);
    font-size: var(--t-s);
  }

  .faulty {
    border-color: var(--failed);
  }

  p {
    align-items: center;
    justify-content: center;
    gap: 2px 7px;
    line-height: 18px;
  }

  svg {
    width: 18px;
    fill: none;
    stroke: var(--ink);
    stroke-width: 1.1;
    stroke-linecap: round;
    stroke-linejoin: round;
  }

  span {
    color: var(--ink-2);
  }

  em {
    padding: 0 7px;
    border-radius: 9px;
    background: var(--failed-soft);
    color: var(--failed);
    font-style: normal;
    font-weight: 600;
  }

  @container (max-width: 520px) {
    .racks {
      flex-direction: column;
      gap: 0;
    }
  }
</style>
