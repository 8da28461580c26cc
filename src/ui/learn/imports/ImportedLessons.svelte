<!-- The form that imports lessons, and the imported lessons with their errors. -->
<script lang="ts">
  import { chosenFiles, droppedFiles, isFile } from '../../common/local-files.ts';
  import Panel from '../content/Panel.svelte';
  import { setHash } from '../session/lesson-url.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import ImportedSource from './ImportedSource.svelte';
  import { Importer } from './importer.svelte.ts';

  let { session, showsForm }: { session: LessonSession; showsForm: boolean } = $props();
  const imports = $derived(session.imports);
  const importer = $derived(new Importer(imports));
  const sources = $derived(new Set(imports.all.map(({ source }) => source).reverse()));

  /** Makes the page's URL a link to the latest import. */
  function updateUrl() {
    const address = imports.all.at(-1)?.address;
    if (session.overview === 'lessons') setHash(address ? `#lessons/${address}` : '#lessons');
  }

  const choose = async ({ folder }: { folder: boolean }) =>
    importer.openFiles(await chosenFiles(folder)).then(updateUrl);
  const drop = async (items: DataTransferItemList) =>
    importer.openFiles((await droppedFiles(items, Number.POSITIVE_INFINITY)).filter(isFile)).then(updateUrl);

  function submit(event: SubmitEvent) {
    event.preventDefault();
    void importer.openUrl().then(updateUrl);
  }
</script>

{#if showsForm || sources.size > 0 || imports.problem}
  <Panel title={showsForm ? 'Import lessons' : 'Imported lessons'} ondrop={drop}>
    {#if showsForm}
      <form class="wrap-row" onsubmit={submit}>
        <button type="button" class="btn" disabled={importer.busy} onclick={() => choose({ folder: true })}>
          Open a folder
        </button>
        <button type="button" class="btn" disabled={importer.busy} onclick={() => choose({ folder: false })}>
          Open a zip
        </button>
        <span class="hstack">
          <input
            class="field fill-width"
            type="url"
            required
            bind:value={imports.address}
            placeholder="https://github.com/…"
            aria-label="Lessons URL"
          />
          <button type="submit" class={['btn', { primary: imports.address !== '' }]} disabled={importer.busy}>
            {importer.busy ? 'Opening…' : 'Open URL'}
          </button>
        </span>
      </form>
      <p class="text-muted">
        Each lesson gets a cluster of its own. Lessons (<code translate="no">lesson.md</code>) cannot run scripts in
        this page, but their manifests and commands are applied to that cluster. Killercoda and Katacoda scenarios (<code
          translate="no"
        >
          index.json
        </code>) start after you have reviewed their scripts.
      </p>
    {/if}
    {#if importer.status}<p role="status">{importer.status}</p>{/if}
    {#if imports.problem}<p class="text-error" role="alert">{imports.problem}</p>{/if}
    {#each sources as source (source)}
      <ImportedSource {session} {source} onremove={(lessons) => importer.remove(lessons).then(updateUrl)} />
    {/each}
  </Panel>
{/if}

<style>
  span {
    flex: 1 1 300px;
    gap: 8px;
    min-width: 0;
    max-width: 520px;
  }
</style>
