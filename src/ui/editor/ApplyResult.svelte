<!-- The result of the last Apply or Delete of a file. -->
<script lang="ts" module>
  const spoken = new WeakSet<object>();
</script>

<script lang="ts">
  import type { Mistake } from '../../tools/kubectl/advice/index.ts';
  import { announce } from '../common/announce.ts';
  import Icon from '../common/Icon.svelte';
  import NamedText from '../common/NamedText.svelte';
  import type { Outcome } from '../state/editor/apply.ts';

  interface Props {
    outcome: Outcome;
    /** False once the file has been edited. */
    canFix: boolean;
    onreveal: (problem: Mistake) => void;
    /** Replaces the file with the fixed text. */
    onfix: (text: string) => void;
    onfixall: () => void;
    onclose: () => void;
    /** Shows the effects in the timeline. Absent if nothing changed. */
    onfollow?: (() => void) | undefined;
  }
  let { outcome, canFix, onreveal, onfix, onfixall, onclose, onfollow }: Props = $props();
  const fixes = $derived(outcome.problems.filter((problem) => problem.fix).length);
  const shown = $derived(outcome.done.length + outcome.failed.length + outcome.problems.length > 0);

  function spokenText({ ok, done, failed, problems }: Outcome): string {
    const causes = problems.length > 0 ? problems.map(({ line, message }) => `Line ${line}: ${message}`) : failed;
    return [...done, ...(ok ? [] : ['Failed.']), ...causes].join('\n').replaceAll('`', '');
  }

  // A result is shown again whenever its file is, but spoken only once.
  $effect(() => {
    if (!spoken.has(outcome)) announce(spokenText(outcome));
    spoken.add(outcome);
  });
</script>

{#if shown}
  <div class={['answer sized', { bad: !outcome.ok, stale: outcome.ok && !canFix }]} role="status" aria-live="off">
    <div class="lines scroll fill-width">
      {#if outcome.command}<p>Ran <code translate="no">{outcome.command}</code></p>{/if}
      {#each outcome.done as line, i (i)}<p class="mono done" translate="no">
          <Icon name="check" size={13} />{line}
        </p>{/each}
      {#if outcome.ok && outcome.isPartial}
        <p>Only this document was applied. The Apply button below applies the whole file.</p>
      {/if}
      {#if outcome.problems.length === 0}
        {#each outcome.failed as line, i (i)}<p class="mono failed text-error" translate="no">{line}</p>{/each}
      {:else}
        {#if canFix && fixes > 1}
          <button type="button" class="btn fix all" onclick={onfixall}>
            Fix all {fixes}
          </button>
        {/if}
        <ul>
          {#each outcome.problems as problem, i (i)}
            <li class="wrap-row">
              <button type="button" class="place" onclick={() => onreveal(problem)}>Line {problem.line}</button>
              <span>
                {#each problem.message.split('`') as part, at (at)}
                  {#if at % 2}<code translate="no">{part}</code>{:else}{part}{/if}
                {/each}
              </span>
              {#if canFix && problem.fix}
                <button type="button" class="btn fix" onclick={() => onfix(problem.fix!.text)}>
                  <NamedText text={problem.fix.label} />
                </button>
              {/if}
            </li>
          {/each}
        </ul>
        {#if outcome.failed.length > 0}
          <details>
            <summary>kubectl output</summary>
            {#each outcome.failed as line, i (i)}<p class="mono failed text-error" translate="no">{line}</p>{/each}
          </details>
        {/if}
      {/if}
      {#if onfollow}<button type="button" class="follow text-link" onclick={onfollow}>Show what happened</button>{/if}
    </div>
    <button type="button" class="icon-btn" aria-label="Dismiss the result" onclick={onclose}>
      <Icon name="close" size={14} />
    </button>
  </div>
{/if}

<style>
  .answer {
    flex: none;
    display: flex;
    align-items: flex-start;
    max-height: 34%;
    border-top: 1px solid var(--line);
    background: var(--ready-soft);
  }

  .bad {
    background: var(--failed-soft);
  }

  .lines {
    max-height: 100%;
    align-self: stretch;
    padding: 7px 4px 7px 12px;
    font-size: var(--t-s);
  }

  p {
    display: flex;
    align-items: baseline;
    gap: 6px;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }

  .done {
    color: var(--ready);
  }

  .stale,
  .stale .done {
    background: none;
    color: var(--ink-2);
  }

  .done :global(svg) {
    align-self: center;
  }

  ul {
    display: grid;
    gap: 5px;
  }

  li {
    align-items: baseline;
    gap: 2px 8px;
  }

  li span {
    flex: 1 1 20ch;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  code {
    padding: 0 3px;
    border-radius: 3px;
    background: color-mix(in srgb, var(--ink-3) 16%, transparent);
    font-size: 0.95em;
  }

  .place {
    min-width: 4em;
    text-align: left;
    color: var(--failed);
    font-weight: 600;
    text-decoration: underline;
    text-underline-offset: 3px;
    white-space: nowrap;
  }

  .fix {
    height: 24px;
    padding: 0 9px;
    font-size: var(--t-s);
  }

  .all {
    margin-bottom: 7px;
  }

  details {
    margin-top: 6px;
  }

  summary {
    width: fit-content;
    color: var(--ink-3);
    cursor: pointer;
  }

  .follow {
    margin-top: 2px;
    text-underline-offset: 3px;
  }

  .icon-btn {
    margin: 2px;
  }

  @media (max-width: 820px) {
    .place,
    .follow,
    summary,
    .fix {
      display: inline-flex;
      align-items: center;
      min-height: var(--target);
    }
  }

  @media (max-width: 820px) and (max-height: 480px) {
    .answer:not(.bad) .lines {
      display: flex;
      flex-wrap: wrap;
      align-items: center;
      gap: 0 10px;
      padding-block: 0;
    }
  }
</style>
