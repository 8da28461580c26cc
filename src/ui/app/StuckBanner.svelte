<!-- A banner that diagnoses an object once it has been stuck for a few seconds. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { splitKind } from '../../base/lib/qualified-kind.ts';
  import { announceChanges } from '../common/announce-changes.svelte.ts';
  import Banner from '../common/Banner.svelte';
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';

  const { connection, diagnostics, faults, layout, selection } = useFeatures();
  /** The last check is up to a few seconds old, so it counts only while the cluster's health agrees with it. */
  const stuck = $derived(diagnostics.stuck?.holdsIn(diagnostics.health) ? diagnostics.stuck : undefined);
  /** The identity of the dismissed diagnosis. */
  let dismissed = $state('');
  const identity = $derived(stuck?.identity ?? '');

  const loadActiveFaults = () => import('../faults/ActiveFaults.svelte');
  const hasFaults = $derived(faults.isActive);
  // A troubleshooting exercise may hide a fault, which this message or its absence would give away.
  announceChanges(
    () => (hasFaults ? '' : 'No fault is active.'),
    () => !diagnostics.onlyAsked,
  );

  // Lessons break things on purpose, and the banner would give away their exercises.
  const isSuppressed = $derived(Boolean(layout.lessonOpen || diagnostics.onlyAsked || connection.past));

  const name = $derived(stuck?.key ? `${splitKind(stuck.key.kind).kind} ${stuck.key.name}: ` : '');

  const isShown = $derived(stuck !== undefined && !isSuppressed && dismissed !== identity);
  const shownIdentity = $derived(isShown ? identity : '');
  // The sentence may contain a duration, so it is spoken only when its identity changes.
  announceChanges(() => shownIdentity && untrack(() => `Warning: ${name}${stuck?.why.sentence}`));

  function show() {
    const key = stuck?.key;
    if (key) selection.selectObject(key.kind, key.namespace, key.name);
  }
</script>

{#if hasFaults && !connection.past}
  {#await loadActiveFaults() then { default: ActiveFaults }}<ActiveFaults />{/await}
{/if}
{#if stuck && isShown}
  <Banner icon="warning" warns isSilent>
    <strong translate="no">
      {name}
    </strong>{#await import('../glossary/GlossaryProse.svelte') then { default: GlossaryProse }}
      <GlossaryProse text={stuck?.why.sentence ?? ''} />
    {/await}
    {#snippet actions()}
      {#if stuck.key}
        <button type="button" class="btn" onclick={show}>Show</button>
      {:else if stuck.why.fix?.start}
        {const process = $derived(stuck.why.fix.start)}
        <button
          type="button"
          class="btn"
          disabled={connection.readOnly}
          onclick={() => connection.cluster?.faults.start(process)}
        >
          <span>Start <span translate="no">{process}</span></span>
        </button>
      {/if}
      <button
        type="button"
        class="icon-btn"
        aria-label="Dismiss this warning"
        title="Dismiss"
        onclick={() => (dismissed = identity)}
      >
        <Icon name="close" size={14} />
      </button>
    {/snippet}
  </Banner>
{/if}
