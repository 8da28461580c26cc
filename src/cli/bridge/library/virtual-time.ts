// The library's cluster in virtual time. It has no socket and no certificate authority, whose keys no seed could repeat.

import { sleep } from '../../../base/env/clock.ts';
import { assembleCluster } from '../../../cluster/assembly/assemble.ts';
import { MemoryStore } from '../../../cluster/in-process/memory-store.ts';
import { simulatedHost } from '../../../cluster/in-process/simulated-host.ts';
import { apiServerProcess } from '../../../cluster/processes/kube-apiserver.ts';
import { controllerManagerProcess } from '../../../cluster/processes/kube-controller-manager.ts';
import { schedulerProcess } from '../../../cluster/processes/kube-scheduler.ts';
import { hollowMachine, nodeProcess } from '../../../cluster/processes/node.ts';
import { startApiServer } from '../../../kubernetes/apiserver/index.ts';
import type { ServeOptions } from '../headless/options.ts';
import { headlessConfig, headlessPlan } from '../headless/plan.ts';
import { tuningFor } from '../headless/tuning.ts';
import { Driver } from './driver.ts';
import type { TimeMode } from './time-mode.ts';

const fetchLatencyMs = 1;

export async function startInVirtualTime(
  options: ServeOptions,
  stopped: AbortSignal,
  startTime: number | undefined,
): Promise<TimeMode> {
  const { seed = 1, leaderElect, enabledControllers = ['*'], authenticate } = options;
  const { manager, kubelet, etcd } = tuningFor(options);
  const { quotaBytes } = etcd;
  const config = headlessConfig(options);
  const cluster = assembleCluster({
    config,
    host: simulatedHost({ seed, network: 'calls' }),
    store: new MemoryStore({ quotaBytes }),
    components: {
      'kube-apiserver': apiServerProcess((env, server) => startApiServer(env, { ...server, authenticate })),
      'kube-controller-manager': controllerManagerProcess({
        ...manager,
        leaderElect,
        controllers: enabledControllers,
      }),
      'kube-scheduler': schedulerProcess({ leaderElect }),
    },
    nodes: nodeProcess(async (env, plan, node) => ({ ...hollowMachine(env, plan, node), kubelet, proxy: false })),
    state: { time: startTime },
    seed,
    plan: headlessPlan(options, config),
  });
  const { simulation } = cluster.host;
  const driver = new Driver(simulation, stopped);
  cluster.conductor.subscribe(() => void driver.drive());
  // The user's timers end with the cluster, even in the middle of a fast-forward.
  stopped.addEventListener('abort', () => simulation.setPaused(true));
  await driver.during(() =>
    cluster.launch('etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'node'),
  );
  return {
    cluster,
    clock: simulation.clock,
    kubectlClock: {
      now: () => simulation.clock.now(),
      after: (milliseconds, callback) => simulation.after(milliseconds, callback),
      timerNow: () => simulation.now(),
    },
    latency: () => sleep(simulation, fetchLatencyMs),
    during: (work) => driver.during(work),
    fastForward: (milliseconds) =>
      cluster.clock.fastForward(milliseconds, (remaining) => driver.inTurn(() => simulation.fastForward(remaining))),
    settle: (horizon, limit) => driver.inTurn(() => simulation.runUntilIdle({ horizon, limit })),
  };
}
