<!-- Opens a cell's replay, and then links to it, because the browser may have blocked the new tab. -->
<script lang="ts">
  import type { OpenedReplay, ReplayRequest, WhatIfHost } from '../../experiments/whatif/host.ts';
  import { announce } from '../common/announce.ts';
  import Icon from '../common/Icon.svelte';
  import { sentenceOf } from '../sandboxes/format.ts';

  let { host, request }: { host: WhatIfHost; request: ReplayRequest } = $props();
  let isOpening = $state(false);
  let opened = $state.raw<OpenedReplay | undefined>();
  let error = $state('');

  async function open() {
    if (isOpening) return;
    isOpening = true;
    error = '';
    try {
      opened = await host.openReplay?.(request);
      announce('The replay is ready in a new sandbox.');
    } catch (cause) {
      error = `The replay could not be opened. ${sentenceOf(cause)}`;
      announce(error);
    } finally {
      isOpening = false;
    }
  }
</script>

{#if host.openReplay}
  <!-- It is not disabled while it works, so that it keeps the focus. -->
  <button
    type="button"
    class="btn"
    title="Opens a new sandbox in a new tab, paused just before the disruption"
    aria-disabled={isOpening}
    onclick={open}
  >
    <Icon name="external" size={14} />{isOpening ? 'Preparing the replay…' : 'Open the replay'}
  </button>
{/if}
{#if error}
  <p class="text-secondary text-error">{error}</p>
{:else if opened}
  <p class="text-secondary">
    If no tab opened, go to <a href={opened.url} target="_blank" rel="noopener" translate="no">{opened.title}</a>.
  </p>
{/if}

<style>
  button {
    align-self: flex-start;
  }

  button[aria-disabled='true'] {
    color: var(--ink-3);
    cursor: progress;
  }
</style>
