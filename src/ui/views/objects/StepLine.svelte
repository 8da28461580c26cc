<!-- The current step in one line, which also covers objects that the graph does not show. -->
<script lang="ts">
  import { describeIntents } from '../../../base/trace/intent-text.ts';
  import { objectOf } from '../../../explain/narrate/names.ts';
  import { describeObserved } from '../../../explain/narrate/observations.ts';
  import NamedText from '../../common/NamedText.svelte';
  import { type Activity, describeWrites } from './activity.ts';
  import { kindLabel } from './summary.ts';

  let { activity }: { activity: Activity } = $props();
  const { actor, decision, writes } = $derived(activity);
  const observed = $derived(
    decision.gate === 'reconcile' || decision.gate === 'sync pod' ? describeObserved(decision) : '',
  );
  const action = $derived.by(() => {
    const last = writes.at(-1);
    if (!last)
      return [objectOf(decision.subject), describeIntents(decision) ?? decision.gate].filter(Boolean).join(': ');
    const alike = writes.filter(({ kind }) => kind === last.kind);
    const target = alike.length === 1 && last.name ? ` (${kindLabel(last.kind)} ${last.name})` : '';
    const others = last.others?.length ? `, also ${last.others.join(', ')}` : '';
    return `${last.revision ? 'Committed' : 'Planned'}: ${describeWrites(alike)}${target}${others}`;
  });
</script>

<p title="{observed} {action}"><b translate="no">{actor}</b> {observed} <span><NamedText text={action} /></span></p>

<style>
  p {
    display: -webkit-box;
    overflow: hidden;
    color: var(--ink);
    line-height: 15px;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
  }

  b {
    padding: 0 6px;
    border-radius: 8px;
    background: var(--ink);
    color: var(--surface);
  }

  span {
    color: var(--step);
  }
</style>
