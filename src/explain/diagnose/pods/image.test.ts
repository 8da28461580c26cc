import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { blockedByReader } from '../../../base/lib/http/restricted-egress.ts';
import type { Node, Pod } from '../../../kubernetes/api/generated/types.ts';
import { browserOffline, formatImageAdvice } from '../../../kubernetes/api/node-messages.ts';
import type { KubeObject } from '../../cluster-reader.ts';
import { createClusterReader } from '../../create-reader.ts';
import { diagnosisOf, fakeCluster, pod as fakePod } from '../../testing/fake-cluster.ts';
import { explain } from '../diagnose.ts';

const node = {
  kind: 'Node',
  metadata: { name: 'node-1' },
  status: {
    conditions: [{ type: 'Ready', status: 'True' }],
    images: [{ names: ['docker.io/library/nginx:1.26'] }, { names: ['docker.io/library/busybox:1.37'] }],
  },
} as Node;

const pod = (image: string, message: string) =>
  ({
    kind: 'Pod',
    metadata: { name: 'web', namespace: 'default' },
    spec: { nodeName: 'node-1', containers: [{ name: 'main', image }], volumes: [{ image: { reference: 'data:1' } }] },
    status: {
      phase: 'Pending',
      containerStatuses: [{ name: 'main', state: { waiting: { reason: 'ImagePullBackOff', message } } }],
    },
  }) as unknown as Pod;

async function why(image: string, message: string): Promise<string | undefined> {
  const objects: Record<string, unknown[]> = { Pod: [pod(image, message)], Node: [node] };
  const reader = createClusterReader({
    now: 0,
    fetch: async () => Response.error(),
    known: (kind) => (objects[kind] ?? []) as KubeObject[],
  });
  return (await explain(reader, { kind: 'Pod', namespace: 'default', name: 'web' }))?.sentence;
}

it('says that the reader denied the registry', async () => {
  const message = `failed to do request: Get "https://author.test/v2/": author.test ${blockedByReader}`;
  expect(await why('author.test/nginx', message)).toContain('you denied this sandbox access to its registry');
});

it('blames being offline, but not for a tag that does not exist', async () => {
  expect(await why('httpd', `failed to copy: ${browserOffline}`)).toBe(
    `Its image \`httpd\` cannot be pulled: it is not saved for offline use, and ${browserOffline}.`,
  );
  const advice = formatImageAdvice({ kind: 'specific', text: 'nginx has no tag "9"' }, browserOffline);
  expect(await why('nginx:9', `failed to resolve reference "nginx:9": not found ${advice}`)).toBe(
    'Its image `nginx:9` cannot be pulled: nginx has no tag "9".',
  );
});

it.each(['shop:v1', 'shop'])('suggests the tag that was built for %s', async (image) => {
  const state = { waiting: { reason: 'ImagePullBackOff', message: 'pull access denied' } };
  const images = [1, 2].map((n) => ({ name: `docker.io/library/shop:${n}`, id: `${n}`, created: n }));
  const reader = fakeCluster([fakePod('web', { container: { image }, state, images })]);
  const found = await explain(reader, { kind: 'Pod', namespace: 'shop', name: 'web' });
  expect(found?.sentence).toMatch(/Did you mean `shop:2`, which was built or loaded here\?$/);
  expect(found?.fix?.command).toContain('main=shop:2');
});

it.each([
  ['acme/shop', 'acme/shop: not found', true],
  ['acme/shop', 'no match for platform in manifest', true],
  ['acme/shop', '429 Too Many Requests', false],
  ['shop:v1', 'shop:v1: not found', false],
])('mentions imageMap and course images only if %s cannot be had: %s', async (image, message, isMentioned) => {
  const state = { waiting: { reason: 'ImagePullBackOff', message } };
  const images = [{ name: 'docker.io/library/shop:1', id: '1', created: 1 }];
  const reader = fakeCluster([fakePod('web', { container: { image }, state, images })]);
  const found = await explain(reader, { kind: 'Pod', namespace: 'shop', name: 'web' });
  expect(/`imageMap`.*course image/.test(found?.fix?.text ?? '')).toBe(isMentioned);
});

it('distinguishes pull failures: a typo, a missing tag, credentials and an unreachable registry', async () => {
  expect(await why('ngnix:1.26', 'docker.io/library/ngnix:1.26: not found')).toBe(
    'Its image `ngnix:1.26` cannot be pulled: there is no image of this name and tag. Did you mean `nginx:1.26`?',
  );
  expect(await why('nginx:9', 'manifest unknown')).toBe(
    'Its image `nginx:9` cannot be pulled: there is no image of this name and tag.',
  );
  expect(await why('ghcr.io/a/b', 'no match for platform in manifest: not found')).toMatch(/linux\/386\.$/);
  expect(await why('example.com/app', 'pull access denied')).toMatch(/requires credentials, or has no such image\.$/);
  expect(await why('registry.example:5000/app', 'dial tcp: no such host')).toMatch(/its registry is unreachable\.$/);
});

