<!-- An object: summary, YAML, events, causes, logs, and what can be done to it. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { messageOf } from '../../base/lib/errors.ts';
  import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
  import type { Pod, Service } from '../../kubernetes/api/generated/types.ts';
  import { type AddonViewId, addonViews } from '../addons/registry.ts';
  import { announce } from '../common/announce.ts';
  import { counted } from '../common/counted.ts';
  import Icon from '../common/Icon.svelte';
  import Diagnosis from '../diagnosis/Diagnosis.svelte';
  import { LogScope } from '../logs/scope.svelte.ts';
  import { ActionError } from '../state/action-error.svelte.ts';
  import { useFeatures } from '../state/features.ts';
  import { type KubeObject, keyOf, ownedBy } from '../state/kube.ts';
  import { objectPath } from '../state/object-path.ts';
  import { isAvailable } from '../views/registry.ts';
  import Conditions from './Conditions.svelte';
  import Describe from './Describe.svelte';
  import Frame from './Frame.svelte';
  import NodeActions from './NodeActions.svelte';
  import PropertyList from './PropertyList.svelte';
  import { kindsWithProseSummary, readerOf, summaryOf } from './summary.ts';
  import Why from './Why.svelte';

  let { kind, namespace, name }: { kind: string; namespace: string | undefined; name: string } = $props();
  const features = useFeatures();
  const { clock, commands, connection, layout, lists, namespaceFilter, selection, terminalRequests } = features;
  let tab = $state('summary');
  const commandError = new ActionError(features.diagnostics);
  let fetched = $state.raw<KubeObject | undefined>();
  let missing = $state('');

  const fieldPath = $derived(selection.current?.type === 'object' ? selection.current.fieldPath : undefined);
  $effect.pre(() => {
    if (selection.current && fieldPath !== undefined) tab = 'yaml';
    else if (selection.current?.type === 'object' && selection.current.tab) tab = selection.current.tab;
  });

  const list = $derived(kind === 'Lease' && namespace === 'kube-system' ? lists.leases : lists.ofKind(kind));
  const object = $derived(list ? list.get(namespace, name) : fetched);

  const isCustom = $derived(kind.includes('.'));
  const located = $derived(list ? undefined : objectPath(connection, { kind, namespace, name }));
  // Custom resources are not watched, so they are polled.
  const pollIntervalMs = 2000;
  const pollCount = $derived(isCustom ? Math.floor(clock.time / pollIntervalMs) : 0);

  async function load(path: string | undefined) {
    if (!path) {
      missing = `The inspector cannot show ${kind} objects. Use kubectl instead.`;
      return;
    }
    const response = await connection.read(path);
    const answer = (await response.json()) as KubeObject & { message?: string };
    if (!response.ok) fetched = undefined;
    else if (!fetched || answer.metadata.resourceVersion !== fetched.metadata.resourceVersion) fetched = answer;
    missing = response.ok ? '' : (answer.message ?? `the server responded with ${response.status}`);
  }

  $effect(() => {
    void [pollCount, connection.past, connection.cluster];
    void located?.then(load).catch((error) => (missing = messageOf(error)));
  });

  const logScope = $derived(new LogScope(features, { kind, namespace, name }, () => object));
  $effect.pre(() => {
    const log = selection.current?.type === 'object' ? selection.current.log : undefined;
    if (!log || (kind === 'Pod' && name === log.pod)) return;
    // A pod that is deleted later must not move the inspector.
    const covers = untrack(
      () => logScope.hasLogs && logScope.pods.some((pod) => keyOf(pod) === `${log.namespace}/${log.pod}`),
    );
    if (!covers) selection.showLogs(log);
  });

  const tabs = $derived([
    { id: 'summary', label: 'Summary' },
    ...(tab === 'logs' || logScope.hasLogs ? [{ id: 'logs', label: 'Logs' }] : []),
    ...(kind === 'Service' && !layout.window ? [{ id: 'rules', label: 'Rules' }] : []),
    { id: 'events', label: 'Events' },
    { id: 'why', label: 'Why?' },
    { id: 'describe', label: 'Describe' },
    { id: 'yaml', label: 'YAML' },
  ]);
  const gone = $derived.by(() => {
    if (missing) return missing;
    if (connection.past) return `This ${kind} did not exist at that time.`;
    return lists.serving ? `This ${kind} no longer exists.` : 'Waiting for the API server.';
  });
  const owner = $derived(object?.metadata.ownerReferences?.find((each) => each.controller));
  const children = $derived.by(() => {
    if (!object) return [];
    const { uid } = object.metadata;
    const owned = (childKind: string, all: readonly KubeObject[]) =>
      all.filter((each) => ownedBy(each, uid)).map((each) => [childKind, each] as const);
    return [
      ...owned('ReplicaSet', lists.replicaSets.all),
      ...owned('Job', lists.secondary['Job']?.all ?? []),
      ...owned('Pod', lists.pods.all),
    ];
  });
  const conditionsOf = (of: KubeObject) => (of as Pod).status?.conditions ?? [];
  const replicas = $derived((object as { spec?: { replicas?: number } } | undefined)?.spec?.replicas ?? 1);
  const scalable = $derived(['Deployment', 'ReplicaSet', 'StatefulSet', 'ReplicationController'].includes(kind));

  async function run(...args: string[]) {
    commandError.message = '';
    const result = await commands.kubectl([...args, ...(namespace ? ['-n', namespace] : [])]);
    if (result.exitCode !== 0) commandError.message = result.stderr.trim();
  }

  async function scale(count: number) {
    await run('scale', kind.toLowerCase(), name, `--replicas=${count}`);
    if (!commandError.message) announce(`Scaled ${name} to ${counted(count, 'replica')}.`);
  }

  function remove() {
    if (kind === 'Namespace' && !confirm(`Delete the namespace ${name} and every object in it?`)) return;
    void run('delete', kind.toLowerCase(), name, '--wait=false');
  }

  function shell() {
    terminalRequests.open({ kind: 'exec', namespace: namespace ?? 'default', pod: name });
  }

  function showAddonView(id: AddonViewId, detail: string) {
    layout.showView(id, detail);
    if (layout.narrow) selection.select(undefined);
  }

  const isInGraph = $derived(
    isCustom || (lists.ofKind(kind) !== undefined && !['Namespace', 'Node', 'Event'].includes(kind)),
  );

  function showInGraph() {
    if (namespace && !namespaceFilter.includes(namespace)) namespaceFilter.choose(namespace);
    layout.showView('objects');
  }

  function showInEtcd() {
    // An open key browser may have moved on to another key.
    selection.selectObject(kind, namespace, name);
    layout.showView('keys');
  }

  function preview(service: Service) {
    const port = service.spec?.ports?.[0];
    if (!port) return;
    layout.previewTarget = {
      kind: 'services',
      namespace: namespace ?? 'default',
      name,
      port: port.name ?? String(port.port),
    };
    layout.showBottomPanel('preview');
  }
