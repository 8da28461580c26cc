import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

async function logOf(line: string, respond = () => new Response('x'.repeat(2000))) {
  const { io, seen } = podsTerminal(async () => respond());
  await runKubectl(line, io);
  return seen;
}

test.each([7, 8, 9, 10])('-v=%i masks credentials and leaves the output alone', async (level) => {
  const { out, err } = await logOf(`get --raw /version --token=s3cret -v=${level}`);
  expect(out).toHaveLength(2000);
  expect(err).toContain('Authorization: Bearer <masked>');
  expect(err).not.toContain('s3cret');
  expect(err.includes('[truncated 976 chars]')).toBe(level === 8);
  expect((await logOf(`get --raw /version --username=a --password=b -v=${level}`)).err).toContain('Basic <masked>');
});

test('a failed connection is logged without a status', async () => {
  const { err } = await logOf('get --raw /version -v6', () => {
    throw new TypeError('refused');
  });
  expect(err).toContain('verb="GET" url="https://kube-apiserver:6443/version" status=""');
});

test.each(['/api/v1/pods?watch=true', '/api/v1/namespaces/a/pods/b/log'])(
  'the stream %s is not buffered',
  async (path) => {
    expect((await logOf(`get --raw '${path}' -v=9`)).err).not.toContain('Response Body');
  },
);
