import { afterEach, expect, test, vi } from 'vitest';
import type { FailedConnection } from '../../explain/diagnose/network/connection.ts';
import { ConnectionHints, type ExplainCall, formatHint } from './connection-hints.ts';

afterEach(() => void vi.useRealTimers());

const bytes = (text: string) => new TextEncoder().encode(text);
const failed = "wget: bad address 'shop'\r\n";

function start(explain: ExplainCall) {
  const seen = { text: '', calls: [] as FailedConnection[] };
  const decoder = new TextDecoder();
  const hints = new ConnectionHints(
    (data) => {
      seen.text += typeof data === 'string' ? data : decoder.decode(data, { stream: true });
    },
    (call) => {
      seen.calls.push(call);
      return explain(call);
    },
  );
  hints.speaker = { namespace: 'default', pod: 'box', command: ['sh'] };
  return { remarks: hints, seen };
}

test('the hint appears between the error and the prompt, for any chunking of the output', async () => {
  const output = bytes(`/ # wget shöp\r\n${failed}/ # `);
  for (let cut = 0; cut <= output.length; cut++) {
    const { remarks, seen } = start(async () => 'No shop.');
    remarks.write(output.subarray(0, cut));
    remarks.write(output.subarray(cut));
    remarks.write('ls');
    await remarks.shown;
    expect(seen.text).toBe(`/ # wget shöp\r\n${failed}${formatHint('No shop.')}/ # ls`);
    expect(seen.calls.map(({ before }) => before)).toEqual([['sh', '/ # wget shöp']]);
  }
});

test('other output, and errors that are not from a container, are shown immediately', () => {
  const { remarks, seen } = start(async () => 'No shop.');
  remarks.write('all is well\n');
  remarks.speaker = undefined;
  remarks.write(failed);
  expect([seen.text, seen.calls]).toEqual([`all is well\n${failed}`, []]);
});

test('detects an error after a progress meter and colour codes', async () => {
  const { remarks, seen } = start(async ({ clientError }) => `${clientError.of} ${clientError.host}`);
  remarks.write('\x1b[?2004l\r  0  0 --:--:--\rcurl: (6) Could not resolve host: shop\r\n');
  await remarks.shown;
  expect(seen.text).toContain('→ name shop');
});

test('an endlessly failing loop gets one hint, and soon stops being diagnosed', async () => {
  const { remarks, seen } = start(async () => 'No shop.');
  for (let i = 0; i < 500; i++) remarks.write(failed);
  await remarks.shown;
  expect(seen.text).toBe(failed + formatHint('No shop.') + failed.repeat(499));
  expect(seen.calls).toHaveLength(50);
});

test.each<[string, ExplainCall]>([
  ['fails', () => Promise.reject(new Error('no API server'))],
  ['never comes', () => new Promise(() => {})],
])('output continues when the diagnosis %s', async (_, explain) => {
  vi.useFakeTimers();
  const { remarks, seen } = start(explain);
  remarks.write(`${failed}/ # `);
  await vi.advanceTimersByTimeAsync(3000);
  expect(seen.text).toBe(`${failed}/ # `);
});

test('a hint that quotes a container cannot inject control sequences', () => {
  expect(formatHint('it said \x1b[2J\nthis')).toBe('\x1b[33m→ it said  [2J this\x1b[0m\n');
});
