// Container images as an OCI image layout: images/containers/*/recipe.json say which layers there are and which images consist of them. Images share
// layers, so that a further name or tag costs two small documents.
//
// What the page's registry (src/nodes/image-store/catalogue.ts) needs to know of an image stands in the annotations of its manifest.

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { blobParts } from '../../src/nodes/image-store/blob-parts.ts';
import { images, isCached, sha256, writeAtomically } from './context.mjs';
import { buildLayer, planLayer, upstreamVersion } from './layers.mjs';
import { chain, isSlow, layersOf, readRecipes } from './recipes.ts';

const source = join(images, 'containers');
/** Bytes of a tar with nothing in it. */
const emptyArchive = 1024;

/** Tags that a version gives: 1.26.3, 1.26, 1. */
const tagsOf = (version) => version.split('.').map((_, i, parts) => parts.slice(0, parts.length - i).join('.'));

const annotationsOf = (image, version, standIn) => ({
  'org.opencontainers.image.base.name': image.name,
  'org.opencontainers.image.version': version,
  'dev.drydock.tags': (image.tags ?? tagsOf(version)).join(' '),
  'dev.drydock.aliases': (image.aliases ?? []).join(' '),
  'dev.drydock.names': (image.names ?? []).join(' '),
  'dev.drydock.versions': (image.versions ?? []).join(' '),
  ...(image.variants ? { 'dev.drydock.variants': image.variants.join(' ') } : {}),
  ...(standIn ? { 'dev.drydock.stand-in': 'true' } : {}),
});

/** An image with its recipe's `defaults`, and with `program` as the label of a hosted container. */
function withDefaults(image, defaults) {
  const config = { ...defaults?.config, ...image.config };
  if (image.program) config.Labels = { ...config.Labels, 'dev.drydock.program': image.program };
  return { ...defaults, ...image, config };
}

/** Builds the layers one by one, and writes at any point a layout with the images that are complete. */
export class ContainerImages {
  #recipes = readRecipes();
  #layers = new Map();
  #failures = new Map();

