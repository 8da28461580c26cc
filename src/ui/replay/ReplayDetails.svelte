<!-- The selected object at one step of a replay, or else the program's log. -->
<script lang="ts">
  import { objectKey } from '../../tools/manifests/object.ts';
  import { reveal } from '../common/reveal.ts';
  import HighlightedYaml from '../common/yaml/HighlightedYaml.svelte';
  import { useFeatures } from '../state/features.ts';
  import { idOf } from '../views/objects/types.ts';
  import type { PlayedRun } from './playback.svelte.ts';
  import type { Recording } from './recording.ts';
  import { actorName } from './recording-actors.ts';
  import { yamlAround } from './recording-yaml.ts';

  interface Props {
    run: PlayedRun;
    /** Of the run that failed, which may be another one. */
    culprit: Recording['culprit'];
    onselect: (position: number) => void;
  }
  let { run, culprit, onselect }: Props = $props();
  const { recording, position } = $derived(run);
  const { log, replicas } = $derived(run.replay);
  const { selection } = useFeatures();
  const maxLines = 500;
  let output = $state<HTMLElement>();

  const isViolation = $derived(position === recording.violation);
  const selected = $derived(selection.current?.type === 'object' ? selection.current : undefined);
  const isCulprit = $derived(selected && culprit && idOf(selected) === idOf(objectKey(culprit.object)));
  const object = $derived(
    selected && recording.objectAt(position, selected, isCulprit ? culprit?.object.metadata.generateName : undefined),
  );
  // The field stays marked at other steps, to show how it got its value.
  const field = $derived(isCulprit ? culprit?.field : undefined);
  const lines = $derived(
    log.filter(({ seq }) => position === run.last || seq <= recording.seqAt(position)).slice(-maxLines),
  );

  const center = (mark: HTMLElement) => queueMicrotask(() => reveal(mark, 'center'));

  $effect(() => {
    if (lines.length > 0) output?.scrollTo(0, output.scrollHeight);
  });
</script>

<section class={['details vstack', { violation: isViolation }]} aria-label={selected ? 'Selected object' : 'Log'}>
  <h3 class="hstack">
    <span class="truncate fill-width">
      {#if selected}
        {const isDeleted = $derived(isViolation && culprit?.deleted && object === culprit.object)}
        <span translate="no">{object?.kind ?? selected.kind} {object?.metadata.name ?? selected.name}</span>{isDeleted
          ? ', before it was deleted'
          : ''}
      {:else}
        Log
      {/if}
    </span>
    {#if selected}
      <button type="button" class="link-btn" onclick={() => selection.select(undefined)}>Show the log</button>
    {/if}
  </h3>
  {#if object}
    {const [before, marked, after] = $derived(yamlAround(object, field))}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <pre class="mono scroll fill-height" tabindex="0" translate="no"><HighlightedYaml
        text={before}
      />{#if marked}{#key object}<mark {@attach center}>{marked}</mark>{/key}{/if}<HighlightedYaml text={after} /></pre>
  {:else if selected}
    <p class="text-muted">It does not exist at this step.</p>
  {:else if lines.length === 0}
    <p class="text-muted">
      {log.length > 0
        ? 'Nothing has been logged by this step.'
        : 'The program logged nothing. Call log() to see its decisions here.'}
    </p>
  {:else}
    <ol class="mono scroll fill-height" bind:this={output}>
      {#each lines as line (line)}
        <li>
          <button type="button" title="Go to this step" onclick={() => onselect(recording.positionOf(line.seq))}>
            <span translate="no"><span class="text-muted">{actorName(line.replica, replicas)}:</span> {line.text}</span>
          </button>
        </li>
      {/each}
    </ol>
  {/if}
</section>

<style>
  li button {
    min-height: 24px;
    text-align: left;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
