// The Python index that pip sees: the bundled wheels, and the registry's files for this platform.

import { compare, satisfies, valid } from '@renovatebot/pep440';
import { packageRegistries } from '../../base/lib/http/package-registries.ts';
import { buildWithDocker } from '../../kubernetes/api/docker-nodes.ts';
import { digestOf } from '../../nodes/image-store/bundled-registry.ts';
import type { Bytes } from '../../nodes/image-store/file-tree.ts';
import { unavailableNote } from '../mirror/unavailable.ts';
import { type Client, MirrorError, type Upstream } from '../mirror/upstream.ts';
import {
  fitsPlatform,
  isUsableWheel,
  isWheel,
  normalizeName,
  type PythonFile,
  parseProjectPage,
  pythonTarget,
  versionOf,
} from './files.ts';
import { alwaysCompiled, hasCompilingBackend } from './sources.ts';

/** The files of a bundled set of packages, by name. */
export type Bundle = (client: Client) => Promise<Map<string, Bytes>>;

export const simpleJson = 'application/vnd.pypi.simple.v1+json';

/** The projects in the second bundle, which a node downloads only for them. */
export const extraProjects = [
  'bcrypt',
  'cffi',
  'cryptography',
  'flask-sqlalchemy',
  'gevent',
  'greenlet',
  'pycparser',
  'sqlalchemy',
  'zope-event',
  'zope-interface',
];

/** A registry's file, a bundled one with its content, or one that is built on request. */
type IndexFile = PythonFile & { bytes?: Bytes; build?(): Promise<Bytes> };

type FindNative = (project: string, client: Client) => Promise<IndexFile | undefined>;

/** `other` comes from a pin or a file name, and so may be no version at all. */
const isNewer = (release: string, other: string) => valid(other) !== null && compare(release, other) > 0;

/** Old files have versions such as pytz's 2004d, on which `satisfies` throws. */
const matchesPin = (version: string, pin: string) => valid(version) !== null && satisfies(version, `==${pin}`);

const sha256 = async (bytes: Bytes) => (await digestOf(bytes)).slice('sha256:'.length);

/** The versions of the final releases among these files, in ascending order. */
const releases = (files: PythonFile[]) =>
  files
    .filter((file) => !file.yanked)
    .map(versionOf)
    .filter((version) => /^\d+(\.\d+)*$/.test(version))
    .sort(compare);

/** Why none of these wheels can be used. */
const mismatch = (wheels: PythonFile[]) =>
  wheels.some(fitsPlatform)
    ? `has wheels only for other versions of Python, and this image runs ${pythonTarget} whichever tag you named`
    : 'has wheels only for other architectures than linux/386';

const withoutWheel = (name: string) =>
  `remove ${name} if the application can do without it, or else ${buildWithDocker}`;

/** The edit that avoids `version`: a bundled version, or else the nearest one that has a wheel. */
function remedy(name: string, version: string, files: IndexFile[], alternative = ''): string {
  const usable = releases(files.filter(isUsableWheel));
  const newestBundled = releases(files.filter(({ bytes }) => bytes)).at(-1);
  const nextUsable = usable.find((each) => isNewer(each, version));
  const other = newestBundled ?? nextUsable ?? usable.at(-1);
  return other ? `change ${name}==${version} to ${name}==${other}${alternative}` : withoutWheel(name);
}

/** A note for the user, if the release after this one has no wheel for this platform. */
function explainWheel(name: string, file: PythonFile, files: PythonFile[]): string | undefined {
  const version = versionOf(file);
  const all = releases(files);
  if (!all.includes(version)) return undefined;
  const next = all[all.lastIndexOf(version) + 1];
  if (!next || releases(files.filter(isUsableWheel)).includes(next)) return undefined;
  return `using ${name} ${version}; the next version, ${next}, has no wheel for ${pythonTarget}`;
}

const pageOf = (name: string, files: IndexFile[], fragment = (_: PythonFile) => '') => ({
  meta: { 'api-version': '1.0' },
  name,
  files: files.map(({ bytes: _, ...file }) => ({ ...file, url: file.filename + fragment(file) })),
});

export class PythonIndex {
  readonly #upstream: Upstream;
  readonly #bundle: Bundle;
  readonly #extras: Bundle;
  readonly #native: FindNative | undefined;

  constructor(upstream: Upstream, bundle: Bundle, extras: Bundle, native?: FindNative) {
    this.#native = native;
    this.#upstream = upstream;
    this.#bundle = bundle;
    this.#extras = extras;
  }

  /** Wheels for other platforms are left out, because an emulated pip takes minutes to reject thousands of them. */
  async page(project: string, client: Client): Promise<object> {
    const name = normalizeName(project);
    const { files: all, failure } = await this.#files(name, client);
    if (all.length === 0 && failure) client.note(`${unavailableNote(name)} (${failure.message})`);
    const files = all.filter((file) => !isWheel(file) || isUsableWheel(file));
    if (all.length > 0 && files.length === 0) client.note(`${name} ${mismatch(all)}: ${withoutWheel(name)}`);
    return pageOf(name, files);
  }

