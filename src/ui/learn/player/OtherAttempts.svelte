<!-- Leads to the lesson's other sandboxes: the attempts that a reset has replaced, and copies. -->
<script lang="ts">
  import { isLessonSandbox, type Sandbox } from '../../../cluster/sandbox/kinds.ts';
  import { currentSandbox } from '../../../cluster/storage/index.ts';
  import { otherCopies } from '../../../lessons/sandboxes/placement.ts';
  import { earlierAttempts } from '../../../lessons/sandboxes/reset.ts';
  import { isSharedByLessons } from '../../../lessons/sandboxes/stored.ts';
  import { formatAgo } from '../../sandboxes/format.ts';
  import { sandboxes } from '../../sandboxes/sandboxes.svelte.ts';
  import { pageNow } from '../../state/page-time.ts';
  import type { LessonView } from '../session/catalog.ts';
  import type { LessonSession } from '../session/session.svelte.ts';

  let { session, view }: { session: LessonSession; view: LessonView } = $props();
  const tasks = $derived(view.steps.flatMap((step) => step.tasks).length);
  /** On other steps, they matter only if this cluster lacks the learner's work. */
  const isRelevant = $derived(view.step === 0 || view.passedElsewhere !== undefined);
  const { attempts, copies } = $derived.by(() => {
    // they change when a sandbox is added or deleted
    void sandboxes.all;
    const { lesson, plan } = session.sandbox.target ?? {};
    if (!isRelevant || !lesson || !plan) return { attempts: [], copies: [] };
    return { attempts: earlierAttempts(lesson, plan), copies: otherCopies(lesson, plan) };
  });
  const isShared = isSharedByLessons();
  let showsAll = $state(false);

  const opened = (sandbox: Sandbox) => `opened ${formatAgo(pageNow() - sandbox.opened)}`;
</script>

{#snippet action(label: string, title: string, onclick: () => void)}
  <button type="button" class="text-link" {title} disabled={session.sandbox.isSwitching} {onclick}>{label}</button>
{/snippet}

{#snippet bringBack(sandbox: Sandbox)}
  {@render action('Bring it back', 'Continue with its cluster, files and progress. The other attempt is kept.', () =>
    session.sandbox.bringBack(sandbox.id),
  )}
{/snippet}

{#if view.isReplaced}
  <ul>
    <li>
      <span role="alert">
        The lesson was reset in another tab, so this is now an earlier attempt. What you pass here still counts.
      </span>
      {@render bringBack(currentSandbox)}
    </li>
  </ul>
{:else if attempts.length > 0 || copies.length > 0 || (isShared && view.state !== 'done')}
  <ul aria-label="Other attempts">
    {#each copies as sandbox (sandbox.id)}
      <li>
        This lesson is also in
        {#if isLessonSandbox(sandbox)}another cluster,{:else}the sandbox “<span translate="no">
            <bdi>{sandbox.title}</bdi>
          </span>”,{/if}
        {opened(sandbox)}.
        {@render action('Continue there', 'This cluster is kept.', () => session.resume(sandbox.id))}
      </li>
    {/each}
    {#each showsAll ? attempts : attempts.slice(0, 1) as { sandbox, progress }, index (sandbox.id)}
      {const passed = $derived(tasks > 0 ? `${progress.passed.length} of ${tasks} tasks, ` : '')}
      <li>
        {index === 0 ? 'Last' : 'Earlier'} attempt{#if !isLessonSandbox(sandbox)}, in “<bdi translate="no">
            {sandbox.title}
          </bdi>”{/if}: {passed}{opened(sandbox)}.
        {@render bringBack(sandbox)}
        {#if !showsAll && attempts.length > 1}
          ·
          <button type="button" class="text-link" onclick={() => (showsAll = true)}> Older attempts </button>
        {/if}
      </li>
    {/each}
    {#if isShared && view.state !== 'done'}
      <li>
        Other lessons that you began share this cluster.
        {@render action(
          'Move to a new one',
          "Keeps your progress and the lesson's files. The objects of passed tasks come from the solution.",
          () => session.sandbox.moveToOwnSandbox(),
        )}
      </li>
    {/if}
  </ul>
{/if}

<style>
  ul {
    display: grid;
    gap: 4px;
    margin: 0 0 10px;
    padding: 8px 10px;
    border-radius: 6px;
    background: var(--accent-soft);
    list-style: none;
  }

  button {
    font: inherit;
  }
</style>
