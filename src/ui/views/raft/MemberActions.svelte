<!-- What the user can do to one etcd member. -->
<script lang="ts">
  import { useFeatures } from '../../state/features.ts';
  import { demoKey } from './describe.ts';
  import type { Member } from './frame.ts';
  import type { RaftSession } from './session.svelte.ts';

  let { member, session, disabled }: { member: Member; session: RaftSession; disabled: boolean } = $props();
  const { connection, faults } = useFeatures();
  const name = $derived(member.name);
  const inactive = $derived(disabled || member.state !== 'running');
  const isCut = $derived(faults.cuts.some(({ a, b }) => a === name || b === name));
  const stopped = $derived(member.state === 'stopped');
  const network = $derived(isCut ? 'Heal' : 'Isolate');
  const power = $derived(stopped ? 'Start' : 'Kill');
</script>

<div>
  <button
    type="button"
    class="btn"
    aria-label="Write to {name}"
    title="Send this member a put of the key {demoKey}"
    disabled={inactive}
    onclick={() => session.write(name)}
  >
    Write
  </button>
  <button
    type="button"
    class="btn"
    aria-label="Time out {name}"
    title={member.role === 'leader' ? 'Run its quorum check now' : 'Fire its election timer now'}
    disabled={inactive}
    onclick={() => session.timeOut(name)}
  >
    Time out
  </button>
  <button
    type="button"
    class={['btn', { danger: isCut }]}
    aria-label="{network} {name}"
    {disabled}
    onclick={() => session.isolate(name, !isCut)}
  >
    {network}
  </button>
  <button
    type="button"
    class="btn"
    aria-label="{power} {name}"
    {disabled}
    onclick={() => connection.cluster?.faults[stopped ? 'start' : 'kill'](name)}
  >
    {power}
  </button>
</div>

<style>
  div {
    display: flex;
    gap: 2px;
  }

  .btn {
    height: 24px;
    padding: 0 4px;
    font-size: var(--t-xs);
  }

  @media (max-width: 820px) and (min-height: 481px) {
    .btn {
      height: 32px;
    }
  }
</style>
