<!-- Shows the report about an object, so that the user can read it before copying or downloading it. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { messageOf } from '../../base/lib/errors.ts';
  import { splitKind } from '../../base/lib/qualified-kind.ts';
  import type { ObjectKey } from '../../explain/explanation.ts';
  import Dialog from '../common/Dialog.svelte';
  import { download } from '../common/download.ts';
  import { useFeatures } from '../state/features.ts';

  let { subject, onclose }: { subject: ObjectKey; onclose: () => void } = $props();
  const { diagnostics } = useFeatures();
  const kind = $derived(splitKind(subject.kind).kind);

  let report = $state('');
  let status = $state('Collecting manifests, Events and logs…');
  let field = $state<HTMLTextAreaElement>();

  // The text must not change while the user reads it.
  untrack(() => diagnostics.report(subject)).then(
    (text) => {
      report = text ?? '';
      status = text ? `${text.length.toLocaleString('en')} characters of Markdown` : 'The cluster is not running.';
    },
    (error) => {
      status = `The report could not be created: ${messageOf(error)}`;
    },
  );

  async function copy() {
    try {
      await navigator.clipboard.writeText(report);
      status = 'Copied.';
    } catch {
      status = 'The browser blocked the clipboard. Copy the selected text.';
      field?.select();
      field?.focus();
    }
  }

  const save = () => download(`${kind.toLowerCase()}-${subject.name}-report.md`, report, 'text/markdown;charset=utf-8');
</script>

<Dialog title="Report on {kind} {subject.name}" width={920} {onclose}>
  <p class="text-secondary">
    For a teacher, a forum or an assistant. Nothing is sent anywhere. Secrets' values and tokens are removed, but read
    it before you share it.
  </p>
  <textarea class="mono" translate="no" aria-label="Report" readonly value={report} bind:this={field}></textarea>
  <div class="wrap-row">
    <button type="button" class="btn primary" disabled={!report} onclick={copy}>Copy</button>
    <button type="button" class="btn" disabled={!report} onclick={save}>Download</button>
    <p class="text-secondary" role="status">{status}</p>
  </div>
</Dialog>

<style>
  textarea {
    display: block;
    width: 100%;
    height: calc(56dvh / var(--size));
    margin: 12px 0;
    padding: 6px 10px;
    border: 1px solid var(--line-field);
    border-radius: var(--r-m);
    background: var(--raised);
    resize: none;
  }

  div {
    align-items: center;
    gap: 8px;
  }
</style>
