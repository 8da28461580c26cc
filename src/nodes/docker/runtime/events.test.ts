import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import type { DockerClient } from '../client/client.ts';
import { labelsOf } from '../client/labels.ts';
import { DockerContainers } from './containers.ts';
import { followEvents } from './events.ts';

test("a container is listed as exited after its event, although the engine's list lags", async () => {
  const Labels = labelsOf('node', 'container');
  const event = { Action: 'die', Actor: { ID: 'a', Attributes: Labels } };
  let status = 'running';
  const docker = {
    json: async (_: string, path: string) =>
      path === '/containers/json'
        ? [{ Id: 'a', State: 'running' }]
        : { Id: 'a', State: { Status: status }, Config: { Labels } },
    open: async () => Readable.from([Buffer.from(`${JSON.stringify(event)}\n`)]),
  } as unknown as DockerClient;
  const containers = new DockerContainers(docker, 'node');
  await containers.list('container');
  status = 'exited';
  const events = followEvents(docker, containers, 'node', new AbortController().signal);
  expect((await events[Symbol.asyncIterator]().next()).value).toMatchObject({ type: 'stopped' });
  expect(await containers.list('container')).toMatchObject([{ State: { Status: 'exited' } }]);
});
