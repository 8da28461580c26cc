// One run of the cluster of `drydock up`: the page's server, the control plane and the kubelets, all in this process.
//
// Invariants: a new cluster that does not become Ready leaves nothing on the engine or on disk; while a cluster's objects
// are still in a browser, nothing on the engine is touched.

import { rmSync } from 'node:fs';
import { every } from '../../../base/env/clock.ts';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { Serial } from '../../../base/lib/async/serial.ts';
import { attempt, messageOf } from '../../../base/lib/errors.ts';
import { textResponse } from '../../../base/lib/http/http-link.ts';
import { type ClusterConfig, workerNodes } from '../../../cluster/config/config.ts';
import type { StoredDockerCluster } from '../../../cluster/storage/legacy/docker-cluster.ts';
import { DockerClient } from '../../../nodes/docker/client/client.ts';
import type { BundledImages, DockerSettings } from '../../../nodes/docker/settings.ts';
import { openDockerLog } from '../docker/docker-log.ts';
import { cleanUpSelfTest } from '../docker/self-test/clean-up.ts';
import { hasFailed } from '../docker/self-test/results.ts';
import { runSelfTest } from '../docker/self-test/self-test.ts';
import { describeSelfTest } from '../docker/self-test/words.ts';
import { writePrivateFile } from '../files/private-file.ts';
import { type Headless, startHeadless } from '../headless/headless.ts';
import { isLoopback } from '../site/hosts.ts';
import { Keys } from '../site/keys.ts';
import { routes } from '../site/routes.ts';
import { openSite, type Site, type SiteOptions } from '../site/site.ts';
import { loopback } from '../site/tab-proxy.ts';
import { addContext, type Context, hasContext, removeContext } from '../site/user-kubeconfig.ts';
import { commandLine } from './command-line.ts';
import { upConfig } from './config.ts';
import { UpEndpoint } from './endpoint.ts';
import { takeInventory } from './inventory.ts';
import { isPortInUse } from './ports.ts';
import { type Obstacle, waitUntilReady } from './readiness.ts';
import { removeFromEngine } from './remove.ts';
import { changeAddons } from './settings/addons.ts';
import type { ClusterSettings } from './settings/settings.ts';
import {
  type ClusterState,
  clusterLabelOf,
  contextName,
  type RunningUp,
  type SiteSettings,
  type UpFiles,
} from './state.ts';

/** What the command has decided, as JSON. */
export interface Launch extends Pick<ClusterState, 'id' | 'socketPath' | 'isEngineNamed' | 'userKubeconfig'> {
  isNew: boolean;
  settings: ClusterSettings;
  site: SiteSettings;
  /** The built page. */
  directory: string;
  /** The URL of the `drydock` command's module. */
  entry: string;
  /** The page's port, if the user has chosen one. */
  port?: number | undefined;
  /** Starts even if data is lost: that of damaged disks, or the objects that are still in a browser. */
  recover: boolean;
  process: Pick<RunningUp, 'build' | 'isForeground'>;
}

/** How often a node is restarted that failed, as when the engine is stopped. */
const retryIntervalMs = 5000;
/** A smaller change of the clock's offset is not worth a write. */
const minOffsetChangeMs = 1000;

/** The caller must hold the lock. Call the methods in order, and `stop` in any case. */
export class UpRun {
  readonly #files: UpFiles;
  readonly #launch: Launch;
  readonly #print: (line: string) => void;
  readonly #clock = new ScaledClock();
  readonly #config: ClusterConfig;
  readonly #previous: ClusterState | undefined;
  #state: ClusterState;
  #running: RunningUp;
  #page: { site: Site; endpoint: UpEndpoint; keys: Keys } | undefined;
  #cluster: Headless | undefined;
  #hasTouchedEngine = false;
  #offerCluster = (_: Headless) => {};
  #migrated: Promise<void> | undefined;
  #bundledImages: BundledImages | undefined;
  #selfTestRemoved: Promise<void> | undefined;

