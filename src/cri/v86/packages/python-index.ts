// The Python index that pip sees: the bundled wheels, and the registry's files for this platform.

import { packageRegistries } from '../../../lib/http/package-registries.ts';
import type { Bytes } from '../build/file-tree.ts';
import { digestOf } from '../images/bundled-registry.ts';
import {
  fitsPlatform,
  isUsableWheel,
  isWheel,
  normalizeName,
  type PythonFile,
  parseProjectPage,
  pythonTarget,
  versionOf,
} from './python-files.ts';
import { type Client, MirrorError, type Upstream } from './upstream.ts';

/** The files of a bundled set of packages, by name. */
export type Bundle = (client: Client) => Promise<Map<string, Bytes>>;

export const simpleJson = 'application/vnd.pypi.simple.v1+json';

const sha256 = async (bytes: Bytes) => (await digestOf(bytes)).slice('sha256:'.length);

/** The versions of the final releases among these files, in ascending order. */
const releases = (files: PythonFile[]) =>
  files
    .flatMap((file) => (!file.yanked && /^[\d.]+$/.test(versionOf(file)) ? versionOf(file) : []))
    .sort(new Intl.Collator('en', { numeric: true }).compare);

/** Why none of these wheels can be used. */
const mismatch = (wheels: PythonFile[]) =>
  wheels.some(fitsPlatform)
    ? `has wheels only for other versions of Python, and this image runs ${pythonTarget} whichever tag you named`
    : 'has wheels only for other architectures than linux/386';

/** What the platform has to do with pip's choice of `file`, if anything. */
function explainChoice(name: string, file: PythonFile, files: PythonFile[]): string | undefined {
  const version = versionOf(file);
  const [usable, all] = [releases(files.filter(isUsableWheel)), releases(files)];
  const next = all.includes(version) && all[all.lastIndexOf(version) + 1];
  if (isWheel(file))
    return next && !usable.includes(next)
      ? `using ${name} ${version}; the next version, ${next}, has no wheel for ${pythonTarget}`
      : undefined;
  const wheels = files.filter((each) => isWheel(each) && versionOf(each) === version);
  if (wheels.length === 0 || wheels.some(isUsableWheel)) return undefined;
  const remedy = usable.length > 0 ? `allow version ${usable.at(-1)}, or build` : 'build';
  return `${name} ${version} ${mismatch(wheels)}. Its source cannot be built here if it needs a compiler: ${remedy} the image on a Docker host`;
}

export class PythonIndex {
  readonly #upstream: Upstream;
  readonly #bundle: Bundle;

  constructor(upstream: Upstream, bundle: Bundle) {
    this.#upstream = upstream;
    this.#bundle = bundle;
  }

  /** Wheels for other platforms are left out, because an emulated pip takes minutes to reject thousands of them. */
  async page(project: string, client: Client): Promise<object> {
    const name = normalizeName(project);
    const all = await this.#files(name, client);
    const files = all.filter((file) => !isWheel(file) || isUsableWheel(file));
    if (all.length > 0 && files.length === 0) client.note(`${name} ${mismatch(all)}. Build the image on a Docker host`);
    return { meta: { 'api-version': '1.0' }, name, files: files.map((file) => ({ ...file, url: file.filename })) };
  }

  async file(project: string, filename: string, client: Client): Promise<Bytes> {
    const name = normalizeName(project);
    const files = await this.#files(name, client);
    const file = files.find((each) => each.filename === filename);
    if (!file) throw new MirrorError(404, `${filename} is not available`);
    const explanation = explainChoice(name, file, files);
    if (explanation) client.note(explanation);
    const listed = file.hashes.sha256?.toLowerCase();
    const verify = async (bytes: Bytes) => {
      if (listed !== (await sha256(bytes))) throw new Error('its hash is not the one in the index');
    };
    return (
      (await this.#bundle(client)).get(filename) ?? this.#upstream.file(file.url, listed ? verify : undefined, client)
    );
  }

  async #files(name: string, client: Client): Promise<PythonFile[]> {
    const url = `${packageRegistries.pypi}/${name}/`;
    const { items } = await this.#upstream.listing(url, `${simpleJson}, text/html;q=0.1`, parseProjectPage, client);
    const bundle = await this.#bundle(client);
    const files = items.filter(({ filename }) => !bundle.has(filename));
    for (const [filename, bytes] of bundle)
      if (normalizeName(filename.replace(/-.*/, '')) === name)
        files.push({ filename, url: '', hashes: { sha256: await sha256(bytes) } });
    return files;
  }
}
