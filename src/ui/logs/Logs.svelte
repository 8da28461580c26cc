<!-- The logs and Events of an object's pods, merged by time. -->
<script lang="ts">
  import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
  import type { CoreV1Event, Pod } from '../../kubernetes/api/generated/types.ts';
  import { announceChanges } from '../common/announce-changes.svelte.ts';
  import { useFeatures } from '../state/features.ts';
  import { keyOf, viewNode } from '../state/kube.ts';
  import { later } from '../state/page-time.ts';
  import { type Filter, maxEntries } from './buffer.ts';
  import { logsCommand } from './command.ts';
  import LogLines from './LogLines.svelte';
  import { MergedLog, maxStreams } from './merged-log.ts';
  import type { LogScope } from './scope.svelte.ts';

  let { logScope: scope }: { logScope: LogScope } = $props();
  const { clock, connection, lists, selection } = useFeatures();
  const isPod = $derived(scope.key.kind === 'Pod');
  const redrawDelayMs = 300;
  const maxProblemsShown = 2;
  let filter = $state<Filter>({ text: '', pod: '', container: '' });
  let version = $state(0);
  let isRedrawDue = false;

  function redrawSoon() {
    if (isRedrawDue) return;
    isRedrawDue = true;
    later(redrawDelayMs, () => {
      isRedrawDue = false;
      version++;
    });
  }

  // Nodes have no past state, so logs are always read live. Rewinding hides the later lines.
  const log = $derived.by(() => {
    const { cluster } = connection;
    return new MergedLog(async (path, init) => cluster?.fetch(path, init) ?? Response.error(), redrawSoon);
  });
  $effect(() => {
    const current = log;
    return () => current.close();
  });

  const pods = $derived(scope.pods);
  const narrowed = $derived(pods.filter(({ metadata }) => !filter.pod || metadata.name === filter.pod));
  function liveVersionOf(pod: Pod): Pod | undefined {
    const current = lists.pods.now.get(keyOf(pod));
    return current?.metadata.uid === pod.metadata.uid ? current : undefined;
  }
  const live = $derived(narrowed.map(liveVersionOf).filter((pod) => pod !== undefined));
  $effect(() => log.follow(live, { container: filter.container, paused: clock.stopped }));

  $effect(() => {
    const { kind, name } = scope.key;
    const uids = new Set([scope.object, ...pods].map((each) => each?.metadata.uid));
    log.addEvents([...lists.events.now.values()], ({ involvedObject: about }: CoreV1Event) => {
      if (kind === 'Namespace') return about.namespace === name;
      if (uids.has(about.uid ?? '')) return true;
      const dependent = lists.ofKind(qualifiedKind(about))?.get(about.namespace, about.name ?? '');
      return dependent !== undefined && dependent.metadata.uid === about.uid && scope.owns(dependent);
    });
  });

  const link = $derived(selection.current?.type === 'object' ? selection.current.log : undefined);
  $effect.pre(() => {
    if (link) filter = { text: link.filter ?? '', pod: isPod ? '' : link.pod, container: link.container };
  });

  const view = $derived.by(() => {
    void version;
    const { buffer, problems, queued } = log;
    return {
      entries: buffer.select(filter, connection.past?.time),
      sources: buffer.sources,
      dropped: buffer.dropped,
      problems,
      queued,
    };
  });

  /** Sorts the distinct names, and drops empty ones. */
  function choices(names: (string | undefined)[]): string[] {
    const present = names.filter((name): name is string => Boolean(name));
    return [...new Set(present)].sort();
  }

  const existing = $derived(pods.map(({ metadata }) => metadata.name));
  const podNames = $derived.by(() => {
    const logged = view.sources.filter(({ object }) => object.kind === 'Pod');
    return choices([filter.pod, ...existing, ...logged.map(({ object }) => object.name)]);
  });
  const containers = $derived.by(() => {
    const declared = narrowed.flatMap(({ spec }) => [...(spec.initContainers ?? []), ...spec.containers]);
    const logged = view.sources.filter(({ object }) => !filter.pod || object.name === filter.pod);
    return choices([
      filter.container,
      ...declared.map(({ name }) => name),
      ...logged.map(({ container }) => container),
    ]);
  });
  const unreadyNodes = $derived(
    choices(live.map(({ spec }) => spec.nodeName)).filter((name) => {
      const node = lists.nodes.now.get(name);
      return node && viewNode(node).word !== 'Ready';
    }),
  );
  const problems = $derived.by(() => {
    const lines: string[] = [];
    if (unreadyNodes.length > 0) {
      lines.push(`Lines may be missing from nodes that are not ready: ${unreadyNodes.join(', ')}.`);
    }
    if (!clock.stopped) {
      for (const problem of view.problems.slice(0, maxProblemsShown)) lines.push(`Cannot read some logs: ${problem}`);
    }
    return lines;
  });
  announceChanges(() => problems.join(' '));
  const warnings = $derived.by(() => {
    const lines = [...problems];
    if (view.queued > 0) {
      const total = maxStreams + view.queued;
      lines.push(`Following ${maxStreams} of ${total} containers. Choose a pod or container to see the others.`);
    }
    return lines;
  });
  const notes = $derived.by(() => {
    const lines: string[] = [];
    if (connection.past) lines.push('Rewound: later lines are hidden.');
    if (clock.stopped) lines.push('Paused: unread lines appear when the cluster resumes.');
    if (connection.past && live.length < narrowed.length) {
      lines.push('Logs of pods that were deleted since can no longer be read.');
    }
    if (view.dropped > 0) lines.push(`Dropped ${view.dropped} older lines to keep ${maxEntries}.`);
    return lines;
  });
  const command = $derived(logsCommand(scope.key, scope.object, pods, filter));
  const empty = $derived.by(() => {
    if (filter.text) return 'No lines match the filter.';
    return pods.length > 0 ? 'No log output yet.' : 'There are no pods.';
  });
