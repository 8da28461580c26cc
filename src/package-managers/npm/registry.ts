// The npm registry that npm sees: the bundled packages and the public registry's.
// Tarball URLs name the public registry, so that lock files work elsewhere. npm sends those requests here too.

import valid from 'semver/functions/valid.js';
import maxSatisfying from 'semver/ranges/max-satisfying.js';
import { messageOf } from '../../base/lib/errors.ts';
import { packageRegistries } from '../../base/lib/http/package-registries.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { getOrInsert, pushTo } from '../../base/lib/maps.ts';
import type { Bytes } from '../../nodes/image-store/file-tree.ts';
import { unavailableNote } from '../mirror/unavailable.ts';
import { type Client, isUnreachable, MirrorError, type Upstream } from '../mirror/upstream.ts';
import type { Bundle } from '../pip-index/package-index.ts';
import { hasInstallScript, type PackageJson } from './invocation.ts';
import { type Hashes, matchesHash, readTarball } from './tarball.ts';

export interface Manifest extends PackageJson {
  name: string;
  version: string;
  dist: Hashes & { unpackedSize?: number | undefined };
  deprecated?: string;
  bundleDependencies?: string[];
  bundledDependencies?: string[];
  acceptDependencies?: object;
  _hasShrinkwrap?: boolean;
}

export interface Packument {
  name: string;
  'dist-tags': Record<string, string | undefined>;
  versions: Record<string, Manifest>;
}

interface Release {
  url: string;
  tags: string[];
  manifest: Manifest;
}

export interface NpmClient extends Client {
  /** Called when the request for a listing gets no response. */
  onOffline?(failure: MirrorError): void;
}

export const npmName = String.raw`(?:@[\w-][\w.-]{0,99}/)?[a-zA-Z\d][\w.-]{0,213}`;

/** What an installation needs. An emulated npm would spend most of its time parsing the rest. */
const installFields = new Set(
  `name version deprecated bin engines os cpu libc hasInstallScript _hasShrinkwrap dependencies optionalDependencies
  peerDependencies peerDependenciesMeta bundleDependencies bundledDependencies acceptDependencies`.split(/\s+/),
);

