<!-- A browser within the page, for what Services, Ingresses, Gateways and pods serve. -->
<script module lang="ts">
  import { currentSandbox, needsHostApproval } from '../../cluster/storage/index.ts';

  /** No Content Security Policy covers WebRTC, with which a script could contact any host. */
  let mayRunScripts = $state(!needsHostApproval(currentSandbox));
</script>

<script lang="ts">
  import { untrack } from 'svelte';
  import { messageOf } from '../../base/lib/errors.ts';
  import { hollowNotice } from '../../kubernetes/api/helpers/emulated-node.ts';
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';
  import { later } from '../state/page-time.ts';
  import { assemble, hasScripts } from './assemble.ts';
  import type { Browser, PageRequest } from './browser.ts';
  import { followSites } from './follow-sites.svelte.ts';
  import { interceptNavigation } from './navigation.ts';
  import { isContainerSite, siteOf } from './sites.ts';

  interface Shown {
    /** Without scripts. */
    html: string;
    url?: URL;
    /** The HTML with its scripts, if it has any and they can run. */
    scripted?: string | undefined;
  }

  const features = useFeatures();
  const { clock, commands, connection, layout, lists, nodeRestart } = features;
  const autoReloadMs = 2000;
  const maxHistory = 50;
  const pathOrHttpUrl = /^(\/|https?:\/\/)/;
  /** An IP address, a host with a port, or a wildcard DNS name. */
  const hostLike = /^(\d+\.){3}\d+$|:\d+$|\.(sslip|nip)\.io$/;

  /** The current path or absolute URL. */
  let address = '/';
  let previousAddresses = $state.raw<string[]>([]);
  let typed = $state('/');
  let status = $state('');
  let ok = $state(true);
  let body = $state.raw<Shown | { text: string } | undefined>();
  /** The error of a failed subresource or script request. */
  let errorMessage = $state('');
  let loading = $state(false);
  let auto = $state(false);
  /** The last request was a GET that did not reach the site, so it is repeated. */
  let isWaiting = $state(false);
  let latestLoadId = 0;
  /** URLs that the user typed. */
  const typedUrls = new Set<string>();
  let browser = $state.raw<Browser | undefined>();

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
  const isRetrying = $derived(isWaiting && !clock.stopped);
  const notice = $derived.by(() => {
    const sentences = connection.past ? ['The preview shows the live cluster, not the past.'] : [];
    if (clock.stopped && (loading || isWaiting))
      sentences.push('The cluster is paused. Press Resume to load the page.');
    else if (isWaiting) {
      if (nodeRestart.isConfirmed) sentences.push('The nodes are restarting.');
      sentences.push('The page loads by itself as soon as its server responds.');
    }
    return sentences.join(' ');
  });

  $effect(() => {
    void key;
    address = typed = startPath;
    previousAddresses = [];
    typedUrls.clear();
    isWaiting = false;
    body = undefined;
  });

  $effect(() => {
    void endpoints;
    void startPath;
    if (visible && key && connection.cluster) untrack(() => void load({ gently: true }));
  });

  $effect(() => {
    if (!visible || !(auto || isRetrying) || !key) return;
    let stop = () => {};
    let isOver = false;
    const again = () => {
      // A response may arrive after cleanup.
      if (!isOver) stop = later(autoReloadMs, () => void load({ quiet: true, gently: !auto }).finally(again));
    };
    again();
    return () => {
      isOver = true;
      stop();
    };
  });

  const shortened = (url: URL) => (url.origin === site?.origin && !url.username ? url.pathname + url.search : url.href);

  /** `gently` marks an automatic reload, which leaves scripts running if the page is unchanged. */
  async function load({
    quiet = false,
    gently = false,
    posted,
  }: { quiet?: boolean; gently?: boolean; posted?: PageRequest['posted'] } = {}) {
    if (!site || (quiet && loading)) return;
    const loadedSite = site;
    const requested = address;
    const loadId = ++latestLoadId;
    if (!quiet) loading = true;
    let shouldRetry = false;
    try {
      if (!URL.canParse(requested, loadedSite.origin)) throw new Error(`${requested} is not a valid URL.`);
      const wanted = new URL(requested, loadedSite.origin);
      const isTyped = requested === '/' || typedUrls.has(requested);
      const { Browser, UnsupportedUrlError, indented, isUnanswered, messageIn } = await import('./browser.ts');
      const visitor = browser ?? new Browser(() => commands.terminalIo());
      browser = visitor;
      const { response, url } = await visitor.open({ url: wanted, posted, isTyped }, loadedSite).catch((error) => {
        shouldRetry = !(error instanceof UnsupportedUrlError);
        throw error;
      });
      const type = response.headers.get('content-type') ?? '';
      // The connection may break during the body.
      shouldRetry = true;
      const text = await response.text();
      shouldRetry = isUnanswered(response, text, loadedSite);
      if (loadId !== latestLoadId) return;
      if (isTyped && url.href === wanted.href) typedUrls.add(shortened(url));
      if (address !== shortened(url)) address = typed = shortened(url);
      status = `${response.status}${response.statusText ? ` ${response.statusText}` : ''}`;
      ok = response.ok;
      if (type.includes('html')) {
        if (!gently) visitor.forgetMistakes(loadedSite);
        let missing = '';
        const page = { url, warn: (warning: string) => (missing ||= warning) };
        const fetched = new Map<string, Promise<Response>>();
        const get = async (link: string) => {
          const pending =
            fetched.get(link) ??
            visitor.open({ url: new URL(link, url), page }, loadedSite).then((answer) => answer.response);
          fetched.set(link, pending);
          pending.catch((error) => (missing ||= messageOf(error)));
          return (await pending).clone();
        };
        const [html, scripted] = await Promise.all([
          assemble(text, get),
          hasScripts(text) ? assemble(text, get, url) : undefined,
        ]);
        const isUnchanged = body && 'html' in body && body.html === html && body.url?.href === url.href;
        const keepsPage = isUnchanged && !posted && (gently || !scripted);
        if (loadId === latestLoadId && !keepsPage) {
          body = { html, url, scripted };
          errorMessage = missing;
        }
      } else if (target && text.includes(hollowNotice) && !response.ok) {
        const { placeholderFor } = await import('./placeholder.ts');
        if (loadId !== latestLoadId) return;
        body = { html: placeholderFor({ lists }, target, loadId) };
        errorMessage = '';
        status = 'Placeholder';
        ok = true;
      } else body = { text: loadedSite.target.kind === 'api' ? indented(text) : messageIn(text) };
    } catch (error) {
      if (loadId !== latestLoadId) return;
      status = 'No response';
      ok = false;
      body = { text: messageOf(error) };
    } finally {
      if (loadId === latestLoadId) {
        loading = false;
        isWaiting = shouldRetry && !posted;
      }
    }
  }

  function go(to: string, posted?: PageRequest['posted']) {
    if (to !== address) previousAddresses = [...previousAddresses.slice(-maxHistory), address];
    address = typed = to;
    void load({ posted });
  }

  function back() {
    address = typed = previousAddresses.at(-1) ?? '/';
    previousAddresses = previousAddresses.slice(0, -1);
    void load();
  }

  /** Follows the page's History API calls, unless the user is typing or has requested another page. */
  function moved(to: URL) {
    if (!loading && typed === address) address = typed = shortened(to);
  }

  /** Input that starts with an IP address, host:port or a listed host is a URL. Anything else is a path. */
  function addressFrom(text: string): string {
    if (pathOrHttpUrl.test(text)) return text;
    const [first = ''] = text.split('/');
    const startsWithHost = hostLike.test(first) || sites.some(({ origin }) => origin === `http://${first}`);
    return startsWithHost ? `http://${text}` : `/${text}`;
  }

  function intercept({ contentDocument }: HTMLIFrameElement, shown: URL | undefined) {
    if (contentDocument && shown) interceptNavigation(contentDocument, shown, follow);
  }

  const follow = ({ url, posted }: PageRequest) => go(shortened(url), posted);

  function withoutScripts(why: 'missing' | 'left') {
    if (body && 'html' in body) body = { ...body, scripted: undefined };
    errorMessage =
      why === 'left'
        ? 'A script navigated to a URL that the preview cannot detect. Enter the URL above.'
        : 'Scripts are disabled because the preview could not load its frame from the Drydock server. Links and forms still work.';
  }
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
  <form
    class="bar hstack"
    onsubmit={(event) => {
      event.preventDefault();
      const to = addressFrom(typed.trim());
      typedUrls.add(to);
      go(to);
    }}
  >
    <button
      type="button"
      class="icon-btn"
      aria-label="Previous page"
      title="Previous page"
      disabled={previousAddresses.length === 0}
      onclick={back}
    >
      <Icon name="back" />
    </button>
    <button type="button" class="icon-btn" aria-label="Reload" title="Reload" onclick={() => load()}>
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
      bind:value={typed}
    />
    <span class={['status', { bad: !ok, pending: loading }]} role="status" aria-live={auto ? 'off' : undefined}>
      {loading ? 'Loading…' : status}
    </span>
    <label class="check"><input type="checkbox" bind:checked={auto} />Reload every 2 s</label>
  </form>
  {#if notice}<p class="note above" role="status">{notice}</p>{/if}
  <div class={['view fill-height', { loading }]}>
    {#if body && 'html' in body}
      {const { html, url, scripted } = $derived(body)}
      {const title = $derived(`Preview of ${site.target.name}`)}
      {#key body}
        {#if scripted && mayRunScripts && url && browser}
          {#await import('./ScriptedFrame.svelte') then { default: ScriptedFrame }}
            <ScriptedFrame
              {title}
              {browser}
              {site}
              {url}
              html={scripted}
              go={follow}
              {moved}
              onError={(message) => (errorMessage = message)}
              lost={withoutScripts}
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
    {:else if body}
      <pre translate="no" class={['mono scroll', { bad: !ok }]}>{body.text}</pre>
    {/if}
  </div>
  {#if body && 'html' in body && body.scripted && !mayRunScripts}
    <p class="note" role="status">
      This page's scripts are off: they may be someone else's, and could contact other hosts.
      <button type="button" class="link-btn" onclick={() => (mayRunScripts = true)}>Run scripts</button>
    </p>
  {/if}
  {#if body && 'html' in body && errorMessage}<p class="note" role="status">{errorMessage}</p>{/if}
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
