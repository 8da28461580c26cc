<!--
  Pauses, steps and fast-forwards the cluster, and sets its speed. TopBar provides the `control` style.
-->
<script lang="ts">
  import { manualUrl } from '../../../base/lib/manual.ts';
  import { announceChanges } from '../../common/announce-changes.svelte.ts';
  import { counted } from '../../common/counted.ts';
  import Icon from '../../common/Icon.svelte';
  import { latch } from '../../common/latch.svelte.ts';
  import Menu, { type MenuItem } from '../../common/Menu.svelte';
  import { useFeatures } from '../../state/features.ts';

  const { clock, connection, faults, layout, stepping, ticker } = useFeatures();

  const minuteMs = 60_000;
  const rates = [0.1, 0.25, 0.5, 1, 2, 5, 10];
  const names: Record<number, string> = { 0.1: '1/10', 0.25: '1/4', 0.5: '1/2' };
  const rateName = (rate: number) => `${names[rate] ?? (rate < 10 ? Number(rate.toFixed(1)) : Math.round(rate))}×`;
  const jumps = [1, 5];
  const lagName = (milliseconds: number) => {
    const minutes = Math.floor(milliseconds / minuteMs);
    return minutes < 60 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
  };
  const canJump = $derived(
    connection.cluster !== undefined && !clock.forwarding && !stepping.conductor.paused && !connection.readOnly,
  );
  /** Lessons and faults involve waiting for timeouts. */
  const needsJumps = latch(() => layout.lessonOpen || faults.isActive);
  const slowed = $derived(
    clock.slowdown > 1 && !stepping.conductor.paused ? `Slowed ${clock.slowdown.toFixed(1)}×` : '',
  );
  const slowedReason = 'This computer is busy, so cluster time runs slower to prevent timeouts. It recovers by itself.';
  const slowedUrl = manualUrl('learning/time.md#a-busy-computer');
  const time = $derived(clock.timeNow ? new Date(clock.timeNow).toISOString().slice(11, 19) : '--:--:--');
  const stepHintId = $props.id();
  const stepTitle = $derived.by(() => {
    if (stepping.steps.length > 0) return 'Run the next step (n)';
    return stepping.predicting ? 'Make your prediction first' : 'No step is pending';
  });

  const isPaused = $derived(stepping.conductor.paused);
  announceChanges(() => (isPaused ? 'The cluster is paused.' : 'The cluster is running.'));

  function menuItems(): MenuItem[] {
    const items: MenuItem[] = [];
    if (slowed)
      items.push({
        label: 'Why is time slowed?',
        note: `${slowedReason} Opens the manual.`,
        action: () => window.open(slowedUrl, '_blank', 'noopener'),
      });
    if (clock.behind >= minuteMs)
      items.push({
        label: 'Catch up',
        note: `${lagName(clock.behind)} behind`,
        disabled: !canJump,
        action: () => void clock.fastForward(clock.behind),
      });
    for (const minutes of jumps)
      items.push({
        label: `+${minutes} min`,
        note: 'Fast-forward',
        disabled: !canJump,
        action: () => void clock.fastForward(minutes * minuteMs),
      });
    for (const [i, rate] of rates.entries())
      items.push({
        label: rateName(rate),
        separated: i === 0,
        checked: clock.rate === rate,
        disabled: connection.readOnly,
        action: () => connection.cluster?.clock.setRate(rate),
      });
    return items;
  }
</script>

