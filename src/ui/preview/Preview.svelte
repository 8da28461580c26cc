<!-- A browser within the page, for what Services, Ingresses, Gateways and pods serve. -->
<script module lang="ts">
  import { currentSandbox, needsHostApproval } from '../../cluster/storage/index.ts';

  /** No Content Security Policy covers WebRTC, with which a script could contact any host. */
  let mayRunScripts = $state(!needsHostApproval(currentSandbox));
</script>

<script lang="ts">
  import { untrack } from 'svelte';
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';
  import { later } from '../state/page-time.ts';
  import AddressBar from './AddressBar.svelte';
  import type { PageRequest } from './browser.ts';
  import { followSites } from './follow-sites.svelte.ts';
  import { interceptNavigation } from './navigation.ts';
  import { siteOf } from './sites.ts';
  import { PreviewTab } from './tab.svelte.ts';

  const features = useFeatures();
  const { clock, connection, layout, lists, nodeRestart } = features;
  const autoReloadMs = 2000;
  const tab = new PreviewTab(features, () => site);
  let autoReload = $state(false);

  const visible = $derived(layout.tab === 'preview');
  const listSites = followSites(features, () => visible);
  const sites = $derived(listSites());
  const target = $derived(layout.previewTarget ?? sites[0]?.target);
  const site = $derived(
    target &&
      siteOf(
        target,
        target.kind === 'services' ? lists.services.now.get(`${target.namespace}/${target.name}`) : undefined,
      ),
  );
  const key = $derived(site?.key);
  const startPath = $derived(target?.path ?? '/');
  // Reload when the Service's endpoints change.
  const endpoints = $derived(
    target?.kind === 'services'
      ? lists.endpointSlices.allNow
          .filter(
            (slice) =>
              slice.metadata.labels?.['kubernetes.io/service-name'] === target.name &&
              slice.metadata.namespace === target.namespace,
          )
          .flatMap((slice) => slice.endpoints ?? [])
          .filter((endpoint) => endpoint.conditions?.ready !== false).length
      : 0,
  );
  const isRetrying = $derived(tab.isWaiting && !clock.stopped);
  const notice = $derived.by(() => {
    const sentences = connection.past ? ['The preview shows the live cluster, not the past.'] : [];
    if (clock.stopped && (tab.loading || tab.isWaiting))
      sentences.push('The cluster is paused. Press Resume to load the page.');
    else if (tab.isWaiting) {
      if (nodeRestart.isConfirmed) sentences.push('The nodes are restarting.');
      sentences.push('The page loads by itself as soon as its server responds.');
    }
    return sentences.join(' ');
  });

  $effect(() => {
    void key;
    tab.reset(startPath);
  });

  $effect(() => {
    void endpoints;
    void startPath;
    if (visible && key && connection.cluster) untrack(() => void tab.load({ gently: true }));
  });

  $effect(() => {
    if (!visible || !(autoReload || isRetrying) || !key) return;
    let stop = () => {};
    let isOver = false;
    const again = () => {
      // A response may arrive after cleanup.
      if (!isOver) stop = later(autoReloadMs, () => void tab.load({ quiet: true, gently: !autoReload }).finally(again));
    };
    again();
    return () => {
      isOver = true;
      stop();
    };
  });

  function intercept({ contentDocument }: HTMLIFrameElement, shown: URL | undefined) {
    if (contentDocument && shown) interceptNavigation(contentDocument, shown, follow);
  }

  const follow = (request: PageRequest) => tab.follow(request);
</script>

{#if !site}
  <div class="empty">
    <Icon name="globe" size={28} />
    {#if lists.services.loaded || connection.awaitsInit}
      <p>
        There is no Service to preview. Apply one, such as the Service in <code translate="no">web.yaml</code>, to see
        what its pods serve. Ports that Docker or Compose publishes also appear here.
      </p>
    {:else}
      <p>Waiting for the API server to list the Services…</p>
    {/if}
  </div>
{:else}
  <AddressBar {tab} {site} {sites} bind:autoReload />
  {#if notice}<p class="note above" role="status">{notice}</p>{/if}
  <div class={['view fill-height', { loading: tab.loading }]}>
    {#if tab.body && 'html' in tab.body}
      {const { html, url, scripted } = $derived(tab.body)}
      {const title = $derived(`Preview of ${site.target.name}`)}
      {#key tab.body}
        {#if scripted && mayRunScripts && url && tab.browser}
          {#await import('./ScriptedFrame.svelte') then { default: ScriptedFrame }}
            <ScriptedFrame
              {title}
              browser={tab.browser}
              {site}
              {url}
              html={scripted}
              go={follow}
              moved={(to) => tab.moved(to)}
              onError={(message) => (tab.errorMessage = message)}
              lost={(why) => tab.dropScripts(why)}
            />
          {/await}
        {:else}
          <iframe
            {title}
            sandbox="allow-same-origin allow-forms"
            srcdoc={html}
            onload={(event) => intercept(event.currentTarget as HTMLIFrameElement, url)}
          ></iframe>
        {/if}
      {/key}
    {:else if tab.body}
      <pre translate="no" class={['mono scroll', { bad: !tab.ok }]}>{tab.body.text}</pre>
    {/if}
  </div>
  {#if tab.body && 'html' in tab.body && tab.body.scripted && !mayRunScripts}
    <p class="note" role="status">
      This page's scripts are off: they may be someone else's, and could contact other hosts.
      <button type="button" class="link-btn" onclick={() => (mayRunScripts = true)}>Run scripts</button>
    </p>
  {/if}
  {#if tab.body && 'html' in tab.body && tab.errorMessage}<p class="note" role="status">{tab.errorMessage}</p>{/if}
{/if}

<style>
  .note {
    flex: none;
    padding: 3px 10px;
    border-top: 1px solid var(--line);
    background: var(--waiting-soft);
    font-size: var(--t-s);
    overflow-wrap: anywhere;
  }

  .note.above {
    border-top: 0;
    border-bottom: 1px solid var(--line);
  }

  .view {
    display: flex;
    background: #fff;
  }

  .view :global(iframe) {
    flex: 1;
    border: 0;
    background: #fff;
    color-scheme: light;
  }

  pre {
    flex: 1;
    padding: 14px 16px;
    background: var(--surface);
    font-size: var(--t-s);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }

  pre.bad {
    color: var(--failed);
  }

  .empty {
    flex: 1;
    display: grid;
    place-content: safe center;
    justify-items: center;
    gap: 8px;
    padding: 4px 20px;
    overflow: auto;
    color: var(--ink-3);
    text-align: center;
  }

  .empty p {
    max-width: 44ch;
  }
</style>