</script>

<div class="logs vstack">
  <div class="bar hstack">
    <input class="field" type="search" placeholder="Filter" aria-label="Filter lines" bind:value={filter.text} />
    {#if !isPod}
      <select class="field" aria-label="Pod" bind:value={filter.pod}>
        <option value="">All pods</option>
        {#each podNames as name (name)}
          <option value={name} translate="no">
            {name}{existing.includes(name) || connection.past ? '' : ' (deleted)'}
          </option>
        {/each}
      </select>
    {/if}
    {#if containers.length > 1 || filter.container}
      <select class="field" aria-label="Container" bind:value={filter.container}>
        <option value="">All containers</option>
        {#each containers as name (name)}<option translate="no">{name}</option>{/each}
      </select>
    {/if}
  </div>
  {#each warnings as warning (warning)}<p class="warning">{warning}</p>{/each}
  {#if notes.length > 0}<p class="text-muted">{notes.join(' ')}</p>{/if}
  {#key `${JSON.stringify(filter)} ${connection.past?.time}`}
    <LogLines entries={view.entries} subject={scope.key} {empty} />
  {/key}
  {#if command}
    <code
      translate="no"
      class="text-secondary"
      title="Prints these logs in a terminal. Add --previous for the instance before a restart."
    >
      {#each command.split(/(--\S+)/) as part, index (index)}<span class={{ flag: index % 2 }}>{part}</span>{/each}
    </code>
  {/if}
</div>

<style>
  .logs {
    flex: 1;
    gap: 6px;
  }

  .bar {
    gap: 6px;
  }

  .field {
    flex: 1;
    width: 0;
    text-overflow: ellipsis;
  }

  p,
  code {
    font-size: var(--t-xs);
    overflow-wrap: anywhere;
  }

  code {
    user-select: all;
  }

  .flag {
    display: inline-block;
  }

  .warning {
    color: var(--waiting);
  }
</style>
