<!-- Inspects the selected process or object. -->
<script lang="ts">
  import { useFeatures } from '../state/features.ts';
  import ObjectInspector from './ObjectInspector.svelte';
  import ProcessInspector from './ProcessInspector.svelte';

  const { selection } = useFeatures();
</script>

{#if selection.current?.type === 'process'}
  {#key selection.current.name}<ProcessInspector name={selection.current.name} />{/key}
{:else if selection.current?.type === 'object'}
  {const at = $derived(selection.current)}
  {#key `${at.kind} ${at.namespace} ${at.name}`}
    <ObjectInspector kind={at.kind} namespace={at.namespace} name={at.name} />
  {/key}
{/if}
