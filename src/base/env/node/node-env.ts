// The Env of a process that runs in this thread, in real time.

import type { BlockStore } from '../block-store.ts';
import type { Disk } from '../disk.ts';
import type { Env } from '../env.ts';
import { ProcessTrace, type TraceSink } from '../process-trace.ts';
import type { ScaledClock } from '../scaled-clock.ts';
import { createMemoryBlocks } from '../simulated/memory-blocks.ts';
import { systemRandom } from '../system-random.ts';
import type { LocalNetwork } from './local-network.ts';

export interface NodeEnvOptions {
  network: LocalNetwork;
  clock: ScaledClock;
  disk: Disk;
  /** The cluster's block devices. Default: private ones in memory. */
  blocks?: BlockStore;
  /** Receives trace records. Default: they are discarded. */
  sink?: TraceSink;
}

const nullSink: TraceSink = { append: () => {}, arrived: () => {} };

export function createNodeEnv(name: string, options: NodeEnvOptions): Env & { trace: ProcessTrace } {
  return {
    name,
    clock: options.clock,
    random: systemRandom,
    network: options.network.for(name),
    disk: options.disk,
    blocks: options.blocks ?? createMemoryBlocks(),
    trace: new ProcessTrace(name, options.clock, systemRandom, options.sink ?? nullSink),
  };
}
