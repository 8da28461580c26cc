<!--
  Draws the DNS queries between the pod and its name server. The search domain that the resolver appended is marked.
-->
<script lang="ts">
  import type { PathRequest } from '../../../explain/packet-path/model.ts';
  import { failureMark, failureTitles, type Step } from './hops.ts';

  interface Props {
    steps: readonly Step[];
    request: PathRequest;
    current: number;
    choose: (index: number) => void;
  }
  let { steps, request, current, choose }: Props = $props();
  const server = $derived(steps[0]?.hop.packet?.destination);
  const usesSearchList = $derived(steps.some(({ hop }) => hop.lookup?.searchDomain));
</script>

<div class="lookups">
  <header class="hstack">
    <b class="truncate" translate="no">{request.pod}</b>
    {#if server}<b class="truncate">Name server <span translate="no">{server}</span></b>{/if}
  </header>
  <div class="lifelines">
    {#each steps as { hop: { label, lookup, failure }, index } (index)}
      <button
        type="button"
        class={{ failed: failure }}
        aria-current={index === current ? 'step' : undefined}
        tabindex={index === current ? 0 : -1}
        onclick={() => choose(index)}
      >
        {#if lookup}
          <span class="query arrow mono" translate="no">
            <span class="number">{index + 1}</span>{lookup.host}{#if lookup.searchDomain}
              <mark>
                .{lookup.searchDomain}
              </mark>
            {/if}
          </span>
          <span
            class={['response mono', { arrow: lookup.response, found: !failure && index === steps.at(-1)?.index }]}
            translate="no"
          >
            {#if failure}{failureMark(failure)} {failureTitles[failure]}:{/if}
            {lookup.response ?? 'no response'}
          </span>
        {:else}
          <span class="mono" translate="no">
            {#if failure}{failureMark(failure)}{/if}
            {label}
          </span>
        {/if}
      </button>
    {/each}
  </div>
  {#if usesSearchList}
    <p class="text-caption">
      <mark>Search domains</mark> from the pod's <span translate="no">/etc/resolv.conf</span> are tried in order.
    </p>
  {/if}
</div>

<style>
  .lookups {
    width: min(100% - 12px, 520px);
    margin: auto;
  }

  header {
    justify-content: space-between;
    gap: 12px;
  }

  b {
    min-width: 64px;
    padding: 2px 8px;
    border: 1px solid var(--ready);
    border-radius: var(--r-s);
    background: var(--ready-soft);
    font-weight: 600;
  }

  .lifelines {
    margin: 0 min(30px, 4%);
    padding: 4px 0;
    border: solid var(--line-2);
    border-width: 0 2px;
  }

  button {
    display: grid;
    align-items: center;
    width: 100%;
    min-height: 40px;
    padding: 2px 0 7px;
    color: var(--ink-2);
    line-height: 18px;
    overflow-wrap: anywhere;
    outline-offset: -2px;
  }

  button:hover {
    background: var(--raised);
  }

  button[aria-current] {
    --wire: var(--accent);
    background: var(--surface);
    box-shadow: 0 0 0 2px var(--accent);
  }

  .mono {
    position: relative;
    padding: 0 24px;
    font-size: 1em;
  }

  .query,
  .found {
    color: var(--ink);
  }

  .found {
    font-weight: 700;
  }

  .failed .response {
    color: var(--failed);
    font-weight: 700;
  }

  .number {
    position: absolute;
    left: 6px;
    color: var(--ink-2);
    font: var(--t-xs) / 18px var(--font);
  }

  .arrow {
    border-bottom: 1px solid var(--wire, var(--ink-3));
  }

  .response.arrow {
    border-bottom-style: dashed;
  }

  .arrow::after {
    content: '';
    position: absolute;
    right: 0;
    bottom: -5px;
    width: 8px;
    height: 9px;
    background: var(--wire, var(--ink-3));
    clip-path: polygon(0 0, 100% 50%, 0 100%);
  }

  .response::after {
    right: auto;
    left: 0;
    rotate: 180deg;
  }

  mark {
    text-decoration: underline dotted;
    border-radius: 3px;
    background: var(--waiting-soft);
    color: var(--ink);
  }

  p {
    margin-top: 3px;
    text-align: center;
  }
</style>
