<!-- The dismissible first-visit guide. Its steps follow the cluster's state. -->
<script lang="ts">
  import { counted } from '../common/counted.ts';
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';
  import { viewPod } from '../state/kube.ts';
  import { readStored, writeStored } from '../state/local-storage.ts';

  const { connection, files, layout, lists } = useFeatures();
  let away = $state(readStored('guide-away', false));
  let looked = $state(false);

  const web = $derived(lists.deployments.now.get('default/web'));
  const pods = $derived(
    lists.pods.allNow.filter((pod) => pod.metadata.namespace === 'default' && pod.metadata.labels?.['app'] === 'web' && !pod.metadata.deletionTimestamp),
  );
  const wanted = $derived(web?.spec?.replicas ?? 2);
  const ready = $derived(pods.filter((pod) => viewPod(pod).tone === 'ready').length);
  const readiness = $derived(`${ready} of ${counted(wanted, 'pod')} ${ready === 1 ? 'is' : 'are'} ready.`);
  const applied = $derived(web !== undefined);
  const running = $derived(applied && ready >= wanted && wanted > 0);
  const step = $derived(!applied ? 0 : !running ? 1 : !looked ? 2 : 3);
  const done = $derived(step === 3);

  const progress = $derived.by(() => {
    if (!lists.serving) return 'The control plane is starting…';
    if (pods.length === 0) return 'The Deployment controller is creating a ReplicaSet, which will create the pods.';
    const waiting = pods.filter((pod) => !pod.spec.nodeName).length;
    if (waiting > 0) return `${waiting} of ${counted(wanted, 'pod')} ${waiting === 1 ? 'is' : 'are'} waiting to be scheduled.`;
    if (ready < wanted) return `${readiness} The kubelets are starting containers.`;
    return readiness;
  });

  $effect(() => {
    if (running && layout.tab === 'preview') looked = true;
  });

  function close() {
    away = true;
    writeStored('guide-away', true);
  }

  function look() {
    layout.previewTarget = { kind: 'services', namespace: 'default', name: 'web', port: 'http' };
    layout.showBottomPanel('preview');
    looked = true;
  }

  function toEditor() {
    layout.pane = 'editor';
    files.show('web.yaml');
  }
</script>

{#if !away}
  <section class="guide sized hstack" aria-label="First steps">
    <ol>
      {#each ['Apply', 'Watch it start', 'Preview'] as name, i (name)}
        <li class="hstack" class:done={step > i} class:now={step === i} aria-current={step === i ? 'step' : undefined}>
          <i>{#if step > i}<Icon name="check" size={12} />{:else}{i + 1}{/if}</i>
          <span>{name}</span>
        </li>
      {/each}
    </ol>
    <p aria-live="polite">
      {#if step === 0}
        {#if !lists.serving}A whole Kubernetes cluster is starting in this tab.{:else if layout.narrow}The editor has a web server Deployment and a Service.{:else}The manifest on the left defines a web server Deployment and a Service. Press <strong>Apply</strong> below it.{/if}
      {:else if step === 1}
        {progress}
      {:else if step === 2}
        {readiness} {connection.past?.frame ? 'The replay shows how they got there.' : 'Open the page they serve.'}
      {:else}
        It works. Next: click a pod and open <strong>Why?</strong>, kill the etcd leader, or start a lesson.
      {/if}
    </p>
    {#if step === 0 && layout.narrow}
      <button type="button" class="btn primary" onclick={toEditor}>Open editor</button>
    {:else if step === 2}
      <button type="button" class="btn primary" onclick={look}>Open the page</button>
    {:else if done}
      <button type="button" class="btn" onclick={close}>Done</button>
    {/if}
    {#if !done}<button type="button" class="icon-btn" aria-label="Dismiss this guide" title="Dismiss" onclick={close}><Icon name="close" size={14} /></button>{/if}
  </section>
{/if}

<style>
  .guide {
    flex: none;
    gap: 18px;
    min-height: 44px;
    padding: 6px 10px 6px 16px;
    background: var(--surface);
    border-bottom: 1px solid var(--line);
    font-size: var(--t-s);
  }

  ol {
    display: flex;
    gap: 16px;
  }

  li {
    gap: 6px;
    color: var(--ink-3);
    white-space: nowrap;
  }

  i {
    display: grid;
    place-items: center;
    width: 18px;
    height: 18px;
    border: 1px solid var(--line-2);
    border-radius: 50%;
    font-style: normal;
    font-size: 10.5px;
    font-weight: 600;
  }

  .now {
    color: var(--ink);
    font-weight: 600;
  }

  .now i {
    border-color: var(--accent);
    background: var(--accent);
    color: var(--accent-ink);
  }

  .done i {
    border-color: var(--ready);
    background: var(--ready-soft);
    color: var(--ready);
  }

  p {
    flex: 1;
    min-width: 0;
    padding-left: 18px;
    border-left: 1px solid var(--line);
    color: var(--ink-2);
  }

  @media (max-width: 820px) {
    .guide {
      flex-wrap: wrap;
      gap: 8px 12px;
      padding: 10px 12px;
      position: relative;
    }

    ol {
      flex-basis: 100%;
    }

    p {
      flex-basis: 100%;
      padding: 0;
      border: 0;
      font-size: var(--t-m);
    }

    .icon-btn {
      position: absolute;
      top: 2px;
      right: 2px;
    }
  }
</style>
