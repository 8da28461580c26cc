<!-- Names what a copy holds, and lets the user leave items out or add them. -->
<script lang="ts">
  import type { Group, Item } from './items.ts';

  interface Props {
    items: readonly Item[];
    onchoose: (item: Item, isIncluded: boolean) => void;
  }

  let { items, onchoose }: Props = $props();
  const titles: Record<Group, string> = {
    secrets: 'Secrets, with their values',
    volumes: 'Volumes and node disks',
    images: 'Images',
    files: 'Files',
    objects: 'Other objects',
  };
  const groups = $derived(
    Object.entries(titles)
      .map(([name, title]) => ({ name, title, members: items.filter(({ group }) => group === name) }))
      .filter(({ members }) => members.length > 0),
  );
</script>

<section class="scroll" aria-label="Contents">
  {#each groups as { name, title, members } (name)}
    {const included = $derived(members.filter(({ isIncluded }) => isIncluded))}
    <fieldset aria-label={title}>
      <h3 class="hstack">
        {title} <span class="count">{included.length} of {members.length}</span>
        <button
          type="button"
          class="link-btn"
          aria-label="Leave all out: {title}"
          onclick={() => {
            for (const item of members) onchoose(item, false);
          }}
        >
          Leave all out
        </button>
      </h3>
      {#each members as item (item.id)}
        <label>
          <input
            type="checkbox"
            checked={item.isIncluded}
            onchange={({ currentTarget }) => {
              onchoose(item, currentTarget.checked);
              // The copy decides: a Secret stays out while its namespace does.
              currentTarget.checked = item.isIncluded;
            }}
          />
          <span>
            <span class="mono" translate="no">{item.name}</span>
            {#if item.note}<span class="note">{item.note}</span>{/if}
          </span>
        </label>
      {/each}
    </fieldset>
  {:else}
    <p>There are no objects or files, so the copy is an empty cluster.</p>
  {/each}
</section>

<style>
  section {
    max-height: max(150px, 30dvh / var(--size));
    margin: 10px 0;
    padding: 0 10px 6px;
    border: 1px solid var(--line);
    border-radius: var(--r-m);
    font-size: var(--t-s);
  }

  fieldset {
    min-width: 0;
    margin: 0;
    border: 0;
    padding: 0;
  }

  h3 {
    gap: 8px;
    margin-top: 6px;
    font-size: inherit;
    font-weight: 650;
  }

  button,
  .count {
    flex: none;
    font-weight: 400;
  }

  button {
    margin-left: auto;
  }

  label {
    display: flex;
    align-items: center;
    gap: 8px;
    min-height: 24px;
    overflow-wrap: anywhere;
  }

  input {
    flex: none;
  }

  p {
    margin-top: 6px;
  }

  .note {
    margin-left: 4px;
  }

  .count,
  .note {
    color: var(--ink-2);
  }
</style>
