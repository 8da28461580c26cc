import { expect, test } from 'vitest';
import { streamOf, toBytes } from '../../base/lib/encoding/bytes.ts';
import type { DockerIo } from './io.ts';
import { promptLine } from './prompt.ts';

async function type(keys: string, hidden: boolean) {
  const seen = { screen: '', modes: [] as boolean[] };
  const io = {
    stdin: streamOf(toBytes(keys)),
    stdout(text: string) {
      seen.screen += text;
    },
    tty: { setRaw: (raw: boolean) => seen.modes.push(raw) },
  } as unknown as DockerIo;
  const line = await promptLine(io, '> ', hidden).catch((error: Error) => error);
  return { line, ...seen };
}

test.each([
  ['alicx\x7fe\r', false, 'alice', '> alicx\b \be\n'],
  ['\x7f\x1b[200~s3:crét\x1b[201~\x1b[D\r', true, 's3:crét', '> \n'],
  ['secret\x03', true, new Error('login canceled'), '> \n'],
  ['no end', true, new Error('login canceled'), '> \n'],
])('the keys %j', async (keys, hidden, line, screen) => {
  expect(await type(keys, hidden)).toEqual({ line, screen, modes: [true, false] });
});
