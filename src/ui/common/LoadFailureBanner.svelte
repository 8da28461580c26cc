<!-- Reports failed dynamic imports. Every dialog has one too, because a modal dialog makes the page's banner inert. -->
<script lang="ts">
  import { loadFailureCauses, loadFailures, reload } from './load-failures.ts';

  const detail = $derived.by(() => {
    const files = [...loadFailures].filter(Boolean);
    const latest = files.at(-1);
    if (!latest) return '';
    let text = latest;
    if (files.length > 1) text += ` and ${files.length - 1} more`;
    const cause = loadFailureCauses.get(latest);
    if (cause) text += `: ${cause}`;
    return ` (${text})`;
  });
</script>

{#if loadFailures.size > 0}
  <div class="sized banner" role="alert" {@attach (element) => element.closest('dialog')?.scrollTo(0, 0)}>
    <p>
      <strong>Part of Drydock could not be loaded</strong>{detail}. You may be offline, or the site may have been
      updated.
    </p>
    <button type="button" class="btn" onclick={reload}>Reload</button>
  </div>
{/if}

<style>
  div {
    background: var(--waiting-soft);
  }

  :global(dialog) div {
    zoom: 1;
    margin-bottom: 12px;
    border: 0;
    border-radius: var(--r-m);
  }
</style>
