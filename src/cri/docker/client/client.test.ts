import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { needsPosix } from '../../../lib/testing/posix.ts';
import { Engine } from './client.ts';

needsPosix('Unix sockets').test('a name that would change the path is never sent', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'engine-'));
  const engine = new Engine(join(directory, 'socket'));
  const received: unknown[] = [];
  const server = createServer((request, response) => {
    received.push(request.url);
    response.end('{"ApiVersion":"1.41"}');
  }).listen(engine.socketPath);
  onTestFinished(() => {
    server.close();
    rmSync(directory, { recursive: true });
  });
  for (const name of ['', '.', '..', 'a/', '..%2Fvolumes%2Fa', 'a?', 'a#']) {
    await expect(engine.json('DELETE', `/images/${name}`)).rejects.toThrow('invalid name or ID');
    await expect(engine.json('POST', `/containers/${name}/kill`)).rejects.toThrow('invalid name or ID');
  }
  await engine.json('DELETE', '/images/example.com%2Fa%3A1');
  expect(received).toEqual(['/version', '/v1.41/images/example.com%2Fa%3A1']);
});