  /** Throws if the state is another cluster's. The command has no lock while it prompts or builds. */
  constructor(files: UpFiles, launch: Launch, print: (line: string) => void) {
    const { id, socketPath, isEngineNamed, settings, site, userKubeconfig } = launch;
    this.#files = files;
    this.#launch = launch;
    this.#print = print;
    this.#previous = files.readCluster();
    if (this.#previous && this.#previous.id !== id)
      throw new Error('another drydock up has created a cluster in the meantime: run this command again');
    this.#state = { port: 0, ...this.#previous, id, socketPath, isEngineNamed, settings, site, userKubeconfig };
    this.#config = upConfig(this.#state.sandbox ?? clusterLabelOf(id), settings);
    this.#running = { ...launch.process, pid: process.pid, phase: 'starting' };
    this.#publish({});
  }

  /** Serves the page, and resolves with its port. Rejects as openSite does, or if a file cannot be written. */
  async servePage(options: Pick<SiteOptions, 'overlay' | 'port' | 'others' | 'outside'>): Promise<number> {
    const clock = this.#clock;
    const keys = await Keys.open(this.#files.keys, clock.now());
    const site = await openSite({
      ...options,
      directory: this.#launch.directory,
      host: loopback,
      routes: [async (request) => this.#page?.endpoint.route(request), ...routes(options.outside)],
      upgrade: (message, socket, head) => (this.#page ? endpoint.upgrade(message, socket, head) : socket.destroy()),
    });
    const sandbox = this.#launch.recover ? undefined : this.#files.awaitedSandbox(this.#state);
    const endpoint = new UpEndpoint({
      id: this.#state.id,
      keys,
      site: site.url,
      clock,
      entry: new URL(this.#launch.entry),
      onInvitation: () => this.#publish({ link: endpoint.invitation() }),
      cluster: new Promise((resolve) => {
        this.#offerCluster = resolve;
      }),
      ...(sandbox !== undefined && { migration: { sandbox, receive: this.#awaitMigration(keys) } }),
    });
    this.#page = { site, endpoint, keys };
    // Objects in a browser can be read only under their port, in case another one was chosen by mistake.
    this.#save(sandbox === undefined ? { port: site.port } : {});
    this.#publish({ link: endpoint.invitation(), phase: sandbox === undefined ? 'starting' : 'migrating' });
    return site.port;
  }

  /** Returns the handler of the browser's upload. */
  #awaitMigration({ token }: Keys): (request: Request) => Promise<Response> {
    let finish = () => {};
    this.#migrated = new Promise((resolve) => {
      finish = resolve;
    });
    const uploads = new Serial();
    const receive = async (request: Request) => {
      const stored: StoredDockerCluster = await request.json();
      const { importStoredCluster } = await import('./migration.ts');
      this.#save({ clockOffset: stored.clockOffset });
      await importStoredCluster(this.#files.data, this.#config, stored, token);
      this.#print(`Moved the cluster's objects to ${this.#files.data}.`);
      if (stored.lostKeys.length > 0)
        this.#print(
          `Warning: the browser's data was damaged. These lack their last changes: ${stored.lostKeys.join(' ')}`,
        );
      finish();
      return textResponse(200, 'moved');
    };
    return (request) => uploads.run(() => receive(request)).catch((error) => textResponse(500, messageOf(error)));
  }

  /** Starts the control plane and the kubelets, and writes the kubeconfigs. */
  async startCluster(docker: DockerSettings, signal: AbortSignal): Promise<void> {
    const { endpoint, keys } = this.#page!;
    const { id, socketPath, settings, recover } = this.#launch;
    if (this.#migrated) {
      await abortable(this.#migrated, signal);
      this.#publish({ phase: 'starting' });
    }
    this.#hasTouchedEngine = true;
    this.#bundledImages = docker.bundledImages;
    const cluster = await startHeadless({
      // The last run's port keeps copies of the kubeconfig valid.
      port: (await isPortInUse(keys.port)) ? 0 : keys.port,
      bindAddress: loopback,
      kubeconfigOut: undefined,
      tokenAuthFile: undefined,
      etcdServers: [],
      dataDir: this.#files.data,
      recover,
      hollowNodes: 0,
      controllers: true,
      authorizationMode: 'RBAC',
      trace: true,
      docker: { sockets: [socketPath], nodes: settings.nodes.length, settings: docker, log: this.#files.dockerLog },
      viewed: {
        config: this.#config,
        clusterId: clusterLabelOf(id),
        clock: { offset: Math.max(0, this.#state.clockOffset ?? 0), remember: (offset) => this.#saveOffset(offset) },
        onRequest(request) {
          // Pods use the address of the Service or of its endpoint.
          if (isLoopback(request.headers.get('host') ?? undefined)) endpoint.noteRequest(request);
        },
      },
    });
    this.#cluster = cluster;
    every(this.#clock, retryIntervalMs, () => {
      for (const nodeName of this.#nodeNames) cluster.table.retry(nodeName);
    });
    keys.port = cluster.port;
    const context = { name: contextName, server: cluster.url, caBundle: cluster.caBundle, token: cluster.adminToken };
    this.#writeKubeconfigs(context);
    this.#publish({ context });
    this.#offerCluster(cluster);
  }

  get #nodeNames(): string[] {
    return workerNodes(this.#config).map(({ name }) => name);
  }

  #writeKubeconfigs(context: Context): void {
    const { kubeconfig } = this.#files;
    // Keeps what the user has changed in it, such as the namespace.
    if (!hasContext(kubeconfig, contextName)) writePrivateFile(kubeconfig, '');
    addContext(kubeconfig, context, {});
    const [before, wanted] = [this.#previous?.userKubeconfig, this.#launch.userKubeconfig];
    try {
      if (before && before !== wanted) removeContext(before, contextName);
      if (wanted) addContext(wanted, context);
    } catch (error) {
      // The cluster is usable without it.
      this.#print(`Warning: your own kubeconfig could not be updated: ${messageOf(error)}`);
    }
  }

  /** Rejects if the nodes do not become Ready, if a new cluster fails the self-test, or if `signal` aborts. */
  async waitUntilReady(signal: AbortSignal, onSlow: (obstacle: Obstacle) => void): Promise<void> {
    const docker = new DockerClient(this.#launch.socketPath);
    const wait = { api: this.#cluster!, docker, nodeNames: this.#nodeNames, clock: this.#clock, signal, onSlow };
    for (const warning of await waitUntilReady(wait)) this.#print(warning);
    const { isNew } = this.#launch;
    const results = await runSelfTest({ ...wait, isNew, bundledImages: this.#bundledImages });
    this.#print(describeSelfTest(results));
    // A cluster that has been used starts in any case, so that its objects and data can be reached.
    if (isNew && hasFailed(results))
      throw new Error(`the self-test has failed. For a bug report, run: ${commandLine('doctor')}`);
    const addonWait = { cluster: this.#cluster!, clock: this.#clock, signal };
    await changeAddons(addonWait, this.#previous?.settings?.addons ?? [], this.#launch.settings.addons, this.#print);
    signal.throwIfAborted();
    this.#publish({ phase: 'ready', isShown: this.#page!.endpoint.viewers > 0 });
    this.#selfTestRemoved = cleanUpSelfTest(wait.api, this.#clock);
  }

  get isReady(): boolean {
    return this.#running.phase === 'ready';
  }

  /** Pods keep running. Rejects if a new cluster cannot be removed from the engine. */
  async stop(): Promise<void> {
    await Promise.all([this.#page?.endpoint.close(), this.#page?.site.close(), this.#selfTestRemoved]);
    await this.#cluster?.stop();
    this.#clock.close();
    if (this.#launch.isNew && !this.isReady) await this.#rollBack();
  }

  async #rollBack(): Promise<void> {
    const { id, socketPath, userKubeconfig } = this.#launch;
    if (userKubeconfig) attempt(() => removeContext(userKubeconfig, contextName));
    if (this.#hasTouchedEngine) {
      const docker = new DockerClient(socketPath, openDockerLog(this.#files.dockerLog, this.#clock)('up'));
      await removeFromEngine(docker, await takeInventory(docker, [id]), true);
    }
    rmSync(this.#files.directory, { recursive: true, force: true });
  }

  #saveOffset(offset: number): void {
    const clockOffset = Math.max(0, Math.round(offset));
    const hasChanged = Math.abs(clockOffset - (this.#state.clockOffset ?? 0)) >= minOffsetChangeMs;
    // etcd reports a full disk.
    if (hasChanged) attempt(() => this.#save({ clockOffset }));
  }

  #save(change: Partial<ClusterState>): void {
    const state = { ...this.#state, ...change };
    this.#files.writeCluster(state);
    this.#state = state;
  }

  #publish(change: Partial<RunningUp>): void {
    this.#running = { ...this.#running, ...change };
    this.#files.writeRunning(this.#running);
  }
}
