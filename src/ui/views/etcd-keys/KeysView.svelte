<!-- The etcd key browser: one member's keys and leases, below the revision axis. -->
<script lang="ts">
  import NamedText from '../../common/NamedText.svelte';
  import { useFeatures } from '../../state/features.ts';
  import CompactDialog from './CompactDialog.svelte';
  import KeyDetail from './KeyDetail.svelte';
  import KeyTree from './KeyTree.svelte';
  import { KeyBrowser } from './key-browser.svelte.ts';
  import LatestWrites from './LatestWrites.svelte';
  import Leases from './Leases.svelte';
  import RevisionAxis from './RevisionAxis.svelte';

  let { asText }: { asText: boolean } = $props();
  const features = useFeatures();
  const { connection, faults } = features;
  const browser = new KeyBrowser(features);
  const { snapshot, member } = $derived(browser);
  let compacting = $state(false);

  const warning = $derived.by(() => {
    const outdated = snapshot ? ' This is its last response.' : '';
    if (browser.members.some(({ name, state }) => name === member && state !== 'running'))
      return `${member} is not running.${outdated}`;
    if (faults.troubles.get(member)?.frozen) return `${member} is frozen.${outdated}`;
    if (browser.error) return `Cannot read from ${member}: ${browser.error}.${outdated}`;
    if (!snapshot) return '';
    const stale = 'Serializable reads need no quorum, but may be stale.';
    if (!snapshot.hasLeader) return `${member} has no leader. ${stale}`;
    if (faults.away.has(member)) return `${member} is partitioned. ${stale}`;
    if (connection.past && connection.past.revision < snapshot.compactRevision)
      return `Revision ${connection.past.revision} has been compacted. This is the oldest one left.`;
    return '';
  });
</script>

<section class="keys sized vstack fill-height" aria-label="etcd keys">
  <div class="controls hstack">
    <fieldset aria-label="Content">
      <button type="button" class="btn" aria-pressed={browser.tab === 'keys'} onclick={() => (browser.tab = 'keys')}>
        Keys
      </button>
      <button
        type="button"
        class="btn"
        aria-pressed={browser.tab === 'leases'}
        onclick={() => (browser.tab = 'leases')}
      >
        Leases
      </button>
    </fieldset>
    <input
      class="field"
      type="search"
      aria-label="Search keys"
      placeholder="Search: pods web"
      autocapitalize="off"
      bind:value={browser.search}
      oninput={() => browser.select(undefined)}
    />
    <label title="The member responds from its own data, without consulting a quorum">
      Serializable read from
      <select class="field" bind:value={() => member, (name) => (browser.chosenMember = name)}>
        {#each browser.members as { name } (name)}<option translate="no">{name}</option>{/each}
      </select>
    </label>
    <button
      type="button"
      class="btn"
      disabled={!snapshot || snapshot.compactRevision >= snapshot.currentRevision}
      onclick={() => (compacting = true)}
    >
      Compact…
    </button>
  </div>
  {#if warning}<p class="warning" role="status"><NamedText text={warning} /></p>{/if}
  {#if snapshot}
    <RevisionAxis
      {snapshot}
      {asText}
      versions={browser.tab === 'keys' ? browser.history?.versions : undefined}
      selected={browser.version?.modRevision}
    />
    <div class={['body', { detail: browser.key }]}>
      {#if browser.tab === 'leases'}
        <Leases {browser} {asText} />
      {:else}
        <div class="list"><KeyTree {browser} /></div>
        <div class="content">
          {#if browser.key}
            {#key browser.key}<KeyDetail {browser} key={browser.key} {snapshot} />{/key}
          {:else}
            <LatestWrites {browser} />
          {/if}
        </div>
      {/if}
    </div>
  {:else if !warning}
    <p>Reading keys from {member}…</p>
  {/if}
</section>
{#if compacting && snapshot}
  <CompactDialog api={browser.keyspace.api} {snapshot} onclose={() => (compacting = false)} />
{/if}

<style>
  .keys {
    container: keys / inline-size;
    gap: 4px;
    padding: 2px 16px 6px;
    overflow-y: auto;
    font-size: var(--t-s);
  }

  .controls {
    flex-wrap: wrap;
    gap: 4px 8px;
  }

  fieldset {
    display: flex;
    gap: 2px;
    margin: 0;
    padding: 0;
    border: 0;
  }

  [aria-pressed='true'] {
    background: var(--accent-soft);
    box-shadow: inset 0 -2px var(--accent);
  }

  input {
    flex: 1 1 70px;
    min-width: 0;
    max-width: 240px;
  }

  label {
    margin-left: auto;
    color: var(--ink-2);
  }

  .warning {
    padding: 2px 8px;
    border-radius: var(--r-s);
    background: var(--waiting-soft);
    color: var(--waiting);
  }

  .body {
    flex: 1;
    min-height: 130px;
    display: flex;
    border: 1px solid var(--line);
    border-radius: var(--r-m);
    background: var(--surface);
    overflow: hidden;
  }

  .list,
  .content {
    flex: 1;
    min-width: 0;
    display: flex;
    flex-direction: column;
  }

  .list {
    flex: 0 0 32%;
    border-right: 1px solid var(--line);
  }

  @container keys (max-width: 720px) {
    .list {
      flex: 1;
      border: 0;
    }

    .detail .list,
    .body:not(.detail) .content {
      display: none;
    }
  }

  @media (max-width: 560px) and (max-height: 320px) {
    .body {
      min-height: 90dvh;
    }
  }
</style>
