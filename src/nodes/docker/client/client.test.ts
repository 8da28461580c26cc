import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { needsPosix } from '../../../base/lib/testing/posix.ts';
import { DockerClient } from './client.ts';

needsPosix('Unix sockets').test('a name that would change the path is never sent', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'engine-'));
  const docker = new DockerClient(join(directory, 'socket'));
  const received: unknown[] = [];
  const server = createServer((request, response) => {
    received.push(request.url);
    response.end('{"ApiVersion":"1.41"}');
  }).listen(docker.socketPath);
  onTestFinished(() => {
    server.close();
    rmSync(directory, { recursive: true });
  });
  for (const name of ['', '.', '..', 'a/', '..%2Fvolumes%2Fa', 'a?', 'a#']) {
    await expect(docker.json('DELETE', `/images/${name}`)).rejects.toThrow('invalid name or ID');
    await expect(docker.json('POST', `/containers/${name}/kill`)).rejects.toThrow('invalid name or ID');
  }
  await docker.json('DELETE', '/images/example.com%2Fa%3A1');
  expect(received).toEqual(['/version', '/v1.41/images/example.com%2Fa%3A1']);
});
