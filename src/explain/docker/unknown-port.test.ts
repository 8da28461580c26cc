import { expect, test } from 'vitest';
import type { Service } from '../../kubernetes/api/generated/types.ts';
import { conclude } from '../causes/render.ts';
import type { ComposeService } from './reader.ts';
import { type FakeContainer, fakeDocker, now } from './testing/fake-docker.ts';
import { type ClusterObjects, explainUnknownPort } from './unknown-port.ts';

const createdAt = (time: number) => ({ metadata: { name: 'api', creationTimestamp: new Date(time).toISOString() } });
const service = (time: number, port: number) => ({ ...createdAt(time), spec: { ports: [{ port }] } }) as Service;
const running = { name: 'web', ports: [{ host: 8080, container: 80 }] };
const removed = { name: 'web', exitCode: 0, record: { removedAt: now - 1000 } };
const options = { image: 'app', env: [], ports: [{ host: 3000, container: 80 }] };
const composed: ComposeService = {
  project: 'shop',
  name: 'web',
  files: [],
  modifiedAt: now,
  dependsOn: {},
  buildContext: undefined,
  options,
};

async function explain(fakes: FakeContainer[], objects: Partial<ClusterObjects>, services: ComposeService[] = []) {
  const cluster = { pods: [], services: [], ingresses: [], ...objects };
  const cause = await explainUnknownPort(fakeDocker(fakes, { services }), 3000, services, cluster);
  return cause && conclude({ ...cause, state: 'failed' });
}

test.each<[string, FakeContainer, Partial<ClusterObjects>]>([
  ['a running container and a newer pod', running, { pods: [createdAt(now)] }],
  ['an older Service with that port', running, { services: [service(0, 3000)] }],
  ['a removed container and an older pod', removed, { pods: [createdAt(0)] }],
])('the answer is about containers with %s', async (_, container, objects) => {
  expect((await explain([container], objects))?.sentence).toContain('No running container publishes port 3000');
});

test('the advice takes no side while there are Services too', async () => {
  const why = await explain([running], { services: [service(now, 80)] });
  expect(why).toMatchObject({ sentence: expect.stringContaining('no port-forward or nodePort'), fix: undefined });
});

test.each<[string, FakeContainer[], Partial<ClusterObjects>]>([
  ['no containers', [], {}],
  ['a newer Service with that port', [running], { services: [service(now, 3000)] }],
  ['a pod that is newer than the last use of a container', [removed], { pods: [createdAt(now)] }],
])('the answer is left to Kubernetes with %s', async (_, containers, objects) => {
  expect(await explain(containers, objects)).toBeUndefined();
});

test('a port of the Compose file leads to its service', async () => {
  expect((await explain([], {}, [composed]))?.sentence).toContain('The service `web` has no container');
  const outdated = await explain([{ name: 'shop-web-1', service: 'web' }], {}, [composed]);
  expect(outdated?.sentence).toContain('lacks the change to `PortBindings`');
});

test('after a reload, a port of a Compose file leads to its project, unless a Service uses it', async () => {
  const project = [{ ...composed, files: ['/my shop/compose.yaml'], modifiedAt: 0 }];
  const withService = (port: number) => explain([], { services: [service(now, port)] }, project);
  expect((await withService(80))?.fix?.command).toBe("docker compose -f '/my shop/compose.yaml' up -d");
  expect(await withService(3000)).toBeUndefined();
});
