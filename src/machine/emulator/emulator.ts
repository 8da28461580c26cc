// The thin layer over v86: one emulated computer with a virtio network card, a virtio console and a clock that can stand still.
//
// Facts about v86 this relies on (version pinned in package.json, held by the tests beside this file):
// - console ports from 2 on stay raw (/dev/vport*) only if the guest is never told that they are consoles, so SendEvent drops that event while booting;
// - an input chunk takes one guest buffer, at most 4096 bytes, and is dropped when none is free (agent.ts counts them);
// - the file system behind `filesystem: {}` is the property `fs9p`, whose methods keep their names in the published build (shared-files.ts);
// - all guest time comes from `microtick`, which is imported by the wasm module and also a static of the class behind `emulator.v86`.

import type { V86 as V86Class, V86Options } from 'v86';
import { collectGarbageSoon } from '../../env/gc.ts';
import type { OffloadBytes } from '../../lib/encoding/bytes.ts';
import { attachInterpreter, callingInterpreter } from '../interpreter/index.ts';
import { type EmulatedFileSystem, SharedFiles } from '../shared-files.ts';
import { type ColdPages, openColdPages } from '../snapshot/cold-pages.ts';
import { openDeferredPages, type RemoteFile } from '../snapshot/deferred-pages.ts';
import { type Processor, pageWalkPort, reportingPageWalks, watchPages } from '../snapshot/page-watch.ts';
import { restoreState, type Saveable, saveState } from '../snapshot/saved-state.ts';
import { type GuestClock, startGuestClock } from '../time/guest-clock.ts';
import { keepTranslationsSmall } from './guest-code.ts';
import { type Paced, pace } from './pace.ts';

/** What a computer is made of; plain data. */
export interface EmulatorParts {
  memoryMiB: number;
  wasm: ArrayBuffer;
  bios: ArrayBuffer;
  vgaBios: ArrayBuffer;
  /** A saved state (gzip or not) with the pages that were taken out of it, or what to boot from. */
  start:
    | { state: ArrayBuffer; coldPages?: ArrayBuffer | undefined; deferredPages?: RemoteFile | undefined }
    | { kernel: ArrayBuffer; initrd: ArrayBuffer; commandLine: string };
}

/** What comes out of it. */
export interface EmulatorListeners {
  onAgentBytes(bytes: Uint8Array): void;
  /** Of the guest's process for disks. */
  onDiskBytes?(bytes: Uint8Array): void;
  /** Frames sent since the last turn. The arrays are the listener's to keep. */
  onFrames?(frames: Uint8Array[]): void;
  /** Text of the serial console. */
  onConsole?(text: string): void;
}

export interface Emulator {
  run(): void;
  /** Resolves when no more guest instruction will run. Guest time stands still until `run`. */
  stop(): Promise<void>;
  sendAgentBytes(bytes: Uint8Array): void;
  sendDiskBytes(bytes: Uint8Array): void;
  sendFrames(frames: Uint8Array[]): void;
  /** What the guest sees by 9p. */
  files: Pick<SharedFiles, 'unpack'>;
  /** Milliseconds on a clock that runs only while the guest does. */
  guestTime(): number;
  destroy(): Promise<void>;
}

/** Builds a computer that does not run yet: in this thread (createEmulator) or in another (remote-emulator.ts). */
export type CreateEmulator = (parts: EmulatorParts, listeners: EmulatorListeners) => Promise<Emulator>;

/** What only who shares the computer's thread can ask for. */
export interface LocalOptions {
  /** Where cold pages wait; left out: in memory. */
  putAside?: OffloadBytes;
  /** Told of each page of memory that a restored guest uses. */
  onPage?(page: number): void;
}

export interface LocalEmulator extends Emulator {
  save(): Promise<ArrayBuffer>;
}

const agentPort = 2;
const diskPort = 3;
const consolePortEvent = 4;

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

/** v86 has an object for each of 65,536 ports, 3 MiB in all. Once its devices are made it changes none of them, so one does for all that lead nowhere. */
function shareEmptyPorts({ ports }: Internals['v86']['cpu']['io']): void {
  const empty = ports.at(-1) ?? {};
  for (let at = 0; at < ports.length; at++) if (!ports[at]?.device) ports[at] = empty;
}

/** Builds the computer in this thread. While it is busy, nothing else in the thread has a turn more often than every few dozen milliseconds. */
export async function createEmulator(
  parts: EmulatorParts,
  listeners: EmulatorListeners,
  { putAside, onPage }: LocalOptions = {},
): Promise<LocalEmulator> {
  const { V86 } = await import('v86');
  let wasm = callingInterpreter(reportingPageWalks(parts.wasm));
  let onPageWalk = (_address: number) => {};
  let clock: GuestClock | undefined;
  let setJitConfig = (_index: number, _value: number) => {};

  let refuse = (_: unknown) => {};
  const refused = new Promise<never>((_, reject) => {
    refuse = reject;
  });
  // a state is restored below: of an initial one v86 would keep the bytes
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
    vga_memory_size: 1 << 20,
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
      wasm = new Uint8Array(); // v86 keeps this function, and what it sees
      const instance = await program.catch((error) => {
        refuse(error); // v86 itself would tell nobody
        return new Promise<never>(() => {});
      });
      setJitConfig = instance.exports['set_jit_config'] as typeof setJitConfig;
      keepTranslationsSmall(setJitConfig);
      return instance.exports;
    },
  };
  const emulator: V86Class = new V86(options as unknown as V86Options);
  const ready = new Promise<void>((resolve) => emulator.add_listener('emulator-ready', () => resolve()));
  await Promise.race([ready, refused]);
  const internals = emulator as unknown as Internals;
  const { cpu } = internals.v86;
  let cold: ColdPages | undefined;
  if ('state' in parts.start) {
    const deferred = parts.start.deferredPages && openDeferredPages(parts.start.deferredPages);
    cold = parts.start.coldPages && (await openColdPages(parts.start.coldPages, cpu.mem8, putAside, deferred));
    onPageWalk = watchPages(cpu, (page) => {
      cold?.bring(page);
      onPage?.(page);
    });
    await restoreState(emulator as unknown as Saveable, parts.start.state);
    shareEmptyPorts(cpu.io);
    // what was unpacked on the way is waste now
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

  /** v86 ends what it is told to end in its next turn, which a guest at rest would not have for a while. */
  const atOnce = (ending: Promise<void>) => {
    if (emulator.is_running()) internals.v86.next_tick(0);
    return ending;
  };

  return {
    run() {
      time.run();
      void emulator.run();
    },
    async stop() {
      await atOnce(emulator.stop());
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
      cold?.bringAll();
      return saveState(emulator as unknown as Saveable);
    },
    destroy: () => atOnce(emulator.destroy() as unknown as Promise<void>),
  };
}