  /** Only the bundled wheels, which the image's pip tries first (images/containers/pip). Each names the newer releases. */
  async bundledPage(project: string, client: Client): Promise<object> {
    const name = normalizeName(project);
    const { files: all } = await this.#files(name, client);
    const usable = [...new Set(releases(all.filter(isUsableWheel)))];
    const bundled = all.filter(({ bytes }) => bytes);
    return pageOf(name, bundled, (file) => {
      const newer = usable.filter((version) => isNewer(version, versionOf(file)));
      return `#newer=${newer.join(',')}`;
    });
  }

  /** For each pin (`name==1.0`) that cannot be installed, the cause and the edit that helps. */
  async checkPins(pins: string[], client: Client): Promise<Record<string, string | undefined>> {
    const results = pins.map(async (pin) => [pin, await this.#checkPin(pin, client)]);
    return Object.fromEntries(await Promise.all(results));
  }

  async #checkPin(pin: string, client: Client): Promise<string | undefined> {
    const [project = '', version = ''] = pin.split('==');
    const name = normalizeName(project);
    const { files, failure } = await this.#files(name, client);
    if (files.length === 0 && failure) return unavailableNote(pin);
    if (files.length === 0) {
      return `no version of ${project} is available here: check the name, or remove it if the application can do without it`;
    }

    const pinned = files.filter((file) => matchesPin(versionOf(file), version));
    const mayInstall = (file: PythonFile) => (isWheel(file) ? isUsableWheel(file) : !alwaysCompiled.has(name));
    if (pinned.some(mayInstall)) return undefined;
    if (pinned.length === 0 && failure) {
      const hasOtherVersion = releases(files.filter(isUsableWheel)).length > 0;
      return hasOtherVersion ? `${unavailableNote(pin)}. Or ${remedy(project, version, files)}` : unavailableNote(pin);
    }
    // No release has a usable wheel to suggest instead, and pip itself lists the source distributions.
    if (files.some(mayInstall) && releases(files.filter(isUsableWheel)).length === 0) return undefined;
    const problem = pinned.every(isWheel) ? 'is not available here' : 'needs a compiler, which this image lacks';
    return `${project} ${version} ${problem}: ${remedy(project, version, files)}`;
  }

  async file(project: string, filename: string, client: Client): Promise<Bytes> {
    const name = normalizeName(project);
    const { files } = await this.#files(name, client);
    const file = files.find((each) => each.filename === filename);
    if (!file) throw new MirrorError(404, `${filename} is not available`);
    if (!isWheel(file)) return this.#source(name, file, files, client);
    const explanation = explainWheel(name, file, files);
    if (explanation) client.note(explanation);
    return this.#download(file, client);
  }

  /** Refuses a source that cannot be built, because pip would find that out only minutes later. */
  async #source(name: string, file: IndexFile, files: IndexFile[], client: Client): Promise<Bytes> {
    const version = versionOf(file);
    const wheels = files.filter((each) => isWheel(each) && versionOf(each) === version);
    if (wheels.some(isUsableWheel)) return this.#download(file, client);

    const cause = wheels.length > 0 ? mismatch(wheels) : 'has no wheel';
    const problem = `${name} ${version} ${cause}`;
    const advice = remedy(name, version, files, ', or update the package that requires it');
    const refusal = new MirrorError(403, `${problem}. Its source needs a compiler, which this image lacks: ${advice}`);
    if (alwaysCompiled.has(name)) throw refusal;
    const bytes = await this.#download(file, client);
    if (wheels.length === 0) return bytes;
    if (await hasCompilingBackend(bytes)) throw refusal;
    client.note(`${problem}. If its source turns out to need a compiler: ${advice}`);
    return bytes;
  }

  async #download({ bytes: bundled, build, url, hashes }: IndexFile, client: Client): Promise<Bytes> {
    if (bundled) return bundled;
    if (build) return build();

    const listed = hashes.sha256?.toLowerCase();
    const verify = async (bytes: Bytes) => {
      if (listed !== (await sha256(bytes))) throw new Error('its hash is not the one in the index');
    };
    return this.#upstream.file(url, listed ? verify : undefined, client);
  }

  /** After a `failure`, the registry may have further files. */
  async #files(name: string, client: Client): Promise<{ files: IndexFile[]; failure: MirrorError | undefined }> {
    const url = `${packageRegistries.pypi}/${name}/`;
    const accept = `${simpleJson}, text/html;q=0.1`;
    const { items, failure } = await this.#upstream.listing(url, accept, parseProjectPage, client);
    const extras = extraProjects.includes(name) ? await this.#extras(client) : [];
    const bundle = new Map([...(await this.#bundle(client)), ...extras]);
    const files: IndexFile[] = items.filter(({ filename }) => !bundle.has(filename));
    for (const [filename, bytes] of bundle) {
      const project = normalizeName(filename.replace(/-.*/, ''));
      if (project === name) files.push({ filename, url: '', hashes: { sha256: await sha256(bytes) }, bytes });
    }

    const native = await this.#native?.(name, client);
    if (native && !bundle.has(native.filename)) files.push(native);
    return { files, failure };
  }
}
