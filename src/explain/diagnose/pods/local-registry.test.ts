import { expect, test } from 'vitest';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { localhostLabel } from '../../../kubernetes/api/localhost-service.ts';
import { conclude } from '../../causes/render.ts';
import type { KubeObject } from '../../cluster-reader.ts';
import { createClusterReader } from '../../create-reader.ts';
import type { ContainerOf } from './container.ts';
import { explainPull } from './image.ts';
import { explainLocalPull } from './local-registry.ts';

const image = 'localhost:5000/shop:1';
const secret = (name: string, server: string, type = 'kubernetes.io/dockerconfigjson') => ({
  metadata: { name, namespace: 'default' },
  type,
  data: { '.dockerconfigjson': btoa(JSON.stringify({ auths: { [server]: {} } })) },
});
const objects: Record<string, object[]> = {
  Secret: [
    secret('regcred', 'localhost:5000'),
    secret('hub', 'docker.io'),
    secret('plain', 'localhost:5000', 'Opaque'),
  ],
  Service: [
    {
      metadata: { name: 'registry', namespace: 'kube-system', labels: { [localhostLabel]: 'true' } },
      spec: { selector: { app: 'registry' }, ports: [{ port: 5000 }] },
    },
  ],
};
const anonymous = 'authorization failed: no basic auth credentials';

test.each([
  [`${image}: not found`, [], 'does not push it', `docker push ${image}`],
  [`${image}: not found (this page cannot reach its registry)`, [], 'no registry runs', 'addons enable registry'],
  ['failed to do request: connect: connection refused', [], 'is down', 'why service registry -n kube-system'],
  [anonymous, [], 'has no imagePullSecrets', 'create secret docker-registry regcred'],
  [anonymous, ['regcerd'], '`regcerd` does not exist', 'docker-registry regcerd'],
  [anonymous, ['hub'], 'only for `docker.io`', '--docker-server=localhost:5000'],
  [anonymous, ['plain'], 'has the type Opaque', 'docker-registry plain'],
  ['unexpected status from GET request: 401 Unauthorized', ['regcred'], 'rejected the username', 'kubectl apply'],
  ['unexpected status from GET request: 401 Unauthorized', ['hub', 'regcred'], '`regcred`', 'docker-registry regcred'],
  ['unexpected status from GET request: 401 Unauthorized', ['plain'], 'has the type Opaque', 'docker-registry plain'],
  [anonymous, ['hub', 'regcerd'], '`regcerd` does not exist', 'docker-registry regcerd'],
  [anonymous, ['hub', 'regcred'], 'at the last attempt', 'docker-registry regcred'],
])('%s, with the Secrets %j', async (error, names, cause, command) => {
  const reader = createClusterReader({
    fetch: async () => new Response(null, { status: 404 }),
    now: 0,
    known: (kind) => (objects[kind] ?? []) as KubeObject[],
  });
  const pod = {
    metadata: { namespace: 'default' },
    spec: { imagePullSecrets: names.map((name) => ({ name })) },
  } as Pod;
  const message = `failed to resolve reference "${image}": ${error}`;
  const of = { pod, spec: { name: 'web', image } } as ContainerOf;
  const why = conclude((await explainLocalPull(reader, of, message))!);
  expect(why.sentence).toContain(cause);
  expect(why.fix?.command).toContain(command);
});

const pushed = 'localhost:5000/team/shop:stable';

/** With a login, only the nodes' images tell what was pushed. */
async function whyMissing(image: string, needsLogin = false) {
  const responses: Record<string, object> = {
    _catalog: { repositories: ['team/shop'] },
    'team/shop/tags/list': { tags: ['stable', '1.0'] },
  };
  const Node = [{ metadata: { name: 'node-1' }, status: { images: [{ names: [pushed] }] } }];
  const reader = createClusterReader({
    fetch: async (path) =>
      needsLogin
        ? new Response(null, { status: 401 })
        : Response.json(responses[path.split('/proxy/v2/')[1] ?? ''] ?? {}),
    now: 0,
    known: (kind) => ((({ ...objects, Node }) as typeof objects)[kind] ?? []) as KubeObject[],
  });
  const pod = { metadata: { name: 'web', namespace: 'default' }, spec: {} };
  const advice = image.startsWith('localhost:5000/') ? '' : ' (this cluster has it as drydock.dev/shop)';
  const message = `failed to resolve reference "${image}": ${image}: not found${advice}`;
  return conclude(await explainPull(reader, { pod, spec: { name: 'web', image }, who: 'It' } as ContainerOf, message));
}

test.each([
  'localhost:500/team/shop:stable',
  'registry.kube-system:5000/team/shop:stable',
  'team/shop:stable',
  'localhost:5000/team/shop:stabel',
  'localhost:5000/taem/shop:stable',
  'localhost:5000/shop:stable',
])('suggests the pushed image for %s', async (image) => {
  for (const needsLogin of [false, true])
    expect((await whyMissing(image, needsLogin)).fix?.command).toBe(
      `kubectl set image pod/web -n default web=${pushed}`,
    );
});

test.each(['localhost:5000/team/shop:1.1', 'localhost:5000/team/shop:beta', 'localhost:5000/team/billing:stable'])(
  '%s is not a typo, and needs a push',
  async (image) => expect((await whyMissing(image)).fix?.command).toBe(`docker push ${image}`),
);

test('after the missing push, the kubelet is in back-off', async () => {
  expect(await whyMissing(pushed)).toMatchObject({
    state: 'waiting',
    sentence: expect.stringContaining('retries the pull within 5 min'),
  });
});
