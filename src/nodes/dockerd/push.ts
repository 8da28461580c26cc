// `docker push` and `docker login`, for registries on the node's localhost.
// Invariant: the manifest is uploaded last, so a push that fails or is interrupted moves no tag.

import { gzip, isGzip, isZstd } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { statusText } from '../../base/lib/http/status-text.ts';
import { localhostPortOf } from '../../kubernetes/api/localhost-service.ts';
import type { Credentials } from '../../kubernetes/cri/runtime.ts';
import { type Descriptor, digestOf } from '../image-store/bundled-registry.ts';
import type { Bytes } from '../image-store/file-tree.ts';
import { manifestOf, mediaTypes } from '../image-store/image-archive.ts';
import type { ImageStore } from '../image-store/image-store.ts';
import { PullError } from '../image-store/pull-error.ts';
import { RegistryClient, type RegistryFetch } from '../image-store/registry-client.ts';
import { credentialsFor, hostOf, type Logins, repositoryOf, shortId } from './api.ts';
import type { DockerdImages } from './images.ts';
import type { TaskIo } from './task.ts';

type Registries = Pick<ImageStore, 'locator'>;

/** Resolves once the registry has responded, with or without a demand for credentials. */
async function connect(registries: Registries, host: string): Promise<RegistryFetch> {
  const url = `http://${host}/v2/`;
  try {
    const fetch = await registries.locator.localRegistry(host);
    if (!fetch) throw new Error(`dial tcp 127.0.0.1:${localhostPortOf(host)}: connect: connection refused`);
    await (await fetch(url)).body?.cancel();
    return fetch;
  } catch (error) {
    throw new Error(`Get "${url}": ${messageOf(error)}`);
  }
}

export async function login(registries: Registries, host: string, credentials: Credentials): Promise<void> {
  const url = `http://${host}/v2/`;
  const client = new RegistryClient(await connect(registries, host), `${host}/`, [credentials]);
  await client.request(url).then(discard, (error) => {
    if (!(error instanceof PullError) || !error.status) throw error;
    throw new Error(`login attempt to ${url} failed with status: ${error.status} ${statusText(error.status)}`);
  });
}

const discard = (response: Response) => response.body?.cancel();

const unexpectedStatusPrefix = /^unexpected status from \w+ request to \S+: /;
const failedRequestPrefix = /^.*?failed to do request: /;

/** Translates an error of the registry client, which uses containerd's wording, into Docker's wording. */
function dockerMessage(error: unknown): string {
  const message = messageOf(error);
  if (message.includes('no basic auth credentials')) return 'no basic auth credentials';
  if (/401 Unauthorized|access denied/.test(message)) return 'unauthorized: authentication required';
  return message.replace(unexpectedStatusPrefix, 'received unexpected HTTP status: ').replace(failedRequestPrefix, '');
}

/** Rewords the error of a pull from a registry on localhost. Other errors end with advice, and are kept. */
export function pullFailure(name: string, error: unknown): unknown {
  if (!localhostPortOf(name) || !(error instanceof PullError)) return error;
  if (error.reason === 'not-bundled' || error.reason === 'no-platform') return error;
  const reason =
    error.reason === 'no-manifest'
      ? `manifest for ${name} not found: manifest unknown: manifest unknown`
      : dockerMessage(error);
  return new Error(`Error response from daemon: ${reason}`);
}

/**
 * Compresses a layer unless it is compressed already. Built layers are stored uncompressed, and the media type of a
 * loaded layer may be wrong, so the format is detected from the bytes.
 */
async function compressed(bytes: Bytes): Promise<{ bytes: Bytes; mediaType: string }> {
  if (isZstd(bytes)) return { bytes, mediaType: `${mediaTypes.layer}+zstd` };
  const mediaType = `${mediaTypes.layer}+gzip`;
  if (isGzip(bytes)) return { bytes, mediaType };
  const gzipped = await gzip(bytes);
  return { bytes: gzipped, mediaType };
}

/** `source` is a repository of the same registry that may have the blob. Resolves with the outcome to print. */
async function upload(client: RegistryClient, digest: string, body: Bytes, signal: AbortSignal, source?: string) {
  const isPresent = await client.request(`blobs/${digest}`, {}, { method: 'HEAD', signal }).catch((error) => {
    if (!(error instanceof PullError && error.status === 404)) throw error;
  });
  if (isPresent) return 'Layer already exists';

  const query = source ? `?mount=${digest}&from=${source}` : '';
  const started = await client.request(`blobs/uploads/${query}`, {}, { method: 'POST', signal });
  await discard(started);
  if (started.status === 201) return `Mounted from ${source}`;

  const session = started.headers.get('location') ?? '';
  const separator = session.includes('?') ? '&' : '?';
  const url = `${session}${separator}digest=${digest}`;
  const headers = { 'content-type': 'application/octet-stream' };
  await discard(await client.request(url, headers, { method: 'PUT', body, signal }));
  return 'Pushed';
}

/** The registry's other repositories that are known to have layers, which a push can mount instead of uploading. */
async function siblingRepositories(images: DockerdImages, host: string, repository: string) {
  const siblings: { path: string; diffIds: string[] }[] = [];
  for (const { repoDigests, document } of await images.list()) {
    for (const other of repoDigests.map(repositoryOf)) {
      if (other === repository || localhostPortOf(other) !== localhostPortOf(host)) continue;
      const path = other.slice(hostOf(other).length + 1);
      siblings.push({ path, diffIds: document.rootfs.diff_ids });
    }
  }
  return siblings;
}

/** Pushes the image with this ID under a full name. */
export async function push(
  { images, registries }: { images: DockerdImages; registries: Registries },
  { id, name, logins }: { id: string; name: string; logins: Logins },
  { stdout, signal }: TaskIo,
): Promise<void> {
  const host = hostOf(name);
  const repository = repositoryOf(name);
  const tag = name.slice(repository.length + 1);
  const image = await images.get(id);
  const blobs = images.blobs.source();
  const client = new RegistryClient(await connect(registries, host), repository, credentialsFor(logins, name));
  const siblings = await siblingRepositories(images, host, repository);

  const topFirst = image.layers
    .map(({ digest }, i) => ({ stored: digest, diffId: image.document.rootfs.diff_ids[i] ?? digest }))
    .reverse();
  await stdout(topFirst.map(({ diffId }) => `${shortId(diffId)}: Preparing\n`).join(''));
  try {
    const layers: Descriptor[] = [];
    for (const { stored, diffId } of topFirst) {
      const { bytes, mediaType } = await compressed(await blobs.blob(stored));
      const digest = await digestOf(bytes);
      const source = siblings.find(({ diffIds }) => diffIds.includes(diffId))?.path;
      const outcome = await upload(client, digest, bytes, signal, source);
      await stdout(`${shortId(diffId)}: ${outcome}\n`);
      layers.unshift({ mediaType, digest, size: bytes.length });
    }

    const config = await blobs.blob(id);
    await upload(client, id, config, signal);

    const body = manifestOf({ mediaType: mediaTypes.config, digest: id, size: config.length }, layers);
    const headers = { 'content-type': mediaTypes.manifest };
    await discard(await client.request(`manifests/${tag}`, headers, { method: 'PUT', body, signal }));
    const digest = await digestOf(body);
    await images.addRepoDigest(id, `${repository}@${digest}`);
    await stdout(`${tag}: digest: ${digest} size: ${body.length}\n`);
  } catch (error) {
    throw new Error(dockerMessage(error));
  }
}
