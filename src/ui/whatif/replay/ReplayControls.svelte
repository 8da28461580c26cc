<!-- Says what a replay is about and how far it has come, and has its buttons. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Cause } from '../../../experiments/whatif/causes/cause.ts';
  import { announce } from '../../common/announce.ts';
  import Icon from '../../common/Icon.svelte';
  import NamedText from '../../common/NamedText.svelte';
  import { useFeatures } from '../../state/features.ts';
  import { describeReplay } from './describe.ts';
  import { leaveReplay } from './leave-replay.ts';
  import { editField } from './manifest.ts';
  import type { ReplayPlan } from './plan.ts';
  import ReplayDetails from './ReplayDetails.svelte';
  import ReplayStatus from './ReplayStatus.svelte';
  import { ReplaySession } from './session.svelte.ts';
  import type { ReplayProgress } from './stored-replay.ts';

  interface Props {
    plan: ReplayPlan;
    progress: ReplayProgress;
    onend: () => void;
  }
  let { plan, progress, onend }: Props = $props();
  const features = useFeatures();
  const { clock, connection, dialogs, stepping } = features;
  // svelte-ignore state_referenced_locally
  const session = new ReplaySession(plan, progress, features);
  const words = $derived(describeReplay(plan));
  const deciding = $derived(words.causes[0]);
  const detailsId = $props.id();
  let showsDetails = $state(false);

  $effect(() => {
    const { cluster, readOnly } = connection;
    if (cluster && !readOnly) return untrack(() => session.follow(cluster));
  });

  $effect(() => {
    if (session.stage !== 'ready') return;
    announce(`Replay: ${words.disruption}. The cluster is paused just before the disruption.`);
  });

  const edit = (cause: Cause) => editField(features, plan, cause);

  // Rejects only if the user chooses to stay.
  const leave = () => leaveReplay(features).catch(() => {});
</script>

<section class="banner sized replay" aria-label="Replay">
  <p class="subject">
    <strong class="title">Replay: <NamedText text={words.disruption} />.</strong>
    Predicted for <NamedText text={words.object} />: <strong>{words.prediction}</strong>.
    {#if deciding?.withoutField}
      {deciding.withoutField}
    {:else if deciding}
      Deciding field: <code translate="no">{deciding.field}</code>
      <button
        type="button"
        class="link-btn edit"
        aria-label="Edit the deciding field"
        onclick={() => edit(deciding.cause)}
      >
        Edit
      </button>
    {/if}
  </p>
  <p class="links">
    <span class="model">Containers are simulated.</span>
    <button
      type="button"
      class="link-btn"
      aria-expanded={showsDetails}
      aria-controls={detailsId}
      onclick={() => (showsDetails = !showsDetails)}
    >
      Details<Icon name={showsDetails ? 'down' : 'chevron'} size={12} />
    </button>
    <button type="button" class="link-btn" aria-haspopup="dialog" onclick={() => (dialogs.whatIfOpen = true)}>
      Table
    </button>
    <button type="button" class="link-btn" title="Back to my sandbox" onclick={leave}>Leave</button>
  </p>
  {#if !connection.readOnly}
    <div class="status"><ReplayStatus {session} {plan} predicted={words.outcome} /></div>
    <div class="actions">
      {#if session.stage === 'preparing' || session.stage === 'ready'}
        {#if plan.disruptions.length > 0}
          {const disabled = $derived(session.stage !== 'ready' || session.isBusy)}
          <button type="button" class="btn primary" {disabled} onclick={() => session.inject('step')}>
            <Icon name="step" size={14} />Inject and step
          </button>
          <button type="button" class="btn" {disabled} onclick={() => session.inject('run')}>
            <Icon name="play" size={14} />Inject and run
          </button>
        {/if}
      {:else if session.stage === 'running'}
        {const steps = $derived(stepping.conductor.paused || session.skipping === 'toStep')}
        {const isWaiting = $derived(session.skipping !== undefined || clock.forwarding || stepping.predicting)}
        {const isAvailable = $derived(!isWaiting && session.canAdvance)}
        <!-- With `disabled` it would lose the focus at every wait. -->
        <button
          type="button"
          class={['btn', { primary: steps && isAvailable && !session.isFinished }]}
          title={steps ? 'Run the next step, or fast-forward to it' : 'Fast-forward until something happens'}
          aria-disabled={!isAvailable}
          onclick={() => isAvailable && session.advance()}
        >
          <Icon name={steps ? 'step' : 'forward'} size={14} />{steps ? 'Next step' : 'Skip the wait'}
        </button>
      {/if}
      {#if session.stage === 'running' || session.stage === 'interrupted' || session.differs}
        <button
          type="button"
          class={['btn', { primary: session.stage === 'interrupted' || session.isFinished }]}
          disabled={session.isBusy}
          onclick={() => session.startOver()}
        >
          Start over
        </button>
      {/if}
    </div>
  {/if}
  {#if session.error}<p class="error" role="alert"><Icon name="warning" size={14} />{session.error}</p>{/if}
  <div class="details" id={detailsId} hidden={!showsDetails}>
    {#if showsDetails}<ReplayDetails {words} onedit={edit} {onend} />{/if}
  </div>
</section>

<style>
  .replay {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: 3px 16px;
    padding: 5px 8px 5px 14px;
    color: var(--ink);
    line-height: 1.35;
  }

  code {
    padding: 0 4px;
    border-radius: var(--r-s);
    background: var(--surface);
  }

  .links {
    display: flex;
    align-items: center;
    align-self: start;
    justify-content: end;
    flex-wrap: wrap;
    gap: 0 14px;
  }

  .model {
    color: var(--ink-2);
  }

  .links .link-btn,
  .error {
    display: flex;
    align-items: center;
    gap: 3px;
  }

  .actions {
    display: flex;
    flex-wrap: wrap;
    justify-content: end;
    gap: 6px;
  }

  .edit {
    text-decoration: underline;
  }

  .btn[aria-disabled='true'] {
    border-color: var(--line);
    background: var(--sunken);
    color: var(--ink-3);
    cursor: default;
  }

  .error,
  .details {
    grid-column: 1 / -1;
  }

  .error {
    color: var(--failed);
  }

  @media (max-width: 820px) {
    .subject,
    .links {
      grid-column: 1 / -1;
    }

    .links {
      order: 1;
      justify-content: start;
    }

    .details {
      order: 2;
    }
  }

  @media (max-width: 560px) {
    .status,
    .actions {
      grid-column: 1 / -1;
    }

    .actions .btn {
      flex: 1;
    }
  }

  /* Banners get a quarter of such a window and scroll in it, so the state and all the buttons come first. */
  @media (min-width: 561px) and (max-height: 480px) {
    .replay {
      grid-template-columns: minmax(0, 1fr) auto max-content;
      grid-template-areas: 'status actions actions' 'subject subject links';
      gap: 0 12px;
      padding-block: 3px;
    }

    .subject {
      grid-area: subject;
    }

    .status {
      grid-area: status;
    }

    .actions {
      grid-area: actions;
      align-items: start;
    }

    .links {
      grid-area: links;
      justify-content: end;
    }

    /* The top bar has the title too. */
    .title,
    .model {
      display: none;
    }
  }

  @media (max-width: 560px) and (max-height: 480px) {
    .status,
    .actions,
    .links {
      order: -1;
    }
  }
</style>
