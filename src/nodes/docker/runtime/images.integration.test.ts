// Which image a name means on a real engine: a local one, a registry's or a bundled one.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import type { ContainerConfig } from '../../../kubernetes/cri/runtime.ts';
import { exampleContainer, exampleSandbox } from '../../../kubernetes/cri/testing/conformance-examples.ts';
import { OciLayout, tarOf } from '../../image-store/testing/oci-layout.ts';
import { noImage, publicDirectory } from '../../machine/testing/image.ts';
import { DockerClient, type RequestOptions } from '../client/client.ts';
import { followProgress } from '../client/progress.ts';
import { createDockerNode } from '../index.ts';
import type { BundledImages, DockerSettings } from '../settings.ts';
import { noEngine, startTestEngine, type TestEngine } from '../testing/engine.ts';
import { noRegistry, push, startRegistry } from '../testing/registry.ts';
import { DockerImages } from './images.ts';
import { removeOwnImages } from './own-images.ts';

const online = { directory: join(publicDirectory, 'images'), offline: false };
const offline = { ...online, offline: true };
const [password, bcrypt] = ['s3cret???>>>', '$2b$04$sSIsnQP/O9WWOLkZQp5vAOk.iqyT9OctsJe8yxo1p0jhcUxZC/1ou'];

/** An images folder whose one image has a program that no kernel can run. */
async function writeBundle(directory: string, repository: string, pending: object[] = []) {
  const layout = new OciLayout();
  const { digest, layers } = layout.image([await tarOf({ 'bin/true': `\x7fELF${repository}` }, 0o755)]);
  const annotations = { 'org.opencontainers.image.base.name': repository, 'dev.drydock.tags': 'latest' };
  const blobPath = (blob: string) => join(directory, 'blobs', ...blob.split(':'));
  mkdirSync(join(directory, 'blobs/sha256'), { recursive: true });
  for (const [blob, bytes] of layout.blobs) writeFileSync(blobPath(blob), bytes);
  const index = {
    manifests: [{ digest, annotations }],
    annotations: { 'dev.drydock.pending': JSON.stringify(pending) },
  };
  writeFileSync(join(directory, 'index.json'), JSON.stringify(index));
  return { layerFile: blobPath(layers[0]?.digest ?? '') };
}

