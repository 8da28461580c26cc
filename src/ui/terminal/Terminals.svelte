<!-- Terminal tabs: the kubectl prompt, shells in containers, shells on nodes. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { shellQuote } from '../../base/lib/shell-quote.ts';
  import Icon from '../common/Icon.svelte';
  import Menu from '../common/Menu.svelte';
  import TabScope from '../common/TabScope.svelte';
  import { ownPaper } from '../state/exam-mode.svelte.ts';
  import { useFeatures } from '../state/features.ts';
  import type { TerminalRequest } from '../state/terminal-requests.svelte.ts';
  import type { Transcript } from './buffer-text.ts';
  import type { Screen } from './command.ts';
  import { kubectlSession } from './prompt.ts';
  import { execSession, type Session, type TerminalScript } from './sessions.ts';
  import TerminalView from './TerminalView.svelte';

  interface Tab {
    id: number;
    title: string;
    open: (screen: Screen) => Session;
  }

  const features = useFeatures();
  const { connection, layout, lists, namespaceFilter, terminalRequests } = features;
  let nextId = 1;
  /** The sessions of the kubectl tabs that are ready, by tab ID. */
  const prompts = new Map<number, Session>();
  /** The input typed before a session was ready. Every kubectl tab has an entry. */
  const queuedKeys = new Map<number, string>();
  /** Scripts that wait for the next prompt to open. */
  const scripts: TerminalScript[] = [];
  /** Shells on nodes, the newest last. */
  const shells = new Map<number, Session>();
  /** The sessions of all tabs that are ready. */
  const sessions = new Map<number, Session>();
  /** A handout's keys for tabs that are not ready. */
  const queuedHandoutKeys = new Map<number, string>();
  let tabs = $state.raw<readonly Tab[]>([kubectlTab()]);
  let shown = $state(1);
  let focus = $state(0);
  const views: Record<number, TerminalView | null> = $state({});
  let transcript = $state.raw<Transcript>();

  /** A kubectl prompt; `keys` are typed as soon as it opens. */
  function kubectlTab(keys = ''): Tab {
    const id = nextId++;
    const open = (screen: Screen) => {
      const session = kubectlSession(features, screen);
      prompts.set(id, session);
      for (const script of scripts.splice(0)) runScript(script);
      session.input(keys + (queuedKeys.get(id) ?? ''));
      return session;
    };
    queuedKeys.set(id, '');
    return { id, title: 'kubectl', open };
  }

  /** Types at an idle prompt, preferring the visible one. Opens a new one if all are busy, unless `visible` is set. */
  function type(keys: string, visible = false) {
    const waiting = [shown, ...tabs.map(({ id }) => id)].find(
      (id) => queuedKeys.has(id) && (visible || !prompts.get(id)?.busy?.()),
    );
    if (waiting === undefined) {
      add(kubectlTab(keys));
      return;
    }
    const prompt = prompts.get(waiting);
    if (prompt) prompt.input(keys);
    else queuedKeys.set(waiting, (queuedKeys.get(waiting) ?? '') + keys);
    shown = waiting;
    focus++;
  }

  /** Types in the visible terminal or its interactive session. If it is busy, uses another in the same directory. */
  function typeFromHandout(keys: string) {
    const current = sessions.get(shown);
    const folder = current?.folder?.();
    const isIdleInFolder = (id: number) => {
      const prompt = prompts.get(id);
      return prompt && !prompt.busy?.() && (folder === undefined || prompt.folder?.() === folder);
    };
    const id = !current || current.isInteractive() ? shown : [shown, ...prompts.keys()].find(isIdleInFolder);
    if (id === undefined) {
      add(kubectlTab());
      queuedHandoutKeys.set(shown, keysToEnter(folder) + keys);
      return;
    }
    const session = sessions.get(id);
    if (session) session.enqueue(keys);
    else queuedHandoutKeys.set(id, (queuedHandoutKeys.get(id) ?? '') + keys);
    shown = id;
    focus++;
  }

  function keysToEnter(folder = '~'): string {
    if (folder === '~') return '';
    const path = folder.startsWith('~/') ? `~/${shellQuote(folder.slice(2))}` : shellQuote(folder);
    return `cd ${path}\r`;
  }

  function openSession({ id, open }: Tab, screen: Screen): Session {
    const session = open(screen);
    sessions.set(id, session);
    const keys = queuedHandoutKeys.get(id);
    if (keys) session.enqueue(keys);
    return session;
  }

  /** Runs at the first prompt that accepts it, preferring the visible one, or else in a new tab. */
  function runScript(script: TerminalScript) {
    const id = [shown, ...prompts.keys()].find((each) => prompts.get(each)?.runScript?.(script));
    shown = id ?? shown;
    if (id !== undefined) return;
    scripts.push(script);
    const isPromptOpening = prompts.size !== queuedKeys.size;
    if (!isPromptOpening) add(kubectlTab());
  }

  function tabOf(request: Exclude<TerminalRequest, { kind: 'keys' | 'handout' | 'script' }>): Tab {
    const id = nextId++;
    const onNode = (screen: Screen, node: string, keys?: string) => {
      const session = kubectlSession(features, screen, node);
      if (keys) session.input(keys);
      shells.set(id, session);
      return session;
    };
    return request.kind === 'node'
      ? { id, title: request.node, open: (screen) => onNode(screen, request.node, request.keys) }
      : {
          id,
          title: request.pod,
          open: (screen) => execSession(features, screen, request.namespace, request.pod),
        };
  }

  /** Types in the newest shell on a node, if there is one. */
  function typeOnNode(keys: string): boolean {
    const [id, session] = [...shells].at(-1) ?? [];
    session?.input(keys);
    shown = id ?? shown;
    focus++;
    return session !== undefined;
  }

  function add(tab: Tab) {
    tabs = [...tabs, tab];
    shown = tab.id;
    focus++;
  }

  function close(id: number) {
    const at = tabs.findIndex((tab) => tab.id === id);
    prompts.delete(id);
    queuedKeys.delete(id);
    shells.delete(id);
    sessions.delete(id);
    queuedHandoutKeys.delete(id);
    tabs = tabs.filter((tab) => tab.id !== id);
    if (tabs.length === 0) tabs = [kubectlTab()];
    if (shown === id) shown = tabs[Math.min(at, tabs.length - 1)]?.id ?? 0;
  }

  function handleRequest(request: TerminalRequest) {
    if (request.kind === 'keys') type(request.keys, request.visible);
    else if (request.kind === 'handout') typeFromHandout(request.keys);
    else if (request.kind === 'script') runScript(request);
    else {
      const reusedShell = request.kind === 'node' && request.keys && typeOnNode(request.keys);
      if (!reusedShell) add(tabOf(request));
    }
  }

  $effect(() => {
    if (terminalRequests.pending.length === 0) return;
    const requests = terminalRequests.pending;
    untrack(() => {
      terminalRequests.pending = [];
      for (const request of requests) handleRequest(request);
    });
  });

  $effect(() => {
    if (layout.terminalFocus > 0) untrack(() => focus++);
  });

  const maxNodeItems = 12;
  const maxPodItems = 8;

  function nodeShellItems() {
    return connection.processesNow
      .filter((process) => process.role === 'node' && process.runtime !== 'docker' && connection.cluster?.fetchNode)
      .slice(0, maxNodeItems)
      .map(({ name }) => ({
        label: `Shell on ${name}`,
        note: 'As root on the node',
        action: () => add(tabOf({ kind: 'node', node: name })),
      }));
  }

  function podShellItems() {
    return lists.pods.allNow
      .filter((pod) => pod.status?.phase === 'Running' && namespaceFilter.includes(pod.metadata.namespace))
      .slice(0, maxPodItems)
      .map((pod) => ({
        label: `Shell in ${pod.metadata.name}`,
        action: () =>
          add(tabOf({ kind: 'exec', namespace: pod.metadata.namespace ?? 'default', pod: pod.metadata.name })),
      }));
  }

  function showTranscript() {
    transcript = views[shown]?.transcript();
  }

  function onWindowKey({ key, target }: KeyboardEvent) {
    if (key === 'F2' && (target as Element).closest('.xterm')) showTranscript();
  }

  function key(event: KeyboardEvent) {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!step) return;
    const at = tabs.findIndex((tab) => tab.id === shown);
    shown = tabs[(at + step + tabs.length) % tabs.length]?.id ?? shown;
    requestAnimationFrame(() => document.getElementById(`terminal-tab-${shown}`)?.focus());
  }
