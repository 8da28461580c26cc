<!-- Objects other than pods, grouped below the nodes. -->
<script lang="ts">
  import type { Chip } from '../../common/chip.ts';
  import { glyphs } from '../../common/tone-glyphs.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { Geometry } from './geometry.svelte.ts';
  import type { ResourceGroup } from './resource-groups.ts';

  interface Props {
    resourceGroups: readonly ResourceGroup[];
    crowded: boolean;
    geometry: Geometry;
    /** Whether a chip matches the search; undefined without a search. */
    found: ((chip: Chip) => boolean) | undefined;
    onpoint: (chip: Chip | undefined) => void;
  }
  let { resourceGroups, crowded, geometry, found, onpoint }: Props = $props();
  const { lists, selection } = useFeatures();
  const maxCollapsedChips = 14;
  const toneGlyphs: Partial<Record<Chip['tone'], string>> = { short: glyphs.working, failed: glyphs.failed };
  let expandedTitles = $state.raw<ReadonlySet<string>>(new Set());

  const shown = (resourceGroup: ResourceGroup) => {
    const chips = found ? resourceGroup.chips.filter(found) : resourceGroup.chips;
    return expandedTitles.has(resourceGroup.title) ? chips : chips.slice(0, maxCollapsedChips);
  };

  function emptyText(resourceGroup: ResourceGroup): string | undefined {
    if (found && resourceGroup.chips.length > 0) return 'No matches.';
    if (lists.serving && !lists.nodes.loaded) return 'Unknown without an API server.';
    return lists.deployments.loaded ? resourceGroup.empty : 'Loading…';
  }

  function toggleExpanded(title: string) {
    const next = new Set(expandedTitles);
    if (!next.delete(title)) next.add(title);
    expandedTitles = next;
  }
</script>

<div class="quay">
  {#each resourceGroups as resourceGroup (resourceGroup.title)}
    {#if resourceGroup.chips.length > 0 || resourceGroup.empty}
      {const chips = $derived(shown(resourceGroup))}
      <section class="hstack" aria-label={resourceGroup.title}>
        <h3 class="text-caption" {@attach geometry.anchor(`label ${resourceGroup.title}`)}>{resourceGroup.title}</h3>
        {#each chips as chip (chip.key)}
          <button
            type="button"
            class="chip {chip.tone}"
            translate="no"
            aria-current={selection.isSelected(chip.kind, chip.namespace, chip.name)}
            title="{chip.kind} {chip.name}"
            onclick={() => selection.selectObject(chip.kind, chip.namespace, chip.name)}
            onpointerenter={() => onpoint(chip)}
            onpointerleave={() => onpoint(undefined)}
            onfocus={() => onpoint(chip)}
            onblur={() => onpoint(undefined)}
            {@attach geometry.anchor(`chip ${chip.key}`)}
          >
            <small>{chip.short}</small>
            <span class="name">{chip.name}</span>
            <span class="note" style:max-width={crowded ? '16ch' : undefined} title={crowded ? chip.note : undefined}>
              {#if toneGlyphs[chip.tone]}<b aria-hidden="true">{toneGlyphs[chip.tone]}</b>{/if}
              {chip.note}
            </span>
          </button>
        {:else}
          <p class="text-muted">{emptyText(resourceGroup)}</p>
        {/each}
        {#if !found && resourceGroup.chips.length > maxCollapsedChips}
          <button
            type="button"
            class="btn quiet"
            aria-expanded={expandedTitles.has(resourceGroup.title)}
            onclick={() => toggleExpanded(resourceGroup.title)}
          >
            {expandedTitles.has(resourceGroup.title)
              ? 'Show less'
              : `${resourceGroup.chips.length - maxCollapsedChips} more`}
          </button>
        {/if}
      </section>
    {/if}
  {/each}
</div>

<style>
  .quay {
    display: flex;
    flex-wrap: wrap;
    gap: 6px 24px;
  }

  section {
    flex-wrap: wrap;
    align-content: center;
    gap: 6px;
    min-width: 0;
  }

  h3 {
    margin-right: 2px;
    font-weight: 600;
    white-space: nowrap;
  }

  .chip {
    position: relative;
    z-index: 2;
    display: inline-flex;
    align-items: center;
    gap: 5px;
    height: 24px;
    max-width: 100%;
    padding: 0 8px;
    border: 1px solid var(--line-2);
    border-radius: 14px;
    background: var(--surface);
    font-size: var(--t-s);
    white-space: nowrap;
  }

  .chip:hover {
    border-color: var(--ink-3);
  }

  small {
    font-family: var(--mono);
    font-size: 10.5px;
    color: var(--ink-3);
  }

  .name {
    min-width: 0;
    font-weight: 600;
    overflow: hidden;
    text-overflow: ellipsis;
  }

  .note {
    flex: 0 2 auto;
    min-width: 0;
    color: var(--ink-3);
    font-variant-numeric: tabular-nums;
    overflow: hidden;
    text-overflow: ellipsis;
  }

  .good .note {
    color: var(--ready);
  }

  .short .note {
    color: var(--waiting);
  }

  .failed .note {
    color: var(--failed);
  }

  [aria-current='true'] {
    outline: 2px solid var(--accent);
    outline-offset: 1px;
  }

  @media (max-width: 820px) {
    .chip {
      height: var(--target);
      border-radius: 20px;
    }
  }
</style>
