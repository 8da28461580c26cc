<!-- The preview's toolbar: Back, Reload, the list of sites, the address and the response's status. -->
<script lang="ts">
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';
  import { isContainerSite, type Site } from './sites.ts';
  import type { PreviewTab } from './tab.svelte.ts';

  interface Props {
    tab: PreviewTab;
    site: Site;
    sites: Site[];
    autoReload: boolean;
  }

  let { tab, site, sites, autoReload = $bindable() }: Props = $props();
  const { layout } = useFeatures();
  const pathOrHttpUrl = /^(\/|https?:\/\/)/;
  /** An IP address, a host with a port, or a wildcard DNS name. */
  const hostLike = /^(\d+\.){3}\d+$|:\d+$|\.(sslip|nip)\.io$/;

  const key = $derived(site.key);

  /** Input that starts with an IP address, host:port or a listed host is a URL. Anything else is a path. */
  function addressFrom(text: string): string {
    if (pathOrHttpUrl.test(text)) return text;
    const [first = ''] = text.split('/');
    const startsWithHost = hostLike.test(first) || sites.some(({ origin }) => origin === `http://${first}`);
    return startsWithHost ? `http://${text}` : `/${text}`;
  }
</script>

<form
  class="bar hstack"
  onsubmit={(event) => {
    event.preventDefault();
    tab.enter(addressFrom(tab.typed.trim()));
  }}
>
  <button
    type="button"
    class="icon-btn"
    aria-label="Previous page"
    title="Previous page"
    disabled={tab.previousAddresses.length === 0}
    onclick={() => tab.back()}
  >
    <Icon name="back" />
  </button>
  <button type="button" class="icon-btn" aria-label="Reload" title="Reload" onclick={() => tab.load()}>
    <Icon name="reload" />
  </button>
  <label>
    <span class="visually-hidden">Service</span>
    <select
      class="field"
      value={key}
      onchange={({ currentTarget }) =>
        (layout.previewTarget = sites.find((each) => each.key === currentTarget.value)?.target)}
    >
      {#if !sites.some((each) => each.key === key)}<option value={key}>
          {site.label}{isContainerSite(site) ? ', not running' : ''}
        </option>{/if}
      {#each sites as each (each.key)}<option translate="no" value={each.key}>{each.label}</option>{/each}
    </select>
  </label>
  <input
    class="field mono path"
    aria-label="Path or URL"
    title="A path, or a URL such as node-1:30080"
    bind:value={tab.typed}
  />
  <span
    class={['status', { bad: !tab.ok, pending: tab.loading }]}
    role="status"
    aria-live={autoReload ? 'off' : undefined}
  >
    {tab.loading ? 'Loading…' : tab.status}
  </span>
  <label class="check"><input type="checkbox" bind:checked={autoReload} />Reload every 2 s</label>
</form>

<style>
  .bar {
    flex: none;
    gap: 8px;
    padding: 6px 10px;
    border-bottom: 1px solid var(--line);
    font-size: var(--t-s);
  }

  .path {
    flex: 1;
    min-width: 60px;
  }

  .status {
    min-width: 52px;
    font-weight: 600;
    color: var(--ready);
    white-space: nowrap;
  }

  .status.bad {
    color: var(--failed);
  }

  .status.pending {
    color: var(--ink-2);
  }

  .check {
    display: inline-flex;
    align-items: center;
    gap: 5px;
    color: var(--ink-2);
    white-space: nowrap;
  }

  @media (max-width: 640px) {
    .bar {
      flex-wrap: wrap;
    }

    .path {
      flex-basis: 100%;
      order: 1;
    }
  }
</style>
