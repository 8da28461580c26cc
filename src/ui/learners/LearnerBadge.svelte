<!-- Shows whose work the page has, and leads to another learner. -->
<script lang="ts">
  import { isGuest } from '../../cluster/storage/index.ts';
  import { useFeatures } from '../state/features.ts';
  import { learner } from '../state/learner.svelte.ts';

  /** `place`: in a top bar, or on a line of its own below one. */
  let { place }: { place: 'bar' | 'line' } = $props();
  const { dialogs } = useFeatures();
  const label = $derived.by(() => {
    if (!isGuest()) return learner.name || 'No name';
    return learner.name ? `${learner.name} (guest)` : 'Guest';
  });
</script>

<section aria-label="Learner" class={['learner hstack', place, { sized: place === 'line' }]}>
  <bdi class="truncate" translate={learner.name ? 'no' : undefined} title={label}>{label}</bdi>
  <button type="button" class="text-link" aria-haspopup="dialog" onclick={() => (dialogs.learner = 'choose')}>
    {isGuest() && !learner.name ? 'End session' : 'Not you?'}
  </button>
</section>

<style>
  .learner {
    gap: 8px;
    min-width: 0;
    font-size: var(--t-s);
  }

  bdi {
    font-weight: 650;
  }

  button {
    flex: none;
    min-height: 24px;
    font: inherit;
  }

  .bar {
    max-width: 240px;
    min-width: 110px;
    margin: 0 8px;
  }

  .line {
    justify-content: end;
    padding: 0 12px;
    background: var(--bar);
    color: var(--bar-ink);
  }

  .bar button,
  .line button {
    color: #8cc7f6;
  }
</style>
