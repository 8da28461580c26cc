<!-- Explains kube-proxy's rules for a Service on one node, and switches the proxy mode. -->
<script lang="ts">
  import type { ConfigMap, Service } from '../../kubernetes/api/generated/types.ts';
  import { clusterCidrIn, modeIn, proxyModes } from '../../kubernetes/proxy/backend.ts';
  import { explainRules, listing } from '../../kubernetes/proxy/explain-rules.ts';
  import { routesOf } from '../../kubernetes/proxy/routes.ts';
  import { counted } from '../common/counted.ts';
  import Icon from '../common/Icon.svelte';
  import GlossaryProse from '../glossary/GlossaryProse.svelte';
  import { ActionError } from '../state/action-error.svelte.ts';
  import { useFeatures } from '../state/features.ts';

  let { service }: { service: Service } = $props();
  const { commands, connection, diagnostics, lists, terminalRequests } = useFeatures();
  let chosen = $state('');
  const commandError = new ActionError(diagnostics);

  const nodeObject = $derived(lists.nodes.get(undefined, chosen) ?? lists.nodes.all[0]);
  const configuration = $derived(
    (lists.secondary['ConfigMap']?.get('kube-system', 'kube-proxy') as ConfigMap | undefined)?.data?.['config.conf'],
  );
  const node = $derived({
    nodeName: nodeObject?.metadata.name ?? '',
    nodeIp: nodeObject?.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? '',
    zone: nodeObject?.metadata.labels?.['topology.kubernetes.io/zone'] ?? '',
    clusterCidr: clusterCidrIn(configuration) ?? connection.cluster?.config.networking.podSubnet ?? '',
  });
  const isLinux = $derived(
    connection.processes.some(({ name, runtime }) => name === node.nodeName && runtime === 'linux'),
  );
  const mode = $derived(proxyModes.find((each) => isLinux && each === modeIn(configuration)) ?? 'nftables');
  const routes = $derived(routesOf([service], lists.endpointSlices.all, node));

  async function change(to: string) {
    const withoutMode = configuration?.replace(/^mode:.*\n?/m, '').trimEnd();
    const patch = JSON.stringify({ data: { 'config.conf': `${withoutMode}\nmode: ${to}\n` } });
    const { stderr } = await commands.kubectl(['patch', 'configmap', 'kube-proxy', '-n', 'kube-system', '-p', patch]);
    commandError.message = stderr;
  }
</script>

{#if routes.length === 0}
  <p>
    kube-proxy writes no rules for this Service.
    {service.spec?.clusterIP && service.spec.clusterIP !== 'None'
      ? 'Another proxy handles it.'
      : 'It has no cluster IP and works through DNS only.'}
  </p>
{:else}
  <div class="choices">
    <label>
      Node
      <select class="field" value={node.nodeName} onchange={(event) => (chosen = event.currentTarget.value)}>
        {#each lists.nodes.all as { metadata } (metadata.name)}<option translate="no">{metadata.name}</option>{/each}
      </select>
    </label>
    {#if isLinux && configuration !== undefined}
      <label>
        Proxy mode (cluster-wide)
        <select
          class="field"
          value={mode}
          disabled={connection.readOnly}
          onchange={(event) => change(event.currentTarget.value)}
        >
          {#each proxyModes as each (each)}<option translate="no">{each}</option>{/each}
        </select>
      </label>
    {/if}
  </div>
  {#if commandError.message}<p role="alert" translate="no">{commandError.message}</p>{/if}
  {#each routes as route (route.title + route.protocol)}
    <h3>A packet for {route.protocol.toUpperCase()} port {route.portNumber}</h3>
    <ol>
      {#each explainRules(mode, route, node) as { sentence, rules }, i (i)}
        <li>
          <GlossaryProse text={sentence} />
          {#if rules.length > 0}
            <details>
              <summary class="text-secondary">{counted(rules.length, 'rule')}</summary>
              {#each rules as rule, j (j)}<code translate="no">{rule}</code>{/each}
            </details>
          {/if}
        </li>
      {/each}
    </ol>
  {/each}
  {#if isLinux && !connection.readOnly}
    <button
      type="button"
      class="btn"
      onclick={() => terminalRequests.open({ kind: 'node', node: node.nodeName, keys: `${listing[mode]}\r` })}
    >
      <Icon name="terminal" size={14} />Show live kernel rules
    </button>
  {/if}
{/if}

<style>
  .choices,
  label {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 6px 8px;
    font-size: var(--t-s);
  }

  h3 {
    margin: 14px 0 6px;
    font-size: var(--t-s);
    font-weight: 650;
  }

  ol {
    padding-left: 20px;
    list-style: decimal;
  }

  li {
    margin-bottom: 10px;
  }

  summary {
    padding: 3px 0;
    cursor: pointer;
  }

  code {
    display: block;
    margin-top: 4px;
    padding: 4px 6px;
    background: var(--raised);
    font-size: var(--t-xs);
    overflow-wrap: anywhere;
  }
</style>
