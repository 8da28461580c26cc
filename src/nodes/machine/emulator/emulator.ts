// A thin wrapper around v86: one virtual machine with a virtio NIC, a virtio console and a pausable clock.
// It relies on these v86 internals (the version is pinned in package.json, and the tests here cover them):
// - console ports from 2 on stay raw (/dev/vport*) only if they are never announced as consoles, so SendEvent drops
//   that event during boot;
// - an input chunk uses one guest buffer of up to 4096 bytes, and is dropped if none is free (agent.ts counts them);
// - `filesystem: {}` creates the property `fs9p`, whose method names survive minification (shared-files.ts);
// - all guest time comes from `microtick`, which is both a wasm import and a static of the class of `emulator.v86`.

import type { V86 as V86Class, V86Options } from 'v86';
import { collectGarbageSoon } from '../../../base/env/gc.ts';
import type { OffloadBytes } from '../../../base/lib/encoding/bytes.ts';
import { attachInterpreter, callingInterpreter } from '../interpreter/index.ts';
import { type EmulatedFileSystem, SharedFiles } from '../shared-files.ts';
import { type ColdPages, openColdPages } from '../snapshot/cold-pages.ts';
import { openDeferredPages, type RemoteFile } from '../snapshot/deferred-pages.ts';
import { type Processor, pageWalkPort, reportingPageWalks, watchPages } from '../snapshot/page-watch.ts';
import { restoreState, type Saveable, saveState } from '../snapshot/saved-state.ts';
import { type GuestClock, startGuestClock } from '../time/guest-clock.ts';
import { keepTranslationsSmall } from './jit-policy.ts';
import { type Paced, pace } from './pace.ts';

/** The inputs of an emulator, as plain data. */
export interface EmulatorParts {
  memoryMiB: number;
  wasm: ArrayBuffer;
  bios: ArrayBuffer;
  vgaBios: ArrayBuffer;
  /** A snapshot (optionally gzipped) with its cold pages, or a kernel to boot. */
  start:
    | { state: ArrayBuffer; coldPages?: ArrayBuffer | undefined; deferredPages?: RemoteFile | undefined }
    | { kernel: ArrayBuffer; initrd: ArrayBuffer; commandLine: string };
}

/** Callbacks for the guest's output. */
export interface EmulatorListeners {
  onAgentBytes(bytes: Uint8Array): void;
  /** Output of the guest's disk agent. */
  onDiskBytes?(bytes: Uint8Array): void;
  /** Frames sent during the last slice. The listener owns the arrays. */
  onFrames?(frames: Uint8Array[]): void;
  /** Text of the serial console. */
  onConsole?(text: string): void;
}

export interface Emulator {
  run(): void;
  /** Resolves when the guest has stopped executing. Guest time is paused until `run`. */
  stop(): Promise<void>;
  sendAgentBytes(bytes: Uint8Array): void;
  sendDiskBytes(bytes: Uint8Array): void;
  sendFrames(frames: Uint8Array[]): void;
  /** The files shared with the guest over 9p. */
  files: Pick<SharedFiles, 'unpack'>;
  /** Milliseconds on a clock that runs only while the guest does. */
  guestTime(): number;
  destroy(): Promise<void>;
}

/** Creates a stopped emulator, in this thread (createEmulator) or another (remote-emulator.ts). */
export type CreateEmulator = (parts: EmulatorParts, listeners: EmulatorListeners) => Promise<Emulator>;

/** Options that are available only in the emulator's own thread. */
export interface LocalOptions {
  /** Stores the cold pages. By default they stay in memory. */
  offload?: OffloadBytes;
  /** Called for each memory page that a restored guest accesses. */
  onPage?(page: number): void;
}

export interface LocalEmulator extends Emulator {
  save(): Promise<ArrayBuffer>;
}

const agentPort = 2;
const diskPort = 3;
const consolePortEvent = 4;
const mebibyte = 1 << 20;

interface Imports {
  env: {
    microtick(): number;
    io_port_write32(port: number, value: number): void;
    __indirect_function_table: WebAssembly.Table;
  };
}

interface Internals {
  fs9p: EmulatedFileSystem;
  v86: Paced & {
    cpu: Processor & {
      devices: { virtio_console?: { SendEvent(port: number, event: number, value: number): void } };
      io: { ports: { device?: object }[] };
    };
    constructor: { microtick: () => number };
    next_tick(delay: number): void;
  };
  bus: { send(event: string, data: unknown): void };
}

/**
 * v86 allocates an object for each of the 65,536 I/O ports, 3 MiB in total. They do not change after device setup, so
 * the unused ports can share one.
 */
function shareEmptyPorts({ ports }: Internals['v86']['cpu']['io']): void {
  const empty = ports.at(-1) ?? {};
  for (let at = 0; at < ports.length; at++) if (!ports[at]?.device) ports[at] = empty;
}

