import { expect, it } from 'vitest';
import { refusal } from '../../../nodes/docker/runtime/host-access.ts';
import { causeIn } from '../../causes/ranking.ts';
import { explainRequest } from '../../request/explain-request.ts';
import type { Exchange } from '../../request/model.ts';
import {
  diagnose,
  event,
  type Fixture,
  fakeCluster,
  object,
  type PodOptions,
  pod,
  tcp,
} from '../../testing/fake-cluster.ts';
import { textOf } from '../../testing/text-of.ts';
import { explain } from '../diagnose.ts';

const status = {
  conditions: [{ type: 'Ready', status: 'True' }],
  nodeInfo: { containerRuntimeVersion: 'docker://28.5.2' },
  images: [{ names: ['frontend:1'] }],
};
const dockerNode = object('Node', 'docker-1', { status });

async function why(options: PodOptions, ...more: Fixture[]) {
  const web = pod('web', { ...options, spec: { nodeName: 'docker-1', ...options.spec } });
  const reader = fakeCluster([dockerNode, web, ...more]);
  const found = await explain(reader, { kind: 'Pod', namespace: 'shop', name: 'web' });
  return `${found?.sentence} ${found?.fix?.text}`;
}

const waiting = (reason: string, message = '') => ({ waiting: { reason, message } });

it.each([
  [
    'shop:1',
    'pull access denied for shop, repository does not exist',
    /imagePullSecrets, or run `docker login`.*needs no push/,
  ],
  ['frontnd:1', 'pull access denied for frontnd', /Did you mean `frontend:1`/],
  ['frontnd:1', 'dial tcp: lookup registry-1.docker.io: server misbehaving', /unreachable. Did you mean `frontend:1`/],
  ['ngnix:1', 'failed to resolve reference "a": pull access denied (did you mean nginx?)', /Did you mean `nginx:1`/],
  ['ngnix', 'failed to resolve reference "a": Forbidden (did you mean nginx?)', /provide it. Did you mean `nginx`/],
  ['nginx:9', 'manifest for nginx:9 not found: manifest unknown', /no image of this name and tag/],
  ['localhost:5000/shop', 'failed to resolve reference "a": failed to do request: connection refused', /unreachable/],
  ['a/b', 'no matching manifest for linux/arm64/v8 in the manifest list entries', /the node's architecture/],
  ['a/b', 'no match for platform in manifest: not found', /the node's architecture/],
])('a failed pull of %s is explained in terms of Docker: %s', async (image, message, expected) => {
  const text = await why({ container: { image }, state: waiting('ErrImagePull', message) });
  expect(text).toMatch(expected);
  expect(text).not.toMatch(/386|bundle|imageMap|page|drydock up|addons/);
});

it.each(['openjdk: not found', 'no match for platform in manifest'])(
  'a Linux node recommends Docker nodes: %s',
  async (message) => {
    const text = await why({ spec: { nodeName: 'node-1' }, state: waiting('ErrImagePull', message) });
    expect(text).toMatch(/`drydock up`.*`npm start -- up`/);
  },
);

it('a container that the node refuses', async () => {
  const { message } = refusal('a privileged container', 'default');
  expect(await why({ state: waiting('CreateContainerError', message) })).toMatch(
    /^It cannot start: a privileged container is refused.*--allow-host-access.* if you trust the manifest/,
  );
});

it('a pod that the node refuses', async () => {
  const warning = {
    ...event('web', 'FailedCreatePodSandBox', refusal('hostNetwork', 'default').message),
    type: 'Warning',
  };
  expect(await why({ state: waiting('ContainerCreating') }, warning)).toMatch(/hostNetwork is refused.* if you trust/);
});

it('does not mention the flag for another error of a pod that asks for access', async () => {
  const state = waiting('CreateContainerError', 'no space left on device');
  expect(await why({ state, spec: { hostPID: true } })).not.toContain('--allow-host-access');
});

const onDocker = pod('web', { spec: { nodeName: 'docker-1' } });
const notChecked = /connections or files.*on docker-1 were not checked/;

it('says what it cannot check in a running pod', async () => {
  expect(await diagnose([onDocker, dockerNode])).toMatch(notChecked);
  expect(await diagnose([pod('web'), dockerNode])).not.toContain('Docker');
  const pulling = { ...onDocker, status: { phase: 'Pending' } };
  expect(await diagnose([pulling, dockerNode])).not.toMatch(notChecked);
});

it('explains a refused connection by the pod’s sockets', async () => {
  const exchange: Exchange = {
    method: 'GET',
    url: 'http://localhost:8080/',
    authority: 'localhost:8080',
    time: 0,
    target: { address: 'localhost', port: 8080 },
    peer: { kind: 'Pod', namespace: 'shop', name: 'web', port: 80 },
    failure: { layer: 'connect', message: 'Connection refused' },
    steps: [],
    notes: [],
  };
  const server = pod('web', { spec: { nodeName: 'docker-1' }, listeners: [tcp(8080)] });
  const refused = await explainRequest(fakeCluster([server, dockerNode]), [exchange], undefined, 'shop');
  expect(textOf(causeIn(refused))).toContain('listens on TCP 8080, not on TCP 80');
});
