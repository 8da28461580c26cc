// /dev/urandom and /dev/zero, as the input of a redirection.

import { sleep } from '../../base/env/clock.ts';
import type { CommandContext } from '../command.ts';
import { Input } from '../interpreter/streams.ts';

const readsPerYield = 8;
const maxChunkKiB = 64;

export const isDevice = (name: string): boolean => /^\/dev\/(u?random|zero)$/.test(name);

/** Ends when the command is interrupted. Chunks start small, because most readers want only a few bytes. */
export function readDevice(name: string, { io, signal }: CommandContext): Input {
  let reads = 0;
  return new Input(async () => {
    reads++;
    if (reads % readsPerYield === 0) await sleep(io.clock, 0);
    if (signal?.aborted) return undefined;
    const bytes = new Uint8Array(1024 * Math.min(reads, maxChunkKiB));
    // biome-ignore lint/plugin: users generate secrets from these bytes
    return name === '/dev/zero' ? bytes : crypto.getRandomValues(bytes);
  });
}
