<!-- All revisions on a line: the compacted range, the readable range, and the selected key's versions. -->
<script lang="ts">
  import type { KeyVersion } from './history.ts';
  import type { KeyspaceSnapshot } from './keyspace.ts';

  interface Props {
    snapshot: Pick<KeyspaceSnapshot, 'revision' | 'currentRevision' | 'compactRevision'>;
    versions?: readonly KeyVersion[] | undefined;
    selected?: number | undefined;
    asText?: boolean;
  }

  let { snapshot, versions = [], selected, asText = false }: Props = $props();
  const { revision, currentRevision, compactRevision } = $derived(snapshot);
  const oldest = $derived(Math.max(1, compactRevision));
  const isRewound = $derived(revision < currentRevision);
  // Each range has its own scale, so that neither becomes too small for its label.
  const compactedPercent = { min: 36, max: 40 };
  const boundary = $derived.by(() => {
    if (oldest <= 1) return 0;
    const percent = (100 * oldest) / currentRevision;
    return Math.min(compactedPercent.max, Math.max(compactedPercent.min, percent));
  });
  function left(at: number) {
    if (at < oldest) return `${(boundary * at) / oldest}%`;
    return `${boundary + ((100 - boundary) * (at - oldest)) / (currentRevision - oldest || 1)}%`;
  }
  const description = $derived(
    `${oldest > 1 ? `Revisions before ${oldest} are compacted.` : 'Nothing has been compacted.'} ` +
      `Revisions ${oldest} to ${currentRevision} are readable. Showing revision ${revision}.`,
  );
</script>

{#if asText}
  <p>{description}</p>
{:else}
  <div class="axis text-caption system-colors" role="img" aria-label={description}>
    {#if boundary}
      <div class="range compacted wrap-row fill-width" style:flex="0 0 {boundary}%">
        Compacted: 1–{oldest - 1}
      </div>
    {/if}
    <div class="range wrap-row fill-width">
      <span>
        <span class={{ wide: isRewound }}>Readable from</span> <span class="wide">revision</span> <b>{oldest}</b>
      </span>
      {#if versions.length > 0}
        <span class="wide">
          ○ version of this key{#if versions.some(({ version }) => !version)}&ensp;◇ deletion{/if}
        </span>
      {/if}
      <span>
        {#if isRewound}▼ <span class="wide">rewound to</span> <b>{revision}</b> of{:else}now{/if}
        <b>{currentRevision}</b>
      </span>
    </div>
    {#each versions as { modRevision, version } (modRevision)}
      <span
        class={['version', { deletion: !version, selected: modRevision === selected }]}
        style:left={left(modRevision)}
      ></span>
    {/each}
    {#if isRewound}<span class="cursor" style:left={left(revision)}>▼</span>{/if}
  </div>
{/if}

<style>
  .axis {
    flex: none;
    position: relative;
    isolation: isolate;
    display: flex;
    margin-top: 4px;
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }

  .range {
    justify-content: space-between;
    gap: 0 8px;
    padding: 11px 4px 0;
    border-inline: 1px solid var(--ink-3);
    background: linear-gradient(var(--accent) 0 0) 0 3px / 100% 4px no-repeat;
  }

  .compacted {
    border-right: 0;
    background: repeating-linear-gradient(135deg, var(--ink-3) 0 12%, transparent 12% 50%) 0 0 / 10px 10px repeat-x;
  }

  b {
    color: var(--ink);
  }

  .version {
    position: absolute;
    top: 0;
    width: 10px;
    height: 10px;
    translate: -50%;
    border: 1.5px solid var(--ink);
    border-radius: 50%;
    background: var(--surface);
  }

  .deletion {
    border-radius: 0;
    rotate: 45deg;
  }

  .selected {
    z-index: 1;
    scale: 1.3;
    background: var(--flag);
  }

  .cursor {
    position: absolute;
    top: -11px;
    translate: -50%;
    color: var(--ink);
  }

  @container keys (max-width: 720px) {
    .wide {
      display: none;
    }
  }
</style>
