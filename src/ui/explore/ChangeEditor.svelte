<!-- The changes to explore. The user can leave some out, reorder them, and add more. -->
<script lang="ts">
  import { tick } from 'svelte';
  import { toYaml } from '../../base/lib/encoding/yaml.ts';
  import { describeChange } from '../../experiments/explore/scenario.ts';
  import { announce } from '../common/announce.ts';
  import Icon from '../common/Icon.svelte';
  import HighlightedYaml from '../common/yaml/HighlightedYaml.svelte';
  import { useFeatures } from '../state/features.ts';
  import AddChange from './AddChange.svelte';
  import type { ExploreSession } from './session.svelte.ts';

  let { session }: { session: ExploreSession } = $props();
  const { stepping } = useFeatures();
  const { changes, definitions, files, isReading, readError } = $derived(session);
  const { entries } = $derived(changes);
  /** The ID of the entry whose objects are shown. */
  let expanded = $state<string>();

  async function move(button: HTMLElement, from: number, to: number) {
    if (!entries[to]) return;
    changes.move(from, to);
    announce(`Moved to position ${to + 1} of ${entries.length}.`);
    // An element that is moved loses the focus.
    await tick();
    button.focus();
  }
</script>

<section class="vstack" aria-label="Changes" aria-busy={isReading}>
  <h3 class="label">Your changes, in order</h3>
  {#if entries.length > 0}
    <ol class="outlined">
      {#each entries as { id, change, isIncluded }, i (id)}
        {const text = $derived(describeChange(change))}
        <li class={{ excluded: !isIncluded }}>
          <div class="hstack">
            <label class="hstack fill-width">
              <input type="checkbox" bind:checked={() => isIncluded, (value) => changes.include(i, value)} />
              <code translate="no">
                {text}{#if 'delete' in change && (change.namespace ?? files.namespace) !== files.namespace}
                  {` -n ${change.namespace}`}{/if}
              </code>
            </label>
            {#if 'apply' in change}
              <button
                type="button"
                class="link-btn"
                aria-label="YAML of {text}"
                aria-expanded={expanded === id}
                onclick={() => (expanded = expanded === id ? undefined : id)}
              >
                YAML
              </button>
            {/if}
            {#each [-1, 1] as step (step)}
              <button
                type="button"
                class={['icon-btn', { up: step < 0 }]}
                title="Move {step < 0 ? 'up' : 'down'}"
                aria-label="Move {step < 0 ? 'up' : 'down'}: {text}"
                aria-disabled={!entries[i + step]}
                onclick={({ currentTarget }) => move(currentTarget, i, i + step)}
              >
                <Icon name="down" size={14} />
              </button>
            {/each}
          </div>
          {#if expanded === id && 'apply' in change}
            <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
            <pre class="mono scroll" tabindex="0" translate="no"><HighlightedYaml
                text={change.apply.map((object) => toYaml(object as never)).join('---\n')}
              /></pre>
          {/if}
        </li>
      {/each}
    </ol>
  {:else if isReading}
    <p class="empty outlined text-secondary">
      Reading your latest changes from the API server…
      {#if stepping.conductor.paused}If that waits for a step, close this dialog and press Resume.{/if}
    </p>
  {:else if !readError}
    <p class="empty outlined">
      You have made no changes in this cluster lately. Close this dialog, and create, change or delete an object that
      your program watches, with Apply or <code translate="no">kubectl</code>. Or add a file below.
    </p>
  {/if}
  {#if readError}<p class="text-error" role="alert">Your latest changes could not be read. {readError}</p>{/if}
  {#if definitions.length > 0 && entries.length > 0}
    <p class="text-secondary">
      Installed first, from your cluster: the {definitions.length > 1
        ? 'CustomResourceDefinitions'
        : 'CustomResourceDefinition'}
      <span translate="no">{definitions.map(({ metadata }) => metadata.name).join(', ')}</span>.
    </p>
  {/if}
  <AddChange {session} />
</section>

<style>
  section {
    gap: 6px;
    overflow-wrap: anywhere;
  }

  li {
    padding: 1px 4px 1px 10px;
  }

  li + li {
    border-top: 1px solid var(--line);
  }

  label {
    gap: 8px;
    min-height: 26px;
  }

  input {
    flex: none;
    margin: 0;
    accent-color: var(--accent);
  }

  .excluded code {
    color: var(--ink-3);
    text-decoration: line-through;
  }

  button {
    flex: none;
  }

  .link-btn {
    min-height: 24px;
    padding-inline: 6px;
  }

  .up {
    rotate: 180deg;
  }

  [aria-disabled='true'],
  .icon-btn:disabled {
    opacity: 0.35;
    cursor: default;
  }

  pre {
    max-height: 200px;
    margin: 0 6px 6px 21px;
    font-size: var(--t-s);
  }

  .empty {
    padding: 8px 10px;
  }
</style>
