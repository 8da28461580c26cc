// The worker that runs one of the terminal's WebAssembly utilities at a time (src/shell/wasm/).

import type { Kernel, Launch, Reply } from '../src/shell/wasm/protocol.ts';
import { startInstance } from '../src/shell/wasm/thread/instance.ts';

const waiting = new Map<number, (reply: Reply) => void>();

const kernel: Kernel = (call) =>
  new Promise((resolve) => {
    waiting.set(call.pid, resolve);
    self.postMessage(call);
  });

self.onmessage = ({ data }: MessageEvent<Launch | Reply | 'reset'>) => {
  if (data === 'reset') {
    for (const [pid, resolve] of waiting) resolve({ pid, ended: true });
    waiting.clear();
  } else if ('module' in data) startInstance(data, kernel);
  else {
    waiting.get(data.pid)?.(data);
    waiting.delete(data.pid);
  }
};
