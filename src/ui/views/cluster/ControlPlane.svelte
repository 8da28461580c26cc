<!-- The control plane: etcd members, the API server, controller managers and schedulers. -->
<script lang="ts">
  import type { ProcessRole } from '../../../cluster/config/config.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { Geometry } from './geometry.svelte.ts';
  import ProcessCard from './ProcessCard.svelte';

  let { geometry }: { geometry: Geometry } = $props();
  const { connection, lists } = useFeatures();
  const of = (role: ProcessRole) => connection.processes.filter((process) => process.role === role);
  const etcdLeader = $derived(connection.etcdLeader);

  function etcdNote(name: string): string {
    const view = connection.etcd[name];
    if (!view?.role) return connection.usesExternalEtcd ? 'unreachable' : 'joining';
    const word = view.role === 'leader' ? 'leader' : view.role;
    return `${word}${view.term === undefined ? '' : ` · term ${view.term}`}`;
  }

  function loopNote(component: string, name: string): string {
    const holder = lists.holderOf(component);
    return holder === undefined ? '' : holder === name ? 'leader' : 'standby';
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
    <h3 class="text-caption">{@render term('etcd')} <small>{@render term(revision ? `revision ${revision}` : 'key-value store', false)}{connection.usesExternalEtcd ? ', external' : ''}</small></h3>
    <div class="row">
      {#each of('etcd') as process (process.name)}
        <ProcessCard {process} {geometry} leads={etcdLeader === process.name} note={etcdNote(process.name)} />
      {/each}
    </div>
  </div>
  <div class="group server vstack">
    <h3 class="text-caption">{@render term('API server')}</h3>
    {#each of('kube-apiserver') as process (process.name)}
      {@const thin = of('kube-apiserver').length > 1}
      <ProcessCard {process} {geometry} {thin} note={thin ? '' : 'all reads and writes'} />
    {/each}
  </div>
  <div class="group loops vstack">
    <h3 class="text-caption">{@render term('Controller managers')}</h3>
    {#each of('kube-controller-manager') as process, i (process.name)}
      {@const note = loopNote('kube-controller-manager', process.name)}
      <ProcessCard {process} {geometry} thin label="manager-{i + 1}" leads={note === 'leader'} {note} />
    {/each}
  </div>
  <div class="group loops vstack">
    <h3 class="text-caption">{@render term('Schedulers')}</h3>
    {#each of('kube-scheduler') as process, i (process.name)}
      {@const note = loopNote('kube-scheduler', process.name)}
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
    gap: 6px;
    min-width: 0;
  }

  h3 {
    font-weight: 600;
    margin-bottom: 8px;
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

  .server :global(.card:not(.thin)) {
    min-height: 62px;
  }

  @container (max-width: 800px) {
    .plane {
      grid-template-columns: auto minmax(0, 1fr) minmax(0, 1fr);
      gap: 16px 34px;
    }

    .etcd {
      grid-column: 1 / -1;
    }
  }

  @container (max-width: 520px) {
    .plane {
      grid-template-columns: 1fr 1fr;
      gap: 16px 14px;
    }

    .server {
      grid-column: 1 / -1;
    }

    /* Links run between the rows here, so titles are drawn above them. */
    h3 {
      position: relative;
      z-index: 2;
      width: fit-content;
      padding-right: 6px;
      background: var(--bg);
    }

    .server :global(.card:not(.thin)) {
      min-height: 44px;
    }
  }

  @container (max-width: 420px) {
    .row {
      gap: 8px;
    }
  }
</style>
