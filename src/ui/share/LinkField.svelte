<!-- A link to copy or embed, with the view that it opens. -->
<script lang="ts">
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';
  import { addressOf, viewIn } from '../state/parts.ts';
  import { viewIds } from '../state/view-ids.ts';
  import { isAvailable, views } from '../views/registry.ts';
  import EmbedCode from './EmbedCode.svelte';
  import { longestLink, safeLink } from './link.ts';

  interface Props {
    /** Undefined while it is being packed, and empty if its content is too large. */
    link: string | undefined;
    ondownload: () => void;
  }

  let { link, ondownload }: Props = $props();
  const features = useFeatures();
  const { layout } = features;
  let view = $state(isAvailable(layout.view, features) ? layout.view : 'cluster');
  let copiedUrl = $state<string>();
  let field: HTMLInputElement | undefined = $state();
  const url = $derived(link && view !== viewIn(location.search) ? addressOf(link, layout.parts, view) : (link ?? ''));
  const isTooLong = $derived(link === '' || url.length > longestLink);

  async function copy() {
    try {
      await navigator.clipboard.writeText(url);
      copiedUrl = url;
    } catch {
      // Clipboard access was denied, so select the link for manual copying.
      field?.select();
    }
  }
</script>

{#if isTooLong}
  <p>
    This is too much for a link, which holds {longestLink.toLocaleString('en')} characters. Leave something out, or send a
    file.
  </p>
  <p><button type="button" class="btn primary" onclick={ondownload}>Download file</button></p>
{:else}
  <label class="hstack">
    Initial view
    <select class="field" bind:value={view}>
      {#each viewIds.filter((id) => isAvailable(id, features)) as id (id)}
        <option value={id}>{views[id].title}</option>
      {/each}
    </select>
  </label>
  <div class="hstack">
    <input
      class="field mono fill-width"
      aria-label="Link"
      readonly
      value={url}
      bind:this={field}
      onfocus={() => field?.select()}
    />
    <button type="button" class="btn primary" disabled={!url} onclick={copy}>
      <Icon name={copiedUrl === url ? 'check' : 'copy'} size={14} />{copiedUrl === url ? 'Copied' : 'Copy'}
    </button>
  </div>
  <p>
    {url ? `${url.length.toLocaleString('en')} characters.` : 'Packing…'}
    {url.length > safeLink ? 'If a chat app truncates it,' : 'You can also'}
    <button type="button" class="link-btn" onclick={ondownload}>download it as a file</button>.
  </p>
  <details>
    <summary>Embed in a web page</summary>
    <EmbedCode {link} {view} />
  </details>
{/if}

<style>
  .hstack {
    gap: 8px;
  }

  .hstack,
  details {
    margin-top: 8px;
  }

  p {
    margin-top: 6px;
    color: var(--ink-2);
    font-size: var(--t-s);
  }

  .link-btn {
    min-height: 0;
    text-decoration: underline;
  }

  summary {
    cursor: pointer;
  }
</style>
