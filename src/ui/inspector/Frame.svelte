<!-- The inspector's title, actions and tabs. -->
<script lang="ts">
  import { onMount, type Snippet } from 'svelte';
  import Icon from '../common/Icon.svelte';
  import { takeFocus } from '../common/take-focus.ts';
  import GlossaryText from '../glossary/GlossaryText.svelte';
  import { useFeatures } from '../state/features.ts';

  interface Props {
    kind: string;
    name: string;
    namespace?: string | undefined;
    tabs: readonly { id: string; label: string }[];
    tab: string;
    actions?: Snippet;
    children: Snippet;
  }
  let { kind, name, namespace, tabs, tab = $bindable(), actions, children }: Props = $props();
  const { connection, selection } = useFeatures();
  let height = $state(Number.POSITIVE_INFINITY);
  const lowHeightPx = 300;
  const low = $derived(height < lowHeightPx);
  // In a low pane, log lines take the space of the actions, and the kubectl command is reached by scrolling.
  const compact = $derived(low && tab === 'logs');

  let heading: HTMLElement;
  onMount(() => takeFocus(() => heading));

  function inspectNamespace(name: string) {
    selection.select({ type: 'object', kind: 'Namespace', name, ...(tab === 'logs' && { tab }) });
  }

  function key(event: KeyboardEvent) {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!step) return;
    const at = tabs.findIndex((each) => each.id === tab);
    tab = tabs[(at + step + tabs.length) % tabs.length]?.id ?? tab;
    requestAnimationFrame(() => document.getElementById(`inspector-${tab}`)?.focus());
  }
</script>

<div class={['frame sized vstack', { low, compact }]} bind:clientHeight={height}>
  <header>
    <div class="title wrap-row fill-width">
      <!-- The glossary would explain a Knative Service as a core one. -->
      <p class="label">
        <span translate="no">
          {#if kind.includes('.')}{kind}{:else}<GlossaryText text={kind} all />{/if}
        </span>{#if namespace}
          {' in '}<button
            type="button"
            class="link-btn text-link"
            translate="no"
            title="Inspect the namespace"
            onclick={() => inspectNamespace(namespace)}
          >
            {namespace}
          </button>
        {/if}
      </p>
      <h2 translate="no" tabindex="-1" data-pane-start bind:this={heading}>{name}</h2>
    </div>
    <button
      type="button"
      class="icon-btn"
      aria-label="Close the inspector"
      title="Close (Esc)"
      onclick={() => selection.select(undefined)}
    >
      <Icon name="close" />
    </button>
  </header>
  {#if actions && !connection.past && !compact}<div class="actions hstack">{@render actions()}</div>{/if}
  <div class="tabs wrap-row" role="tablist" aria-label="Inspector" tabindex="-1" onkeydown={key}>
    {#each tabs as each (each.id)}
      <button
        class="text-muted"
        type="button"
        id="inspector-{each.id}"
        role="tab"
        aria-selected={tab === each.id}
        tabindex={tab === each.id ? 0 : -1}
        onclick={() => (tab = each.id)}
      >
        {each.label}
      </button>
    {/each}
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div
    class="body scroll fill-height"
    role="tabpanel"
    aria-label={tabs.find((each) => each.id === tab)?.label}
    tabindex="0"
  >
    {@render children()}
  </div>
</div>

<style>
  .frame {
    height: 100%;
    min-height: 0;
  }

  header {
    flex: none;
    display: flex;
    align-items: flex-start;
    gap: 8px;
    padding: 6px 8px 4px 16px;
  }

  .title {
    align-items: baseline;
    gap: 0 8px;
  }

  .link-btn {
    font: inherit;
    letter-spacing: inherit;
    text-transform: inherit;
  }

  h2 {
    font-size: var(--t-l);
    font-weight: 650;
    line-height: 1.3;
    overflow-wrap: anywhere;
  }

  .actions {
    flex: none;
    flex-wrap: wrap;
    gap: 6px;
    padding: 0 16px 4px;
  }

  .tabs {
    flex: none;
    padding: 0 10px;
    border-bottom: 1px solid var(--line);
    overflow-x: auto;
    scrollbar-width: none;
  }

  .tabs button {
    height: 32px;
    padding: 0 8px;
    font-weight: 500;
    white-space: nowrap;
    outline-offset: -2px;
  }

  .tabs button[aria-selected='true'] {
    color: var(--ink);
    box-shadow: inset 0 -2px var(--accent);
  }

  .body {
    padding: 10px 16px 16px;
  }

  /* The tabs must not move when the actions return, or a double click would hit Delete. */
  .low .actions,
  .low .body {
    order: 1;
  }

  .low .actions {
    padding: 6px 16px 0;
  }

  .compact .body {
    --min-log-height: calc(100cqh - 34px);
    container-type: size;
    padding: 6px 8px;
  }

  @media (max-width: 820px) {
    .tabs {
      flex-wrap: nowrap;
    }

    .tabs button {
      height: var(--target);
      padding: 0 12px;
    }
  }

  /* At 400 % zoom the controls would leave no room for the content, so they scroll away. */
  @media (max-width: 560px) and (max-height: 320px) {
    .frame {
      overflow-y: auto;
    }

    .tabs {
      flex-wrap: wrap;
    }

    .tabs button {
      padding: 0 8px;
    }

    .body {
      min-height: 75dvh;
    }
  }
</style>
