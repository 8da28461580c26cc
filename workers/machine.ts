// The worker of one node's emulator. Its first message is the port to that node.

import { inScratchFile } from '../src/env/worker/scratch-file.ts';
import { serveEmulator } from '../src/machine/emulator/emulator-thread.ts';
import { compileTranslationsSynchronously } from '../src/machine/emulator/jit-policy.ts';

// Delayed so that it does not slow down the start of the node and its first pods.
const offload = inScratchFile(15_000);

// v86 would start a timer worker, which emulator.ts does not need. Nested workers sometimes hang in Firefox.
Reflect.deleteProperty(globalThis, 'Worker');
compileTranslationsSynchronously();
// Loads while the node downloads its image. The emulator's own import reports a failure.
import('v86').catch(() => {});
addEventListener('message', ({ data }: MessageEvent<MessagePort>) => serveEmulator(data, { offload }), { once: true });
