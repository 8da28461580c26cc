// Waits for one turn of the real event loop. It uses no timer, because browsers throttle those and tests fake them.

/** Only Node.js has these. A port that is referenced keeps the process alive. */
type Port = MessagePort & { ref?(): void; unref?(): void };

const waiting: (() => void)[] = [];
/** Used in turn: Node.js delivers up to 1,000 messages of one port in a row, while all I/O and Web Crypto wait. */
let channels: { port1: Port; port2: Port }[] | undefined;
let turn = 0;

function resumeNext(): void {
  waiting.shift()?.();
  if (waiting.length === 0) for (const { port1 } of channels ?? []) port1.unref?.();
}

export function nextMacrotask(): Promise<void> {
  channels ??= [new MessageChannel(), new MessageChannel()];
  turn = 1 - turn;
  const { port1, port2 } = channels[turn]!;
  port1.onmessage ??= resumeNext;
  port1.ref?.();
  port2.postMessage(null);
  return new Promise((resolve) => waiting.push(resolve));
}
