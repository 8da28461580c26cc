<!-- A node with its status, runtime and pods. -->
<script lang="ts">
  import type { ProcessStatus } from '../../../cluster/cluster.ts';
  import type { Node as KubeNode } from '../../../kubernetes/api/generated/types.ts';
  import Icon from '../../common/Icon.svelte';
  import { useFeatures } from '../../state/features.ts';
  import { viewNode } from '../../state/kube.ts';
  import type { PodAnimation } from './animation.ts';
  import type { Geometry } from './geometry.svelte.ts';
  import { type ResourceRequests, shareOf } from './model.ts';
  import PendingSteps from './PendingSteps.svelte';
  import PodField from './PodField.svelte';
  import type { Places } from './pod-groups.ts';

  interface Props {
    process: ProcessStatus | undefined;
    name: string;
    node: KubeNode | undefined;
    places: Places;
    /** Total requests of the node's pods, across all namespaces. */
    requested: ResourceRequests | undefined;
    geometry: Geometry;
    animation: PodAnimation;
    focus: ReadonlySet<string> | undefined;
  }
  let { process, name, node, places, requested, geometry, animation, focus }: Props = $props();
  const { connection, faults, lists, namespaceFilter, selection, stepping, traffic } = useFeatures();
  const kinds = { linux: 'Linux', hollow: 'hollow', docker: 'Docker' };
  const place = $derived(places.at(name));

  const down = $derived(process?.state === 'killed' || process?.state === 'failed');
  const view = $derived(node ? viewNode(node) : undefined);
  const word = $derived.by(() => {
    if (down) return 'down';
    if (process?.state === 'starting' && view?.word !== 'Ready') return 'starting';
    if (view) return view.word;
    return lists.nodes.loaded || connection.awaitsInit ? 'not registered' : 'unknown';
  });
  const tone = $derived.by(() => {
    if (down) return 'bad';
    return view?.word === 'Ready' ? 'ok' : 'wait';
  });
  const cpu = $derived(shareOf(requested?.cpu, node?.status?.allocatable?.['cpu']));
  const memory = $derived(shareOf(requested?.memory, node?.status?.allocatable?.['memory']));
  const percent = (share: number) => `${Math.round(share * 100)}%`;
  const selected = $derived(
    selection.isSelected('Node', undefined, name) ||
      (selection.current?.type === 'process' && selection.current.name === name),
  );
  const pendingSteps = $derived(stepping.steps.filter((gate) => gate.event.component === name).length);
  const next = $derived(stepping.steps[0]?.event.component === name);
  const unschedulable = $derived(node?.spec?.unschedulable === true);
  /** With kube-system in view, the mirror pods are shown instead. */
  const showsStaticPods = $derived(
    !down &&
      !namespaceFilter.includes('kube-system') &&
      connection.processes.some((each) => each.state !== 'absent' && connection.nodeOf(each.name) === name),
  );
</script>

