<!-- etcd's leases, with their remaining TTL and attached keys. -->
<script lang="ts">
  import { messageOf } from '../../../base/lib/errors.ts';
  import { ActionError } from '../../state/action-error.svelte.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { KeyBrowser } from './key-browser.svelte.ts';
  import { poll, withTimeout, write } from './requests.ts';
  import { formatLeaseId, printable } from './values.ts';

  let { browser, asText }: { browser: KeyBrowser; asText: boolean } = $props();
  const { connection, diagnostics } = useFeatures();
  const maxLeases = 50;
  const maxKeys = 5;
  const demoSeconds = 30;
  const readTimeoutMs = 3000;
  const pollIntervalMs = 1000;
  /** The TTL that etcd reports for a lease that no longer exists. */
  const expiredTtl = -1;
  const api = $derived(browser.keyspace.api);
  const leased = $derived(browser.allEntries.filter(({ lease }) => lease));
  const isRewound = $derived(connection.past !== undefined);
  let leases = $state.raw<{ ID: string; TTL?: number | undefined; grantedTTL?: number | undefined }[]>([]);
  let total = $state<number>();
  const error = new ActionError(diagnostics);

  async function refresh() {
    const { leases: list, timeToLive } = api;
    const hasLeader = browser.snapshot?.hasLeader;
    // The view's warning reports an unreachable member.
    const read = <T,>(request: (signal: AbortSignal) => Promise<T>) =>
      withTimeout(readTimeoutMs, 'timed out', request).catch(() => undefined);
    const response = await read((signal) => list({}, signal));
    if (!response) return;
    const ids = (response.leases ?? []).map(({ ID = '0' }) => ID).sort();
    const withTtl = async (ID: string) => ({
      TTL: 0,
      ...(hasLeader && (await read((signal) => timeToLive({ ID }, signal)))),
      ID,
    });
    leases = (await Promise.all(ids.slice(0, maxLeases).map(withTtl))).filter(({ TTL }) => TTL !== expiredTtl);
    total = ids.length;
  }

  const poller = poll(pollIntervalMs, refresh);
  void poller.now();
  $effect(() => poller.stop);

  async function run(request: (signal: AbortSignal) => Promise<unknown>) {
    error.message = await write(request).then(() => '', messageOf);
  }

  async function grant(signal: AbortSignal) {
    const { grant, put } = api;
    const { ID = '0' } = await grant({ TTL: demoSeconds }, signal);
    await put({ key: `/demo/${formatLeaseId(ID)}`, value: 'Deleted when its lease expires.', lease: ID }, signal);
  }

  async function keepAlive(ID: string, signal: AbortSignal) {
    for await (const { TTL } of api.keepAlive({ ID }, signal)) {
      if (!TTL) throw new Error('The lease has already expired.');
      break;
    }
  }
</script>

<div class="scroll">
  <header>
    <p>A <b>lease</b> deletes its keys when its time to live (TTL) runs out, unless a client keeps it alive.</p>
    <button type="button" class="btn" disabled={isRewound} onclick={() => run(grant)}>
      Put a key with a {demoSeconds} s lease
    </button>
  </header>
  {#if error.message}<p role="alert">{error.message}</p>{/if}
  {#if isRewound}
    <p class="note">Leases have no history. Return to the live cluster to see them.</p>
  {:else if total === 0}
    <p class="note">
      There are no leases. A real API server attaches Events to leases, whereas Drydock's deletes old Events itself.
      Kubernetes Lease objects are unrelated: they are ordinary keys under <code translate="no">
        /registry/leases/
      </code>.
    </p>
  {:else}
    <ul aria-label="Leases">
      {#each leases as { ID, TTL, grantedTTL } (ID)}
        {const keys = $derived(leased.filter(({ lease }) => lease === ID))}
        <li>
          <b class="mono" translate="no">{formatLeaseId(ID)}</b>
          {#if grantedTTL}
            {#if !asText}<meter aria-label="Remaining TTL" value={TTL} max={grantedTTL}></meter>{/if}
            <span>{TTL} of {grantedTTL} s left</span>
          {:else}
            <span>TTL unknown: no response from a leader</span>
          {/if}
          <span class="attached">
            {#each keys.slice(0, maxKeys) as { key } (key)}
              <button type="button" class="mono" translate="no" onclick={() => browser.select(key)}>
                {printable(key)}
              </button>
            {:else}
              no keys
            {/each}
            {#if keys.length > maxKeys}and {keys.length - maxKeys} more{/if}
          </span>
          <!-- Other leases in an external etcd belong to other programs. -->
          {#if keys.length === 1 && keys[0]?.key === `/demo/${formatLeaseId(ID)}`}
            <button type="button" class="btn" onclick={() => run((signal) => keepAlive(ID, signal))}>Keep alive</button>
            <button type="button" class="btn danger" onclick={() => run((signal) => api.revoke({ ID }, signal))}>
              Revoke
            </button>
          {/if}
        </li>
      {/each}
    </ul>
    {#if total && total > maxLeases}<p class="note">Showing {maxLeases} of {total} leases.</p>{/if}
  {/if}
</div>

<style>
  div {
    flex: 1;
    padding: 0 12px;
  }

  header,
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px 12px;
    padding: 6px 0;
    border-bottom: 1px solid var(--line);
    font-variant-numeric: tabular-nums;
  }

  header p,
  .attached {
    flex: 1 1 200px;
  }

  .attached button {
    display: block;
    min-height: 24px;
    color: var(--accent);
    text-align: left;
    overflow-wrap: anywhere;
  }

  meter {
    width: 140px;
  }

  .note {
    max-width: 80ch;
    padding: 8px 0;
    color: var(--ink-2);
  }

  [role='alert'] {
    color: var(--failed);
  }
</style>
