<!-- Tells the learner where their work is, if this lesson cannot go on there or a lesson was taken out of the course. -->
<script lang="ts">
  import { ownIdPrefix } from '../../../cluster/browser/site.ts';
  import type { Sandbox } from '../../../cluster/sandbox/kinds.ts';
  import { currentSandbox } from '../../../cluster/storage/index.ts';
  import { leaveFor, sandboxes } from '../../sandboxes/sandboxes.svelte.ts';
  import { useFeatures } from '../../state/features.ts';
  import { stashedLessons, unstashLesson } from '../../state/files/lesson-files.ts';
  import { setHash } from '../session/lesson-url.ts';
  import type { LessonSession } from '../session/session.svelte.ts';

  let { session }: { session: LessonSession } = $props();
  const { files, layout, connection } = useFeatures();
  const former = $derived(session.formerWork);
  let listed = $state.raw<string[] | undefined>();
  let moved = $state.raw<Record<string, string>>({});
  // Listing parses every lesson, which would slow down the cluster's start. Only a course's own lessons can be gone.
  const owners = [...stashedLessons(files), ...sandboxes.all.map(({ owner = '' }) => owner)];
  if (owners.some((owner) => owner.startsWith(ownIdPrefix)))
    // svelte-ignore state_referenced_locally
    session.catalog.list().then(
      (lessons) => (listed = lessons.map(({ id }) => id)),
      () => {}, // without the list, no lesson counts as gone
    );

  const isGone = (id: string) => id.startsWith(ownIdPrefix) && listed !== undefined && !listed.includes(id);
  const nameOf = (id: string) => id.slice(ownIdPrefix.length);
  const stashed = $derived(listed && !connection.readOnly ? stashedLessons(files).filter(isGone) : []);
  // A renamed folder gives a lesson another ID, but usually not another title.
  const detached = $derived(
    sandboxes.all.filter(({ owner = '', title }) => {
      const [id = ''] = owner.split('@');
      return isGone(id) && (id === session.id || title === session.plan?.title);
    }),
  );

  function move(id: string) {
    moved = { ...moved, [id]: unstashLesson(files, id, nameOf(id)) };
    layout.show('editor');
  }

  function open({ id }: Sandbox) {
    // the Back button must not open the lesson again
    setHash('');
    leaveFor({ files }, id).catch(() => {}); // the user chose to stay, or another tab deleted the sandbox
  }
</script>

{#snippet place(sandbox: Sandbox)}
  {#if sandbox.id === currentSandbox.id}
    this sandbox
  {:else}
    the sandbox <button type="button" class="text-link" translate="no" onclick={() => open(sandbox)}>
      <bdi>{sandbox.title}</bdi>
    </button>
  {/if}
{/snippet}

{#if former?.canContinue}
  <p>
    This lesson's images have changed. Choose <em>Continue</em> to use them in your sandbox for it, which keeps your objects
    and files.
  </p>
{:else if former && !former.sandbox.isolated && !session.plan?.config}
  {#if former.isCopied || session.view?.passedElsewhere}
    <p>
      This lesson now has a cluster of its own. Your earlier work is in {@render place(former.sandbox)}.
      {#if former.isCopied}The lesson's files were copied here, with your edits.{/if}
    </p>
  {/if}
{:else if former}
  <p>
    This lesson needs a different cluster from the one you last used for it. Your earlier objects and files are kept in
    {@render place(former.sandbox)}.
    {#if former.isCopied}The lesson's files were copied here, with your edits.{/if}
  </p>
{/if}
{#each detached as sandbox (sandbox.id)}
  <p>Your work in a lesson that was renamed or removed is kept in {@render place(sandbox)}.</p>
{/each}
{#each stashed as id (id)}
  <p aria-live="polite">
    {#if moved[id]}
      Your files from <code translate="no">{nameOf(id)}</code> are now in <code translate="no">~/{moved[id]}</code>.
    {:else}
      The lesson <code translate="no">{nameOf(id)}</code> was renamed or removed, and your files from it were put aside.
      <button type="button" class="text-link" onclick={() => move(id)}>Move them to my home directory</button>
    {/if}
  </p>
{/each}

<style>
  p {
    margin-bottom: 10px;
    padding: 8px 10px;
    border-radius: 6px;
    background: var(--accent-soft);
    overflow-wrap: anywhere;
    text-align: left;
  }

  button {
    font: inherit;
    text-align: left;
  }
</style>
