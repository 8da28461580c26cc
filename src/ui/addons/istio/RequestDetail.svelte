<!-- The explanation of one request: a card for each proxy, whose decisions link to the YAML that caused them. -->
<script lang="ts">
  import type { MeshRecord } from '../../../addons/istio/api/records.ts';
  import type { RouteSource } from '../../../addons/routing/request-record.ts';
  import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
  import { formatLatency, reporterLabel, requestLabel } from '../../../explain/addons/istio/traffic/labels.ts';
  import { explainRequest } from '../../../explain/addons/istio/traffic/request.ts';
  import Icon from '../../common/Icon.svelte';
  import Prose from '../../common/Prose.svelte';
  import { useFeatures } from '../../state/features.ts';
  import Result from './Result.svelte';

  let { request, records }: { request: MeshRecord; records: readonly MeshRecord[] } = $props();
  const { selection } = useFeatures();
  const { summary, hops, notes } = $derived(explainRequest(request, records));

  function showSource(source: RouteSource) {
    const { namespace, name, fieldPath } = source;
    selection.select({ type: 'object', kind: qualifiedKind(source), namespace, name, fieldPath });
  }
</script>

<article class="scroll" aria-label="Request explanation">
  <header class="wrap-row">
    <h3 translate="no">{requestLabel(request)}</h3>
    <p><Prose text={summary} /></p>
  </header>
  <ol>
    {#each hops as { record, role, steps }, index (record.id)}
      <li>
        <h4 class="wrap-row">
          <button
            type="button"
            translate="no"
            title="Inspect pod {record.reporter.pod}"
            onclick={() => selection.selectObject('Pod', record.reporter.namespace, record.reporter.pod)}
          >
            {index + 1}. {reporterLabel(record)}
          </button>
          <span class="role">{role}</span>
          {#if !record.open}<span>{formatLatency(record.duration)}</span>{/if}
          <Result {record} />
        </h4>
        <dl>
          {#each steps as { label, text, failed, source }, step (step)}
            <dt class={['hstack', { failed }]}>
              {label}{#if failed}<Icon name="warning" size={12} />{/if}
            </dt>
            <dd>
              <Prose {text} />
              {#if source}
                <button
                  type="button"
                  translate="no"
                  title="Show this field in the object's current YAML"
                  onclick={() => showSource(source)}
                >
                  {source.kind}
                  {source.name} <code>{source.fieldPath}</code>
                </button>
              {/if}
            </dd>
          {/each}
        </dl>
      </li>
    {/each}
  </ol>
  {#each notes as text (text)}<p class="note"><Prose {text} /></p>{/each}
  {#if request.requestId}<p class="note">
      Request ID in the access logs: <code translate="no">{request.requestId}</code>
    </p>{/if}
</article>

<style>
  article {
    padding: 0.3em 16px 0.5em;
    overflow-wrap: anywhere;
  }

  header {
    align-items: baseline;
    gap: 0 1em;
  }

  h3 {
    font-size: 1.1em;
  }

  ol {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(28em, 100%), 1fr));
    gap: 0.8em;
    margin: 0.3em 0;
  }

  li {
    overflow: hidden;
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
  }

  h4 {
    gap: 0 0.6em;
    padding: 0.25em 0.7em;
    background: var(--sunken);
  }

  h4 span,
  .note {
    color: var(--ink-2);
    font-weight: 400;
  }

  .role {
    margin-right: auto;
  }

  dl {
    display: grid;
    grid-template-columns: max-content 1fr;
    align-items: start;
    gap: 0.3em 0.8em;
    padding: 0.4em 0.7em;
    line-height: 1.35;
  }

  dt {
    gap: 3px;
    color: var(--ink-2);
    font-weight: 600;
  }

  .failed {
    color: var(--failed);
  }

  dd button {
    color: var(--accent);
    text-align: left;
    text-decoration: underline;
  }
</style>
