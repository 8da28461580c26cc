// Pulling from a real registry: the OCI distribution protocol, as a client that wants images for 386.
//
// Invariants: what is named by a digest has that digest and the size its manifest says; errors are worded as containerd's, with a sentence after them on
// what can be done; credentials go only to the registry they are for and to the token server it names.

import { messageOf } from '../../../env/errors.ts';
import type { Credentials } from '../../runtime.ts';
import { largestImage } from '../layer-bytes.ts';
import {
  bodyOf,
  checked,
  type Descriptor,
  digestOf,
  type ImageDocument,
  type ImageSource,
  inMegabytes,
  type Manifest,
  type OnBytes,
} from '../registry.ts';
import { NoWayOut, type Outside } from './outside.ts';
import { bearerOf, tokenUrl } from './tokens.ts';

/** `missing`: the registry answered, and there is no such image for us; else it did not answer as it should. */
export class PullError extends Error {
  readonly missing: boolean;
  constructor(message: string, missing: boolean) {
    super(message);
    this.name = 'PullError';
    this.missing = missing;
  }
}

interface Platform {
  architecture: string;
  os: string;
  variant?: string;
}

interface Index {
  manifests: (Descriptor & { platform?: Platform })[];
}

const manifestTypes = [
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.docker.distribution.manifest.v2+json',
].join(', ');

const largestDocument = 4 * 2 ** 20;

export interface Found {
  descriptor: Descriptor;
  source: ImageSource;
}

export class RegistryClient {
  private readonly outside: Outside;
  private readonly repository: string;
  private readonly host: string;
  private readonly base: string;
  private readonly credentials: (Credentials | undefined)[];
  private authorization: string | undefined;

  /** `repository`: "ghcr.io/acme/shop". `credentials` are tried in order, then nobody's. */
  constructor(outside: Outside, repository: string, credentials: readonly Credentials[] = []) {
    this.outside = outside;
    this.repository = repository;
    const domain = repository.slice(0, repository.indexOf('/'));
    this.host = domain === 'docker.io' ? 'registry-1.docker.io' : domain;
    const name = this.host.replace(/:\d+$/, '');
    // as for every runtime, a registry on the same machine may speak without TLS
    const scheme = name === 'localhost' || name.startsWith('127.') ? 'http' : 'https';
    this.base = `${scheme}://${this.host}/v2/${repository.slice(domain.length + 1)}`;
    this.credentials = [...credentials, undefined];
  }

  /** Finds the build for 386 behind a tag or digest. Rejects with PullError. */
  async resolve(reference: string): Promise<Found> {
    const first = await this.document(reference);
    let { descriptor } = first;
    let manifest = first.content as Manifest | Index;
    if ('manifests' in manifest) {
      const builds = manifest.manifests.filter(({ platform }) => platform && platform.os !== 'unknown');
      const ours = builds.find(({ platform }) => platform?.os === 'linux' && platform.architecture === '386');
      if (!ours) throw this.noBuild(builds.map(({ platform }) => `${platform?.os}/${platform?.architecture}`));
      const chosen = await this.document(ours.digest);
      descriptor = chosen.descriptor;
      manifest = chosen.content as Manifest;
    }
    const found = manifest as Manifest;
    if (!found.config || !Array.isArray(found.layers))
      throw new PullError(`unsupported manifest media type ${descriptor.mediaType}`, true);
    const total = found.layers.reduce((sum, layer) => sum + layer.size, 0);
    if (total > largestImage)
      throw new PullError(
        `the image has ${inMegabytes(total)}: a page takes at most ${inMegabytes(largestImage)}`,
        true,
      );
    const config = await this.config(found.config);
    const { architecture, os } = config as ImageDocument & Partial<Platform>;
    if (architecture !== '386') throw this.noBuild([`${os}/${architecture}`]);

    const source: ImageSource = {
      manifest: async () => found,
      config: async () => config,
      blob: async (digest, onBytes) => {
        const layer = found.layers.find((each) => each.digest === digest);
        if (!layer) throw new Error(`${digest} is no layer of this image`);
        return this.blob(layer, onBytes);
      },
    };
    return { descriptor, source };
  }

