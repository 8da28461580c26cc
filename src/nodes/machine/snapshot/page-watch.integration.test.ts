// Checks on a real guest that every memory access is reported.

import { deflateRawSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { sameBytes } from '../../../base/lib/encoding/bytes.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { createEmulator, type LocalEmulator } from '../emulator/emulator.ts';
import type { NodeImage } from '../image.ts';
import { Machine } from '../machine.ts';
import { builtImage, noImage } from '../testing/image.ts';
import { packColdPages } from './cold-pages.ts';
import { reportingPageWalks } from './page-watch.ts';
import { splitState } from './saved-state.ts';

/** Reads the node's programs, through the processor and through a device. */
async function work(image: NodeImage) {
  const reported = new Set<number>();
  let emulator!: LocalEmulator;
  const machine = await Machine.boot({
    image,
    async createEmulator(parts, listeners) {
      emulator = await createEmulator(parts, listeners, { onPage: (page) => reported.add(page) });
      return emulator;
    },
  });
  onTestFinished(() => machine.stop());
  const script =
    'cp /init /var/lib/layers && sync && find /bin /lib /usr /var/lib/layers -type f | sort | xargs cat | cksum';
  const { stdout } = await machine.agent.run({ command: ['/bin/sh', '-c', script], env: ['PATH=/bin:/usr/bin'] });
  await machine.pause();
  return { reported, output: new TextDecoder().decode(stdout), after: await emulator.save() };
}

skipIf(noImage).test(
  'every modified page is reported, and the guest works with all pages cold',
  async () => {
    const image = await builtImage();
    const parts = { ...image, memoryMiB: image.manifest.memoryMiB, start: image };
    const unused = await createEmulator(parts, { onAgentBytes() {} });
    const whole = await unused.save();
    await unused.destroy();
    const { state, cold } = splitState(whole, new Set());

    const { reported, output, after } = await work({ ...image, state: whole, coldPages: undefined });
    const unreported = [...splitState(after, reported).cold];
    expect(unreported.length).toBeGreaterThan(1000);
    expect(
      unreported.flatMap(([page, bytes]) => (sameBytes(bytes, cold.get(page) ?? Uint8Array.of()) ? [] : page)),
    ).toEqual([]);
    expect(output).toMatch(/^\d+ \d{7,}\n$/);
    expect((await work({ ...image, state, coldPages: packColdPages(cold, deflateRawSync).buffer })).output).toBe(
      output,
    );
  },
  240_000,
);

test.each([
  ['no module', new TextEncoder().encode('<!doctype html><title>Not found</title>')],
  ['an empty module', Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0)],
])('%s is rejected with a clear error', (_, bytes) => {
  expect(() => reportingPageWalks(bytes.buffer)).toThrow(/^the WebAssembly module /);
});
