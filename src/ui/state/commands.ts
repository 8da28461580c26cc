// Runs kubectl and shell scripts against the page's cluster. All terminals share its kubeconfig and local ports.

import { createSubscriber } from 'svelte/reactivity';
import type { Cluster, KubectlResult } from '../../cluster/cluster.ts';
import { currentSandbox, mayRunDotfiles, readStored, writeStored } from '../../cluster/storage/index.ts';
import type { ShellIo } from '../../shell/command.ts';
import { collect } from '../../tools/kubectl/collect.ts';
import type { KubectlIo, LocalPort } from '../../tools/kubectl/io.ts';
import { contextOf, createKubeconfig, type KubeconfigStore } from '../../tools/kubectl/kubeconfig.ts';
import { examMode } from './exam-mode.svelte.ts';
import type { Features } from './features.ts';
import { isFigure } from './figure-mode.ts';
import type { openInternet, Requester } from './internet.ts';
import { type KubectlModule, kubectlClock, type ShellModule } from './kubectl.ts';
import { pause } from './page-time.ts';
import { isViewId } from './view-ids.ts';

type Dependencies = Pick<
  Features,
  'connection' | 'diagnostics' | 'dialogs' | 'files' | 'latestPath' | 'layout' | 'lists' | 'nodeRestart' | 'stepping'
>;

const clusterPollMs = 50;

export class Commands {
  readonly loadKubectl: () => Promise<KubectlModule>;
  courseCharts: KubectlIo['courseCharts'];
  whatif: ShellIo['whatif'];
  explore: ShellIo['explore'];
  /** Fetches URLs outside the cluster. */
  internet = (requester: Requester = {}): Pick<KubectlIo, 'web' | 'fetchRegistry'> => {
    let opened: Promise<ReturnType<typeof openInternet>> | undefined;
    const open = () => (opened ??= import('./internet.ts').then((module) => module.openInternet(requester)));
    return {
      web: async (...request) => (await open()).web(...request),
      fetchRegistry: async (...request) => (await open()).fetchRegistry(...request),
    };
  };
  readonly #kubeconfig: KubeconfigStore;
  #console: Promise<ShellModule> | undefined;
  /** What port-forward and proxy hold open, for curl in every terminal. */
  readonly #ports = new Map<number, LocalPort>();
  readonly #recentWrites: KubectlIo['recentWrites'] = [];
  readonly #page: Dependencies;
  #notifyKubeconfig: (() => void) | undefined;
  readonly #trackKubeconfig = createSubscriber((update) => {
    this.#notifyKubeconfig = update;
  });

  constructor(page: Dependencies, loadKubectl: () => Promise<KubectlModule>) {
    this.#page = page;
    this.loadKubectl = loadKubectl;
    const fresh = createKubeconfig();
    this.#kubeconfig = {
      ...(page.layout.window ? fresh : { value: readStored('kubeconfig', fresh.value) }),
      changed: (value) => {
        if (!page.layout.window) writeStored('kubeconfig', value);
        this.#notifyKubeconfig?.();
      },
    };
  }

  /** Reactive: the namespace of the current context. */
  get namespace(): string {
    this.#trackKubeconfig();
    return contextOf(this.#kubeconfig)?.namespace || 'default';
  }

  /** Resolves when there is a cluster, it has failed to start, or `signal` aborts. */
  async waitForCluster(signal?: AbortSignal): Promise<void> {
    const { connection } = this.#page;
    while (!connection.cluster && !connection.failure && !signal?.aborted) await pause(clusterPollMs);
  }

  /** kubectl's I/O without the output streams. Throws if there is no cluster. */
  kubectlIo(fetch?: KubectlIo['fetch']): Omit<ShellIo, 'stdout' | 'stderr'> {
    const { connection, files, layout, stepping } = this.#page;
    const { cluster } = connection;
    if (!cluster) throw new Error('the cluster is still starting');
    const shellFiles = files.forKubectl();
    if (!layout.shows('editor')) delete shellFiles.show;
    const timeOfReads = () => (fetch && fetch === connection.past?.fetch ? connection.past.time : cluster.clock.now());
    return {
      fetch: fetch ?? ((path, init) => cluster.fetch(path, init)),
      cluster,
      files: shellFiles,
      clock: kubectlClock(timeOfReads, cluster.clock.timeSync),
      config: this.#kubeconfig,
      // No controller reacts in a paused cluster or in the past.
      recentWrites: fetch || stepping.conductor.paused ? undefined : this.#recentWrites,
      ...this.internet(),
      courseCharts: this.courseCharts,
      whatif: this.whatif,
      explore: this.explore,
      realCluster: Boolean(layout.window),
      preview: async ({ namespace, pod, port, quietly }) => {
        layout.previewTarget = { kind: 'pods', namespace, name: pod, port: String(port) };
        if (!quietly) layout.showBottomPanel('preview');
        return undefined;
      },
      previewService: (target) => {
        layout.previewTarget = { kind: 'services', ...target };
        layout.showBottomPanel('preview');
        if (!layout.narrow && layout.shows('preview')) layout.maximised = 'panel';
      },
      showView: layout.window ? undefined : (id, detail) => isViewId(id) && layout.showView(id, detail),
      previewApi: (port) => {
        layout.previewTarget = { kind: 'api', namespace: '', name: 'kubectl proxy', port: String(port) };
      },
    };
  }

  /** Adds the terminal's local ports. */
  terminalIo(): Omit<ShellIo, 'stdout' | 'stderr'> {
    const { connection, diagnostics, dialogs, latestPath, layout, lists, nodeRestart } = this.#page;
    return {
      ...this.kubectlIo(),
      loginNode: currentSandbox.loginNode,
      inScenario: Boolean(currentSandbox.loginNode),
      ignoresDotfiles: isFigure || !mayRunDotfiles(currentSandbox),
      nodeRestart,
      inExam: examMode.on,
      inExercise: diagnostics.onlyAsked,
      offerPreset: () => {
        dialogs.kubeadmOpen = !layout.window && !connection.cluster?.config.kubeadm;
      },
      showPacketPath: (path) => {
        latestPath.set(path);
        // Where the terminal fills the page, it stays in front.
        if (layout.narrow || layout.maximised) layout.view = 'network';
        else layout.showView('network');
      },
      ports: this.#ports,
      watchedList: (path) =>
        [lists.services, lists.nodes, lists.pods, lists.secondary['Ingress']].find((list) => list?.path === path)
          ?.allNow,
    };
  }

  /** Runs a kubectl command line ("get pods -o wide") and returns what it printed. */
  async kubectl(
    line: string | string[],
    fetch?: KubectlIo['fetch'],
    signal?: AbortSignal,
    input?: string,
  ): Promise<KubectlResult> {
    const kubectlModule = await this.loadKubectl();
    const stdin = input === undefined ? undefined : new Blob([input]).stream();
    return collect((io) => kubectlModule.runKubectl(line, io), { ...this.kubectlIo(fetch), signal, stdin });
  }

  /** Runs a script in the console's persistent shell and returns its output. */
  async script(text: string): Promise<KubectlResult> {
    this.#console ??= (await this.loadKubectl()).openShell();
    const { shell } = await this.#console;
    return collect((io) => shell.run(text, io), this.terminalIo());
  }

  /** Points the kubeconfig at the cluster, if that is a remote one. */
  configure({ real }: Cluster): void {
    if (real) Object.assign(this.#kubeconfig, createKubeconfig(real));
    this.#notifyKubeconfig?.();
  }
}