it('distinguishes an oversized image from a corrupt one', async () => {
  expect(await why('a/b', 'it is too large when unpacked: the image size limit is 1074 MB')).toMatch(
    /the page's image size limit\.$/,
  );
  expect(await why('a/b', 'failed commit on ref: unexpected digest sha256:1')).toMatch(
    /pulled: `unexpected digest sha256:1`\.$/,
  );
});

it("the image of a volume is not taken for the container's", async () => {
  expect(await why('nginx', 'Back-off pulling image "data:1": ErrImagePull: not found')).toBe(
    'Its image `data:1` cannot be pulled: there is no image of this name and tag.',
  );
});

it.each([
  ['mongo', 'MongoDB has no build for 386; redis is here; this', 'MongoDB has no build for 386; redis is here.'],
  ['nginx:9', 'nginx has no tag "9"; this', 'nginx has no tag "9".'],
  [
    'rediss:7',
    'did you mean redis? This',
    'it is not a bundled image, and this page cannot reach its registry. Did you mean `redis:7`?',
  ],
  [
    'acme/shop',
    'available images: nginx and more; this',
    'it is not a bundled image, and this page cannot reach its registry.',
  ],
])("a Linux node's information about %s is the cause", async (image, advice, cause) => {
  const message = `failed to resolve reference "${image}": ${image}: not found (${advice} page cannot reach its registry: it is offline (by a flag))`;
  expect(await why(image, message)).toBe(`Its image \`${image}\` cannot be pulled: ${cause}`);
});

it('the advice for a tag that does not exist starts with correcting it', async () => {
  const message = 'failed to resolve reference "nginx:9": nginx:9: not found (nginx has no tag "9")';
  const state = { waiting: { reason: 'ImagePullBackOff', message } };
  const found = await diagnosisOf([fakePod('web', { container: { image: 'nginx:9' }, state })]);
  expect(found?.fix?.text).toMatch(/^Correct the tag\. /);
  expect(found?.fix?.text).not.toMatch(/teacher|npm start/);
});

it('suggests no bundled image when a registry requires credentials', async () => {
  const message = 'failed to resolve reference "acme/nginx": pull access denied (this cluster has it as nginx)';
  expect(await why('acme/nginx', message)).toMatch(/requires credentials, or has no such image\.$/);
});

it('recognizes the reasons that the image builder gives for an image that is not built', async () => {
  const builder = readFileSync('scripts/build-node-image/container-images.mjs', 'utf8');
  const [, failed = '', pending = ''] = /const reason = failure\s+\? `(.*)`\s+: '(.*)'/.exec(builder) ?? [];
  expect(await why('redis:7', failed)).toBe('The build of the image `redis:7` failed.');
  expect(await why('redis:7', pending)).toMatch(/^The image `redis:7` is not built yet\./);
});

const pulling = (message: string) => {
  const state = { waiting: { reason: 'ErrImagePull', message } };
  return diagnosisOf([fakePod('web', { state, spec: { imagePullSecrets: [{ name: 'hub' }] } })]);
};

it('blames a missing imagePullSecret only if the registry asks for credentials', async () => {
  expect((await pulling('pull access denied'))?.sentence).toContain('imagePullSecret `hub` does not exist');
  const limited = await pulling('429 Too Many Requests');
  expect(limited?.sentence).toBe('Its image `app` cannot be pulled: `429 Too Many Requests`.');
  expect(limited?.findings[1]).toMatchObject({ relevance: 'incidental', text: expect.stringContaining('`hub`') });
});

it('suggests no similar name when the registry is unreachable', async () => {
  expect(await why('ngnix:1.26', 'dial tcp: i/o timeout')).toMatch(/its registry is unreachable\.$/);
});

it("shows the kubelet's message for an unrecognized error", async () => {
  const found = await pulling('the disk is on fire');
  expect(found?.sentence).toBe('Its image `app` cannot be pulled. The cause is not known.');
  expect(found?.observations).toContainEqual(expect.objectContaining({ value: 'the disk is on fire' }));
});

it.each(['certificate-api', 'authentication', 'timeout'])('does not take the name %s for an error', async (name) => {
  const message = `failed to resolve reference "docker.io/acme/${name}:1": docker.io/acme/${name}:1: not found`;
  expect(await why(`acme/${name}:1`, message)).toContain('there is no image of this name and tag');
});

it('keeps a name that is no evident typo out of the headline', async () => {
  const state = { waiting: { reason: 'ErrImagePull', message: 'mynginx:1: not found' } };
  const found = await diagnosisOf([fakePod('web', { container: { image: 'mynginx:1' }, state }), node as KubeObject]);
  expect(found?.sentence).not.toContain('Did you mean');
  expect(found?.fix?.text).toContain('docker build');
});

it('a tag that was printed as a float is named', async () => {
  const state = { waiting: { reason: 'InvalidImageName' } };
  const why = await diagnosisOf([fakePod('app', { container: { image: 'app:2.0240101e+07' }, state })]);
  expect(why?.sentence).toContain('printed as a float');
});
