<!-- A browser within the page, for what Services, Ingresses and pods serve. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Ingress } from '../../api/generated/types.ts';
  import { messageOf } from '../../env/errors.ts';
  import Icon from '../common/Icon.svelte';
  import { later } from '../state/page-time.ts';
  import { useWorkspace } from '../state/workspace.svelte.ts';
  import { assemble } from './assemble.ts';
  import type { Browser, Wish } from './browser.ts';
  import { siteOf, sitesOf } from './sites.ts';
  import { takeWishes } from './wishes.ts';

  const page = useWorkspace();
  const layout = page.layout;
  /** What is shown: a path of the site, or a whole address. */
  let address = '/';
  let before = $state.raw<string[]>([]);
  let typed = $state('/');
  let status = $state('');
  let ok = $state(true);
  let body = $state.raw<{ html: string; url?: URL; scripted?: boolean } | { text: string } | undefined>();
  let loading = $state(false);
  let auto = $state(false);
  let turn = 0;
  let browser: Browser | undefined;

  const isListed = ({ metadata }: { metadata: { namespace?: string; name: string } }) => page.inNamespace(metadata.namespace) && metadata.name !== 'kubernetes';
  const sites = $derived(sitesOf(page.services.allNow.filter(isListed), (page.further['Ingress']?.allNow ?? []).filter(isListed) as Ingress[]));
  const target = $derived(layout.previewTarget ?? sites[0]?.target);
  const site = $derived(target && siteOf(target, target.kind === 'services' ? page.services.now.get(`${target.namespace}/${target.name}`) : undefined));
  const key = $derived(site?.key);
  // the Service may get or lose its pods: look again then
  const endpoints = $derived(
    target?.kind === 'services'
      ? page.endpointSlices.allNow
          .filter((slice) => slice.metadata.labels?.['kubernetes.io/service-name'] === target.name && slice.metadata.namespace === target.namespace)
          .flatMap((slice) => slice.endpoints ?? [])
          .filter((endpoint) => endpoint.conditions?.ready !== false).length
      : 0,
  );
  const visible = $derived(layout.tab === 'preview');

  $effect(() => {
    void key;
    address = typed = '/';
    before = [];
    body = undefined;
  });

  $effect(() => {
    void endpoints;
    if (visible && key && page.cluster) untrack(() => void load());
  });

  $effect(() => {
    if (!visible || !auto || !key) return;
    let stop = () => {};
    let isOver = false;
    const again = () => {
      // an answer may come after the end
      if (!isOver) stop = later(2000, () => void load({ quiet: true }).finally(again));
    };
    again();
    return () => {
      isOver = true;
      stop();
    };
  });

  const shortened = (url: URL) => (url.origin === site?.origin && !url.username ? url.pathname + url.search : url.href);

  async function load({ quiet = false, posted }: { quiet?: boolean; posted?: Wish['posted'] } = {}) {
    if (!site || (quiet && loading)) return;
    const [at, asked, mine] = [site, address, ++turn];
    if (!quiet) loading = true;
    try {
      if (!URL.canParse(asked, at.origin)) throw new Error(`${asked} is no address.`);
      const { Browser } = await import('./browser.ts');
      const visitor = browser ?? new Browser(() => page.terminalIo());
      browser = visitor;
      const { response, url } = await visitor.open({ url: new URL(asked, at.origin), posted }, at);
      const type = response.headers.get('content-type') ?? '';
      const text = await response.text();
      if (mine !== turn) return;
      if (address !== shortened(url)) address = typed = shortened(url);
      status = `${response.status}${response.statusText ? ` ${response.statusText}` : ''}`;
      ok = response.ok;
      if (type.includes('html')) {
        const html = await assemble(text, async (link) => (await visitor.open({ url: new URL(link, url) }, at)).response);
        const same = body && 'html' in body && body.html === html && body.url?.href === url.href && !posted;
        if (mine === turn && !same) body = { html, url, scripted: /<script\b/i.test(text) };
      } else if (target && /\bhollow node\b/.test(text) && !response.ok) {
        const { standInFor } = await import('./stand-in.ts');
        if (mine !== turn) return;
        body = { html: standInFor(page, target, mine) };
        status = 'Stand-in';
        ok = true;
      } else body = { text: messageIn(text) };
    } catch (error) {
      if (mine !== turn) return;
      status = 'no answer';
      ok = false;
      body = { text: messageOf(error) };
    } finally {
      if (mine === turn) loading = false;
    }
  }

  function messageIn(text: string): string {
    try {
      const parsed = JSON.parse(text) as { kind?: string; message?: string };
      return parsed.kind === 'Status' && parsed.message ? parsed.message : text;
    } catch {
      return text;
    }
  }

  function go(to: string, posted?: Wish['posted']) {
    if (to !== address) before = [...before.slice(-50), address];
    address = typed = to;
    void load({ posted });
  }

  function back() {
    address = typed = before.at(-1) ?? '/';
    before = before.slice(0, -1);
    void load();
  }

  /** What begins with a host's address, a port or a listed name is an address; all else is a path. */
  function meant(text: string): string {
    if (/^(\/|https?:\/\/)/.test(text)) return text;
    const [first = ''] = text.split('/');
    return /^(\d+\.){3}\d+$|:\d+$/.test(first) || sites.some(({ origin }) => origin === `http://${first}`) ? `http://${text}` : `/${text}`;
  }

  function intercept({ contentDocument }: HTMLIFrameElement, shown: URL | undefined) {
    if (contentDocument && shown) takeWishes(contentDocument, shown, ({ url, posted }) => go(shortened(url), posted));
  }
