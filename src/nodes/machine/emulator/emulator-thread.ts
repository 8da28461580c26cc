// The emulator thread's side: creates the emulator and handles its owner's requests.

import { dilatedClock } from '../../../base/env/dilation/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { createEmulator, type EmulatorListeners, type LocalEmulator, type LocalOptions } from './emulator.ts';
import { type EmulatorPort, type EmulatorReport, type EmulatorRequest, owned } from './emulator-messages.ts';

/** Serves one emulator at a port; the first request must be `start`. */
export function serveEmulator(port: EmulatorPort<EmulatorReport, EmulatorRequest>, options?: LocalOptions): void {
  let emulator: LocalEmulator | undefined;
  const report = (message: EmulatorReport, transfer: ArrayBuffer[] = []) => port.postMessage(message, transfer);

  /** Batches a port's output into one message per emulation slice. */
  const gather = (type: 'agent' | 'disks') => {
    let output: Uint8Array[] = [];
    return (bytes: Uint8Array) => {
      if (output.length === 0)
        queueMicrotask(() => {
          const { arrays, buffers } = owned(output);
          output = [];
          report({ type, bytes: arrays }, buffers);
        });
      output.push(bytes.slice());
    };
  };

  async function start({ parts, console }: Extract<EmulatorRequest, { type: 'start' }>): Promise<void> {
    try {
      const listeners: EmulatorListeners = {
        onAgentBytes: gather('agent'),
        onDiskBytes: gather('disks'),
        onFrames: (frames) => {
          const { arrays, buffers } = owned(frames);
          report({ type: 'frames', frames: arrays }, buffers);
        },
        ...(console ? { onConsole: (text: string) => report({ type: 'console', text }) } : {}),
      };
      emulator = await createEmulator(parts, listeners, options);
      report({ type: 'started' });
    } catch (error) {
      report({ type: 'failed', message: messageOf(error) });
    }
  }

  async function unpack(request: Extract<EmulatorRequest, { type: 'unpack' }>): Promise<void> {
    try {
      const path = await emulator?.files.unpack(request.name, request.archive);
      report({ type: 'unpacked', call: request.call, ...(path === undefined ? {} : { path }) });
    } catch (error) {
      report({ type: 'unpacked', call: request.call, error: messageOf(error) });
    }
  }

  port.onmessage = ({ data: request }) => {
    switch (request.type) {
      case 'start':
        void start(request);
        break;
      case 'run':
        emulator?.run();
        break;
      case 'stop':
        void emulator?.stop().then(() => report({ type: 'stopped', at: dilatedClock.now() }));
        break;
      case 'agent':
        for (const bytes of request.bytes) emulator?.sendAgentBytes(bytes);
        break;
      case 'disks':
        for (const bytes of request.bytes) emulator?.sendDiskBytes(bytes);
        break;
      case 'frames':
        emulator?.sendFrames(request.frames);
        break;
      case 'unpack':
        void unpack(request);
        break;
      case 'destroy':
        void emulator?.destroy().then(() => report({ type: 'destroyed' }));
        break;
    }
  };
}