const withoutScope = (name: string) => name.replace(/.*\//, '');

export const tarballUrl = (name: string, version: string): string =>
  `${packageRegistries.npm}/${name}/-/${withoutScope(name)}-${version}.tgz`;

/** Public mirrors of the registry, which lock files name if their authors use one. */
export const mirrorUrl =
  /https?:\/\/(registry\.(yarnpkg\.com|npmmirror\.com|npm\.taobao\.org|nlark\.com)|r2?\.cnpmjs\.org|mirrors\.(cloud\.)?tencent\.com\/npm|(repo|mirrors)\.huaweicloud\.com\/repository\/npm)\//;

const tarballPath = new RegExp(
  // When npm replaces the host, it appends the query without its "?".
  String.raw`^/(?:(?:repository/)?npm/)?(?<name>${npmName})/(?:-|download)/(?:@[\w.-]+/)?(?<stem>[^/]+?)\.tgz(?:\w+=.*)?$`,
);

/** The release at a path of the registry or of one of those mirrors. */
export function parseTarballPath(path: string): { name: string; version: string } | undefined {
  const { name, stem = '' } = tarballPath.exec(path)?.groups ?? {};
  if (!name) return undefined;
  const prefix = `${withoutScope(name)}-`;
  return { name, version: stem.slice(prefix.length) };
}

function releaseOf(name: string, full: Manifest, tags: string[] = []): Release {
  const { version } = full;
  const url = tarballUrl(name, version);
  const { integrity, shasum, unpackedSize } = full.dist;
  const dist = {
    tarball: url,
    integrity: typeof integrity === 'string' ? integrity : undefined,
    shasum: typeof shasum === 'string' ? shasum : undefined,
    unpackedSize: typeof unpackedSize === 'number' ? unpackedSize : undefined,
  };
  const fields = Object.fromEntries(Object.entries(full).filter(([key]) => installFields.has(key)));
  // Only abbreviated listings have this field, and a mirror may send full ones.
  if (hasInstallScript(full)) fields.hasInstallScript = true;
  return { url, tags, manifest: { ...fields, name, version, dist } };
}

const isRelease = (value: unknown): value is Manifest =>
  isObject(value) && isObject(value.dist) && typeof value.version === 'string' && valid(value.version) !== null;

/** Leaves out the versions that npm could not install. */
export function parsePackument(name: string, text: string): Release[] {
  const listing: unknown = JSON.parse(text);
  if (!isObject(listing) || !isObject(listing.versions)) throw new Error('the listing has no versions');
  const tagsByVersion = new Map<unknown, string[]>();
  for (const [tag, version] of Object.entries(listing['dist-tags'] ?? {})) pushTo(tagsByVersion, version, tag);
  return Object.values(listing.versions)
    .filter(isRelease)
    .map((each) => releaseOf(name, each, tagsByVersion.get(each.version)));
}

export function packumentOf(name: string, releases: Release[]): Packument {
  const versions = Object.fromEntries(releases.map(({ manifest }) => [manifest.version, manifest]));
  const tags = Object.fromEntries(releases.flatMap(({ tags, manifest }) => tags.map((tag) => [tag, manifest.version])));
  const latest = maxSatisfying(Object.keys(versions), '*') ?? undefined;
  return { name, 'dist-tags': { latest, ...tags }, versions };
}

/** The manifests in a bundle, by name. A course's packages each have their own list. */
function indexBundle(files: Map<string, Bytes>): Map<string, Manifest[]> {
  const index = new Map<string, Manifest[]>();
  for (const [file, bytes] of files) {
    if (!file.endsWith('.json')) continue;
    const manifests: Manifest[] = JSON.parse(new TextDecoder().decode(bytes));
    for (const each of manifests) pushTo(index, each.name, each);
  }
  return index;
}

/** The advice is part of the error, and no note, because npm prints it only if it cannot do without the package. */
const withAdvice = (error: unknown, what: string): unknown =>
  isUnreachable(error) ? new MirrorError(504, `${unavailableNote(what)} (${error.message})`) : error;

export class NpmRegistry {
  readonly #upstream: Upstream;
  readonly #bundle: Bundle;
  readonly #bundleIndexes = new WeakMap<object, Map<string, Manifest[]>>();

  constructor(upstream: Upstream, bundle: Bundle) {
    this.#upstream = upstream;
    this.#bundle = bundle;
  }

  async packument(name: string, client: NpmClient): Promise<Packument> {
    const { items, failure } = await this.#listing(name, client);
    const bundled = await this.#bundledReleases(name, client);
    const releases = [...bundled, ...items];
    if (releases.length === 0) throw withAdvice(failure, name) ?? new MirrorError(404, 'Not found');
    return packumentOf(name, releases);
  }

  /**
   * A download is verified against `locked`, or else against the hash that the registry lists. With `locked`, the
   * caller checks the contents, so that it unpacks them only once and within its own limit.
   */
  async tarball(name: string, version: string, client: Client, locked?: Hashes): Promise<Bytes> {
    const url = tarballUrl(name, version);
    const release = `${name}@${version}`;
    const bundled = (await this.#bundle(client)).get(`${release}.tgz`);
    if (bundled && (!locked || (await matchesHash(bundled, locked)))) return bundled;

    const listing = locked ? undefined : await this.#listing(name, client);
    const hashes = locked ?? listing?.items.find((each) => each.url === url)?.manifest.dist;
    if (!hashes) {
      // The shortcut caches tarballs without their listings.
      const cached = listing?.failure && (await this.#upstream.cachedFile(url));
      if (!cached) throw withAdvice(listing?.failure, release) ?? new MirrorError(404, 'Not found');
      await readTarball(cached).catch((error) => {
        throw new MirrorError(502, `${url} was rejected: ${messageOf(error)}`);
      });
      return cached;
    }

    const verify = async (bytes: Bytes) => {
      if (!(await matchesHash(bytes, hashes))) throw new Error('its hash is not the expected one');
      if (!locked) await readTarball(bytes);
    };
    return this.#upstream.file(url, verify, client).catch((error) => Promise.reject(withAdvice(error, release)));
  }

  async #bundledReleases(name: string, client: Client): Promise<Release[]> {
    const files = await this.#bundle(client);
    const index = getOrInsert(this.#bundleIndexes, files, () => indexBundle(files));
    return (index.get(name) ?? []).map((each) => releaseOf(name, each));
  }

  async #listing(name: string, client: NpmClient) {
    const url = `${packageRegistries.npm}/${name.replace('/', '%2f')}`;
    const accept = 'application/vnd.npm.install-v1+json, application/json;q=0.8';
    const listing = await this.#upstream.listing(url, accept, (text) => parsePackument(name, text), client);
    if (isUnreachable(listing.failure)) client.onOffline?.(listing.failure);
    return listing;
  }
}
