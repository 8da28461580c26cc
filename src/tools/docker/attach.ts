// Connects the terminal to a container's main process.

import type { Process } from '../../kubernetes/cri/runtime.ts';
import { relay } from './client.ts';
import { DetachFilter, defaultDetachKeys, parseDetachKeys } from './detach-keys.ts';
import type { DockerIo } from './io.ts';

export interface Attachment {
  stdin: boolean;
  /** Whether the container has a TTY. Without one, there are no detach keys. */
  tty: boolean | undefined;
  detachKeys?: number[] | undefined;
}

/** Resolves with the container's exit code, or with undefined if the user detached. Rejects after Ctrl-C. */
export async function relayAttached(
  io: DockerIo,
  process: Process,
  { stdin, tty, detachKeys = parseDetachKeys(defaultDetachKeys) }: Attachment,
): Promise<number | undefined> {
  if (!stdin || !tty || !io.stdin) return relay(io, process, { stdin: stdin ? io.stdin : undefined, tty });

  const filter = new DetachFilter(detachKeys);
  const reader = io.stdin.getReader();
  // Reads only on demand, so the keys before the sequence are sent first, and the shell gets what is typed later.
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>) => {
    if (filter.isDetached) return process.kill();
    const { value } = await reader.read();
    if (value) controller.enqueue(filter.push(value));
    else controller.close();
  };
  try {
    const code = await relay(io, process, { stdin: new ReadableStream({ pull }, { highWaterMark: 0 }), tty });
    return filter.isDetached ? undefined : code;
  } finally {
    reader.releaseLock();
  }
}