<div class={['dock', tone, { busy: traffic.active.has(name), selected, next }]}>
  <button
    type="button"
    class="head"
    aria-current={selected}
    onclick={() =>
      node ? selection.selectObject('Node', undefined, name) : selection.select({ type: 'process', name })}
    title={view?.message ?? process?.message ?? name}
    {@attach geometry.anchor(name)}
  >
    <i></i>
    <strong translate="no">{name}</strong>
    <span class="word">
      <span translate={word === view?.word ? 'no' : undefined}>{word}</span>{unschedulable ? ', cordoned' : ''}
    </span>
    {#if faults.cutOff.has(name)}<span class="cut"><Icon name="cut" size={12} />partitioned</span>{/if}
    {#if pendingSteps > 0}
      <PendingSteps count={pendingSteps} {next} />
    {/if}
    <span class="extras">
      {#if process?.runtime}
        <span
          class={['kind', { linux: process.runtime !== 'hollow' }]}
          title={process.runtime === 'hollow' ? 'Containers are simulated' : undefined}
        >
          {kinds[process.runtime]}
        </span>
      {/if}
      <span
        class="meters"
        title="Pod requests: {percent(cpu)} of allocatable CPU, {percent(memory)} of allocatable memory"
      >
        <span class="hstack">cpu<b style:--share={cpu}></b></span>
        <span class="hstack">mem<b style:--share={memory}></b></span>
      </span>
    </span>
  </button>
  <div class="basin">
    <PodField
      {place}
      detail={places.detail}
      namespaces={places.manyNamespaces}
      {geometry}
      {animation}
      {focus}
      unreachable={down}
    />
    {#if showsStaticPods}
      {#await import('../../kubeadm/StaticPods.svelte') then { default: StaticPods }}<StaticPods node={name} />{/await}
    {:else if place.blocks.length === 0}
      <p class="empty">
        {#if down}
          <button
            type="button"
            class="btn"
            disabled={connection.readOnly}
            onclick={() => connection.cluster?.faults.start(name)}
          >
            <Icon name="power" size={14} />Start
          </button>
        {:else if process?.state === 'starting'}
          {process.message ?? 'Starting'}
        {:else if lists.pods.loaded || connection.awaitsInit}
          No pods
        {/if}
      </p>
    {/if}
  </div>
  {#if process?.runtime === 'hollow'}
    <p class="foot" title={process.message} {@attach geometry.anchor(`label ${name}`)}>
      Hollow node: containers are simulated.
    </p>
  {/if}
</div>

<style>
  .dock {
    --wall: var(--line-2);
    display: flex;
    flex-direction: column;
    min-width: 0;
  }

  .head {
    position: relative;
    z-index: 2;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 7px;
    contain: inline-size;
    min-height: 24px;
    padding: 2px 6px;
    margin: 0 8px;
    text-align: left;
    border-radius: var(--r-s);
    background: var(--bg);
    white-space: nowrap;
    min-width: 0;
  }

  .head:hover strong {
    text-decoration: underline;
    text-underline-offset: 3px;
  }

  i {
    flex: none;
    width: 8px;
    height: 8px;
    border-radius: 50%;
    background: var(--waiting);
  }

  .ok i {
    background: var(--ready);
  }

  .bad i {
    background: var(--failed);
  }

  .word {
    font-size: var(--t-xs);
    color: var(--ink-2);
    overflow: hidden;
    text-overflow: ellipsis;
  }

  .bad .word {
    color: var(--failed);
    font-weight: 600;
  }

  /* Gets the space that the name and status leave. What does not fit wraps out of sight. */
  .extras {
    flex: 1;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    height: 18px;
    margin-left: -7px;
    overflow: hidden;
  }

  /* Lets the first item wrap too. */
  .extras::before {
    content: '';
    height: 100%;
  }

  .kind {
    margin-left: 7px;
    padding: 0 6px;
    border: 1px dashed var(--line-2);
    border-radius: 9px;
    font-size: 10.5px;
    line-height: 16px;
    color: var(--ink-2);
  }

  .kind.linux {
    border: 1px solid var(--ready);
    color: var(--ready);
    font-weight: 600;
  }

  .meters {
    display: flex;
    gap: 8px;
    margin-left: auto;
    padding-left: 7px;
    font-size: 10.5px;
    color: var(--ink-3);
  }

  .meters span {
    gap: 4px;
  }

  b {
    width: 32px;
    height: 5px;
    border-radius: 3px;
    background:
      linear-gradient(var(--accent), var(--accent)) 0 0 / calc(var(--share) * 100%) 100% no-repeat,
      var(--line);
  }

  /* A stepped border, open at the top. */
  .basin {
    position: relative;
    flex: 1;
    display: flex;
    flex-wrap: wrap;
    align-content: flex-end;
    gap: 6px;
    min-height: 50px;
    padding: 5px 6px 6px;
    border: solid var(--wall);
    border-width: 0 2px 3px;
    border-radius: 0 0 4px 4px;
    margin: 0 8px;
    background: linear-gradient(to bottom, transparent, color-mix(in srgb, var(--surface) 75%, transparent) 45%);
  }

  .basin::before,
  .basin::after {
    content: '';
    position: absolute;
    top: 0;
    width: 8px;
    height: 10px;
    border: solid var(--wall);
    border-width: 2px 0 0;
  }

  .basin::before {
    left: -10px;
  }

  .basin::after {
    right: -10px;
  }

  .busy {
    --wall: var(--accent);
  }

  .busy .basin {
    box-shadow: 0 2px var(--wall);
  }

  .cut {
    display: inline-flex;
    align-items: center;
    gap: 4px;
    padding: 0 6px;
    border-radius: 9px;
    background: var(--failed-soft);
    color: var(--failed);
    font-size: 10.5px;
    font-weight: 600;
    line-height: 18px;
  }

  .next {
    --wall: var(--waiting);
  }

  .bad {
    --wall: var(--failed);
  }

  .bad .basin {
    border-style: dashed;
  }

  .selected .head {
    box-shadow: inset 0 0 0 2px var(--accent);
  }

  .empty {
    flex: 1;
    align-self: center;
    text-align: center;
    font-size: var(--t-s);
    color: var(--ink-3);
  }

  /* above the endpoint links */
  .empty .btn {
    position: relative;
    z-index: 2;
  }

  .foot {
    width: fit-content;
    padding: 1px 10px 0;
    font-size: var(--t-xs);
    color: var(--ink-3);
  }

  @media (max-width: 820px) {
    .head {
      min-height: var(--target);
    }
  }

  @media (max-width: 820px) and (max-height: 480px) {
    .foot {
      display: none;
    }
  }

  @media (forced-colors: active) {
    /* A filled track would look like a full meter. */
    b {
      --line: Canvas;
      outline: 1px solid;
    }
  }
</style>
