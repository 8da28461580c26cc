import { expect, test } from 'vitest';
import { isCryptoOrdered, orderCrypto } from '../crypto.ts';
import { loadModule } from '../load-module.ts';
import { runNested } from './nested.ts';
import { Simulation } from './simulation.ts';

async function runInner(): Promise<number> {
  const inner = new Simulation({ start: 0 });
  inner.after(10, () => void loadModule(async () => {}));
  await inner.run(5000);
  return inner.now();
}

test('a nested simulation takes no virtual time of the outer one, even if it fails', async () => {
  const outer = new Simulation({ start: 0 });
  const log: string[] = [];
  outer.after(1, async () => {
    log.push(`inner ran until ${await runNested(runInner)}`);
    await runNested(() => runInner().then(() => Promise.reject(new Error('failed')))).catch(() => {});
    log.push(`resumed at ${outer.now()}`);
  });
  outer.after(2, () => log.push('next timer'));
  await outer.run(10);
  expect(log).toEqual(['inner ran until 5000', 'resumed at 1', 'next timer']);
});

test('a thread in real time stays unordered', async () => {
  orderCrypto(false);
  await runNested(runInner);
  expect(isCryptoOrdered()).toBe(false);
});