/** Creates the emulator in this thread. A busy guest blocks the event loop for tens of milliseconds at a time. */
export async function createEmulator(
  parts: EmulatorParts,
  listeners: EmulatorListeners,
  { offload, onPage }: LocalOptions = {},
): Promise<LocalEmulator> {
  const { V86 } = await import('v86');
  let wasm = callingInterpreter(reportingPageWalks(parts.wasm));
  let onPageWalk = (_address: number) => {};
  let clock: GuestClock | undefined;
  let setJitConfig = (_index: number, _value: number) => {};

  let fail = (_: unknown) => {};
  const failed = new Promise<never>((_, reject) => {
    fail = reject;
  });
  // Snapshots are restored below, because v86 would retain the bytes of an initial state.
  const boot: Partial<V86Options> =
    'state' in parts.start
      ? {}
      : {
          bzimage: { buffer: parts.start.kernel },
          initrd: { buffer: parts.start.initrd },
          cmdline: parts.start.commandLine,
        };
  const options = {
    ...boot,
    memory_size: parts.memoryMiB << 20,
    vga_memory_size: mebibyte,
    bios: { buffer: parts.bios },
    vga_bios: { buffer: parts.vgaBios },
    filesystem: {},
    net_device: { type: 'virtio' },
    virtio_console: true,
    acpi: true,
    disable_speaker: true,
    disable_keyboard: true,
    disable_mouse: true,
    autostart: false,
    wasm_fn: async (imports: Imports) => {
      clock = startGuestClock(imports.env.microtick);
      imports.env.microtick = clock.now;
      const writePort = imports.env.io_port_write32;
      imports.env.io_port_write32 = (port, value) =>
        port === pageWalkPort ? onPageWalk(value) : writePort(port, value);
      const program = WebAssembly.instantiate(wasm, imports as unknown as WebAssembly.Imports).then(({ instance }) =>
        attachInterpreter(instance, imports.env.__indirect_function_table),
      );
      wasm = new Uint8Array(); // v86 retains this closure, so release the bytes
      const instance = await program.catch((error) => {
        fail(error); // v86 would not report it
        return new Promise<never>(() => {});
      });
      setJitConfig = instance.exports['set_jit_config'] as typeof setJitConfig;
      keepTranslationsSmall(setJitConfig);
      return instance.exports;
    },
  };
  const emulator: V86Class = new V86(options as unknown as V86Options);
  const ready = new Promise<void>((resolve) => emulator.add_listener('emulator-ready', () => resolve()));
  await Promise.race([ready, failed]);
  const internals = emulator as unknown as Internals;
  const { cpu } = internals.v86;
  let cold: ColdPages | undefined;
  if ('state' in parts.start) {
    const deferred = parts.start.deferredPages && openDeferredPages(parts.start.deferredPages);
    cold = parts.start.coldPages && (await openColdPages(parts.start.coldPages, cpu.mem8, offload, deferred));
    onPageWalk = watchPages(cpu, (page) => {
      cold?.load(page);
      onPage?.(page);
    });
    await restoreState(emulator as unknown as Saveable, parts.start.state);
    shareEmptyPorts(cpu.io);
    // The decompression buffers are garbage now.
    collectGarbageSoon();
  }
  const time = clock as unknown as GuestClock;
  internals.v86.constructor.microtick = time.now;
  pace(internals.v86, time, setJitConfig);
  const console = cpu.devices.virtio_console;
  if (!('state' in parts.start) && console) {
    const sendEvent = console.SendEvent;
    console.SendEvent = function (port, event, value) {
      if (event === consolePortEvent && port >= agentPort) return;
      sendEvent.call(this, port, event, value);
    };
  }
  const listen = emulator.add_listener.bind(emulator) as (event: string, listener: (data: never) => void) => void;
  listen(`virtio-console${agentPort}-output-bytes`, (bytes: Uint8Array) => listeners.onAgentBytes(bytes));
  listen(`virtio-console${diskPort}-output-bytes`, (bytes: Uint8Array) => listeners.onDiskBytes?.(bytes));
  if (listeners.onFrames) {
    let frames: Uint8Array[] = [];
    const deliver = () => {
      const batch = frames;
      frames = [];
      listeners.onFrames?.(batch);
    };
    listen('net0-send', (frame: Uint8Array) => {
      // the emulator runs for a slice of time before any microtask does: one batch per slice
      if (frames.length === 0) queueMicrotask(deliver);
      frames.push(frame.slice()); // v86 reuses the buffer
    });
  }
  if (listeners.onConsole) {
    const decoder = new TextDecoder();
    listen('serial0-output-byte', (byte: number) =>
      listeners.onConsole?.(decoder.decode(Uint8Array.of(byte), { stream: true })),
    );
  }

  /** v86 handles stop and destroy on its next tick, which may be far off for an idle guest. */
  const withImmediateTick = (ending: Promise<void>) => {
    if (emulator.is_running()) internals.v86.next_tick(0);
    return ending;
  };

  return {
    run() {
      time.run();
      void emulator.run();
    },
    async stop() {
      await withImmediateTick(emulator.stop());
      time.stop();
    },
    sendAgentBytes: (bytes) => internals.bus.send(`virtio-console${agentPort}-input-bytes`, bytes),
    sendDiskBytes: (bytes) => internals.bus.send(`virtio-console${diskPort}-input-bytes`, bytes),
    files: new SharedFiles(internals.fs9p),
    sendFrames: (frames) => {
      for (const frame of frames) internals.bus.send('net0-receive', frame);
    },
    guestTime: time.now,
    save() {
      cold?.loadAll();
      return saveState(emulator as unknown as Saveable);
    },
    destroy: () => withImmediateTick(emulator.destroy() as unknown as Promise<void>),
  };
}
