// Waits for one turn of the real event loop. It uses no timer, because browsers throttle those and tests fake them.

/** Only Node.js has these. A port that is referenced keeps the process alive. */
type Port = MessagePort & { ref?(): void; unref?(): void };

const waiting: (() => void)[] = [];
let channel: { port1: Port; port2: Port } | undefined;

function resumeNext(): void {
  waiting.shift()?.();
  if (waiting.length === 0) channel?.port1.unref?.();
}

export function nextMacrotask(): Promise<void> {
  if (!channel) {
    channel = new MessageChannel();
    channel.port1.onmessage = resumeNext;
  }
  channel.port1.ref?.();
  channel.port2.postMessage(null);
  return new Promise((resolve) => waiting.push(resolve));
}
