<!-- An object's diagnosis and suggested fix. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { splitKind } from '../../base/lib/qualified-kind.ts';
  import { hasFailed, otherFindings, ruledOutLabel } from '../../explain/causes/render.ts';
  import type { Diagnosis } from '../../explain/diagnose/diagnose.ts';
  import { describeChecks } from '../../explain/explanation.ts';
  import GlossaryProse from '../glossary/GlossaryProse.svelte';
  import { useFeatures } from '../state/features.ts';
  import SuggestedFix from './SuggestedFix.svelte';

  interface Props {
    kind: string;
    namespace?: string | undefined;
    name: string;
    resourceVersion?: string | undefined;
    /** Hides the diagnosis of a healthy object. */
    quiet?: boolean;
    /** Shown between the diagnosis and its evidence. */
    children?: Snippet;
  }
  let { kind, namespace, name, resourceVersion, quiet = false, children }: Props = $props();
  const { clock, connection, diagnostics, selection } = useFeatures();
  let latest = $state.raw<{ subject: string; answer: Diagnosis | undefined }>();
  // A diagnosis may wait for a node; that of the previous selection must not show meanwhile.
  const why = $derived(latest?.subject === `${kind} ${namespace} ${name}` ? latest.answer : undefined);

  const verdicts = { ok: 'No problem found', waiting: 'Waiting', stuck: 'Stuck' };
  const refreshMs = 3000;
  // Refreshes the durations in the text.
  const refreshTick = $derived(Math.floor(clock.time / refreshMs));

  $effect(() => {
    void [resourceVersion, refreshTick];
    const subject = `${kind} ${namespace} ${name}`;
    void diagnostics.explain({ kind, namespace, name }).then((answer) => {
      if (subject === `${kind} ${namespace} ${name}`) latest = { subject, answer };
    });
  });
</script>

{#if why && !(quiet && why.state === 'ok' && !why.warning)}
  <section class="answer {why.warning ? 'waiting' : why.state}" aria-label="Why">
    <p>
      {#if !quiet}<strong>{why.warning ? 'Warning' : verdicts[why.state]}:</strong>{/if}
      <GlossaryProse text={why.sentence} />
    </p>
    {#if why.fix && !connection.past}<SuggestedFix fix={why.fix} />{/if}
    {#if why.about && (why.about.name !== name || why.about.kind !== kind)}
      {const about = $derived(why.about)}
      <button
        type="button"
        class="link-btn"
        onclick={() => selection.selectObject(about.kind, about.namespace, about.name)}
      >
        Show <span translate="no">{splitKind(about.kind).kind} {about.name}</span>
      </button>
    {/if}
    {#if !quiet}
      {#each [...otherFindings(why), ...(why.facts ?? [])] as fact, i (i)}
        <p class="fact text-secondary"><GlossaryProse text={fact} /></p>
      {/each}
      {#each why.failures ?? [] as { text, log, isInHeadline }, i (i)}
        {#if !isInHeadline}<p class="fact text-secondary"><GlossaryProse {text} /></p>{/if}
        {#if log}
          <button type="button" class="link-btn" onclick={() => selection.showLogs(log, { kind, namespace, name })}>
            Show the log of <span translate="no">{log.pod}</span>
          </button>
        {/if}
      {/each}
      {#if hasFailed(why) && !why.cause && why.ruledOut?.length}
        <p class="fact text-secondary">{ruledOutLabel} <GlossaryProse text={[...new Set(why.ruledOut)].join(' ')} /></p>
      {/if}
      {#if why.state === 'ok' && !why.warning}<p class="fact text-secondary">{describeChecks(why)}</p>{/if}
    {/if}
  </section>
{/if}
{@render children?.()}
{#if why && !quiet}
  {#await import('./Evidence.svelte') then { default: Evidence }}<Evidence {why} />{/await}
{/if}

<style>
  .answer {
    margin-bottom: 14px;
    padding: 10px 12px;
    border-left: 3px solid var(--ready);
    border-radius: 0 var(--r-m) var(--r-m) 0;
    background: var(--raised);
    line-height: 1.5;
  }

  .waiting {
    border-color: var(--working);
  }

  .stuck {
    border-color: var(--failed);
  }

  .fact {
    margin-top: 6px;
    overflow-wrap: anywhere;
  }

  .link-btn {
    display: block;
    margin-top: 6px;
    text-align: left;
    overflow-wrap: anywhere;
  }
</style>