  #plan(name) {
    const plan = (parent, each) => planLayer(each, this.#recipes.get(each).layer, parent);
    return chain(this.#recipes, name).reduce(plan, undefined);
  }

  /** Names of the layers that are not built yet; the slow ones, which run in v86, last. */
  get missing() {
    const cost = (name) => (this.#recipes.get(name).layer.prepared ? 1 : 0);
    return [...this.#recipes.keys()].filter((name) => !this.#layers.has(name)).sort((a, b) => cost(a) - cost(b));
  }

  /** Builds a layer and those below it. A failure is recorded for the index, and thrown. */
  async build(name) {
    const below = [];
    for (const each of chain(this.#recipes, name)) {
      if (this.#failures.has(each)) throw this.#failures.get(each);
      try {
        if (!this.#layers.has(each)) this.#layers.set(each, await buildLayer(this.#plan(each), below));
      } catch (error) {
        this.#failures.set(each, error);
        throw error;
      }
      below.unshift(this.#layers.get(each));
    }
  }

  /** Builds the layers that are cached or consist only of files of ours. */
  async buildReady() {
    const isReady = (name) => {
      const { recipe, hash } = this.#plan(name);
      return isCached(`layer-${name}`, hash) || !isSlow(recipe);
    };
    for (const name of this.missing) if (chain(this.#recipes, name).every(isReady)) await this.build(name);
  }

  /** Builds every image with this short name, such as "nginx". */
  async buildRepository(shortName) {
    for (const { image, layers } of this.#images())
      if (image.name.endsWith(`/${shortName}`)) for (const name of layers) await this.build(name);
  }

  *#images() {
    for (const [name, { standIn, defaults, images: described = [] }] of this.#recipes)
      for (const own of described) {
        const image = withDefaults(own, defaults);
        const layers = layersOf(this.#recipes, name, image);
        // the node mounts its package socket for images with this label
        if (layers.includes('apt')) image.config.Labels = { 'dev.drydock.packages': 'apt', ...image.config.Labels };
        yield { name, image, standIn, layers };
      }
  }

  #versionOf(name, wanted) {
    const found = chain(this.#recipes, name)
      .flatMap((each) => this.#layers.get(each).packages)
      .findLast((each) => each.name === wanted);
    if (!found) throw new Error(`images/containers/${name}: no package ${wanted}`);
    return upstreamVersion(found.version);
  }

  /** The index entry of a built image. `document` stores a JSON blob and returns its descriptor. */
  #describe({ name, image, standIn, layers }, document) {
    const names = layers.filter((each) => this.#layers.get(each).unpacked > emptyArchive); // an image may add nothing to another's
    const version = image.versionOf ? this.#versionOf(name, image.versionOf) : image.version;
    const parts = names.map((each) => this.#layers.get(each));
    const config = {
      architecture: '386',
      os: 'linux',
      created: '2026-01-01T00:00:00Z',
      config: JSON.parse(JSON.stringify(image.config).replaceAll('$VERSION', version)),
      rootfs: { type: 'layers', diff_ids: parts.map(({ diffId }) => `sha256:${diffId}`) },
      history: names.map((each) => ({ created: '2026-01-01T00:00:00Z', created_by: `Drydock, layer ${each}` })),
    };
    const manifest = {
      schemaVersion: 2,
      mediaType: 'application/vnd.oci.image.manifest.v1+json',
      config: document('application/vnd.oci.image.config.v1+json', config),
      layers: parts.map(({ digest, size }) => ({
        mediaType: 'application/vnd.oci.image.layer.v1.tar+zstd',
        digest: `sha256:${digest}`,
        size,
      })),
    };
    return {
      ...document(manifest.mediaType, manifest),
      platform: { architecture: '386', os: 'linux' },
      annotations: annotationsOf(image, version, standIn),
    };
  }

  /** An image that is not built, with the message for the Event of a pod that uses it. */
  #describePending({ image, layers }) {
    const failure = layers.map((each) => this.#failures.get(each)).find(Boolean);
    const reason = failure
      ? `the image is not built: its build failed, and the next npm start tries again: ${failure.message.split(/:?\n/)[0]}`
      : 'the image is not built yet: npm start builds it in the background, and the pull is retried';
    return { annotations: { ...annotationsOf(image, image.version ?? ''), 'dev.drydock.reason': reason } };
  }

  /** Updates the OCI layout in `directory`, with `packages.json` and `copyright`. It may be served meanwhile: the index is replaced after its blobs are there. */
  write(directory) {
    const blobs = join(directory, 'blobs', 'sha256');
    mkdirSync(blobs, { recursive: true });
    const unused = new Set(readdirSync(blobs));
    const store = (name, read) => {
      unused.delete(name);
      if (!existsSync(join(blobs, name))) writeAtomically(join(blobs, name), read());
    };
    const document = (mediaType, value) => {
      const bytes = Buffer.from(JSON.stringify(value));
      store(sha256(bytes), () => bytes);
      return { mediaType, digest: `sha256:${sha256(bytes)}`, size: bytes.length };
    };
    const layers = [...this.#recipes.keys()].flatMap((name) => this.#layers.get(name) ?? []);
    for (const { digest, size, file } of layers)
      for (const { name, start, end } of blobParts({ digest: `sha256:${digest}`, size }))
        store(name, () => readFileSync(file).subarray(start, end));

    const [manifests, pending] = [[], []];
    for (const each of this.#images())
      if (each.layers.every((name) => this.#layers.has(name))) manifests.push(this.#describe(each, document));
      else pending.push(this.#describePending(each));
    const annotations = {
      'dev.drydock.absent': JSON.stringify(JSON.parse(readFileSync(join(source, 'absent.json'), 'utf8'))),
      ...(pending.length > 0 ? { 'dev.drydock.pending': JSON.stringify(pending) } : {}),
    };
    const index = { schemaVersion: 2, mediaType: 'application/vnd.oci.image.index.v1+json', manifests, annotations };
    const packages = new Map(
      layers.flatMap((layer) => layer.packages).map((each) => [`${each.name} ${each.version}`, each]),
    );
    const copyrights = new Set(layers.flatMap(({ copyright }) => copyright.split(/^(?===== )/m)));
    const put = (name, text) => writeAtomically(join(directory, name), text);
    put('oci-layout', '{"imageLayoutVersion":"1.0.0"}');
    put('packages.json', JSON.stringify([...packages.values()]));
    put('copyright', [...copyrights].sort().join('\n'));
    put('index.json', JSON.stringify(index, null, 1));
    for (const name of unused) rmSync(join(blobs, name), { force: true });
  }
}
