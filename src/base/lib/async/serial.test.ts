import { expect, it } from 'vitest';
import { Serial } from './serial.ts';

it('starts a task after the previous one ends', async () => {
  const serial = new Serial();
  const seen: string[] = [];
  const work = (name: string, ticks: number) => async () => {
    seen.push(`${name} begins`);
    for (let tick = 0; tick < ticks; tick++) await Promise.resolve();
    seen.push(`${name} ends`);
    return name;
  };
  const results = [serial.run(work('slow', 20)), serial.run(work('quick', 0))];
  expect(seen).toEqual([]);
  await serial.ended();
  expect(seen).toEqual(['slow begins', 'slow ends', 'quick begins', 'quick ends']);
  expect(await Promise.all(results)).toEqual(['slow', 'quick']);
});

it('reports a failure only to its caller', async () => {
  const serial = new Serial();
  const failed = serial.run(() => Promise.reject(new Error('full')));
  await expect(serial.ended()).resolves.toBeUndefined();
  await expect(failed).rejects.toThrow('full');
  await expect(serial.run(async () => 1)).resolves.toBe(1);
});
