<!-- Generates the iframe that embeds a link, as a live figure or as the full page. -->
<script lang="ts">
  import { addressOf, figureParts, type Part, parts, partsIn } from '../state/parts.ts';
  import type { ViewId } from '../state/view-ids.ts';
  import { views } from '../views/registry.ts';

  let { link, view }: { link: string | undefined; view: ViewId } = $props();
  let kind = $state<'figure' | 'page'>('figure');
  const chosen = $state<Record<'figure' | 'page', Partial<Record<Part, boolean>>>>({
    figure: { picture: true },
    page: { bar: true, picture: true, terminal: true },
  });
  const offered = $derived(kind === 'figure' ? figureParts : partsIn(''));
  const shown = $derived(offered.filter((part) => chosen[kind][part]));
  const url = $derived(link ? addressOf(link, shown, view) : '');
  const heightsPx = { onePane: 420, severalPanes: 640 };
  const height = $derived(shown.length > 1 ? heightsPx.severalPanes : heightsPx.onePane);
  // The minimum height applies on phones, where views stack their parts.
  const code = $derived(
    kind === 'figure'
      ? `<iframe src="${url.replace('?', '?figure&')}" title="Drydock: ${views[view].title}" ` +
          `width="100%" height="${height}" ` +
          `style="min-height: min(620px, 1000px - 95vw); border: 1px solid #8886" loading="lazy"></iframe>`
      : `<iframe src="${url}" title="Drydock" width="100%" height="640"></iframe>`,
  );
</script>

<fieldset class="vstack" aria-label="Embed as">
  <label class="hstack">
    <input type="radio" name="embed" value="figure" bind:group={kind} />Live figure: starts by itself on hollow nodes,
    and stores nothing
  </label>
  <label class="hstack">
    <input type="radio" name="embed" value="page" bind:group={kind} />Full page: runs real containers, in a sandbox that
    the reader keeps
  </label>
</fieldset>
<fieldset class="wrap-row" aria-label="Panes to show">
  {#each offered as part (kind + part)}
    <label class="hstack">
      <input type="checkbox" bind:checked={chosen[kind][part]} />{parts[part]}
    </label>
  {/each}
</fieldset>
{#if kind === 'figure' && view === 'network'}
  <p class="text-error">Hollow nodes send no packets, so the Network view needs the full page.</p>
{/if}
<textarea
  class="field mono"
  rows="4"
  aria-label="Embed code"
  readonly
  value={url && code}
  onfocus={(event) => event.currentTarget.select()}></textarea>

<style>
  fieldset {
    gap: 4px 14px;
    margin: 8px 0;
    border: 0;
    padding: 0;
  }

  label {
    gap: 6px;
  }

  textarea {
    width: 100%;
    height: auto;
    padding: 6px 9px;
    resize: vertical;
  }
</style>
