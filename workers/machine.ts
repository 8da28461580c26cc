// The worker of one node's computer. Its first message is the line to the node, which owns it.

import { inScratchFile } from '../src/env/worker/scratch-file.ts';
import { serveEmulator } from '../src/machine/emulator-thread.ts';
import { compileTranslationsAtOnce } from '../src/machine/guest-code.ts';

// the node's start and its first pods come first
const putAside = inScratchFile(15_000);

// v86 would start a worker for its turns, which emulator.ts does without. Firefox lets workers that start workers stand still for good now and then
Reflect.deleteProperty(globalThis, 'Worker');
compileTranslationsAtOnce();
addEventListener('message', ({ data }: MessageEvent<MessagePort>) => serveEmulator(data, { putAside }), { once: true });
