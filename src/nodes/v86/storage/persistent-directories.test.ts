import { expect, test } from 'vitest';
import type { Machine } from '../../machine/machine.ts';
import type { NodeDisks } from './disks.ts';
import { PersistentDirectories } from './persistent-directories.ts';

test('concurrent users of a directory wait until it has moved to the disk', async () => {
  const moves: (() => void)[] = [];
  const run = async ({ command }: { command: string[] }) => {
    if (command.at(-1) === 'export') await new Promise<void>((resolve) => moves.push(resolve));
    return { exitCode: 0, stdout: new Uint8Array(), stderr: new Uint8Array(), timedOut: false };
  };
  const machine = { agent: { run } } as unknown as Machine;
  const directories = new PersistentDirectories(machine, { stage: async () => ({}) } as unknown as NodeDisks, 'node-1');
  const resolved: string[] = [];
  const created: string[] = [];
  const use = (name: string) =>
    directories.keep(`/export/${name}`, async () => void created.push(name)).then(() => resolved.push(name));
  const [first, second] = [use('a'), use('b')];
  await new Promise((resolve) => setTimeout(resolve, 5));
  expect(resolved).toEqual([]);
  // The mount would hide anything created during the move.
  expect(created).toEqual(['a']);
  moves[0]?.();
  await Promise.all([first, second]);
  expect(resolved.sort()).toEqual(['a', 'b']);
  expect(moves).toHaveLength(1);
});
