<!-- The control plane: etcd members, the API server, controller managers and schedulers. -->
<script lang="ts">
  import type { ProcessRole } from '../../../cluster/config/config.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { Geometry } from './geometry.svelte.ts';
  import ProcessCard from './ProcessCard.svelte';

  let { geometry }: { geometry: Geometry } = $props();
  const { connection, lists } = useFeatures();
  const withRole = (role: ProcessRole) => connection.processes.filter((process) => process.role === role);
  const etcdLeader = $derived(connection.etcdLeader);

  /** Matches the 800 px container query below, with the diagram's padding. */
  const isNarrow = $derived((geometry.width || innerWidth) <= 824);
  $effect(() => {
    void isNarrow;
    geometry.settle();
  });

  function etcdNote(name: string): string {
    const view = connection.etcd[name];
    if (!view?.role) return connection.usesExternalEtcd ? 'unreachable' : 'joining';
    if (view.term === undefined || isNarrow) return view.role;
    return `${view.role} · term ${view.term}`;
  }

  function leaderNote(component: string, name: string): string {
    const holder = lists.holderOf(component);
    if (holder === undefined) return '';
    return holder === name ? 'leader' : 'standby';
  }

  const revision = $derived(Math.max(0, ...Object.values(connection.etcd).map((view) => view.revision ?? 0)));
  // The definitions are not needed for the first paint.
  const glossary = import('../../glossary/GlossaryText.svelte');
</script>

{#snippet term(text: string, all = true)}
  {#await glossary}{text}{:then { default: GlossaryText }}<GlossaryText {text} {all} />{:catch}{text}{/await}
{/snippet}

<div class="plane">
  <div class="group etcd vstack">
    <h3 class="text-caption">
      {@render term('etcd')}
      <small>
        {@render term(revision ? `revision ${revision}` : 'key-value store', false)}{connection.usesExternalEtcd
          ? ', external'
          : ''}
      </small>
    </h3>
    <div class="row">
      {#each withRole('etcd') as process (process.name)}
        <ProcessCard {process} {geometry} leads={etcdLeader === process.name} note={etcdNote(process.name)} />
      {/each}
    </div>
  </div>
  <div class="group server vstack">
    <h3 class="text-caption">{@render term('API server')}</h3>
    {#each withRole('kube-apiserver') as process (process.name)}
      {const thin = $derived(withRole('kube-apiserver').length > 1)}
      <ProcessCard
        {process}
        {geometry}
        {thin}
        label={isNarrow ? process.name.replace('kube-', '') : process.name}
        note={thin || isNarrow ? '' : 'all reads and writes'}
      />
    {/each}
  </div>
  <div class="group loops vstack">
    <h3 class="text-caption">{@render term('Controller managers')}</h3>
    {#each withRole('kube-controller-manager') as process, i (process.name)}
      {const note = $derived(leaderNote('kube-controller-manager', process.name))}
      <ProcessCard {process} {geometry} thin label="manager-{i + 1}" leads={note === 'leader'} {note} />
    {/each}
  </div>
  <div class="group loops vstack">
    <h3 class="text-caption">{@render term('Schedulers')}</h3>
    {#each withRole('kube-scheduler') as process, i (process.name)}
      {const note = $derived(leaderNote('kube-scheduler', process.name))}
      <ProcessCard {process} {geometry} thin label="scheduler-{i + 1}" leads={note === 'leader'} {note} />
    {/each}
  </div>
</div>

<style>
  .plane {
    display: grid;
    grid-template-columns: auto auto minmax(150px, 1fr) minmax(150px, 1fr);
    gap: 14px clamp(16px, 3.2cqw, 44px);
    align-items: start;
  }

  .group {
    gap: 3px;
    min-width: 0;
  }

  h3 {
    font-weight: 600;
    white-space: nowrap;
  }

  small {
    font-size: var(--t-xs);
    font-weight: 400;
    color: var(--ink-3);
    margin-left: 4px;
    font-variant-numeric: tabular-nums;
  }

  .row {
    display: grid;
    grid-auto-flow: column;
    grid-auto-columns: minmax(min-content, 1fr);
    gap: 12px;
  }

  .row,
  .server :global(.card:not(.thin)) {
    margin-top: 8px;
  }

  @container (max-width: 800px) {
    .plane {
      grid-template-columns: repeat(4, auto);
      column-gap: 16px;
    }

    .row {
      gap: 5px;
    }
  }

  @container (max-width: 560px) {
    .plane {
      display: flex;
      flex-wrap: wrap;
      gap: 16px 14px;
    }

    .group {
      flex: 1 1 auto;
    }

    .etcd {
      flex-basis: 60%;
      min-width: fit-content;
    }

    .loops {
      flex-basis: 45%;
    }

    /* Links run between the rows here, so titles are drawn above them. */
    h3 {
      position: relative;
      z-index: 2;
      width: fit-content;
      padding-right: 6px;
      background: var(--bg);
    }
  }

  @container (max-width: 300px) {
    .etcd,
    .loops {
      flex-basis: 100%;
    }

    .etcd {
      min-width: 0;
    }

    .row {
      display: flex;
      flex-wrap: wrap;
    }
  }
</style>
