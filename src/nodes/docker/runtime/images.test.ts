import { expect, test } from 'vitest';
import { parseImageAdvice } from '../../../kubernetes/api/node-messages.ts';
import { DockerApiError, type DockerClient } from '../client/client.ts';
import { DockerImages } from './images.ts';

const annotations = { 'org.opencontainers.image.base.name': 'docker.io/library/nginx', 'dev.drydock.tags': 'latest' };
const index = new TextEncoder().encode(JSON.stringify({ manifests: [{ digest: 'sha256:0', annotations }] }));
const bundledImages = { directory: '', offline: false, overlay: async () => index };

/** The node's error, if the engine has no image and its pull fails with `message`. */
function pullErrorOf(image: string, message: string): Promise<string> {
  const docker = {
    json: () => Promise.reject(new DockerApiError(404, 'No such image')),
    open: () => Promise.reject(new DockerApiError(500, message)),
  } as unknown as DockerClient;
  const images = new DockerImages({ docker, nodeName: 'node-1', settings: { bundledImages } });
  return images.pull(image).catch((error) => error.message);
}

test.each([
  "pull access denied for ngnix, repository does not exist or may require 'docker login'",
  'failed to resolve reference "docker.io/library/ngnix:latest": failed to do request: no such host',
  'Get "https://registry-1.docker.io/v2/": request canceled (Client.Timeout exceeded while awaiting headers)',
])('the error of a misspelt name suggests the right one: %s', async (message) => {
  const error = await pullErrorOf('ngnix', message);
  expect(parseImageAdvice(error)).toEqual({ kind: 'typo', image: 'nginx' });
  expect(error).toContain(message);
  expect(error.match(/failed to resolve reference/g)).toHaveLength(1);
});

test.each([
  ['shop', 'pull access denied'],
  ['acme/nginx', 'pull access denied'],
  ['localhost:5000/ngnix', 'not found'],
  ['ngnix', 'no matching manifest for linux/arm64/v8 in the manifest list entries'],
])('the error of %s is unchanged: %s', async (image, message) => {
  expect((await pullErrorOf(image, message)).replace(/^failed to pull and unpack image "\S+": /, '')).toBe(message);
});
