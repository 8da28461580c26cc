<!-- The version, diagnostics for a bug report, where to send it, and the privacy page. -->
<script lang="ts">
  import { onMount, tick } from 'svelte';
  import { estimateStorage } from '../../base/env/storage-estimate.ts';
  import { manualUrl } from '../../base/lib/manual.ts';
  import { parseReportUrl, reportUrlMeta } from '../../base/lib/report-url.ts';
  import { version } from '../../base/lib/version.ts';
  import { addonStatePath } from '../../kubernetes/api/addon-state.ts';
  import { useFeatures } from '../state/features.ts';
  import { bugReport, type ReportInput } from './bug-report.ts';

  const { connection } = useFeatures();
  // index.html may have been edited since the export checked this.
  const reportUrl = parseReportUrl(
    document.querySelector<HTMLMetaElement>(`meta[name="${reportUrlMeta}"]`)?.content ?? '',
  );
  let storage: ReportInput['storage'];
  let addonState: ReportInput['addonState'];
  let report = $state('');
  let status = $state('');
  let field = $state<HTMLTextAreaElement>();

  async function readStorage() {
    storage = await estimateStorage();
  }

  async function readAddons(signal: AbortSignal) {
    if (connection.cluster?.real) return;
    const response = await connection.cluster?.fetch(addonStatePath, { signal });
    if (response?.ok) addonState = await response.json();
  }

  // Read in advance: Safari allows a copy only during the click, and a broken cluster may never respond.
  onMount(() => {
    const request = new AbortController();
    void Promise.allSettled([readStorage(), readAddons(request.signal)]);
    return () => request.abort();
  });

  async function copy() {
    const browser = {
      userAgent: navigator.userAgent,
      cores: navigator.hardwareConcurrency,
      width: innerWidth,
      height: innerHeight,
      secureContext: isSecureContext,
      serviceWorker: Boolean(navigator.serviceWorker?.controller),
    };
    report = bugReport({
      browser,
      storage,
      addonState,
      cluster: connection.cluster,
      failedToStart: connection.failure !== '',
    });
    try {
      await navigator.clipboard.writeText(report);
      status = 'Copied. The text contains none of your files, objects or names.';
    } catch {
      status = 'The browser blocked the clipboard. Copy the selected text.';
      await tick();
      field?.select();
      field?.focus();
    }
  }
</script>

<div class="wrap-row">
  <strong translate="no">Drydock {version}</strong>
  <button type="button" class="btn" title="Details of your browser and cluster, for a bug report" onclick={copy}>
    Copy diagnostics
  </button>
  {#if reportUrl}<a href={reportUrl.href} target="_blank" rel="noreferrer">Report a bug</a>{/if}
  <a href={manualUrl('reference/privacy.md')} target="_blank" rel="noopener">Privacy</a>
</div>
<p class="destination text-secondary">
  {#if reportUrl}
    Paste the diagnostics into your report. It goes to <span translate="no">
      {reportUrl.host || reportUrl.pathname}
    </span>.
  {:else}
    To report a bug, send the diagnostics to whoever gave you Drydock, or open an issue in the repository that you
    cloned.
  {/if}
</p>
<p class="text-secondary" role="status">{status}</p>
{#if report}
  <textarea class="mono" translate="no" aria-label="Diagnostics" readonly rows="7" value={report} bind:this={field}
  ></textarea>
{/if}

<style>
  div {
    align-items: center;
    gap: 6px 12px;
    margin: 14px 0 6px;
  }

  .destination {
    max-width: 64ch;
    overflow-wrap: anywhere;
  }

  textarea {
    display: block;
    width: 100%;
    margin-top: 6px;
    padding: 6px 10px;
    border: 1px solid var(--line-field);
    border-radius: var(--r-m);
    background: var(--raised);
    resize: vertical;
  }
</style>
