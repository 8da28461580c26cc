<!-- Active faults, with their impact, the next expected event, and buttons to fast-forward or recover. -->
<script lang="ts">
  import { MediaQuery } from 'svelte/reactivity';
  import type { Lease } from '../../api/generated/types.ts';
  import {
    type FaultImpact,
    type FaultKind,
    type FaultyProcess,
    faultImpact,
  } from '../../explain/diagnose/fault-impact.ts';
  import { rackImpact, routerImpacts } from '../../explain/diagnose/network-fault-impact.ts';
  import { formatDuration, formatList } from '../../explain/explanation.ts';
  import { dateAfter } from '../../lib/async/date-steps.ts';
  import { announce } from '../common/announce.ts';
  import Icon from '../common/Icon.svelte';
  import NamedText from '../common/NamedText.svelte';
  import GlossaryProse from '../glossary/GlossaryProse.svelte';
  import { useFeatures } from '../state/features.ts';
  import { viewRacks } from '../state/racks.ts';
  import { withDisplayNames } from '../timeline/components.ts';

  interface Row extends FaultImpact {
    title: string;
    buttons: { label: string; fix: () => void }[];
  }

  interface RackFault {
    name: string;
    how: 'off' | 'cut';
    members: FaultyProcess[];
  }

  const features = useFeatures();
  const { clock, connection, diagnostics, faults, layout, lists, namespaceFilter } = features;
  let isExpanded = $state(false);
  /** The latest first. */
  const all = $derived([...faults.faulty].sort((a, b) => b.since - a.since));
  /** A low window shows two lines of one fault until the list is expanded. */
  const isLow = new MediaQuery('(min-width: 640px) and (max-height: 480px)');
  const collapsedRows = $derived(layout.narrow || isLow.current ? 1 : 2);

  const defaultLeaseSeconds = 15;
  /** Fast-forwarding is offered only for a longer wait than this. */
  const minFastForwardMs = 5000;
  /** How far it goes past the expected event. */
  const fastForwardMarginMs = 3000;

  const descriptions: Readonly<Record<FaultKind, string>> = {
    off: 'is stopped',
    cut: 'is partitioned',
    frozen: 'is frozen',
    slow: 'has high latency',
    lossy: 'has packet loss',
    skewed: 'has clock skew',
    full: 'has a full disk',
  };
  const fixes: Readonly<Record<FaultKind, string>> = {
    off: 'Start',
    cut: 'Reconnect',
    frozen: 'Unfreeze',
    slow: 'Restore',
    lossy: 'Restore',
    skewed: 'Restart',
    full: 'Free space on',
  };

  const processes = $derived(
    connection.processesNow.map((process) => {
      const fault = all.find(
        ({ name, how }) =>
          (name === process.name || name === connection.nodeOf(process.name)) && ['off', 'cut', 'frozen'].includes(how),
      );
      return fault ? { ...process, state: fault.how } : process;
    }),
  );

  function leaseOf(role: string) {
    const spec = (lists.leases.now.get(`kube-system/${role}`) as Lease | undefined)?.spec;
    if (!spec?.holderIdentity) return undefined;
    const until = dateAfter(
      Date.parse(spec.renewTime ?? ''),
      (spec.leaseDurationSeconds ?? defaultLeaseSeconds) * 1000,
      clock.instant,
    );
    return { holder: spec.holderIdentity.split('_')[0] ?? '', until };
  }

  const impactOf = (faulty: FaultyProcess, nodes = [faulty.name]) =>
    faultImpact(faulty, {
      processes,
      now: clock.instant,
      storeLeader: connection.etcdLeader,
      lease: leaseOf(faulty.role),
      node: lists.nodes.now.get(faulty.name),
      isControlPlane: processes.some(({ name }) => connection.nodeOf(name) === faulty.name),
      // Only pods in the selected namespaces.
      pods: lists.pods.allNow.filter(
        ({ metadata, spec, status }) =>
          nodes.includes(spec.nodeName ?? '') &&
          status?.phase === 'Running' &&
          namespaceFilter.includes(metadata.namespace),
      ).length,
    });

  /** The faults that a whole rack shares. A rack's only node that is off counts as a node's fault. */
  const rackFaults = $derived.by(() => {
    const found: RackFault[] = [];
    for (const { name, nodes, isOff, isCut } of viewRacks(features)) {
      const isRackFault = isOff ? nodes.length > 1 : isCut;
      if (!isRackFault) continue;
      const how = isOff ? 'off' : 'cut';
      const members = all.filter((each) => each.how === how && nodes.some((node) => node.name === each.name));
      if (members.length > 0) found.push({ name, how, members });
    }
    return found;
  });

  function rackRow({ name, how, members }: RackFault): Row {
    const { next } = impactOf(
      members[0]!,
      members.map((each) => each.name),
    );
    return {
      title: `${name} is ${how === 'off' ? 'powered off' : 'cut off'}`,
      sentence: `${rackImpact[how]} Nodes without a heartbeat are marked NotReady after 50 s.`,
      ...(next && { next }),
      buttons: [
        how === 'off'
          ? { label: `Power on ${name}`, fix: () => connection.cluster?.faults.start(name) }
          : { label: `Reconnect ${name}`, fix: () => faults.reconnect(name) },
      ],
    };
  }

  /** Stopped replicas of a component share a row if they have the same impact. */
  function processRows(faulty: FaultyProcess[]): Row[] {
    const groups = Map.groupBy(faulty, (each) => {
      const isStoppedReplica = each.how === 'off' && each.role !== 'node';
      return isStoppedReplica ? each.role + impactOf(each).sentence : each.name + each.how;
    });
    return [...groups.values()].map((group) => {
      group.sort((a, b) => a.name.localeCompare(b.name));
      const first = group[0]!;
      const names = group.map(({ name }) => name);
      return {
        ...impactOf(first),
        title: `${formatList(names)} ${group.length > 1 ? 'are stopped' : descriptions[first.how]}`,
        buttons: group.map((each) => ({ label: `${fixes[each.how]} ${each.name}`, fix: () => faults.fix(each) })),
      };
    });
  }

  const rows: Row[] = $derived([
    // A troubleshooting exercise may be about finding these.
    ...routerImpacts(diagnostics.onlyAsked ? {} : faults.router).map((impact) => ({
      ...impact,
      buttons: [
        { label: impact.field === 'mtu' ? 'Restore the MTU' : 'Unblock', fix: () => faults.fixRouter(impact.field) },
      ],
    })),
    ...rackFaults.map(rackRow),
    ...processRows(all.filter((faulty) => !rackFaults.some(({ members }) => members.includes(faulty)))),
    ...faults.cuts
      .filter(({ a, b }) => !faults.away.has(a) && !faults.away.has(b))
      .map((cut) => ({
        title: `The link between ${cut.a} and ${cut.b} is cut`,
        sentence: 'They cannot reach each other.',
        buttons: [{ label: 'Restore the link', fix: () => faults.heal([cut]) }],
      })),
  ]);
  const shown = $derived(isExpanded ? rows : rows.slice(0, collapsedRows));
  const expandLabel = $derived(rows.length > collapsedRows ? `${rows.length - collapsedRows} more` : 'More');

  // Each fault has a button. A row's title also changes when one of its faults ends.
  let announced = new Set<string>();
  $effect(() => {
    for (const row of rows)
      if (row.buttons.some(({ label }) => !announced.has(label)))
        announce(withDisplayNames(`Fault: ${row.title}. ${row.sentence}`));
    announced = new Set(rows.flatMap(({ buttons }) => buttons.map(({ label }) => label)));
  });
