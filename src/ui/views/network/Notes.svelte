<!-- What a trace could not observe. -->
<script lang="ts">
  import Icon from '../../common/Icon.svelte';

  let { notes }: { notes: readonly string[] } = $props();
</script>

{#if notes.length > 0}
  <ul class="text-caption" aria-label="Notes">
    {#each notes as note}<li><Icon name="info" size={14} />{note}</li>{/each}
  </ul>
{/if}

<style>
  ul {
    margin-top: 8px;
    padding-top: 5px;
    border-top: 1px solid var(--line);
  }

  li {
    display: flex;
    gap: 5px;
    overflow-wrap: anywhere;
  }
</style>