  private noBuild(builds: string[]): PullError {
    const others = [...new Set(builds)].join(', ') || 'none at all';
    return new PullError(
      `no match for platform in manifest: not found (it is built for ${others}; these nodes are linux/386)`,
      true,
    );
  }

  private async document(reference: string): Promise<{ descriptor: Descriptor; content: unknown }> {
    const response = await this.get(`/manifests/${reference}`, manifestTypes);
    const bytes = await read(response, largestDocument);
    const digest = reference.startsWith('sha256:') ? reference : await digestOf(bytes);
    const promised = response.headers.get('docker-content-digest');
    await checked(bytes, promised?.startsWith('sha256:') ? promised : digest);
    await checked(bytes, digest);
    const content = parse(bytes);
    const mediaType = (content as Descriptor).mediaType ?? response.headers.get('content-type') ?? '';
    return { descriptor: { mediaType, digest, size: bytes.length }, content };
  }

  private async config(descriptor: Descriptor): Promise<ImageDocument> {
    if (descriptor.size > largestDocument) throw new PullError(`its configuration has ${descriptor.size} bytes`, true);
    const document = parse(await this.blob(descriptor)) as ImageDocument;
    if (!Array.isArray(document.rootfs?.diff_ids)) throw new PullError('its configuration names no layers', true);
    return document;
  }

  private async blob({ digest, size }: Descriptor, onBytes?: OnBytes): Promise<Uint8Array<ArrayBuffer>> {
    const bytes = await read(await this.get(`/blobs/${digest}`, '*/*'), size, onBytes);
    if (bytes.length !== size)
      throw new PullError(`failed size validation: ${bytes.length} != ${size}: failed precondition`, false);
    return checked(bytes, digest);
  }

  /** One request, with whatever token the registry asks for. */
  private async get(path: string, accept: string): Promise<Response> {
    const url = `${this.base}${path}`;
    const ask = () =>
      this.outside(url, { accept, ...(this.authorization ? { authorization: this.authorization } : {}) });
    try {
      let response = await ask();
      while (response.status === 401 && this.credentials.length > 0) {
        const challenge = response.headers.get('x-authenticate') ?? response.headers.get('www-authenticate') ?? '';
        await response.body?.cancel();
        this.authorization = await this.authorize(challenge, this.credentials.shift());
        response = await ask();
      }
      if (response.ok) return response;
      await response.body?.cancel();
      if (response.status === 404) throw new PullError('not found', true);
      if (response.status === 401 || response.status === 403)
        throw new PullError(
          'pull access denied, repository does not exist or may require authorization (imagePullSecrets name a Secret with it)',
          true,
        );
      const limited = response.status === 429 ? ' (the registry limits how often it is asked: try later)' : '';
      throw new PullError(`unexpected status from GET request to ${url}: ${response.status}${limited}`, false);
    } catch (error) {
      if (error instanceof PullError || error instanceof NoWayOut) throw error;
      throw new PullError(`failed to do request: Head "${url}": ${messageOf(error)}`, false);
    }
  }

  /** The value of Authorization that a challenge asks for. */
  private async authorize(challenge: string, who: Credentials | undefined): Promise<string | undefined> {
    const basic =
      who && `Basic ${btoa(String.fromCharCode(...new TextEncoder().encode(`${who.username}:${who.password}`)))}`;
    if (/^basic/i.test(challenge)) return basic;
    const url = tokenUrl(challenge, this.repository.slice(this.repository.indexOf('/') + 1));
    if (!url) return undefined;
    const response = await this.outside(url, basic ? { authorization: basic } : {});
    if (!response.ok) {
      await response.body?.cancel();
      return undefined;
    }
    return bearerOf(parse(await read(response, largestDocument)));
  }
}

const parse = (bytes: Uint8Array): unknown => {
  try {
    return JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    throw new PullError('what the registry answered is no JSON', false);
  }
};

/** A body of at most so many bytes. */
function read(response: Response, limit: number, onBytes?: OnBytes): Promise<Uint8Array<ArrayBuffer>> {
  return bodyOf(response, (sum) => {
    if (sum > limit)
      throw new PullError(`failed size validation: more than ${limit} bytes came: failed precondition`, false);
    onBytes?.(sum);
  });
}