function temporaryFolder(): string {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-images-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

skipIf(noEngine).describe('the images of a Docker node', { timeout: 180_000 }, () => {
  let engine: TestEngine;
  let commands: string[] = [];
  const client = () => new DockerClient(engine.socketPath, (command) => commands.push(command));
  const imagesOn = (bundledImages?: BundledImages, docker = client()) =>
    new DockerImages({ docker, nodeName: 'node-1', settings: { bundledImages } });
  const count = (pattern: RegExp) => commands.filter((command) => pattern.test(command)).length;
  const names = async () => (await imagesOn().list()).flatMap(({ repoTags }) => repoTags);

  /** Resolves with the image's ID. */
  async function build(name: string, instructions: string): Promise<string> {
    const body = await tarOf({ Dockerfile: `FROM busybox\n${instructions}` });
    await followProgress(await engine.docker.open('POST', '/build', { query: { t: name }, body }));
    return (await engine.docker.json<{ Id: string }>('GET', `/images/${name}/json`)).Id;
  }

  async function startNode(bundledImages?: BundledImages) {
    const options = { socketPath: engine.socketPath, nodeName: 'node-1', settings: { bundledImages } };
    const node = createDockerNode(new ScaledClock(), options);
    onTestFinished(() => node.clear());
    const network = { nodeIp: '10.244.1.2', podCidr: '10.244.1.0/24', clusterCidr: '10.244.0.0/16', routes: [] };
    await node.os.configureNetwork({ ...network, nodeName: 'node-1' });
    const { runtime } = node;
    const run = async (config: ContainerConfig) => {
      const id = await runtime.createContainer(await runtime.runPodSandbox(exampleSandbox(1)), config);
      await runtime.startContainer(id);
      const exec = async (...command: string[]) =>
        new TextDecoder().decode((await runtime.execSync(id, command, 60)).stdout);
      return { id, exec };
    };
    return { runtime, run };
  }

  beforeAll(async () => {
    engine = await startTestEngine();
  }, 180_000);
  afterAll(() => engine?.stop(), 60_000);

  test('a local image needs no registry, and its rebuild is picked up', async () => {
    const images = imagesOn();
    for (const version of [1, 2]) {
      const id = await build('shop', `ENV VERSION=${version}`);
      expect(await images.pull('shop')).toBe(id);
    }
  });

  test('reports the user, and keeps it if a pod sets only the group', async () => {
    const { runtime, run } = await startNode();
    await build('named', 'USER 1st:staff');
    expect(await runtime.imageStatus('named')).toMatchObject({ username: '1st' });
    expect(await runtime.imageStatus('named')).not.toHaveProperty('uid');
    await build('numeric', 'USER 1000:1000');
    expect(await runtime.imageStatus('numeric')).toMatchObject({ uid: 1000 });
    const config = exampleContainer('numeric', ['sleep', '1000']);
    const { exec } = await run({ ...config, securityContext: { ...config.securityContext, runAsGroup: 5 } });
    expect(await exec('id')).toMatch(/^uid=1000 gid=5\b/);
  });

  skipIf(noRegistry).test('a pull follows a moved tag, but never replaces a build that was not pushed', async () => {
    onTestFinished(startRegistry(engine, '127.0.0.1:5003'));
    const repo = 'localhost:5003/shop';
    const old = await build(repo, 'ENV VERSION=old');
    await engine.docker.json('POST', `/images/${old}/tag`, { query: { repo: 'kept' } });
    await push(engine, repo, 'latest');
    const moved = await build(repo, 'ENV VERSION=moved');
    const images = imagesOn();
    expect(await images.pull(repo)).toBe(moved);
    expect(await images.status(repo)).toMatchObject({ id: moved, local: true });

    await push(engine, repo, 'latest');
    expect(await images.pull(repo)).toBe(moved);
    expect(await images.status(repo)).not.toHaveProperty('local');
    await engine.docker.json('POST', `/images/${old}/tag`, { query: { repo } });
    expect(await imagesOn().pull(repo)).toBe(moved);
  });

  skipIf(noRegistry).test('pull secrets of any length work', async () => {
    const logins = ['a', 'ab', 'abc'].map((username) => ({ username, password }));
    const htpasswd = logins.map(({ username }) => `${username}:${bcrypt}\n`).join('');
    onTestFinished(startRegistry(engine, '127.0.0.1:5002', htpasswd));
    const repo = 'localhost:5002/private';
    const publish = async (version: string) => {
      const id = await build(repo, `ENV PRIVATE=${version}`);
      await engine.docker.json('POST', `/images/${id}/tag`, { query: { repo: 'kept', tag: version } });
      await push(engine, repo, 'latest', logins[0]);
      return id;
    };
    const [old, moved] = [await publish('1'), await publish('2')];
    const images = imagesOn();
    for (const login of logins) {
      await engine.docker.json('POST', `/images/${old}/tag`, { query: { repo } });
      expect(await images.pull(repo, { credentials: [login] })).toBe(moved);
    }
    await expect(images.pull(repo)).rejects.toThrow(/no basic auth credentials.*IfNotPresent/);
  });

  skipIf(noRegistry).test("the user's login is tried last, and never logged", async () => {
    const [closed, open] = ['localhost:5005', 'localhost:5006'];
    const login = { username: 'me', password, serveraddress: closed };
    onTestFinished(startRegistry(engine, '127.0.0.1:5005', `me:${bcrypt}\n`));
    onTestFinished(startRegistry(engine, '127.0.0.1:5006'));
    for (const registry of [closed, open]) {
      await build(`${registry}/app`, `ENV REGISTRY=${registry}`);
      await push(engine, `${registry}/app`, 'latest', login);
      await imagesOn().remove(`${registry}/app`);
    }
    commands = [];
    const findLogin = vi.fn<NonNullable<DockerSettings['findLogin']>>();
    const images = new DockerImages({ docker: client(), nodeName: 'node-1', settings: { findLogin } });
    const pullPrivate = (options = {}) => images.pull(`${closed}/app`, options);

    await images.pull(`${open}/app`);
    await expect(images.pull('localhost:5001/closed')).rejects.toThrow('connection refused');
    expect(findLogin).not.toHaveBeenCalled();

    findLogin.mockRejectedValue(new Error('the helper is missing'));
    await expect(pullPrivate()).rejects.toThrow(/no basic auth credentials.*docker login.*the helper is missing/);
    findLogin.mockResolvedValue({ ...login, password: 'outdated' });
    await expect(pullPrivate()).rejects.toThrow(/with the credentials of docker login: .*unauthorized/i);
    findLogin.mockResolvedValue(login);
    const id = await pullPrivate({ credentials: [{ username: 'me', password: 'outdated' }] });
    expect(await images.status(`${closed}/app`)).toMatchObject({ id });
    expect(new Set(findLogin.mock.calls.flat())).toEqual(new Set([closed]));

    findLogin.mockClear();
    expect(await pullPrivate({ credentials: [login] })).toBe(id);
    expect(findLogin).not.toHaveBeenCalled();
    expect(commands.join()).not.toMatch(/s3cret|outdated/);
  });

  skipIf(noRegistry).test('the engine pulls images and reports progress', async () => {
    onTestFinished(startRegistry(engine, '127.0.0.1:5000'));
    const images = imagesOn();
    const image = 'localhost:5000/tools/shell:1';
    const query = { fromSrc: '-', repo: image };
    const body = await tarOf({ content: 'x'.repeat(1e6) });
    await followProgress(await engine.docker.open('POST', '/images/create', { query, body }));
    await push(engine, 'localhost:5000/tools/shell', '1');
    await images.remove(image);
    expect(await images.status(image)).toBeUndefined();
    const received: string[] = [];
    const id = await images.pull(image, { progress: (message) => received.push(message) });
    expect(await images.status(image)).toMatchObject({ id, repoTags: [image], native: true });
    for (const message of received) expect(message).toMatch(/^[\d.]+ MB of [\d.]+ MB$/);
    for (const missing of ['localhost:5000/tools/shell:2', 'localhost:5000/nothing:1'])
      await expect(images.pull(missing)).rejects.toMatchObject({
        reason: 'NotFound',
        message: expect.stringContaining(`failed to pull and unpack image "${missing}"`),
      });
    await expect(images.pull('localhost:5001/closed:1')).rejects.toMatchObject({ reason: 'Unavailable' });
  });

  skipIf(noImage).test('a stand-in runs if the registry is unreachable, and never takes the public name', async () => {
    const { runtime, run } = await startNode(online);
    const name = 'nginx:1.26';
    expect(await runtime.imageStatus(name)).toBeUndefined();
    const imageId = await runtime.pullImage(name);
    expect(await runtime.imageStatus(name)).toMatchObject({
      id: imageId,
      insteadOf: expect.stringMatching(/^nginx 1\.26/),
      notPulled: expect.stringContaining('registry-1.docker.io'),
    });
    expect((await names()).filter((each) => each.includes('nginx'))).toEqual([
      expect.stringMatching(/^drydock\/bundled\/nginx:[0-9a-f]{16}$/),
    ]);
    const { id, exec } = await run(exampleContainer(name, []));
    await expect.poll(() => exec('wget', '-qO-', 'localhost'), { timeout: 30_000 }).toContain('Welcome to nginx');
    expect(await runtime.containerStatus(id)).toMatchObject({ image: name, imageRef: imageId, state: 'running' });

    // After a restart, the registry is tried again.
    const restarted = imagesOn(online);
    expect(await restarted.status(name)).toBeUndefined();
    expect((await restarted.forContainer(name)).name).toMatch(/^drydock\/bundled\//);

    await removeOwnImages(engine.docker);
    expect(await runtime.imageStatus(name)).toBeDefined();
    const own = await build(name, 'ENV OWN=1');
    expect(await runtime.pullImage(name)).toBe(own);
    expect(await runtime.imageStatus(name)).not.toHaveProperty('insteadOf');
  });

  skipIf(noImage || noRegistry).test("the registry's image comes before a stand-in, except offline", async () => {
    onTestFinished(startRegistry(engine, '127.0.0.2:5004'));
    const mirror = '127.0.0.2:5004/library/hello-world';
    await build(mirror, 'ENV REAL=1');
    await push(engine, mirror, 'latest');
    await imagesOn().remove(mirror);
    const tagsAfterPull = async (images: DockerImages) => {
      await images.pull(mirror);
      return (await images.status(mirror))?.repoTags;
    };
    expect(await tagsAfterPull(imagesOn(offline))).toEqual([expect.stringContaining('drydock/bundled/hello-world')]);
    expect(await tagsAfterPull(imagesOn(online))).toEqual([`${mirror}:latest`]);
  });

  skipIf(noImage).test('a hosted image is loaded once, whatever the engine has under its name', async () => {
    const name = 'registry.k8s.io/coredns/coredns:v1.12.1';
    const own = await build(name, 'ENV REAL=2');
    commands = [];
    const ids = await Promise.all([1, 2, 3].map(() => imagesOn(online).pull(name)));
    expect(new Set(ids).size).toBe(1);
    expect(ids).not.toContain(own);
    expect(count(/images\/load/)).toBe(1);
    expect(count(/images\/create|distribution/)).toBe(0);
  });

  test('follows an images folder that is missing, incomplete and then built', async () => {
    const directory = join(temporaryFolder(), 'images');
    const images = imagesOn({ directory, offline: false });
    commands = [];
    await expect(images.pull('drydock.dev/sample')).rejects.toThrow(/exists only in Drydock.*ENOENT/);
    expect(await images.pull('busybox')).toMatch(/^sha256:/);

    const annotations = {
      'org.opencontainers.image.base.name': 'registry.k8s.io/later',
      'dev.drydock.tags': 'latest',
      'dev.drydock.reason': 'the image is not built yet',
    };
    const { layerFile } = await writeBundle(directory, 'drydock.dev/sample', [{ annotations }]);
    await expect(images.pull('registry.k8s.io/later')).rejects.toThrow('not built yet');
    rmSync(layerFile);
    await expect(images.pull('drydock.dev/sample')).rejects.toThrow(/incomplete or damaged/);
    await writeBundle(directory, 'registry.k8s.io/later');
    expect(count(/images\/create/)).toBe(0);
    expect(await images.pull('registry.k8s.io/later')).toMatch(/^sha256:/);
  });

  class Arm64Client extends DockerClient {
    override async json<T>(method: string, path: string, call?: RequestOptions): Promise<T> {
      return path === '/version' ? ({ Arch: 'arm64' } as T) : super.json(method, path, call);
    }
  }

  skipIf(noImage).test('an engine that cannot run 386 programs is named as the cause', async () => {
    const directory = temporaryFolder();
    await writeBundle(directory, 'docker.io/library/busybox');
    const docker = new Arm64Client(engine.socketPath);
    await expect(imagesOn({ directory, offline: true }, docker).pull('mirror.gcr.io/library/busybox')).rejects.toThrow(
      /linux\/386, and this arm64 engine has no emulator.*Rancher Desktop.*binfmt --install 386.*On Linux/,
    );
    expect(await imagesOn(offline, docker).pull('hello-world')).toMatch(/^sha256:/);
    expect(await engine.docker.json('GET', '/containers/json', { query: { all: true } })).toEqual([]);
  });

  test("removes Drydock's own images, and no others", async () => {
    const isOwn = (name: string) => name.startsWith('drydock/');
    const before = await names();
    await removeOwnImages(engine.docker);
    expect(before.some(isOwn)).toBe(true);
    expect((await names()).sort()).toEqual(before.filter((name) => !isOwn(name)).sort());
  });
});