</script>

{#if !site}
  <div class="empty">
    <Icon name="globe" size={28} />
    <p>A Service gives pods one address that lasts. Apply one (the file <code>web.yaml</code> has one) and see here what it serves.</p>
  </div>
{:else}
  <form
    class="bar"
    onsubmit={(event) => {
      event.preventDefault();
      go(meant(typed.trim()));
    }}
  >
    <button type="button" class="icon-btn" aria-label="The page before" title="The page before" disabled={before.length === 0} onclick={back}><Icon name="back" /></button>
    <button type="button" class="icon-btn" aria-label="Reload" title="Reload" onclick={() => load()}><Icon name="reload" /></button>
    <label>
      <span class="visually-hidden">Service</span>
      <select class="field" value={key} onchange={({ currentTarget }) => (layout.previewTarget = sites.find((each) => each.key === currentTarget.value)?.target)}>
        {#if !sites.some((each) => each.key === key)}<option value={key}>{site.label}</option>{/if}
        {#each sites as each (each.key)}<option value={each.key}>{each.label}</option>{/each}
      </select>
    </label>
    <input class="field mono path" aria-label="Path or address" title="A path, or an address such as node-1:30080" bind:value={typed} />
    <span class="status" class:bad={!ok} role="status">{loading ? 'Loading…' : status}</span>
    <label class="check"><input type="checkbox" bind:checked={auto} />Reload every 2 s</label>
  </form>
  <div class="view" class:loading>
    {#if body && 'html' in body}
      {@const { html, url } = body}
      {#key body}
        <iframe title="Preview of {site.target.name}" sandbox="allow-same-origin allow-forms" srcdoc={html} onload={(event) => intercept(event.currentTarget as HTMLIFrameElement, url)}></iframe>
      {/key}
    {:else if body}
      <pre class="mono scroll" class:bad={!ok}>{body.text}</pre>
    {/if}
  </div>
  {#if body && 'html' in body && body.scripted}<p class="note">This page has scripts, which the preview does not run. Its links and forms work.</p>{/if}
{/if}

<style>
  .note {
    flex: none;
    padding: 3px 10px;
    border-top: 1px solid var(--line);
    font-size: var(--t-s);
    color: var(--ink-2);
  }

  .bar {
    flex: none;
    display: flex;
    align-items: center;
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

  .check {
    display: inline-flex;
    align-items: center;
    gap: 5px;
    color: var(--ink-2);
    white-space: nowrap;
  }

  .view {
    flex: 1;
    min-height: 0;
    display: flex;
    background: #fff;
  }

  iframe {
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
    place-content: center;
    justify-items: center;
    gap: 12px;
    padding: 20px;
    color: var(--ink-3);
    text-align: center;
  }

  .empty p {
    max-width: 44ch;
  }

  @media (max-width: 820px) {
    .bar {
      flex-wrap: wrap;
    }

    .path {
      flex-basis: 100%;
      order: 1;
    }
  }
</style>
