<!--
  Pods or other similar objects in a box of constant size: as rows, then as smaller tiles, then as counts by status.
-->
<script lang="ts">
  import type { Pod } from '../../../kubernetes/api/generated/types.ts';
  import { glyphs } from '../../common/tone-glyphs.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { Highlight } from './highlights.ts';
  import { assignSlots, byStatus, type Member, membersOf } from './members.ts';
  import Name from './Name.svelte';
  import { desiredPods, isActive, kindLabel } from './summary.ts';
  import type { GraphNode } from './types.ts';

  let { node, highlight, width }: { node: GraphNode; highlight: Highlight | undefined; width: number } = $props();
  const { selection } = useFeatures();
  const members = $derived(membersOf(node));
  const lacking = $derived.by(() => {
    const desired = desiredPods(node.owner) ?? 0;
    const active = (node.objects as Pod[]).filter(isActive).length;
    return Math.max(0, desired - active);
  });
  const size = $derived(members.length + lacking);
  const capacity = { rows: 4, pairs: 8, tiles: 40 };
  const maxUnshortenedLength = 7;
  /** In pixels. */
  const minWidthForNodeName = 190;
  const density = $derived.by(() => {
    if (size <= capacity.rows) return 'rows';
    if (size <= capacity.pairs) return 'pairs';
    return size <= capacity.tiles ? 'tiles' : 'counts';
  });

  let names: (string | undefined)[] = [];
  const slots = $derived.by(() => {
    if (density === 'counts') return [];
    names = assignSlots(
      names,
      members.map(({ name }) => name),
      capacity[density],
    );
    let vacancies = lacking;
    return names.map((name) => {
      const vacant = !name && vacancies > 0;
      if (vacant) vacancies--;
      return { member: members.find((each) => each.name === name), vacant };
    });
  });
  /** At most four statuses. Up to two failing ones have priority. */
  const statuses = $derived.by(() => {
    const all = byStatus(members);
    const failing = all.filter(([first]) => first?.tone === 'failed');
    const shown = [...new Set([...failing.slice(0, 2), ...all])].slice(0, 4);
    return all.filter((each) => shown.includes(each));
  });

  const isSelected = ({ name }: Member) => selection.isSelected(node.kind, node.namespace, name);
  const isMatched = ({ name }: Member) =>
    node.kind === 'Pod' && selection.highlightedPods?.has(`${node.namespace}/${name}`);
  const select = ({ name }: Member) => selection.selectObject(node.kind, node.namespace, name);

  function selectNext(group: readonly Member[]) {
    const next = (group.findIndex(isSelected) + 1) % group.length;
    select(group[next]!);
  }

  function shortName(name: string): string {
    const hasRandomSuffix = node.owner && node.objects[0]?.metadata.generateName && /-\w{5}$/.test(name);
    return hasRandomSuffix ? name.slice(-5) : name;
  }
</script>

