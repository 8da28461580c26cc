// The control messages between a worker and the page's switchboard, over one port per worker.

import type { Tick } from '../dilation/clock.ts';
import type { CpuSample } from '../dilation/cpu-sample.ts';
import type { ProcessFaults } from '../process-faults.ts';
import type { StampedRecord } from '../process-trace.ts';
import type { ClockSetting } from '../scaled-clock.ts';
import type { Gate } from '../trace.ts';

export type ToWorker =
  | { type: 'clock'; setting: ClockSetting }
  | { type: 'tick'; tick: Tick }
  | { type: 'hold'; gates: readonly Gate[] }
  | { type: 'release'; id: number }
  /** A client connects to an address served here. */
  | { type: 'accept'; address: string; peer: string; port: MessagePort }
  /** The response to a dial. Without a port, the connection was refused. */
  | { type: 'dialled'; dial: number; peer?: string; port?: MessagePort }
  /** This process's end of a named channel with a peer. */
  | { type: 'channel'; name: string; peer: string; port: MessagePort }
  | { type: 'peer'; peer: string; up: boolean }
  | { type: 'cut'; peer: string; cut: boolean }
  /** Replaces the process's injected faults. */
  | { type: 'faults'; processFaults: ProcessFaults };

export type ToPage =
  | { type: 'trace'; records: StampedRecord[] }
  | { type: 'arrived'; id: number; record: StampedRecord }
  | { type: 'cpu'; sample: CpuSample }
  | { type: 'serve'; address: string }
  /** Follows the 'serve' messages of the process's start-up. */
  | { type: 'started' }
  | { type: 'unserve'; address: string }
  | { type: 'dial'; dial: number; address: string }
  | { type: 'open'; name: string; peer: string };

/** The host settings that a worker starts with. */
export interface WorkerInit {
  name: string;
  /** Relative to dilated time. */
  clock: ClockSetting;
  /** The current setting of dilated time. By default it is real time. */
  tick?: Tick;
  /** The clock never runs faster than this. */
  maxRate?: number;
  /** Name of this process's storage; unique per cluster and process. */
  disk: string;
  /** The name prefix of the cluster's block devices. Default: private to the process. */
  blocks?: string;
  cuts: string[];
  processFaults?: ProcessFaults;
  /** The seed for env/seeded-topics.ts. */
  seed?: string | undefined;
}
