<!-- Buttons for the main views and those of installed add-ons, and a menu that describes all views. -->
<script lang="ts">
  import Icon from '../common/Icon.svelte';
  import Menu from '../common/Menu.svelte';
  import { useFeatures } from '../state/features.ts';
  import { type ViewId, viewIds } from '../state/view-ids.ts';
  import { isAvailable, views } from './registry.ts';

  /** `compact` leaves only the menu. */
  let { compact }: { compact: boolean } = $props();
  const features = useFeatures();
  const { layout } = features;
  const menuOnly: readonly ViewId[] = ['scheduling', 'network', 'raft', 'keys'];

  const available = $derived(viewIds.filter((id) => isAvailable(id, features)));
  const current = $derived(available.includes(layout.view) ? layout.view : 'cluster');
  const buttons = $derived(compact ? [] : available.filter((id) => !menuOnly.includes(id)));
  /** The current view's title if it has no button, or else ''. */
  const inMenu = $derived(buttons.includes(current) ? '' : views[current].title);
  const items = $derived(
    available.map((id) => ({
      label: views[id].title,
      note: views[id].description,
      checked: id === current,
      action: () => layout.showView(id),
    })),
  );
</script>

<fieldset aria-label="Views">
  {#each buttons as id (id)}
    <button
      type="button"
      class={['view', { current: id === current }]}
      aria-pressed={id === current}
      data-pane-start={id === current ? '' : undefined}
      title={views[id].description}
      onclick={() => layout.showView(id)}
    >
      {views[id].title}
    </button>
  {/each}
  {#if buttons.length < available.length}
    <Menu label="More views" value={inMenu} class={inMenu ? 'view current' : 'view'} align="left" {items}>
      {inMenu || 'More views'}<Icon name="down" size={12} />
    </Menu>
  {/if}
</fieldset>

<style>
  fieldset {
    flex: none;
    display: flex;
    margin: 0 auto 0 0;
    padding: 0;
    border: 0;
  }

  fieldset :global(.view) {
    display: flex;
    align-items: center;
    gap: 5px;
    height: 32px;
    padding: 0 10px;
    font-size: var(--t-s);
    color: var(--ink-2);
    white-space: nowrap;
  }

  fieldset :global(.view:hover) {
    color: var(--ink);
  }

  fieldset :global(.current) {
    color: var(--ink);
    font-weight: 650;
    box-shadow: inset 0 -2px var(--accent);
  }

  @media (max-width: 820px) {
    fieldset :global(.view) {
      height: var(--target);
    }
  }
</style>
