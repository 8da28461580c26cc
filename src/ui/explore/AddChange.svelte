<!-- Adds a change: a file to apply, or an object to delete. -->
<script lang="ts">
  import { messageOf } from '../../base/lib/errors.ts';
  import { readApply } from '../../experiments/explore/input.ts';
  import { type Change, describeChange } from '../../experiments/explore/scenario.ts';
  import { isManifestName } from '../../tools/manifests/limits.ts';
  import { announce } from '../common/announce.ts';
  import { useFeatures } from '../state/features.ts';
  import { isDefinition } from './manifest-files.ts';
  import { objectsOf } from './prerequisites.ts';
  import type { ExploreSession } from './session.svelte.ts';

  let { session }: { session: ExploreSession } = $props();
  const { files } = useFeatures();
  const listId = $props.id();
  const names = $derived(files.names.filter(isManifestName));
  const applied = $derived(objectsOf(session.changes.included).filter((object) => !isDefinition(object)));
  let file = $state('');
  let target = $state('');
  let problem = $state('');

  const targetOf = ({ kind = '', metadata }: (typeof applied)[number]) => `${kind.toLowerCase()}/${metadata.name}`;

  function add(change: Change) {
    problem = '';
    session.changes.add(change);
    announce(`Added: ${describeChange(change)}.`);
  }

  async function addFile(event: SubmitEvent) {
    event.preventDefault();
    try {
      add(await readApply({ files: files.forKubectl() }, file));
      file = '';
    } catch (error) {
      problem = messageOf(error);
    }
  }

  function addDeletion(event: SubmitEvent) {
    event.preventDefault();
    const text = target.trim();
    add({ delete: text, namespace: applied.findLast((object) => targetOf(object) === text)?.metadata.namespace });
    target = '';
  }
</script>

<div class="wrap-row">
  <form class="hstack" onsubmit={addFile}>
    <select class="field fill-width" aria-label="File to apply" required bind:value={file}>
      <option value="">A file to apply…</option>
      {#each names as name (name)}<option value={name} translate="no">{name}</option>{/each}
    </select>
    <button type="submit" class="btn" aria-label="Add the file">Add</button>
  </form>
  <form class="hstack" onsubmit={addDeletion}>
    <input
      class="field fill-width"
      aria-label="Object to delete"
      placeholder="An object to delete: KIND/NAME"
      title="KIND/NAME, such as configmap/web"
      required
      pattern="\s*[^\/\s]+\/[^\/\s]+\s*"
      list={listId}
      autocapitalize="off"
      spellcheck="false"
      bind:value={target}
    />
    <datalist id={listId}>
      {#each new Set(applied.map(targetOf)) as each (each)}<option value={each}></option>{/each}
    </datalist>
    <button type="submit" class="btn" aria-label="Add the deletion">Add</button>
  </form>
</div>
{#if problem}<p class="text-error" role="alert">{problem}</p>{/if}

<style>
  div {
    gap: 6px 16px;
  }

  form {
    flex: 1 1 260px;
    gap: 6px;
    min-width: 0;
  }

  p {
    white-space: pre-line;
  }
</style>
