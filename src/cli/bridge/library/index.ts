// `drydock/cluster`: a cluster inside a test's own process. types/cluster.d.ts declares it.

import type {
  ClusterOptions,
  ExploreOptions,
  ExploreReport,
  ServedCluster,
  TestClock,
} from '../../../../types/cluster.d.ts';
import { sleep } from '../../../base/env/clock.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { adminUser } from '../../../cluster/config/plan.ts';
import type { LocalKubectl } from '../headless/kubectl.ts';
import { waitForEnabledAddons, waitForNodes, waitForServiceAccount } from '../headless/readiness.ts';
import { Clients, notServed } from './clients.ts';
import { readOptions, type Settings } from './options.ts';
import type { TimeMode } from './time-mode.ts';
import { describeUnrest } from './unrest.ts';

const masters = ['system:masters'];
const defaultHorizonMs = 5000;
const defaultTimeoutMs = 300_000;

function checkDuration(name: string, value: unknown): void {
  if (!(typeof value === 'number' && value >= 0 && Number.isFinite(value)))
    throw new RangeError(`${name} must be a number of milliseconds, not ${String(value)}`);
}

async function startMode({ time, headless, startTime }: Settings, clients: Clients, stopped: AbortSignal) {
  const options = { ...headless, authenticate: clients.authenticate };
  if (time === 'real') return (await import('./real-time.ts')).startInRealTime(options, stopped);
  return (await import('./virtual-time.ts')).startInVirtualTime(options, stopped, startTime);
}

async function prepare(mode: TimeMode, settings: Settings, kubectl: () => Promise<LocalKubectl>, signal: AbortSignal) {
  const { enabledControllers, addons } = settings.headless;
  const wait = { cluster: mode.cluster, clock: mode.clock, signal };
  await waitForServiceAccount(wait, enabledControllers);
  await waitForNodes(wait, 0, enabledControllers);
  await waitForEnabledAddons(wait, addons);
  if (settings.manifests.length === 0) return;
  const { applyManifests } = await loadModule(() => import('../headless/manifests.ts'));
  await applyManifests(await kubectl(), settings.manifests);
}

function clockOf(mode: TimeMode, stopped: AbortSignal): TestClock {
  let forwarded: Promise<unknown> = Promise.resolve();
  return {
    now: () => mode.clock.now(),
    after(milliseconds, callback) {
      checkDuration('the delay', milliseconds);
      return mode.clock.after(milliseconds, callback);
    },
    async sleep(milliseconds, signal) {
      checkDuration('the delay', milliseconds);
      await abortable(sleep(mode.clock, milliseconds, signal), stopped);
    },
    async fastForward(milliseconds) {
      checkDuration('the time to skip', milliseconds);
      stopped.throwIfAborted();
      if (mode.cluster.clock.paused) throw new Error('the cluster is paused: call conductor.resume() first');
      // Calls that overlap add up.
      const forwarding = forwarded.then(() => mode.fastForward(milliseconds));
      forwarded = forwarding.catch(() => {});
      await abortable(forwarding, stopped);
    },
  };
}

export const explore = async (options: ExploreOptions): Promise<ExploreReport> =>
  (await import('./explore.ts')).explore(options);

export async function startCluster(options: ClusterOptions = {}): Promise<ServedCluster> {
  const settings = readOptions(options);
  const stopping = new AbortController();
  const stopped = stopping.signal;
  const clients = new Clients(stopped);
  const mode = await startMode(settings, clients, stopped);
  const { cluster } = mode;
  const admin = clients.add(mode, adminUser, masters);
  let ended: Promise<void> | undefined;
  function stop(): Promise<void> {
    stopping.abort(new Error('the cluster has been stopped'));
    ended ??= cluster.stop();
    return ended;
  }
  try {
    await mode.during((signal) => prepare(mode, settings, admin.kubectl, signal));
  } catch (error) {
    await stop();
    throw error;
  }

  const api: Omit<ServedCluster, 'url' | 'kubeconfig'> = {
    ...admin.client,
    clock: clockOf(mode, stopped),
    faults: {
      ...cluster.faults,
      async setRequests(user, rules) {
        clients.checkUser(user);
        await cluster.faults.setRequests(user, rules);
      },
    },
    conductor: cluster.conductor,
    trace: cluster.trace,
    processes: cluster.processes,
    addUser(name, groups = masters) {
      if (typeof name !== 'string' || name === '') throw new TypeError('the user must be a name');
      if (!Array.isArray(groups)) throw new TypeError('the groups must be a list of names');
      return clients.add(mode, name, groups).client;
    },
    async settled(given = {}) {
      const { horizon = defaultHorizonMs, timeout = defaultTimeoutMs, ...unknown } = given;
      if (typeof given !== 'object' || Object.keys(unknown).length > 0)
        throw new TypeError(`settled takes { horizon, timeout }, not ${JSON.stringify(given)}`);
      checkDuration('horizon', horizon);
      checkDuration('timeout', timeout);
      stopped.throwIfAborted();
      const began = cluster.clock.now();
      if (!(await mode.settle(horizon, timeout))) throw new Error(describeUnrest(cluster.trace, began, timeout));
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
  const url = () => {
    if (!mode.served) throw new Error(notServed);
    return mode.served.url;
  };
  return Object.defineProperties(api, {
    url: { get: url },
    kubeconfig: { get: () => admin.client.kubeconfig },
  }) as ServedCluster;
}