</script>

<svelte:window onkeydown={onWindowKey} />

<TabScope>
  <div class="bar sized hstack">
    <div class="tabs" role="tablist" aria-label="Terminals" tabindex="-1" onkeydown={key}>
      {#each tabs as tab (tab.id)}
        <div class={['tab', { shown: shown === tab.id }]} role="presentation">
          <button
            type="button"
            id="terminal-tab-{tab.id}"
            role="tab"
            translate="no"
            aria-selected={shown === tab.id}
            tabindex={shown === tab.id ? 0 : -1}
            onclick={() => {
              shown = tab.id;
              focus++;
            }}
          >
            {tab.title}
          </button>
        </div>
      {/each}
    </div>
    {#if tabs.length > 1}
      <button
        type="button"
        class="icon-btn"
        aria-label="Close this terminal"
        title="Close this terminal"
        onclick={() => close(shown)}
      >
        <Icon name="close" size={14} />
      </button>
    {/if}
    <Menu
      label="New terminal"
      class="icon-btn"
      align={layout.narrow ? 'right' : 'left'}
      items={[
        { label: 'kubectl', note: 'A new shell session', action: () => add(kubectlTab()) },
        ...nodeShellItems(),
        ...podShellItems(),
      ]}
    >
      <Icon name="plus" size={14} />
    </Menu>
    <button
      type="button"
      class="icon-btn"
      aria-label="Show the terminal as text"
      title="Show the terminal as text (F2)"
      onclick={showTranscript}
    >
      <Icon name="file" size={14} />
    </button>
    {#if layout.lessonOpen}<p class="truncate">
        <kbd translate="no">F6</kbd> back to the {ownPaper ? 'exam' : 'lesson'}
      </p>{/if}
  </div>
  {#each tabs as tab (tab.id)}
    <TerminalView
      label="Terminal {tab.title}"
      active={shown === tab.id}
      scale={layout.scale}
      summon={shown === tab.id ? focus : 0}
      open={(screen) => openSession(tab, screen)}
      bind:this={views[tab.id]}
    />
  {/each}
</TabScope>
{#if transcript}
  {#await import('./TranscriptDialog.svelte') then { default: TranscriptDialog }}
    {#if transcript}<TranscriptDialog {transcript} onclose={() => (transcript = undefined)} />{/if}
  {/await}
{/if}

<style>
  .bar {
    grid-column: 2;
    flex: none;
    gap: 4px;
    padding: 2px 36px 0 8px;
    background: var(--term-bg);
    color: #a3b7c9;
  }

  .tabs {
    display: flex;
    gap: 2px;
    overflow-x: auto;
    scrollbar-width: none;
  }

  .tab button {
    height: 26px;
    padding: 0 10px;
    border-radius: var(--r-s);
    font: 500 var(--t-s) / 26px var(--mono);
    color: #a3b7c9;
    white-space: nowrap;
  }

  .tab button:hover {
    color: #eaf1f7;
  }

  .shown button {
    background: #1b3148;
    color: #eaf1f7;
  }

  .bar :global(.icon-btn) {
    color: #a3b7c9;
  }

  .bar :global(.icon-btn:hover) {
    background: #1b3148;
    color: #eaf1f7;
  }

  .bar :global(:focus-visible) {
    outline-color: #8cc7f6;
  }

  p {
    flex: 1;
    font-size: var(--t-xs);
    line-height: 24px;
    text-align: right;
  }

  kbd {
    background: none;
    color: inherit;
  }

  :global(:not(:focus-within)) > .bar p {
    visibility: hidden;
  }

  @media (pointer: coarse), (max-width: 560px) {
    p {
      display: none;
    }
  }

  @media (max-width: 820px) {
    .bar {
      padding: 0 4px;
    }

    .tabs {
      margin-right: auto;
    }

    .tab button,
    .bar :global(.icon-btn) {
      height: var(--target);
      min-width: var(--target);
    }
  }
</style>
