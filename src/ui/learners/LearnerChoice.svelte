<!-- Asks who is at the computer: one of its learners, someone new or a guest. -->
<script lang="ts">
  import { isSameName } from '../../cluster/learner/names.ts';
  import { isGuest, learnerSettings } from '../../cluster/storage/index.ts';
  import { type Learner, learnerId, listLearners } from '../../cluster/storage/operations.ts';
  import OperationStatus from '../sandboxes/OperationStatus.svelte';
  import { Operation } from '../sandboxes/operation.svelte.ts';
  import { learner } from '../state/learner.svelte.ts';
  import NameInput from './NameInput.svelte';
  import type { Choice } from './switch-learner.ts';

  interface Props {
    /** Labels the buttons for someone new and for a guest. */
    verb?: string;
    /** Leaves out a learner without a name, and asks a guest for one. */
    needsName?: boolean;
    /** Called if it is this tab's learner. Without it, the tab has none yet. */
    onstay?: () => void;
    /** Resolves once the page is changing to that learner. */
    onchoose: (choice: Choice) => Promise<undefined>;
  }

  let { verb = 'Continue', needsName = false, onstay, onchoose }: Props = $props();
  const operation = new Operation();
  const headingId = $props.id();
  let others = $state.raw<Learner[]>([]);
  let name = $state('');
  let form: HTMLFormElement;
  /** This tab's learner has no name, and the one that is typed may be theirs. */
  const isUnnamed = $derived(onstay !== undefined && !learner.name && !isGuest());
  let isOwnWork = $state(false);

  const listing = listLearners().then((all) => {
    others = all.filter(({ id, name }) => id !== learnerId && (name || !needsName));
  });

  const choose = (choice: Choice) => operation.run('Switching…', () => onchoose(choice));

  function add(event: SubmitEvent) {
    event.preventDefault();
    void operation.run('Switching…', async () => {
      await listing;
      const taken = [learner, ...others].find((each) => each.name && isSameName(each.name, name.trim()));
      if (taken)
        throw new Error(`“${taken.name}” is listed above. If that is someone else, add an initial to your name`);
      if (!isOwnWork) return onchoose({ kind: 'new', name: name.trim() });
      learnerSettings.set('name', name.trim());
      onstay?.();
      return '';
    });
  }

  function addGuest() {
    if (!needsName || form.reportValidity()) void choose({ kind: 'guest', name: name.trim() });
  }
</script>

{#snippet identity(name: string, unnamed: string)}
  <span class="truncate">
    {#if name}I am <bdi translate="no">{name}</bdi>{:else}{unnamed}{/if}
  </span>
{/snippet}

<div class="listed wrap-row scroll">
  {#if onstay && (learner.name || !needsName)}
    <button type="button" class="btn primary" disabled={operation.busy} onclick={onstay}>
      {@render identity(learner.name, isGuest() ? 'Stay as a guest' : 'Stay without a name')}
    </button>
  {/if}
  {#each others as { id, name } (id)}
    <button type="button" class="btn" disabled={operation.busy} onclick={() => choose({ kind: 'listed', id, name })}>
      {@render identity(name, 'The work without a name is mine')}
    </button>
  {/each}
</div>
<h3 id={headingId}>Someone else</h3>
<form class="wrap-row" aria-labelledby={headingId} bind:this={form} onsubmit={add}>
  <NameInput bind:value={name} />
  <button type="submit" class="btn" disabled={operation.busy}>{verb}</button>
  <button type="button" class="btn" disabled={operation.busy} onclick={addGuest}>{verb} as a guest</button>
</form>
{#if isUnnamed}
  <label class="hstack"><input type="checkbox" bind:checked={isOwnWork} />The work on this page is mine.</label>
{/if}
<p>
  Each learner has their own sandboxes and progress. A guest's work is deleted when they leave.
  {#if onstay && isGuest()}<strong>Changing the learner deletes this guest session's work.</strong>{/if}
</p>
<OperationStatus {operation} />

<style>
  .listed {
    gap: 8px;
    max-height: 40dvh;
    /* Leaves room for the focus ring. */
    margin: 8px -4px 0;
    padding: 4px;
  }

  .listed button {
    max-width: 100%;
  }

  h3 {
    margin: 12px 0 6px;
    font-size: inherit;
    font-weight: 650;
  }

  form,
  label {
    gap: 8px;
  }

  label {
    margin-top: 10px;
  }

  p {
    margin-top: 10px;
    color: var(--ink-2);
  }
</style>
