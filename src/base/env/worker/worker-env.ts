// Env inside a Web Worker: one process of the cluster.

import { dilatedClock } from '../dilation/clock.ts';
import { followTicks } from '../dilation/thread.ts';
import type { Disk } from '../disk.ts';
import type { Env } from '../env.ts';
import { withDiskFullFault } from '../full-disk.ts';
import { collectGarbageAfterWork } from '../gc.ts';
import { delayOf, type ProcessFaults, setFaultyClock } from '../process-faults.ts';
import { ProcessTrace } from '../process-trace.ts';
import { ScaledClock } from '../scaled-clock.ts';
import { withSeed } from '../seeded-topics.ts';
import { systemRandom } from '../system-random.ts';
import type { ToPage, ToWorker, WorkerInit } from './control.ts';
import { openIndexedDbBlocks } from './indexeddb-blocks.ts';
import { PortNetwork } from './port-network.ts';
import { batchTrace } from './trace-batches.ts';

/** The number of trace records whose work justifies a garbage collection. */
const recordsPerCollection = 300;

/** Builds the Env of this worker's process. `control` is its port to the page's switchboard. */
export function createWorkerEnv(
  workerInit: WorkerInit,
  control: MessagePort,
  openDisk: (name: string) => Disk,
): Env & { clock: ScaledClock } {
  const post = (message: ToPage) => control.postMessage(message);
  const onTick = followTicks((sample) => post({ type: 'cpu', sample }));
  if (workerInit.tick) onTick(workerInit.tick);
  const clock = new ScaledClock(workerInit.clock, workerInit.maxRate, dilatedClock);
  const network = new PortNetwork(post, workerInit.cuts);

  let setting = workerInit.clock;
  let processFaults: ProcessFaults = {};
  const setClock = () => setFaultyClock(clock, setting, processFaults);
  const applyFaults = (faults: ProcessFaults) => {
    processFaults = faults;
    setClock();
    network.setDelay(delayOf(faults));
    network.loss = faults.loss ?? 0;
  };
  if (workerInit.processFaults) applyFaults(workerInit.processFaults);

  const noteWork = collectGarbageAfterWork(recordsPerCollection);
  const { append, flush } = batchTrace((records) => {
    post({ type: 'trace', records });
    noteWork(records.length);
  });
  const trace = new ProcessTrace(workerInit.name, clock, systemRandom, {
    append,
    arrived(id, record) {
      flush();
      post({ type: 'arrived', id, record });
    },
  });

  control.onmessage = (event: MessageEvent<ToWorker>) => {
    const message = event.data;
    if (network.receive(message)) return;
    if (message.type === 'clock') {
      setting = message.setting;
      setClock();
    } else if (message.type === 'tick') onTick(message.tick);
    else if (message.type === 'faults') applyFaults(message.processFaults);
    else if (message.type === 'hold') trace.hold(message.gates);
    else if (message.type === 'release') trace.release(message.id);
  };

  const disk = withDiskFullFault(openDisk(workerInit.disk), () => processFaults.diskFull === true);
  const blocks = openIndexedDbBlocks(workerInit.blocks ?? `${workerInit.disk}/disks/`);
  const random = workerInit.seed === undefined ? systemRandom : withSeed(systemRandom, workerInit.seed);
  return { name: workerInit.name, clock, random, network, disk, blocks, trace };
}
