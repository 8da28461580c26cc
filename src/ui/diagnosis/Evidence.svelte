<!-- The evidence of a diagnosis: fields, Events, log lines, sockets and changes. -->
<script lang="ts">
  import type { Diagnosis } from '../../explain/diagnose/diagnose.ts';
  import { describeObservation, evidenceOf } from '../../explain/observation-text.ts';
  import GlossaryProse from '../glossary/GlossaryProse.svelte';
  import { useFeatures } from '../state/features.ts';

  let { why }: { why: Diagnosis } = $props();
  const { clock, connection } = useFeatures();
  const observations = $derived(evidenceOf(why));
  const now = $derived(connection.past?.time ?? clock.time);
</script>

{#if observations.length > 0}
  <section aria-label="Evidence">
    <h3>Evidence</h3>
    <ul>
      {#each observations as observation, i (i)}
        {const { title, lines } = $derived(describeObservation(observation, now))}
        <li>
          {#if observation.type === 'record'}<GlossaryProse
              text={title}
            />{:else if observation.type === 'field' || observation.type === 'change'}<code translate="no">
              {title}
            </code>{:else}{title}{/if}
          {#if lines.length > 0}<pre translate="no">{lines.join('\n')}</pre>{/if}
        </li>
      {/each}
    </ul>
  </section>
{/if}

<style>
  section {
    margin-bottom: 14px;
  }

  h3 {
    margin: 0 0 4px;
    font-size: var(--t-s);
    font-weight: 650;
  }

  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }

  li {
    padding: 5px 0;
    border-top: 1px solid var(--line);
    font-size: var(--t-s);
    overflow-wrap: anywhere;
  }

  code {
    font-size: inherit;
  }

  pre {
    margin: 4px 0;
    padding: 6px 8px;
    border-radius: var(--r-m);
    background: var(--raised);
    font-size: var(--t-s);
    white-space: pre-wrap;
  }
</style>
