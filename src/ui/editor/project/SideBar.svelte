<!--
  The file tree or the search: beside the text, or above it in a narrow pane. Both stay mounted to keep their state.
-->
<script lang="ts">
  import Splitter from '../../common/Splitter.svelte';
  import FileExplorer from './FileExplorer.svelte';
  import SearchView from './SearchView.svelte';
  import type { ProjectState } from './state.svelte.ts';

  let { project, isStacked }: { project: ProjectState; isStacked: boolean } = $props();
  let side: HTMLElement;
  const minPercent = 10;
  const maxPercent = 80;
  /** A percentage of the pane. */
  let share = $derived(isStacked ? 45 : 22);

  function resize(pixels: number) {
    const size = isStacked ? 'height' : 'width';
    const own = side.getBoundingClientRect()[size];
    const total = side.parentElement!.getBoundingClientRect()[size];
    share = Math.max(minPercent, Math.min(maxPercent, ((own + pixels) * 100) / total));
  }
</script>

<div class="side vstack" style:flex-basis="{share}%" bind:this={side}>
  <div class="vstack fill-height sized" hidden={project.view !== 'tree'}><FileExplorer {project} /></div>
  <div class="vstack fill-height sized" hidden={project.view !== 'search'}><SearchView {project} /></div>
</div>
<div class="divider">
  <Splitter axis={isStacked ? 'y' : 'x'} label="Resize the file tree" value={share} onmove={resize} />
</div>

<style>
  .side {
    flex: none;
    min-width: calc(220px * var(--size));
    min-height: 80px;
    background: var(--raised);
    font-size: var(--t-s);
  }

  .divider {
    display: grid;
    flex: 0 0 1px;
  }

  [hidden] {
    display: none;
  }

  @media (max-width: 820px) {
    .side :global(.icon-btn) {
      width: 38px;
      height: 38px;
    }

    /* Smaller text makes iOS zoom in. */
    .side :global(.field) {
      height: 34px;
      font-size: 16px;
    }
  }
</style>
