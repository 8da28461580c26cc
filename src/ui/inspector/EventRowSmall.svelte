<!-- An event in a narrow column. -->
<script lang="ts">
  import type { TraceEvent } from '../../base/trace/event.ts';
  import { narrate } from '../../explain/narrate/narrate.ts';
  import NamedText from '../common/NamedText.svelte';
  import { useFeatures } from '../state/features.ts';
  import { familyOf, withDisplayNames } from '../timeline/components.ts';

  let { event, onopen }: { event: TraceEvent; onopen: () => void } = $props();
  const { timeline } = useFeatures();
  const text = $derived.by(() => {
    // A decision's outcome may be reported later.
    void timeline.total;
    return withDisplayNames(narrate(event, timeline.log));
  });
</script>

<li class="family {familyOf(event)}">
  <button class="text-secondary" type="button" onclick={onopen} title="Open in the timeline">
    <NamedText {text} />
  </button>
</li>

<style>
  li {
    position: relative;
    padding-left: 16px;
  }

  li::before {
    content: '';
    position: absolute;
    left: 3px;
    top: 0;
    bottom: 0;
    width: 2px;
    background: var(--line-2);
  }

  li::after {
    content: '';
    position: absolute;
    left: 0;
    top: 9px;
    width: 8px;
    height: 8px;
    border-radius: 2px;
    background: var(--family);
    outline: 2px solid var(--surface);
  }

  li:first-child::before {
    top: 12px;
  }

  li:last-child::before {
    bottom: auto;
    height: 12px;
  }

  button {
    width: 100%;
    padding: 4px 6px;
    border-radius: var(--r-s);
    text-align: left;
    overflow-wrap: anywhere;
  }

  button:hover {
    background: var(--sunken);
  }

  @media (max-width: 820px) {
    button {
      min-height: var(--target);
    }
  }
</style>
