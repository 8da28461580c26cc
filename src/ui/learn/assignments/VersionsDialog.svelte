<!-- Lists the other versions of an assignment's program, to read, use or delete. -->
<script lang="ts">
  import type { Version } from '../../../cluster/learner/program.ts';
  import { counted } from '../../common/counted.ts';
  import Dialog from '../../common/Dialog.svelte';
  import type { Program } from './program.svelte.ts';

  let { program }: { program: Program } = $props();
  let dialog: Dialog | undefined;

  const timeOf = ({ saved }: Version) =>
    new Date(saved).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'short' });

  /** The ID of an imported lesson starts with "~". */
  const lessonNoteOf = ({ lesson }: Version) => (lesson.startsWith('~') ? `, lesson ${lesson.slice(1)}` : '');

  async function use(version: Version) {
    await program.use(version);
    if (!program.problem) dialog?.close();
  }

  function remove(version: Version) {
    if (confirm(`Delete the version from “${version.origin}” of ${timeOf(version)}? This cannot be undone.`))
      void program.delete(version);
  }
</script>

<Dialog
  title="Other versions of {program.file}"
  width={720}
  onclose={() => (program.showsVersions = false)}
  bind:this={dialog}
>
  <p class="text-secondary">
    The version that you use becomes your program in every sandbox. The one in the editor then moves to this list.
  </p>
  {#if program.problem}<p class="text-error" role="alert">The change was not stored: {program.problem}.</p>{/if}
  <ul>
    {#each program.others as version (`${version.lesson}\n${version.source}`)}
      <li>
        <div class="wrap-row">
          <p>
            <b translate="no">{version.origin}</b><br /><span class="text-secondary">
              {timeOf(version)}{lessonNoteOf(version)}
            </span>
          </p>
          <button type="button" class="btn" onclick={() => use(version)}>Use</button>
          {#if !version.current}<button type="button" class="btn" onclick={() => remove(version)}>Delete</button>{/if}
        </div>
        <details>
          <summary>{counted(version.source.trimEnd().split('\n').length, 'line')}</summary>
          <pre class="mono" translate="no">{version.source}</pre>
        </details>
      </li>
    {:else}
      <li>There are no other versions.</li>
    {/each}
  </ul>
</Dialog>

<style>
  li {
    margin-top: 12px;
    padding-top: 12px;
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  .wrap-row {
    align-items: center;
    gap: 6px 8px;
  }

  .wrap-row p {
    flex: 1;
  }

  summary {
    padding-block: 3px;
    cursor: pointer;
  }

  pre {
    padding: 8px 10px;
    border-radius: var(--r-m);
    background: var(--raised);
    white-space: pre-wrap;
  }
</style>
