import { expect, test } from 'vitest';
import type { BufferedPython, SocketAddress } from '../../../kubernetes/cri/inspection.ts';
import { diagnose, pod, tcp } from '../../testing/fake-cluster.ts';

test.each<[string, BufferedPython, SocketAddress[], string]>([
  ['a loop that prints', { isLogEmpty: true, print: 'tick.py:5' }, [], 'warning'],
  ['a program without print()', { isLogEmpty: true }, [], 'ok'],
  ['a quiet server', { isLogEmpty: true, print: 'app.py:9' }, [tcp(80)], 'ok'],
  ['a program that logs to stderr', { isLogEmpty: false, print: 'app.py:9' }, [], 'ok'],
])('buffering is named for %s', async (_, bufferedPython, listeners, state) => {
  const containers = [{ name: 'main', argv: [], imageArgv: [], uid: 0, bufferedPython }];
  expect(await diagnose([pod('app', { containers, listeners })])).toMatch(
    new RegExp(`^${state}: .*Python buffers.*${bufferedPython.print ?? ''}.*ENV PYTHONUNBUFFERED=1`),
  );
});
