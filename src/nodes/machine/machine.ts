// A machine is the emulated computer of a Linux node, and the guest is the Linux system that runs on it. It is restored
// from the node image's snapshot, controlled through its agent (agent.ts), and connected by an Ethernet NIC.
// Invariants: while paused, the guest and its clock advance only during an agent call, so that step mode can do one
// thing at a time; after `stop`, every agent stream has failed.

import type { Clock } from '../../base/env/clock.ts';
import { Agent } from './agent.ts';
import { type CreateEmulator, createEmulator, type Emulator } from './emulator/emulator.ts';
import type { NodeImage, NodeImageManifest } from './image.ts';

export interface MachineOptions {
  image: NodeImage;
  /** By default the emulator runs in this thread. */
  createEmulator?: CreateEmulator;
  /** Frames sent during the last slice. The receiver owns the arrays. */
  onFrames?(frames: Uint8Array[]): void;
  /** Text of the guest's serial console. */
  onConsole?(text: string): void;
  /** Called when the machine is powered off. */
  onStop?(): void;
}

const poweredOff = (time: number): Emulator => ({
  run() {},
  stop: async () => {},
  sendAgentBytes() {},
  sendDiskBytes() {},
  sendFrames() {},
  files: { unpack: () => Promise.reject(new Error('the machine was stopped')) },
  guestTime: () => time,
  destroy: async () => {},
});

export class Machine {
  readonly agent: Agent;
  /** The guest's disk agent (disks.ts), which keeps running while the main agent is blocked on disk I/O. */
  readonly disks: Agent;
  readonly files: Emulator['files'];
  readonly manifest: NodeImageManifest;
  /** Guest time, which pauses with the machine. */
  readonly clock: Clock;
  /** Replaced by a no-op after `stop`, so that a reference to the machine does not retain guest memory. */
  private emulator: Emulator;
  private readonly onStop: () => void;
  private paused = false;
  private calls = 0;
  private running = false;
  private stopped = false;
  private settling: Promise<void> = Promise.resolve();

  private constructor(
    emulator: Emulator,
    manifest: NodeImageManifest,
    onStop: () => void,
    connect: (agent: Agent, disks: Agent) => void,
  ) {
    this.onStop = onStop;
    this.emulator = emulator;
    this.agent = new Agent({
      send: (bytes) => this.emulator.sendAgentBytes(bytes),
      busy: (change) => {
        this.calls += change;
        this.settle();
      },
    });
    this.disks = new Agent({ send: (bytes) => this.emulator.sendDiskBytes(bytes), busy: () => {} });
    this.files = { unpack: (name, archive) => this.emulator.files.unpack(name, archive) };
    this.manifest = manifest;
    this.clock = {
      now: () => this.emulator.guestTime(),
      after: (milliseconds, callback) => {
        const delay = Math.max(0, Math.ceil(milliseconds));
        const background = true;
        const timer = this.agent.open(['wait', String(delay)], background);
        let cancelled = false;
        timer.result.then(
          () => {
            if (!cancelled) callback();
          },
          () => {}, // the machine stopped, so the timer never fires
        );
        return () => {
          cancelled = true;
          timer.close();
        };
      },
    };
    connect(this.agent, this.disks);
  }

  /** Restores a machine and lets it run. */
  static async boot(options: MachineOptions): Promise<Machine> {
    let agent: Agent | undefined;
    let disks: Agent | undefined;
    const { image, onFrames, onConsole } = options;
    const emulator = await (options.createEmulator ?? createEmulator)(
      {
        memoryMiB: image.manifest.memoryMiB,
        wasm: image.wasm,
        bios: image.bios,
        vgaBios: image.vgaBios,
        start: { state: image.state, coldPages: image.coldPages, deferredPages: image.deferredPages },
      },
      {
        // The emulator may reuse its buffers.
        onAgentBytes: (bytes) => agent?.receive(bytes.slice()),
        onDiskBytes: (bytes) => disks?.receive(bytes.slice()),
        ...(onFrames ? { onFrames } : {}),
        ...(onConsole ? { onConsole } : {}),
      },
    );
    const machine = new Machine(emulator, image.manifest, options.onStop ?? (() => {}), (...parts) => {
      [agent, disks] = parts;
    });
    machine.settle();
    return machine;
  }

  /** Delivers frames from the network. They are buffered by the NIC while paused, and dropped after `stop`. */
  receiveFrames(frames: Uint8Array[]): void {
    if (this.stopped) return;
    this.emulator.sendFrames(frames);
  }

  /** Pauses the guest. If agent calls are pending, it runs until they complete, which this does not wait for. */
  async pause(): Promise<void> {
    this.paused = true;
    this.settle();
    await this.settling;
  }

  resume(): void {
    this.paused = false;
    this.settle();
  }

  /** Powers off without a shutdown. */
  async stop(): Promise<void> {
    if (this.stopped) return;
    this.stopped = true;
    for (const agent of [this.agent, this.disks]) agent.abandon(new Error('the machine was stopped'));
    this.onStop();
    await this.settling;
    const { emulator } = this;
    this.emulator = poweredOff(emulator.guestTime());
    await emulator.destroy();
  }

  /** Runs or stops the emulator, according to the pause state and the pending agent calls. */
  private settle(): void {
    if (this.stopped) return;
    const shouldRun = !this.paused || this.calls > 0;
    if (shouldRun === this.running) return;
    this.running = shouldRun;
    this.settling = this.settling.then(async () => {
      if (this.running !== shouldRun || this.stopped) return;
      if (shouldRun) this.emulator.run();
      else await this.emulator.stop();
    });
  }
}
