// The worker of one node's emulator. The page sends it the port to that node, and the ticks of dilated time.

import type { Tick } from '../src/base/env/dilation/clock.ts';
import { followTicks } from '../src/base/env/dilation/thread.ts';
import { inScratchFile } from '../src/base/env/worker/scratch-file.ts';
import { serveEmulator } from '../src/nodes/machine/emulator/emulator-thread.ts';
import { compileTranslationsSynchronously } from '../src/nodes/machine/emulator/jit-policy.ts';

// Delayed so that it does not slow down the start of the node and its first pods.
const offloadDelayMs = 15_000;
const offload = inScratchFile(offloadDelayMs);

// v86 would start a timer worker, which emulator.ts does not need. Nested workers sometimes hang in Firefox.
Reflect.deleteProperty(globalThis, 'Worker');
compileTranslationsSynchronously();
// Loads while the node downloads its image. The emulator's own import reports a failure.
import('v86').catch(() => {});
const onTick = followTicks((sample) => postMessage(sample));
addEventListener('message', ({ data }: MessageEvent<MessagePort | Tick>) =>
  data instanceof MessagePort ? serveEmulator(data, { offload }) : onTick(data),
);
