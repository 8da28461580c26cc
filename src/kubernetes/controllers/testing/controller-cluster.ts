// A simulated cluster for controller tests, with hollow pods. It runs on a MemoryApi, or on the real API server with
// single-member etcd.

import { slowStart } from '../../api/testing/slow-start.ts';
import { startApiServer } from '../../apiserver/index.ts';
import { managerToken, standaloneConfig } from '../../apiserver/testing/standalone.ts';
import { type KubernetesObject, type ObjectKey, pods, type Resource, type RestClient } from '../../client/index.ts';
import { isConflict } from '../../client/rest/errors.ts';
import { TestCluster } from '../../client/testing/test-cluster.ts';
import { type StandaloneEtcd, startStandaloneEtcd } from '../../etcd/standalone.ts';
import { type ControllerManagerOptions, startControllerManager } from '../index.ts';
import { type HollowPodsOptions, runHollowPods } from './hollow-pods.ts';

export interface ControllerClusterOptions extends Partial<ControllerManagerOptions> {
  seed?: number;
  pods?: HollowPodsOptions | false;
}

export class ControllerCluster extends TestCluster {
  readonly client: RestClient;
  /** Reconcile errors, excluding conflicts. */
  readonly errors: string[] = [];
  readonly #options: ControllerClusterOptions;
  #etcd: StandaloneEtcd | undefined;

  constructor(options: ControllerClusterOptions, memoryApi = true) {
    super({ seed: options.seed ?? 1 }, memoryApi);
    this.#options = options;
    const user = this.process('user');
    this.client = user.client;
    this.startManager('kube-controller-manager-1');
    if (options.pods !== false) {
      const { env, client } = this.process('hollow');
      runHollowPods(env, client, options.pods);
    }
  }

  /** Uses the real API server, which is ready when this resolves. */
  static async served(options: ControllerClusterOptions): Promise<ControllerCluster> {
    const cluster = new ControllerCluster(options, false);
    await cluster.startApiServer();
    return cluster;
  }

  /** Starts an API server, and etcd on first use. Call it again after killing kube-apiserver-1. */
  async startApiServer(): Promise<void> {
    this.#etcd ??= startStandaloneEtcd(this.simulation.env('etcd-1'));
    const starting = startApiServer(this.simulation.env('kube-apiserver-1'), standaloneConfig(this.#etcd.client));
    await this.simulation.finish(starting);
  }

  startManager(name: string): void {
    const { seed: _, pods: __, ...flags } = this.#options;
    void startControllerManager(this.simulation.env(name), {
      server: this.server,
      token: managerToken,
      leaderElect: false,
      detectMutation: true,
      onError: (where, error) => this.errors.push(`${where}: ${error}`),
      ...flags,
    });
  }

  run(milliseconds: number): Promise<void> {
    return this.simulation.run(milliseconds);
  }

  do<T>(promise: Promise<T>): Promise<T> {
    return this.simulation.finish(promise);
  }

  get<T extends KubernetesObject>(of: Resource<T>, name: string, namespace = 'default'): Promise<T> {
    const key: ObjectKey = of.namespaced ? { namespace, name } : { name };
    return this.do(this.client.get(of, key));
  }

  async list<T extends KubernetesObject>(of: Resource<T>, namespace = ''): Promise<T[]> {
    return (await this.do(this.client.list(of, namespace))).items;
  }

  /** Read-modify-write, retried on conflict. */
  async change<T extends KubernetesObject>(of: Resource<T>, name: string, change: (object: T) => void): Promise<T> {
    for (let tries = 1; ; tries++) {
      const object = await this.get(of, name);
      change(object);
      try {
        return await this.do(this.client.update(of, object));
      } catch (error) {
        if (!isConflict(error) || tries === 5) throw error;
      }
    }
  }

  /** Reports every pod as starting slowly for the next `milliseconds`, and runs until then. */
  async startSlowly(milliseconds: number): Promise<void> {
    const began = this.simulation.now();
    const report = async (ended?: number) => {
      for (const pod of await this.list(pods))
        await this.do(this.client.updateStatus(pods, { ...pod, status: { conditions: [slowStart(began, ended)] } }));
    };
    await report();
    await this.run(milliseconds);
    await report(this.simulation.now());
  }

  /** Polls `question` twice a second until it is true. Returns false after `limit` ms. */
  async until(question: () => Promise<boolean>, limit = 120_000): Promise<boolean> {
    const end = this.simulation.now() + limit;
    while (this.simulation.now() < end) {
      await this.run(500);
      if (await question()) return true;
    }
    return false;
  }
}
