// Differential tests: the same programs run on v86 with and without our interpreter.

import { createHash } from 'node:crypto';
import { expect, onTestFinished, test } from 'vitest';
import { seededRandom } from '../../../base/env/random.ts';
import { wordBytes } from '../../../base/lib/encoding/bytes.ts';
import { slot } from './index.ts';
import {
  type BareComputer,
  bareComputer,
  code,
  data,
  type Start,
  v86Module,
  writableCode,
} from './testing/bare-computer.ts';
import { randomMemory, randomStart } from './testing/random-programs.ts';

const breakpoint = 3;

async function open(...how: Parameters<typeof bareComputer>): Promise<BareComputer> {
  const computer = await bareComputer(...how);
  onTestFinished(computer.destroy);
  return computer;
}

const plain = (program: number[], at = code): Start => ({
  registers: [0, 0, 0, 0, data + 0x800, 0, 0, 0],
  flags: 2,
  isUser: true,
  at,
  program: Uint8Array.from(program),
});

test('v86 is the build that processor.h and index.ts describe (for another, read its main_loop with wasm2wat)', () => {
  expect(createHash('sha256').update(v86Module).digest('hex').slice(0, 16)).toBe('aa0d0e149d6b6006');
});

test('random programs leave registers, flags, memory, faults and the count of instructions as v86 does', async () => {
  const [ours, theirs] = [await open('ours'), await open('v86')];
  const random = seededRandom(Number(process.env['SEED'] ?? 1));
  const memory = randomMemory(random);
  const exceptions = new Set<number>();
  for (let left = 50_000; left > 0; left--) {
    const start = randomStart(random, memory);
    const [{ memory: found, ...seen }, { memory: right, ...wanted }] = [ours.run(start), theirs.run(start)];
    exceptions.add(seen.exception);
    if (JSON.stringify(seen) === JSON.stringify(wanted) && Buffer.compare(found, right) === 0) continue;
    const what = `${Buffer.from(start.program).toString('hex')} from ${start.registers}`;
    expect({ ...seen, memory: found }, what).toEqual({ ...wanted, memory: right });
  }
  // divide error, breakpoint, invalid opcode, general protection (null segment), page fault
  expect([...exceptions].sort((a, b) => a - b)).toEqual([0, 3, 6, 13, 14]);
}, 180_000);

test('v86 dispatches to our interpreter', async () => {
  const ours = await open('ours');
  ours.table.set(slot, null);
  expect(() => ours.run(plain([0x90]))).toThrow(WebAssembly.RuntimeError);
});

test('v86 still translates loops, and modifying code invalidates its translation', async () => {
  const ours = await open('ours', true);
  const translations = () => Array.from({ length: 900 }, (_, at) => ours.table.get(1024 + at)).filter(Boolean).length;
  const words = (...all: number[]) => [...wordBytes(all)];
  // mov byte [the constant in the loop], value
  const adding = (value: number) => [0xc6, 0x05, ...words(writableCode + 7), value];
  // the TLB has the page as writable from now on
  ours.run(plain(adding(1), code + 0x1000));
  // mov ecx, a million; again: add eax, 1; dec ecx; jnz again
  const loop = [0xb9, ...words(1_000_000), 0x83, 0xc0, 1, 0x49, 0x75, 0xfa];
  expect(ours.run(plain(loop)).registers[0]).toBe(1_000_000);
  await expect.poll(translations).toBe(1);
  // and jmp to the loop
  const change = [...adding(2), 0xe9, ...words(-0x100c >>> 0)];
  const { exception, registers } = ours.run({ ...plain(change, code + 0x1000), keepsCode: true });
  expect([exception, registers[0]]).toEqual([breakpoint, 2_000_000]);
});
