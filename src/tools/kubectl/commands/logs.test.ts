import { expect, test } from 'vitest';
import { byteString, bytesOfBinary, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

/** The output as a byte string. Each container's log arrives in the given chunks. */
async function logs(flags: string, chunks: Record<string, string[]>): Promise<string> {
  const containers = Object.keys(chunks).map((name) => ({ name }));
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', namespace: 'default' }, spec: { containers } };
  const { io } = podsTerminal(async (path) => {
    const left = chunks[new URL(path, 'http://cluster').searchParams.get('container') ?? ''];
    if (!left) return Response.json(pod);
    return new Response(
      new ReadableStream({
        pull: (body) => (left.length > 0 ? body.enqueue(bytesOfBinary(left.shift()!)) : body.close()),
      }),
    );
  });
  let out = '';
  const stdout = (data: string | Uint8Array) => {
    out += byteString(toBytes(data));
  };
  expect(await runKubectl(`logs web ${flags}`, { ...io, stdout })).toBe(0);
  return out;
}

test.each([
  ['', 'one\n\xff\n\nend\xc3'],
  ['--prefix', '[pod/web/a] one\n[pod/web/a] \xff\n[pod/web/a] \n[pod/web/a] end\xc3'],
])('logs %s preserves bytes and an unfinished last line', async (flags, expected) => {
  expect(await logs(flags, { a: ['o', 'ne\n\xff\n\ne', 'nd\xc3'] })).toBe(expected);
});

test('the lines of logs that are followed together do not mix', async () => {
  const out = await logs('--follow --all-containers', { a: [...'aaaa\n'], b: [...'bbbb\n'] });
  expect(out.split('\n').sort()).toEqual(['', 'aaaa', 'bbbb']);
});
