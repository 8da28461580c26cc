<!-- A control plane process. A flag marks the leader. -->
<script lang="ts">
  import type { ProcessStatus } from '../../../cluster/cluster.ts';
  import Icon from '../../common/Icon.svelte';
  import { useFeatures } from '../../state/features.ts';
  import type { Geometry } from './geometry.svelte.ts';
  import PendingSteps from './PendingSteps.svelte';

  interface Props {
    process: ProcessStatus;
    geometry: Geometry;
    leads?: boolean;
    /** Small print: "term 3 · index 142". */
    note?: string;
    label?: string;
    thin?: boolean;
  }
  let { process, geometry, leads = false, note = '', label = process.name, thin = false }: Props = $props();
  const { connection, faults, selection, stepping, traffic } = useFeatures();
  const up = $derived(process.state === 'running');
  const selected = $derived(selection.current?.type === 'process' && selection.current.name === process.name);
  const doing = $derived(traffic.active.get(process.name));
  const pendingSteps = $derived(stepping.steps.filter((gate) => gate.event.component === process.name).length);
  const next = $derived(stepping.steps[0]?.event.component === process.name);
  const words: Record<string, string> = {
    killed: 'down',
    absent: connection.cluster?.config.kubeadm ? 'not set up' : 'removed',
  };
  const state = $derived.by(() => {
    if (!up) return words[process.state] ?? process.state;
    return faults.cutOff.has(process.name) ? 'partitioned' : '';
  });
</script>

<button
  type="button"
  class={[
    'card',
    {
      thin,
      cut: up && faults.cutOff.has(process.name),
      down: process.state === 'killed' || process.state === 'failed',
      starting: process.state === 'starting' || process.state === 'absent',
      leads: leads && up,
      busy: doing !== undefined,
      next,
    },
  ]}
  aria-current={selected}
  onclick={() => selection.select({ type: 'process', name: process.name })}
  {@attach geometry.anchor(process.name)}
>
  <!-- As the button's title, the activity would be spoken on each change. -->
  <span class="name" translate="no" title={doing ?? process.message ?? process.name}>{label}</span>
  {#if leads && up}
    <span class="flag" title="Leader" aria-hidden="true">
      <Icon name="flag" size={13} />
    </span>{#if state}<span class="visually-hidden">leader</span>{/if}
  {/if}
  {#if pendingSteps > 0}
    <PendingSteps count={pendingSteps} {next} />
  {/if}
  {#if state}<span class="note">{state}</span>{:else if note}<span class="note">{note}</span>{/if}
</button>

<style>
  .card {
    position: relative;
    z-index: 2;
    display: grid;
    grid-template-columns: 1fr auto;
    align-items: center;
    align-content: center;
    column-gap: 6px;
    min-height: 43px;
    padding: 4px 9px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    background: var(--surface);
    box-shadow: var(--shadow-1);
    text-align: left;
    line-height: 1.3;
  }

  .card:hover {
    border-color: var(--ink-3);
  }

  .name {
    font-weight: 600;
    font-size: var(--t-s);
    white-space: nowrap;
  }

  /* The tooltip covers the card. */
  .name::after {
    content: '';
    position: absolute;
    inset: 0;
  }

  .flag {
    color: var(--flag);
    position: relative;
  }

  .note {
    grid-column: 1 / -1;
    font-size: var(--t-xs);
    color: var(--ink-3);
    white-space: nowrap;
    font-variant-numeric: tabular-nums;
  }

  .thin {
    min-height: 24px;
    padding: 3px 7px;
    column-gap: 3px;
    grid-template-columns: auto auto 1fr;
  }

  .thin .note {
    grid-column: 3;
    overflow: hidden;
    text-overflow: ellipsis;
    text-align: right;
  }

  .leads {
    border-color: var(--ink-2);
  }

  .busy {
    border-color: var(--accent);
    box-shadow: 0 0 0 3px var(--accent-soft);
  }

  .card :global(.held) {
    position: absolute;
    top: -8px;
    right: -8px;
  }

  .next {
    border-color: var(--waiting);
    box-shadow: 0 0 0 3px var(--waiting-soft);
  }

  .starting {
    border-style: dashed;
    color: var(--ink-2);
  }

  .cut {
    border: 1px dashed var(--failed);
  }

  .cut .note {
    color: var(--failed);
  }

  .down {
    border: 1px dashed var(--failed);
    background: var(--failed-soft);
    box-shadow: none;
  }

  .down .name {
    color: var(--failed);
    text-decoration: line-through;
  }

  .down .note {
    color: var(--failed);
  }

  [aria-current='true'] {
    outline: 2px solid var(--accent);
    outline-offset: 1px;
  }

  @container (max-width: 800px) {
    .card {
      column-gap: 2px;
      padding-inline: 5px;
    }
  }

  /* The flag and the border show the state where the text does not fit. */
  @container (560px < width < 700px) {
    .thin .note {
      width: 0;
    }
  }

  @media (max-width: 820px) and (min-height: 481px) {
    .thin {
      min-height: 40px;
    }
  }

  @media (forced-colors: active) {
    .busy {
      box-shadow: 0 0 0 2px Highlight;
    }
  }
</style>
