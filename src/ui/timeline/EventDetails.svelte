<!-- The fields of a trace record, collapsed by default. -->
<script lang="ts">
  import type { Json } from '../../base/env/env.ts';
  import type { UnplacedEvent } from '../../base/trace/event.ts';
  import { recordOf } from './describe.ts';
  import JsonValue from './JsonValue.svelte';

  let { event, label = 'Trace record' }: { event: UnplacedEvent; label?: string } = $props();
  const intents = $derived(event.intents ?? []);
</script>

<details>
  <summary>{label}</summary>
  <p class="mono" translate="no">{recordOf(event)}</p>
  {#each intents as { type, ...fields }, i (i)}
    <JsonValue title={intents.length > 1 ? `Intent ${i + 1}` : 'Intent'} value={{ type, ...fields } as Json} />
  {/each}
  <JsonValue title="Saw" value={event.saw} />
  <JsonValue title="Details" value={event.detail} />
</details>

<style>
  summary {
    width: fit-content;
    color: var(--ink-3);
    cursor: pointer;
  }

  summary:hover {
    color: var(--ink);
  }

  p {
    margin-top: 4px;
    overflow-wrap: anywhere;
  }

  @media (max-width: 820px) {
    summary {
      min-height: var(--target);
      padding: 10px 0;
    }
  }
</style>
