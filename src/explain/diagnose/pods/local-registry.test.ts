import { expect, test } from 'vitest';
import type { Pod } from '../../../api/generated/types.ts';
import { localhostLabel } from '../../../api/localhost-service.ts';
import { createClusterReader, type KubeObject } from '../../cluster-reader.ts';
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
  const why = await explainLocalPull(reader, { pod, image, subject: 'Its image' }, message);
  expect(why?.sentence).toContain(cause);
  expect(why?.fix?.command).toContain(command);
});
