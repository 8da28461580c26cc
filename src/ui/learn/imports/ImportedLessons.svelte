<!-- The overview section that imports lessons and lists them with their errors. -->
<script lang="ts">
  import { chosenFiles, droppedFiles, isFile } from '../../common/local-files.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import ImportedSource from './ImportedSource.svelte';
  import { Importer } from './importer.svelte.ts';

  let { session }: { session: LessonSession } = $props();
  const imports = $derived(session.imports);
  const importer = $derived(new Importer(imports));
  const sources = $derived(new Set(imports.all.map(({ source }) => source).reverse()));

  async function choose(folder: boolean) {
    await importer.openFiles(await chosenFiles(folder));
    session.showOverview();
  }

  async function submit(event: SubmitEvent) {
    event.preventDefault();
    await importer.openUrl();
    session.showOverview();
  }

  async function drop(event: DragEvent) {
    if (!event.dataTransfer?.types.includes('Files')) return;
    event.preventDefault();
    event.stopPropagation();
    await importer.openFiles((await droppedFiles(event.dataTransfer.items, Number.POSITIVE_INFINITY)).filter(isFile));
    session.showOverview();
  }
</script>

<section
  aria-label="Imported lessons"
  data-drops
  ondragover={(event) => event.preventDefault()}
  ondrop={drop}
>
  <h3>Imported lessons</h3>
  <p>
    Import lessons from a folder or zip archive that contains a <code>lesson.md</code>, or from a public GitHub repository. Imported lessons
    cannot run scripts in this page, but their manifests and commands are applied to your cluster. Killercoda and Katacoda scenarios
    (<code>index.json</code>) open the same way, and run in their own sandbox after you have reviewed their scripts.
  </p>
  <form class="sources" onsubmit={submit}>
    <button type="button" class="btn" disabled={importer.busy} onclick={() => choose(true)}>Open a folder</button>
    <button type="button" class="btn" disabled={importer.busy} onclick={() => choose(false)}>Open a zip</button>
    <span class="address">
      <input type="url" required bind:value={imports.address} placeholder="https://github.com/…" aria-label="Lessons URL" />
      <button type="submit" class="btn" class:primary={imports.address !== ''} disabled={importer.busy}>{importer.busy ? 'Opening…' : 'Open URL'}</button>
    </span>
  </form>
  {#if importer.status}<p role="status">{importer.status}</p>{/if}
  {#if imports.problem}<p class="problem" role="alert">{imports.problem}</p>{/if}
  {#each sources as source (source)}
    <ImportedSource {session} {source} onremove={(lessons) => importer.remove(lessons).then(() => session.showOverview())} />
  {/each}
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 10px;
    margin-top: 28px;
    padding-top: 18px;
    border-top: 1px solid var(--line);
  }

  h3 {
    color: var(--ink);
    font-size: var(--t-l);
    font-weight: 650;
  }

  .sources,
  .address {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px;
  }

  .address {
    flex: 1 1 300px;
    flex-wrap: nowrap;
    min-width: 0;
  }

  input {
    flex: 1;
    width: 0;
    max-width: 46ch;
    height: 28px;
    padding: 0 10px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-s);
    background: var(--surface);
  }

  .problem {
    color: var(--failed);
    overflow-wrap: anywhere;
  }

  @media (max-width: 820px) {
    .btn,
    input {
      min-height: 40px;
    }

    input {
      font-size: 16px;
    }
  }
</style>
