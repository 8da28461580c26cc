<!-- What `whatif` does and what it would test, shown until there is a result. -->
<script lang="ts">
  import { manualUrl } from '../../base/lib/manual.ts';
  import { modelText } from '../../experiments/whatif/text/model-text.ts';
  import { counted } from '../common/counted.ts';
  import NamedText from '../common/NamedText.svelte';
  import type { Preview } from './session.svelte.ts';

  let { preview }: { preview: Preview | undefined } = $props();

  const [scope] = modelText({ workloads: [] });
</script>

<p>
  Find out which failures your application survives. Drydock copies your objects into a simulation with the same nodes,
  tries one disruption at a time, and shows what happens to each Service and workload. Your cluster is not touched.
</p>
<ul class="text-secondary">
  <li><b>Pods:</b> delete a pod of each workload</li>
  <li><b>Nodes:</b> drain or lose each node, upgrade them all in turn, and lose each rack or zone</li>
  <li><b>Rollouts:</b> a good one, and one whose pods never become ready</li>
  <li><b>Autoscaling:</b> scale to the maximum and the minimum, and apply the manifests again</li>
  <li><b>Control plane:</b> lose it for a while</li>
</ul>
<p class="text-secondary">
  {scope}
  <a href={manualUrl('learning/whatif.md')} target="_blank" rel="noopener">How it works</a>
</p>
<div class="preview vstack">
  {#if !preview}
    <p class="text-secondary">Waiting for the API server…</p>
  {:else if 'failure' in preview}
    <p><NamedText text={preview.failure} /></p>
  {:else if 'refusal' in preview}
    <p><NamedText text={preview.refusal} /></p>
    {#if preview.isEmpty}
      <p class="text-secondary">For a first try, close this dialog and run these commands in the terminal:</p>
      <pre class="mono" translate="no">kubectl create deployment web --image=nginx --port=80
kubectl expose deployment web</pre>
    {/if}
  {:else}
    {const { workloads, services, nodes, notModelled } = $derived(preview.scenario)}
    <p>
      Ready to test {counted(workloads.length, 'workload')} and {counted(services.length, 'Service')} on
      {counted(nodes.length, 'node')}.
      {#if notModelled.length > 0}{counted(notModelled.length, 'object')} cannot be modelled.{/if}
    </p>
  {/if}
</div>

<style>
  ul {
    padding-left: 18px;
    list-style: disc;
  }

  b {
    color: var(--ink);
    font-weight: 600;
  }

  .preview {
    gap: 4px;
    margin-bottom: 4px;
    padding: 10px 12px;
    border: 1px solid var(--line);
    border-radius: var(--r-m);
    background: var(--raised);
    overflow-wrap: anywhere;
  }

  pre {
    white-space: pre-wrap;
  }
</style>