{#if !layout.window}
  <div class={['clock hstack', { paused: stepping.conductor.paused }]}>
    <!-- These appear on the left, so that Pause and Resume stay under the pointer. -->
    {#if slowed}
      <a class="control slowed" href={slowedUrl} target="_blank" rel="noopener" title={slowedReason}>
        {slowed}
      </a>
    {/if}
    {#if stepping.conductor.paused || layout.allControls}
      <button
        type="button"
        class="control step"
        disabled={stepping.steps.length === 0}
        aria-label="Step: run the next step"
        aria-describedby={stepHintId}
        title={stepTitle}
        onclick={() => connection.cluster?.conductor.step()}
      >
        <Icon name="step" />
        Step
      </button>
      <!-- Replaces the title for screen readers, which would speak its changes at every step. -->
      <span id={stepHintId} hidden>Shortcut: n</span>
    {/if}
    <button
      type="button"
      class="control"
      disabled={!connection.cluster || connection.readOnly}
      aria-label={stepping.conductor.paused ? 'Resume the cluster' : 'Pause the cluster'}
      title="{stepping.conductor.paused ? 'Resume' : 'Pause'} (p)"
      onclick={() => stepping.togglePause()}
    >
      <Icon name={stepping.conductor.paused ? 'play' : 'pause'} />
      {stepping.conductor.paused ? 'Resume' : 'Pause'}
    </button>
    <time
      class="mono"
      translate="no"
      datetime={clock.timeNow ? new Date(clock.timeNow).toISOString() : undefined}
      title="Cluster time (UTC)"
    >
      {time.slice(0, 5)}<span style:visibility={ticker.isIdle ? 'hidden' : undefined}>{time.slice(5)}</span>
    </time>
    <Menu
      label="Cluster clock"
      value="{rateName(clock.rate)}{slowed && ', slowed'}"
      class="control speed"
      items={menuItems()}
    >
      {rateName(clock.rate)}<Icon name="down" size={12} />
      {#if slowed}<small class="slowed">slowed</small>{/if}
    </Menu>
    {#if layout.allControls || needsJumps()}
      <span class="jumps">
        {#each jumps as minutes (minutes)}
          <button
            type="button"
            class="control"
            disabled={!canJump}
            title="Fast-forward cluster time by {counted(minutes, 'minute')}"
            onclick={() => clock.fastForward(minutes * minuteMs)}
          >
            +{minutes} min
          </button>
        {/each}
      </span>
    {/if}
  </div>
{/if}
{#if isPaused}
  {#await import('../../timeline/StepAnnouncer.svelte') then { default: StepAnnouncer }}<StepAnnouncer />{/await}
{/if}
{#if clock.forwarding}<div class="progress" role="progressbar" aria-label="Fast-forwarding"></div>{/if}

<style>
  .clock {
    gap: 2px;
    margin-left: auto;
    padding: 2px;
    border: 1px solid var(--bar-line);
    border-radius: 8px;
  }

  .paused {
    border-color: #e6b450;
  }

  .clock.paused .control.step:enabled {
    background: #e6b450;
    color: #1d1503;
  }

  time {
    padding: 0 8px;
    font-size: var(--t-s);
    color: var(--bar-ink);
    font-variant-numeric: tabular-nums;
    user-select: none;
  }

  .jumps {
    display: contents;
  }

  .clock :global(.control.speed) {
    position: relative;
    min-width: 44px;
    font-variant-numeric: tabular-nums;
  }

  .clock .slowed {
    color: #e6b450;
  }

  a.slowed {
    font-variant-numeric: tabular-nums;
    text-decoration: none;
  }

  small.slowed {
    display: none;
    position: absolute;
    inset: auto 0 0;
    font-size: var(--t-xs);
    line-height: 1;
  }

  /* in narrow windows the link and the jumps are in the clock menu */
  @media (max-width: 820px) {
    .clock a.slowed,
    .jumps,
    time {
      display: none;
    }

    small.slowed {
      display: block;
    }
  }

  .progress {
    position: absolute;
    inset: auto 0 -1px;
    height: 2px;
    background: linear-gradient(90deg, transparent, var(--flag-bar), transparent);
    background-size: 40% 100%;
    background-repeat: no-repeat;
    animation: run 1s linear infinite;
  }

  @keyframes run {
    from {
      background-position: -70% 0;
    }

    to {
      background-position: 170% 0;
    }
  }

  @media (max-width: 440px) {
    .paused :global(svg) {
      display: none;
    }
  }

  @media (max-width: 820px) and (max-height: 480px) {
    .clock {
      padding: 0;
    }

    small.slowed {
      position: static;
    }
  }

  @media (forced-colors: active) {
    .progress {
      background: Highlight;
    }
  }
</style>
