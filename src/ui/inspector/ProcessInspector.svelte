<!-- Inspects a process: status, internal state, activity and fault controls. -->
<script lang="ts">
  import type { Json } from '../../base/env/env.ts';
  import { dateBefore } from '../../base/lib/async/date-steps.ts';
  import type { ProcessRole } from '../../cluster/config/config.ts';
  import { describeProcess } from '../../explain/narrate/process.ts';
  import GlossaryProse from '../glossary/GlossaryProse.svelte';
  import { useFeatures } from '../state/features.ts';
  import { repeat } from '../state/page-time.ts';
  import { withDisplayNames } from '../timeline/components.ts';
  import JsonValue from '../timeline/JsonValue.svelte';
  import { isAvailable } from '../views/registry.ts';
  import Frame from './Frame.svelte';
  import NodeActions from './NodeActions.svelte';
  import ProcessActivity from './ProcessActivity.svelte';
  import PropertyList from './PropertyList.svelte';

  let { name }: { name: string } = $props();
  const features = useFeatures();
  const { clock, connection, faults, layout, lists, timeline } = features;
  const recentMs = 60_000;
  const maxEventsRead = 2000;
  const refreshIntervalMs = 800;
  let tab = $state('summary');
  let inspection = $state.raw<Json | undefined>();
  const process = $derived(connection.processes.find((each) => each.name === name));
  const host = $derived(connection.nodeOf(name));

  const purpose: Record<ProcessRole, string> = {
    etcd:
      'A member of etcd, the key-value store that holds the cluster state. ' +
      'Members replicate each write with Raft and commit it once a quorum has stored it. ' +
      'If the leader fails, the others elect a new one.',
    'kube-apiserver':
      'Serves the Kubernetes API and is the only client of etcd. ' +
      'kubectl and all other components read, write and watch objects through it.',
    'kube-controller-manager':
      'Runs the controllers, which reconcile the actual state with the desired state. ' +
      'One instance is the leader; any others are on standby.',
    'kube-scheduler': 'Assigns each unscheduled pod to a node. One instance is the leader; any others are on standby.',
    node: 'A machine that runs pods. Its kubelet starts the containers, and kube-proxy routes Service traffic to pods.',
  };
  const externalEtcdPurpose =
    'The connection to the external etcd that stores the objects. Cutting it or adding latency affects only this cluster, not etcd itself.';
  const component = $derived(
    process?.role === 'kube-controller-manager' || process?.role === 'kube-scheduler' ? process.role : undefined,
  );
  const holder = $derived(component ? lists.holderOf(component) : undefined);

  const sentence = $derived.by(() => {
    if (!process) return '';
    void timeline.total;
    const since = dateBefore(recentMs, clock.instant);
    const recentEvents =
      connection.cluster?.trace.events({ component: name }, maxEventsRead).filter(({ time }) => time > since) ?? [];
    const pods = lists.pods.allNow.filter(
      ({ spec, status }) => spec.nodeName === name && status?.phase === 'Running',
    ).length;
    const ready = lists.nodes.now
      .get(name)
      ?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');
    const frozen = faults.troubles.get(name)?.frozen;
    return withDisplayNames(
      describeProcess({ process, frozen, inspection, recentEvents, leader: holder, ready, pods }),
    );
  });

  $effect(() => {
    const cluster = connection.cluster;
    if (!cluster) return;
    const refresh = () =>
      void cluster.inspect(name).then(
        (result) => (inspection = result),
        () => (inspection = undefined),
      );
    refresh();
    return repeat(refreshIntervalMs, refresh);
  });
</script>

<Frame
  kind="Process"
  {name}
  tabs={[
    { id: 'summary', label: 'Summary' },
    { id: 'why', label: 'Activity' },
  ]}
  bind:tab
>
  {#snippet actions()}
    <NodeActions {name} />
    {#if process?.role === 'etcd' && isAvailable('raft', features)}
      <button type="button" class="btn" onclick={() => layout.showView('raft')}>Show Raft log</button>
    {/if}
  {/snippet}
  {#if !process}
    <p>This process does not exist.</p>
  {:else if tab === 'summary'}
    <p class="purpose text-secondary">
      <GlossaryProse
        text={process.role === 'etcd' && connection.usesExternalEtcd ? externalEtcdPurpose : purpose[process.role]}
      />
    </p>
    {#if host && !connection.past && process.state !== 'running'}
      {#await import('../kubeadm/StoppedReason.svelte') then { default: StoppedReason }}
        <div class="sentence">
          <StoppedReason {name} withFix />
        </div>
      {/await}
    {:else if !connection.past && (process.role !== 'etcd' || inspection)}
      <p class="sentence">
        <GlossaryProse text={sentence} />
      </p>
    {/if}
    <PropertyList
      rows={[
        ['State', process.state],
        ['Message', process.message],
        ['Static pod', host && `kube-system/${process.role}-${host}`],
        ['Runtime', process.runtime],
        ['Leader', component ? (holder ?? 'none (the Lease has no holder)') : undefined],
      ]}
    />
    {#if inspection !== undefined && !connection.past}
      <details>
        <summary class="text-muted">Internal state</summary><JsonValue value={inspection} />
      </details>
    {/if}
  {:else}
    <ProcessActivity {name} />
  {/if}
</Frame>

<style>
  .purpose {
    margin-bottom: 12px;
  }

  .sentence {
    margin-bottom: 12px;
  }

  details {
    margin-top: 12px;
  }

  summary {
    padding: 4px 0;
    cursor: pointer;
  }

  @media (max-width: 820px) {
    summary {
      min-height: var(--target);
    }
  }
</style>