<div class={['box', density, { empty: size === 0 }]}>
  <p>
    <span class="kind" translate="no">{kindLabel(node.kind)}{node.owner ? 's' : ''}</span>
    {#if node.type === 'group'}
      <span>
        {members.length.toLocaleString('en')}
      </span>
    {:else if !node.objects[0]?.metadata.ownerReferences?.length}
      <span>no owner</span>
    {/if}
  </p>
  {#if node.type === 'object'}<strong><Name name={node.name} /></strong>{/if}
  <div class="slots wrap-row">
    {#if density === 'counts'}
      {#each statuses as group (group[0]!.status)}
        {const { tone, status } = $derived(group[0]!)}
        <button
          type="button"
          tabindex="-1"
          class={['slot', tone, { named: group.some(isMatched) }]}
          translate="no"
          title="Select the next of these"
          aria-current={group.some(isSelected)}
          style:--share="{(100 * group.length) / size}%"
          onclick={() => selectNext(group)}
        >
          <i aria-hidden="true">{glyphs[tone]}</i><span class="status">{status}</span>
          <b>{group.length.toLocaleString('en')}</b>
        </button>
      {/each}
    {/if}
    {#each slots as { member, vacant }, index (member?.name ?? index)}
      {#if member}
        {const { name, status, tone, nodeName } = $derived(member)}
        {const shortStatus = $derived(status.replace('ContainerCreating', 'Creating'))}
        {const label = $derived([`${kindLabel(node.kind)} ${name}`, shortStatus, nodeName].filter(Boolean).join(', '))}
        <button
          type="button"
          tabindex="-1"
          class={[
            'slot',
            tone,
            {
              named: highlight?.names.has(name) || isMatched(member),
              violating: highlight?.violation && highlight.names.has(name),
            },
          ]}
          translate="no"
          data-member={name}
          title={label}
          aria-label={label}
          aria-current={isSelected(member)}
          onclick={() => select(member)}
        >
          <i aria-hidden="true">{glyphs[tone]}</i>
          {#if density !== 'tiles' && node.type === 'group'}
            <span class={['id', { short: shortName(name).length <= maxUnshortenedLength }]}>
              <Name name={shortName(name)} />
            </span>
          {/if}
          {#if density === 'rows'}
            <span class="status">{shortStatus}</span>
            {#if width >= minWidthForNodeName && tone !== 'failed' && tone !== 'leaving'}<span class="node">
                {nodeName}
              </span>{/if}
          {/if}
        </button>
      {:else}
        <span class={['slot', { vacant }]}>{vacant && density !== 'tiles' ? 'missing' : ''}</span>
      {/if}
    {/each}
  </div>
</div>

<style>
  .box {
    height: 100%;
    padding: 3px 5px 0;
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    background: var(--surface);
    box-shadow: var(--shadow-1);
    font-size: var(--t-xs);
    line-height: 15px;
    contain: strict;
  }

  .empty {
    background: none;
    box-shadow: none;
  }

  p {
    display: flex;
    justify-content: space-between;
    padding: 0 3px;
    color: var(--ink-2);
    white-space: nowrap;
  }

  .kind {
    color: var(--accent);
  }

  strong {
    display: block;
    padding: 2px 3px 5px;
    font-size: var(--t-s);
  }

  .slots {
    gap: 1.5px 2px;
  }

  .slot {
    display: flex;
    align-items: center;
    gap: 5px;
    width: 100%;
    height: 15px;
    padding-right: 4px;
    overflow: hidden;
    border-radius: 3px;
    background: var(--soft, none);
    text-align: left;
    white-space: nowrap;
  }

  .pairs .slot {
    width: calc(50% - 1px);
  }

  .tiles .slot {
    width: calc(10% - 2px);
    padding: 0;
  }

  .counts .slot {
    background: linear-gradient(to right, color-mix(in srgb, var(--tone) 30%, transparent) var(--share), transparent 0)
      15px 0 / calc(100% - 15px) no-repeat;
  }

  i {
    flex: none;
    width: 15px;
    background: var(--tone);
    color: var(--surface);
    font-style: normal;
    font-weight: 700;
    text-align: center;
  }

  .tiles i {
    width: 100%;
  }

  .id {
    flex-shrink: 10000;
    min-width: 0;
    font-family: var(--mono);
  }

  .short {
    flex: none;
  }

  .status {
    flex: 1 1 auto;
    overflow: hidden;
    text-overflow: ellipsis;
  }

  .node {
    flex-shrink: 100000;
    overflow: hidden;
    color: var(--ink-2);
    text-overflow: ellipsis;
  }

  .vacant {
    justify-content: center;
    border: 1px dashed var(--ink-3);
    color: var(--ink-3);
  }

  .named {
    box-shadow: 0 0 0 1.5px var(--ink);
    font-weight: 700;
  }

  [aria-current='true'] {
    box-shadow: 0 0 0 2px var(--accent);
  }

  .ready {
    --tone: var(--ready);
    --soft: var(--ready-soft);
  }

  .working {
    --tone: var(--working);
    --soft: var(--working-soft);
  }

  .waiting {
    --tone: var(--waiting);
    --soft: var(--waiting-soft);
  }

  .failed {
    --tone: var(--failed);
    --soft: var(--failed-soft);
  }

  .ended,
  .leaving {
    --tone: var(--ended);
    --soft: var(--ended-soft);
  }

  .violating {
    --tone: var(--failed);
    --soft: var(--failed-soft);
    box-shadow: 0 0 0 2px var(--failed);
  }
</style>
