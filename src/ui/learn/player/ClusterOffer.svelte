<!-- Asks before a lesson's cluster runs a scenario's scripts or substitutes images, and says what a scenario lacks.
     Also reports a sandbox that could not be created. -->
<script lang="ts">
  import { scenarioDomains } from '../../../base/lib/http/restricted-egress.ts';
  import { allNodes } from '../../../cluster/config/config.ts';
  import { timeLimits } from '../../../lessons/killercoda/scenario.ts';
  import type { ClusterPlan } from '../../../lessons/runner/cluster-plan.ts';
  import SandboxError from '../../sandboxes/SandboxError.svelte';
  import { useFeatures } from '../../state/features.ts';
  import { progressOf } from '../session/progress.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import FormerWork from './FormerWork.svelte';
  import ScriptText from './ScriptText.svelte';

  let { session, plan }: { session: LessonSession; plan: ClusterPlan } = $props();
  const { layout } = useFeatures();
  const scenario = $derived(plan.scenario);
  const nodes = $derived(plan.config && allNodes(plan.config).map(({ name }) => name));
  const former = $derived(session.formerWork?.canContinue ? session.formerWork.sandbox : undefined);
</script>

{#snippet names(list: readonly string[])}
  {#each list as name, i (name)}{i > 0 ? ', ' : ''}<code translate="no">{name}</code>{:else}None found{/each}
{/snippet}

<section class="sized vstack" aria-label="Before you start">
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="body scroll fill-height" tabindex="0">
    <h2 {...plan.language}>{plan.title}</h2>
    {#if session.sandbox.error}<SandboxError error={session.sandbox.error} />{/if}
    <FormerWork {session} />
    {#if plan.summary}<p {...plan.language}>{plan.summary}</p>{/if}
    {#if nodes}
      <p>
        This {scenario ? 'scenario' : 'lesson'} gets its own sandbox: a cluster with {@render names(nodes)}. Your other
        sandboxes and their files are kept, and you can return to them at any time.
      </p>
    {/if}
    {#if progressOf(session.id, session.source).passed.length > 0}
      <p>
        The tasks that you have passed still count{scenario
          ? ', but you may have to repeat them for later steps to work'
          : ''}.
      </p>
    {/if}
    {#if plan.config?.imageMap}
      <p>Image substitutions: {@render names(Object.entries(plan.config.imageMap).map((pair) => pair.join(' → ')))}</p>
    {/if}
    {#if scenario}
      {#if scenario.installers.length > 0}
        <h3>Installers that work differently here</h3>
        {#each scenario.installers as text (text)}
          {const colon = $derived(text.indexOf(':') + 1)}
          <p><strong translate="no">{text.slice(0, colon)}</strong>{text.slice(colon)}</p>
        {/each}
      {/if}
      <h3>What may not work</h3>
      <dl>
        <dt>Missing commands</dt>
        <dd>{@render names(scenario.missingCommands)}</dd>
        <dt>Images not bundled</dt>
        <dd>
          {#if scenario.missingImages}
            {@render names(scenario.missingImages)}
          {:else}
            Unknown: the image list could not be loaded
          {/if}
        </dd>
        <dt>Hosts that need approval</dt>
        <dd>{@render names(scenario.blockedHosts)}</dd>
      </dl>
      {#each scenario.notes as note (note)}<p>{note}</p>{/each}
      {#if layout.narrow}<p>On a small screen the nodes are hollow, so most containers are only simulated.</p>{/if}
      {#if scenario.files.length > 0}
        <h3>Scripts and files</h3>
        <p>
          The author's scripts run as root in that cluster, for at most {timeLimits.background / 60} minutes each, and can
          download from the sites below. They have no access to your files, cookies, kubeconfig or Docker hosts.
        </p>
        <div>
          {#each scenario.files as { name, text }, i (i)}<ScriptText label={name} {text} isFile />{/each}
        </div>
      {/if}
      <h3>Internet access</h3>
      <p>
        That cluster can download files and images from <span translate="no">{scenarioDomains.join(', ')}</span> and
        their subdomains over HTTPS, from these registries' CDNs, and from a registry mirror that you configured. Any
        other host needs your approval.
        {#if scenario.hosts.length > 0}The scripts name {@render names(scenario.hosts)}.{/if}
      </p>
      <p>
        These sites see your IP address and the URL. A script can put anything from its cluster in a URL, so do not
        enter real secrets there.
      </p>
    {/if}
  </div>
  <footer class="wrap-row">
    {#if former}
      <button type="button" class="btn primary" disabled={session.isBusy} onclick={() => session.sandbox.adopt(former)}>
        Continue
      </button>
    {/if}
    <button
      type="button"
      class={['btn', { primary: !former }]}
      disabled={session.isBusy}
      onclick={() => session.sandbox.create()}
    >
      {scenario?.files.length ? 'Run scripts in a new cluster' : 'Start in a new cluster'}
    </button>
    <button type="button" class="btn" onclick={() => session.close()}>Cancel</button>
  </footer>
</section>

<style>
  section {
    --margin: max(18px, 50% - 340px);
    height: 100%;
    background: var(--surface);
  }

  .body {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    gap: 8px;
    padding: 14px var(--margin);
    overflow-wrap: anywhere;
    outline-offset: -2px;
  }

  h2 {
    padding-right: 16px;
    font-size: 17px;
    font-weight: 650;
    line-height: 1.3;
  }

  h3 {
    margin-top: 6px;
    font-size: var(--t-m);
    font-weight: 650;
  }

  p,
  dt {
    color: var(--ink-2);
  }

  strong {
    color: var(--ink);
    font-weight: 600;
  }

  dl {
    display: grid;
    grid-template-columns: max-content 1fr;
    align-items: baseline;
    gap: 4px 14px;
  }

  footer {
    gap: 8px;
    padding: 8px var(--margin);
    border-top: 1px solid var(--line);
  }

  @media (max-width: 820px) {
    .btn {
      min-height: var(--target);
    }
  }
</style>
