// Runs users' programs beside a cluster in this thread. Each has a worker thread, as in the page, so that an endless loop
// cannot hold up the control plane. A switchboard connects them to the cluster's network, clock, trace and conductor.

import { MessageChannel, Worker } from 'node:worker_threads';
import type { Endpoint } from 'comlink';
import type { Clock } from '../../../base/env/clock.ts';
import { addressOf, type Handler, type Network } from '../../../base/env/network.ts';
import { type ClockSetting, realNow } from '../../../base/env/scaled-clock.ts';
import { Switchboard } from '../../../base/env/worker/switchboard.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { toFetchArguments } from '../../../base/lib/http/http-link.ts';
import { adminUser, apiServerUrl, tokenOf } from '../../../cluster/config/plan.ts';
import type { InProcessCluster } from '../../../cluster/in-process/in-process-cluster.ts';
import { WorkerPrograms } from '../../../cluster/user-code/user-programs.ts';

export type ProgramsCluster = Omit<InProcessCluster, 'addNode' | 'removeNode'>;

/** Limits what a program can make the compiler allocate. QuickJS has its own limit. */
const resourceLimits = { maxOldGenerationSizeMb: 512 };

const forwardTo =
  (network: Pick<Network, 'fetch'>): Handler =>
  async (request) => {
    const { url, init } = await toFetchArguments(request);
    return network.fetch(url, { ...init, headers: [...request.headers] });
  };

/** `entry`: the module of the `drydock` command. `real` runs during a pause. */
export function threadPrograms(cluster: ProgramsCluster, entry: URL, real: Clock): WorkerPrograms {
  const { host, clock, conductor, trace } = cluster;
  /** Each program's place on the cluster's network, by file name. */
  const networks = new Map<string, Network>();
  const switchboard: Switchboard = new Switchboard({
    trace: (records) => trace.append(records),
    arrived: (process, id, record) => conductor.arrived(process, id, record),
    served: (process, address) => networks.get(process)?.serve(address, forwardTo(switchboard.network)),
  });
  switchboard.network.serve(addressOf(apiServerUrl), forwardTo(host.outside));

  const setting = (): ClockSetting => ({
    cluster: monotonic(clock),
    real: realNow(),
    rate: clock.paused ? 0 : clock.rate,
    steps: clock.timeSync?.steps ?? [],
  });
  clock.subscribe(() => switchboard.setClock(setting()));

  return new WorkerPrograms({
    clock: real,
    spawn(name, onError) {
      if (cluster.table.status(name)) throw new Error(`${name} is a process of the cluster`);
      const { port1, port2 } = new MessageChannel();
      const options = { workerData: { program: port2 }, transferList: [port2], env: {}, resourceLimits };
      const worker = new Worker(entry, options).on('error', ({ message }: Error) => onError(message));
      return { endpoint: port1 as unknown as Endpoint, terminate: () => void worker.terminate() };
    },
    attach(name) {
      networks.set(name, host.up(name, 'node').env.network);
      const control = switchboard.attach(name);
      conductor.attach(name, {
        hold: (gates) => switchboard.hold(name, gates),
        release: (id) => switchboard.release(name, id),
      });
      return { control, workerInit: { name, clock: setting(), disk: name, cuts: [] } };
    },
    detach(name) {
      conductor.detach(name);
      switchboard.detach(name);
      networks.delete(name);
      host.down(name);
    },
    fetch: host.outside.fetch,
    server: apiServerUrl,
    token: tokenOf(cluster.plan, adminUser),
  });
}