</script>

<Frame {kind} {name} {namespace} {tabs} bind:tab>
  {#snippet actions()}
    {#if object}
      {#if kind === 'Pod'}
        <button
          type="button"
          class="btn"
          disabled={(object as Pod).status?.phase !== 'Running' || connection.readOnly}
          onclick={shell}
        >
          <Icon name="terminal" size={14} />Shell
        </button>
        {#if isAvailable('scheduling', features)}
          <button type="button" class="btn" onclick={() => layout.showView('scheduling')}>Show scheduling</button>
        {/if}
      {/if}
      {#if kind === 'Service'}
        <button type="button" class="btn" onclick={() => preview(object as Service)}>
          <Icon name="globe" size={14} />Open
        </button>
      {/if}
      {#each addonViews as { id, button } (id)}
        {const detail = $derived(button?.detailOf(kind, object))}
        {#if button && detail && isAvailable(id, features)}
          <button type="button" class="btn" onclick={() => showAddonView(id, detail)}>
            <Icon name="chart" size={14} />{button.label}
          </button>
        {/if}
      {/each}
      {#if scalable}
        <span class="scale">
          <button
            type="button"
            class="btn"
            aria-label="Scale down"
            disabled={replicas === 0 || connection.readOnly}
            onclick={() => scale(replicas - 1)}
          >
            −
          </button>
          <span class="replicas">{replicas}</span>
          <button
            type="button"
            class="btn"
            aria-label="Scale up"
            disabled={connection.readOnly}
            onclick={() => scale(replicas + 1)}
          >
            +
          </button>
        </span>
      {/if}
      {#if kind === 'Node'}
        <NodeActions {name} />
      {:else if kind !== 'Event'}
        <button type="button" class="btn danger" disabled={connection.readOnly} onclick={remove}>
          <Icon name="trash" size={14} />Delete
        </button>
      {/if}
    {/if}
    {#if commandError.message}<p class="command-error" translate="no" role="alert">{commandError.message}</p>{/if}
  {/snippet}
  {#if tab === 'logs'}
    <div class="logs vstack">
      {#if !object}<p class="gone">{gone}</p>{/if}
      {#await import('../logs/Logs.svelte') then { default: Logs }}<Logs {logScope} />{/await}
    </div>
  {:else if !object}
    <p class="gone">{gone}</p>
    {#if !missing}<Why {kind} {namespace} {name} />{/if}
  {:else if tab === 'summary'}
    <Diagnosis
      {kind}
      {namespace}
      {name}
      resourceVersion={object.metadata.resourceVersion}
      quiet={!isCustom && !kindsWithProseSummary.includes(kind)}
    />
    {#if kind === 'Service' && !connection.past && connection.cluster?.dockerLink}
      {#await import('./LocalAddresses.svelte') then { default: LocalAddresses }}
        <LocalAddresses service={object as Service} />
      {/await}
    {/if}
    <PropertyList rows={summaryOf(kind, object, clock.time)}>
      {#snippet why(figure)}
        {#await import('./WhyValue.svelte') then { default: WhyValue }}
          <WhyValue {kind} {object} {figure} read={readerOf(kind, figure)} />
        {/await}
      {/snippet}
    </PropertyList>
    {#if kind === 'Service' && !connection.past && !layout.window}
      {#await import('./LoadSlider.svelte') then { default: LoadSlider }}
        <LoadSlider service={object as Service} />
      {/await}
    {/if}
    {#if owner}
      <h3>Controlled by</h3>
      <button
        translate="no"
        type="button"
        class="link-btn"
        onclick={() => selection.selectObject(qualifiedKind(owner), namespace, owner.name)}
      >
        {owner.kind}
        {owner.name}
      </button>
    {/if}
    {#if children.length > 0}
      <h3>Dependents</h3>
      <ul translate="no">
        {#each children as [childKind, child] (keyOf(child) + childKind)}
          <li>
            <button
              type="button"
              class="link-btn"
              onclick={() => selection.selectObject(childKind, child.metadata.namespace, child.metadata.name)}
            >
              {childKind}
              {child.metadata.name}
            </button>
          </li>
        {/each}
      </ul>
    {/if}
    {#if isInGraph && layout.view !== 'objects'}
      <p class="graph">
        <button type="button" class="link-btn" onclick={showInGraph}>Show in the object graph</button>
      </p>
    {/if}
    {#snippet whyCondition(type: string)}
      {#await import('./WhyValue.svelte') then { default: WhyValue }}
        <WhyValue
          {kind}
          {object}
          read={(then) => conditionsOf(then).find((each) => each.type === type)?.status ?? ''}
        />
      {/await}
    {/snippet}
    <Conditions conditions={conditionsOf(object)} why={layout.window ? undefined : whyCondition} />
  {:else if tab === 'rules'}
    {#await import('./ProxyRules.svelte') then { default: ProxyRules }}
      <ProxyRules service={object as Service} />
    {/await}
  {:else if tab === 'events'}
    {#await import('./Events.svelte') then { default: Events }}<Events {kind} {object} />{/await}
  {:else if tab === 'why'}
    <Why {kind} {namespace} {name} resourceVersion={object.metadata.resourceVersion} />
  {:else if tab === 'describe'}
    <Describe {kind} {namespace} {name} resourceVersion={object.metadata.resourceVersion} />
  {:else}
    {#if isAvailable('keys', features)}
      <button type="button" class="link-btn" onclick={showInEtcd}>Show in etcd</button>
    {/if}
    {#await import('../common/yaml/YamlView.svelte') then { default: YamlView }}
      <YamlView value={object} {fieldPath} />
    {/await}
  {/if}
</Frame>

<style>
  .logs {
    min-height: 100%;
  }

  .graph {
    margin-top: 10px;
  }

  h3 {
    margin: 16px 0 4px;
    font-size: var(--t-s);
    font-weight: 650;
  }

  .link-btn {
    min-height: 24px;
    text-align: left;
    overflow-wrap: anywhere;
  }

  .gone {
    margin-bottom: 14px;
    color: var(--ink-3);
  }

  .command-error {
    flex-basis: 100%;
    font-size: var(--t-s);
    color: var(--failed);
    overflow-wrap: anywhere;
  }

  .scale {
    display: inline-flex;
    align-items: center;
    gap: 4px;
  }

  .scale .btn {
    width: 28px;
    padding: 0;
  }

  .replicas {
    min-width: 24px;
    text-align: center;
    font-weight: 600;
    font-variant-numeric: tabular-nums;
  }

  @media (max-width: 820px) {
    .scale .btn {
      width: var(--target);
    }

    .link-btn {
      min-height: var(--target);
    }
  }
</style>
