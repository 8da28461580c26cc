// The page's composition root: creates the state of each feature and connects it to a cluster.
//
// Invariants: the editor and the layout work before there is a cluster; `adopt` may be called again with another one.

import type { Cluster } from '../../cluster/cluster.ts';
import { addonViews } from '../addons/registry.ts';
import { ClusterClock } from '../clock/clock.svelte.ts';
import { Traffic } from '../cluster-view/traffic.svelte.ts';
import { EditorFiles } from '../editor/files.svelte.ts';
import { EditorState } from '../editor/state.svelte.ts';
import { FaultControls } from '../faults/faults.svelte.ts';
import { ActiveLoad } from '../inspector/active-load.svelte.ts';
import { Diagnostics } from '../inspector/diagnostics.svelte.ts';
import { Selection } from '../inspector/selection.svelte.ts';
import { LatestPath } from '../network/latest-path.svelte.ts';
import { Commands } from '../terminal/commands.ts';
import { TerminalRequests } from '../terminal/requests.svelte.ts';
import { Breakpoints } from '../timeline/breakpoints.svelte.ts';
import { TimelineState } from '../timeline/state.svelte.ts';
import { Stepping } from '../timeline/stepping.svelte.ts';
import { NamespaceFilter } from '../views/namespace-filter.svelte.ts';
import { Connection } from './connection.svelte.ts';
import { Dialogs } from './dialogs.svelte.ts';
import type { Features } from './features.ts';
import type { KubectlModule } from './kubectl.ts';
import { Layout } from './layout.svelte.ts';
import { ObjectLists } from './object-lists.ts';
import { Ticker } from './ticker.svelte.ts';

interface WorkspaceOptions {
  kubectl: () => Promise<KubectlModule>;
  /** By default, the samples in memory. */
  files?: EditorFiles;
  /** Uses a textarea instead of Monaco. */
  plainEditor?: boolean;
}

export class Workspace implements Features {
  readonly layout = new Layout();
  readonly connection = new Connection();
  readonly dialogs = new Dialogs();
  readonly latestPath = new LatestPath();
  readonly selection = new Selection();
  readonly serviceLoad = new ActiveLoad();
  readonly timeline = new TimelineState();
  readonly traffic = new Traffic();
  readonly clock = new ClusterClock(this.connection);
  readonly faults = new FaultControls(this.connection);
  readonly lists = new ObjectLists(this.connection);
  readonly namespaceFilter = new NamespaceFilter(this.layout);
  readonly terminalRequests = new TerminalRequests(this.layout);
  readonly breakpoints: Breakpoints = new Breakpoints(this);
  readonly diagnostics: Diagnostics = new Diagnostics(this);
  readonly stepping: Stepping = new Stepping(this);
  readonly ticker: Ticker = new Ticker(
    this,
    addonViews.flatMap(({ id, followsClock }) => (followsClock ? id : [])),
  );
  readonly files: EditorFiles;
  readonly editorState: EditorState;
  readonly commands: Commands;
  #disposers: (() => void)[] = [];

  constructor({ kubectl, files = new EditorFiles(), plainEditor }: WorkspaceOptions) {
    this.files = files;
    this.editorState = new EditorState(this, plainEditor);
    this.commands = new Commands(this, kubectl);
  }

  /** Shows a cluster from now on. */
  adopt(cluster: Cluster): void {
    const { connection, faults } = this;
    this.release();
    this.commands.configure(cluster);
    this.#disposers = [
      connection.follow(cluster, () => faults.read()),
      this.lists.follow(cluster),
      // Picks up faults from any source.
      cluster.trace.subscribe((events) => events.some(({ gate }) => gate === 'process') && faults.read()),
      this.stepping.follow(cluster),
      this.ticker.follow(cluster),
      this.timeline.connect(cluster.trace),
      this.diagnostics.follow(),
      this.traffic.follow(
        cluster.trace,
        () => ({ leader: connection.etcdLeader, members: Object.keys(connection.etcd) }),
        () => connection.hasStarted,
      ),
    ];
    this.breakpoints.apply();
  }

  release(): void {
    for (const dispose of this.#disposers.splice(0)) dispose();
  }
}
