<!-- An object's conditions, each with a description and its reason. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { type Condition, describeCondition } from '../../explain/fields/conditions.ts';
  import { glyphs } from '../common/tone-glyphs.ts';
  import WhyButton from './WhyButton.svelte';

  let { conditions, why }: { conditions: readonly Condition[]; why?: Snippet<[type: string]> | undefined } = $props();
  let opened = $state<string | undefined>();
  const healthyWhenFalse = /Pressure|Unavailable|Failure|Problem|SlowStart/;
  const isHealthy = ({ type, status }: Condition) => status === (healthyWhenFalse.test(type) ? 'False' : 'True');
</script>

{#if conditions.length > 0}
  <h3>Conditions</h3>
  <ul>
    {#each conditions as condition (condition.type)}
      {const open = $derived(opened === condition.type)}
      <li class={{ good: isHealthy(condition) }}>
        {#if why}
          <WhyButton
            about="condition {condition.type}"
            {open}
            ontoggle={() => (opened = open ? undefined : condition.type)}
          />
        {/if}
        <span class="words">
          <span aria-hidden="true">{isHealthy(condition) ? glyphs.ready : glyphs.failed}</span>
          {describeCondition(condition)}
        </span>
        <span class="raw" translate="no">{condition.type}: {condition.status}</span>
        {#if condition.message || condition.reason}<p translate="no">{condition.message || condition.reason}</p>{/if}
        {#if open}{@render why?.(condition.type)}{/if}
      </li>
    {/each}
  </ul>
{/if}

<style>
  h3 {
    margin: 16px 0 6px;
    font-size: var(--t-s);
    font-weight: 650;
  }

  ul {
    display: grid;
    gap: 6px;
    font-size: var(--t-s);
  }

  li {
    --tone: var(--waiting);
  }

  li.good {
    --tone: var(--ready);
  }

  .words {
    margin-right: 6px;
    color: var(--tone);
    font-weight: 600;
  }

  .raw,
  p {
    color: var(--ink-3);
    overflow-wrap: anywhere;
  }

  @media (max-width: 820px) and (min-height: 481px) {
    ul {
      gap: 20px;
    }
  }
</style>
