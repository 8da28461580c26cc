<!-- How many requests a second the page sends to a Service. -->
<script lang="ts">
  import type { Service } from '../../kubernetes/api/generated/types.ts';
  import { counted } from '../common/counted.ts';
  import { useFeatures } from '../state/features.ts';
  import { rates, ServiceLoad } from '../state/load.svelte.ts';

  let { service }: { service: Service } = $props();
  const features = useFeatures();
  const { connection, serviceLoad } = features;
  const namespace = $derived(service.metadata.namespace ?? 'default');
  const name = $derived(service.metadata.name ?? '');
  const load = $derived(
    serviceLoad.current?.namespace === namespace && serviceLoad.current.name === name ? serviceLoad.current : undefined,
  );
  const port = $derived(service.spec?.ports?.[0]);

  function change(rateIndex: number) {
    if (!port) return;
    const generator = load ?? new ServiceLoad(features, namespace, name, port.name ?? String(port.port));
    generator.set(rates[rateIndex] ?? 0);
  }
</script>

{#if port}
  <label class="hstack text-secondary">
    Load
    <input
      type="range"
      min="0"
      max={rates.length - 1}
      value={rates.indexOf(load?.rate ?? 0)}
      aria-valuetext={load ? `${counted(load.rate, 'request')} per second` : 'none'}
      disabled={!connection.cluster}
      oninput={(event) => change(event.currentTarget.valueAsNumber)}
    />
    <span aria-hidden="true">{load ? `${load.rate}/s` : 'none'}</span>
  </label>
{/if}

<style>
  label {
    gap: 10px;
    margin: 10px 0;
  }

  input {
    flex: 1;
    max-width: 220px;
    height: 24px;
    accent-color: var(--accent);
  }

  span {
    min-width: 40px;
    font-variant-numeric: tabular-nums;
  }

  @media (max-width: 820px) {
    input {
      height: var(--target);
    }
  }
</style>
