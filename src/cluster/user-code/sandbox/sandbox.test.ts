import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, onTestFinished, test } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { compile, loadEngine } from './engine.ts';
import { failureOf } from './errors.ts';
import { Sandbox } from './sandbox.ts';

/** Returns the program's output after a second. */
async function run(source: string, library: object = {}): Promise<string[]> {
  const simulation = new Simulation({ seed: 1 });
  const lines: string[] = [];
  const sandbox = new Sandbox({
    engine: await loadEngine(),
    env: simulation.env('mine.ts'),
    budget: { left: 1000 },
    print: (text) => lines.push(text),
    toError: failureOf,
    onFailure: ({ message }) => lines.push(message),
  });
  onTestFinished(() => sandbox.dispose());
  sandbox.load(compile(source), library);
  await simulation.run(1000);
  return lines;
}

// Each function runs both here and in the sandbox.
test.each<() => unknown>([
  () => [btoa('Ahoy ÿ'), atob('QWhveQ==')],
  () => [...new TextEncoder().encode('é⚓\ud800')],
  () => new TextDecoder().decode(new Uint8Array([0, 0xe2, 0x9a, 0x93, 0xff]).subarray(1)),
  async () => [...new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode('a')))],
  () => [crypto.randomUUID().length, crypto.getRandomValues(new Uint32Array(8)).some(Boolean)],
  () => {
    const original = { date: new Date(5), map: new Map([[1, new Set([{}])]]), bytes: new Uint16Array([300]), a: [NaN] };
    const copy = structuredClone(Object.assign(original, { self: original }));
    const isCopy = copy.map.get(1) !== original.map.get(1) && copy.a !== original.a && copy.self === copy;
    return [isCopy, copy.date.getTime(), copy.map.get(1)?.size, [...copy.bytes], String(copy.a)];
  },
  () => {
    const url = new URL('../b?x=1&y=a+b&x=2#top', 'https://me@Example.com:443/a/c/d');
    url.port = '8443';
    url.searchParams.set('x', '&');
    url.searchParams.append('z', '');
    return [url, url.origin, url.hostname, url.searchParams.get('y'), [...url.searchParams], URL.canParse('b')];
  },
  () => [{ a: '1 2' }, [['a', 'b']], '?a=1&a=2'].map((query) => String(new URLSearchParams(query))),
  () =>
    new Promise((resolve) => {
      const calls: string[] = [];
      clearTimeout(setTimeout(() => calls.push('cleared')));
      queueMicrotask(() => calls.push('microtask'));
      const id = setInterval((word: string) => calls.push(word) === 3 && resolve([calls, clearInterval(id)]), 5, 'a');
    }),
])('a global behaves as the standard one: %#', async (work) => {
  const source = `Promise.resolve((${work})()).then((value) => console.log(JSON.stringify(value)), console.log)`;
  const expected = JSON.stringify(await work());
  expect(await run(source)).toEqual([expected]);
});

test('a result may be NaN or infinite', async () => {
  const results: unknown[] = [];
  const score = (call: () => unknown) => void results.push(call());
  await run("import { score } from 'drydock'; score(() => NaN); score(() => -Infinity);", { score });
  expect(results).toEqual([Number.NaN, Number.NEGATIVE_INFINITY]);
});

test('the host forgets a function once the program has dropped it', async () => {
  const given: WeakRef<object>[] = [];
  const give = () => {
    const fn = () => 'alive';
    given.push(new WeakRef(fn));
    return fn;
  };
  let callFirst = () => '';
  const keep = (callback: typeof callFirst) => {
    callFirst = callback;
  };
  const source = `import { give, keep } from 'drydock';
    const first = give();
    keep(() => first());
    setInterval(() => void give(), 1);`;
  await run(source, { give, keep });
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  expect(given.length).toBeGreaterThan(900);
  expect(given.filter((each) => each.deref()).length).toBeLessThan(100);
  expect(callFirst()).toBe('alive');
});
