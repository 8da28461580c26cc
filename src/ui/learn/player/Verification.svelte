<!-- The Check button of a scenario's step, and the result of its verify script. -->
<script lang="ts">
  import { useFeatures } from '../../state/features.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import ScriptText from './ScriptText.svelte';

  let { session, task, passed }: { session: LessonSession; task: string; passed: boolean } = $props();
  const { connection } = useFeatures();
  const verdict = $derived(session.view?.scripts?.verdicts[task]);
  const running = $derived(verdict === 'running');
  const waits = $derived(!running && Boolean(session.view?.scripts?.running));
  const result = $derived(verdict === 'running' || waits ? undefined : verdict);
  const status = $derived.by(() => {
    if (passed) return 'Passed.';
    if (running) return 'Checking…';
    if (waits) return 'Available when set-up has ended.';
    return result && `Not yet: ${result.problem}`;
  });
</script>

<div class="hstack">
  {#if !passed}
    <button
      type="button"
      class="btn"
      disabled={session.isBusy || waits || connection.readOnly}
      onclick={() => (running ? session.stopScript(task) : session.verify())}
    >
      {running ? 'Stop' : 'Check'}
    </button>
  {/if}
  <p role="status" class={{ failed: result?.problem }}>
    {status}
  </p>
</div>
{#if result?.output}<ScriptText label="Output" text={result.output} open={!passed} />{/if}

<style>
  div {
    gap: 10px;
    margin-top: 6px;
  }

  button {
    flex: none;
  }

  .failed {
    color: var(--failed);
  }
</style>
