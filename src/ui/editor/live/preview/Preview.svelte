<!-- The rendered output of the open chart file or kustomization. Its height does not depend on the output. -->
<script lang="ts">
  import { readStored, writeStored } from '../../../../cluster/storage/index.ts';
  import Icon from '../../../common/Icon.svelte';
  import HighlightedYaml from '../../../common/yaml/HighlightedYaml.svelte';
  import { useFeatures } from '../../../state/features.ts';
  import { later } from '../../../state/page-time.ts';
  import type { Rendering } from './render.ts';
  import { Renderer } from './renderer.ts';
  import { commandOf, errorLocation, targetOf } from './target.ts';

  const { editorState, files } = useFeatures();
  const renderDelayMs = 250;
  const renderer = new Renderer();
  let expanded = $state(readStored<boolean>('rendered-open', true));
  let latest = $state.raw<Rendering & { command: string; isStale: boolean }>();
  /** Replaced whenever a file changes, to trigger a new rendering. */
  let revision = $state.raw({});
  const target = $derived(targetOf(files.openName, files.names));
  const command = $derived(target ? commandOf(target) : '');
  const shown = $derived(latest?.command === command ? latest : undefined);
  const text = $derived.by(() => {
    if (!shown) return '# Rendering…';
    if (shown.output) return shown.output;
    return shown.error ? '' : '# The output is empty.';
  });
  const location = $derived(target && shown?.error ? errorLocation(target, shown.error) : undefined);

  $effect(() => {
    void [revision, files.open];
    const requested = target;
    const { namespace } = editorState;
    if (!requested || !expanded) return renderer.stop();
    return later(renderDelayMs, () =>
      renderer.render(requested, namespace, files.forKubectl(), ({ output, error }) => {
        const isStale = Boolean(error && !output);
        latest = { command: commandOf(requested), error, isStale, output: isStale ? (shown?.output ?? '') : output };
      }),
    );
  });

  $effect(() => files.tree.subscribe(() => (revision = {})));
  $effect(() => () => renderer.stop());

  function toggle() {
    expanded = !expanded;
    writeStored('rendered-open', expanded);
  }
</script>

{#if target}
  <section class={['sized', { expanded }]} aria-label="Rendered output">
    <button type="button" class="toggle hstack" aria-expanded={expanded} title={command} onclick={toggle}>
      <Icon name="chevron" size={12} /><strong>Rendered</strong><span class="mono" translate="no">{command}</span>
    </button>
    {#if expanded}
      {#if shown?.error}
        <div class="error" role="status">
          <p class="mono" translate="no">{shown.error}</p>
          {#if location && files.exists(location.name)}
            {const { name, line } = $derived(location)}
            <button
              type="button"
              class="btn"
              onclick={() => editorState.reveal(name, { line, column: 1, endLine: line, endColumn: 1 })}
            >
              Go to line {line}
            </button>
          {/if}
        </div>
      {/if}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <pre class={['mono', { stale: shown?.isStale }]} translate="no" tabindex="0"><HighlightedYaml {text} /></pre>
    {/if}
  </section>
{/if}

<style>
  section {
    display: flex;
    flex: none;
    flex-direction: column;
    min-height: 0;
    border-top: 1px solid var(--line);
    font-size: var(--t-s);
  }

  .expanded {
    flex-basis: 38%;
  }

  .toggle {
    flex: none;
    gap: 6px;
    height: 28px;
    padding: 0 12px;
    border: 0;
    background: var(--raised);
    outline-offset: -2px;
  }

  .expanded .toggle :global(svg) {
    rotate: 90deg;
  }

  span {
    overflow: hidden;
    color: var(--ink-3);
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .mono {
    font-size: 11.5px;
  }

  .error,
  pre {
    padding: 6px 12px;
    overflow: auto;
  }

  .error {
    flex: none;
    max-height: 60%;
    background: var(--failed-soft);
  }

  .error p {
    margin-bottom: 4px;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }

  pre {
    flex: 1;
    contain: strict;
    outline-offset: -2px;
  }

  .stale {
    opacity: 0.6;
  }
</style>