</script>

<ul class={['sized', { compact: isLow.current && !isExpanded }]} hidden={rows.length === 0} aria-label="Active faults">
  {#each shown as { title, sentence, next, buttons }, i (title)}
    {const left = $derived(next ? next.at - clock.timeNow : 0)}
    <li class="hstack">
      <Icon name="warning" size={14} />
      <p>
        <strong><NamedText text={withDisplayNames(title)} />.</strong>
        <GlossaryProse text={withDisplayNames(sentence)} />
      </p>
      {#if next}
        <span class="next">
          <NamedText text={withDisplayNames(next.text)} />
          {left > 0 ? `in ${formatDuration(left)}` : 'shortly'}
        </span>
        {#if left > minFastForwardMs}
          <button
            type="button"
            class="btn"
            disabled={connection.readOnly || clock.forwarding}
            title="Advance the cluster clock to that time"
            onclick={() => clock.fastForward(left + fastForwardMarginMs)}
          >
            Fast-forward
          </button>
        {/if}
      {/if}
      {#each buttons as { label, fix } (label)}
        <button type="button" class="btn" disabled={connection.readOnly} onclick={fix}>
          <NamedText text={withDisplayNames(label)} />
        </button>
      {/each}
      {#if i === shown.length - 1 && (rows.length > collapsedRows || isLow.current)}
        <button type="button" class="btn quiet" aria-expanded={isExpanded} onclick={() => (isExpanded = !isExpanded)}>
          {isExpanded ? 'Show less' : expandLabel}
        </button>
      {/if}
    </li>
  {/each}
</ul>

<style>
  ul {
    flex: none;
    background: var(--waiting-soft);
    border-bottom: 1px solid var(--line);
  }

  li {
    flex-wrap: wrap;
    gap: 4px 8px;
    min-height: 38px;
    padding: 4px 10px 4px 14px;
    font-size: var(--t-s);
  }

  p {
    flex: 1 1 300px;
    min-width: 0;
  }

  .next {
    font-weight: 600;
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }

  .compact li {
    flex-wrap: nowrap;
    min-height: 0;
    padding-block: 1px;
    line-height: 1.2;
  }

  .compact p {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    overflow: hidden;
  }

  .compact .next {
    flex: none;
    max-width: 12em;
    white-space: normal;
  }

  .compact .btn {
    padding: 0 6px;
    font-size: inherit;
  }
</style>
