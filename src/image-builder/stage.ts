// Applies the instructions of one build stage to its base image.
// Invariant: a layer's cache key covers every step before it, and all that the step itself can read.

import { digestOf } from '../image-store/bundled-registry.ts';
import { maxImageSize, TooLargeError } from '../image-store/decompress.ts';
import {
  type Bytes,
  directoryEntry,
  type Entry,
  FileTree,
  fileEntry,
  maxLayerSize,
  packEntries,
} from '../image-store/file-tree.ts';
import type { DockerConfig, OciImage } from '../image-store/oci-image.ts';
import { maxLayers } from '../image-store/oci-image.ts';
import { cleanPath } from '../image-store/patterns.ts';
import { formatMegabytes, toBytes } from '../lib/encoding/bytes.ts';
import type { Build } from './build.ts';
import { copyLayer, extracted, findSources, type Source } from './copy.ts';
import { copyOperands, flagValues, heredocWords, type Instruction } from './dockerfile.ts';
import { expand } from './expand.ts';
import { noInternet } from './hints.ts';
import type { TemporaryMount } from './host.ts';
import { commandOf, configChange, environmentOf, formatEnvironment, splitAssignment } from './metadata.ts';

const defaultPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** A destination of COPY that ends in "/" or "/.", or is ".". */
const directoryTarget = /(^|\/)\.?$/;
const remoteSource = /^(https?:\/\/|git@)/;

function checkSizes(entries: Entry[], { layers }: OciImage): void {
  const size = entries.reduce((sum, { header }) => sum + header.size, 0);
  if (size > maxLayerSize) {
    throw new Error(`a layer may have ${formatMegabytes(maxLayerSize)}, not ${formatMegabytes(size)}`);
  }
  const imageSize = layers.reduce((sum, layer) => sum + layer.size, size);
  if (imageSize > maxImageSize) throw new TooLargeError('the image is too large');
}

/** What identifies files in a cache key. Modification times do not count. */
const fingerprint = (entries: Entry[]) =>
  Promise.all(
    entries.map(async ({ header, data }) => [{ ...header, mtime: 0 }, data && (await digestOf(data as Bytes))]),
  );

export class StageBuilder {
  readonly image: OciImage;
  readonly escapeCharacter: string;
  private readonly config: DockerConfig;
  private readonly build: Build;
  private readonly args: Map<string, string>;
  private readonly tree = new FileTree();
  private layersInTree = 0;
  private cacheKey: string;
  private hasOwnCmd = false;

  constructor(build: Build, base: OciImage | StageBuilder) {
    const { document, layers } = base instanceof StageBuilder ? base.image : base;
    this.build = build;
    this.escapeCharacter = build.dockerfile.escapeCharacter;
    this.image = structuredClone({ document, layers });
    this.args = new Map(base instanceof StageBuilder ? base.args : []);
    this.cacheKey = base instanceof StageBuilder ? base.cacheKey : '';
    this.image.document.config ??= {};
    this.config = this.image.document.config;
    this.config.Env = formatEnvironment([['PATH', defaultPath], ...environmentOf(this.config)]);
  }

  readonly expand = (text: string): string => expand(text, this.variables(), this.escapeCharacter);

  /** Layers are read only when needed, which a fully cached stage never does. */
  async files(): Promise<FileTree> {
    for (const layer of this.image.layers.slice(this.layersInTree)) {
      this.tree.apply(await this.build.images.entriesOf(layer));
    }
    this.layersInTree = this.image.layers.length;
    return this.tree;
  }

  /** `title` names the step in the progress output, if it adds a layer. */
  async apply(instruction: Instruction, title: string): Promise<void> {
    const { keyword, rest, text } = instruction;
    const { document } = this.image;
    if (keyword === 'RUN') return this.run(instruction, title);
    if (keyword === 'COPY' || keyword === 'ADD') return this.copy(instruction, title);
    if (keyword === 'WORKDIR') return this.workdir(instruction, title);

    if (keyword === 'ARG') this.build.declareArgs(rest, this.args, this.expand);
    else if (keyword === 'MAINTAINER') document.author = rest;
    else Object.assign(this.config, configChange(instruction, this.config, this));

    // ENTRYPOINT resets a CMD that comes from the base image.
    this.hasOwnCmd ||= keyword === 'CMD';
    if (keyword === 'ENTRYPOINT' && !this.hasOwnCmd) delete this.config.Cmd;
    this.record(text, { empty_layer: true });
  }

  private variables(): Map<string, string> {
    return new Map([...this.args, ...environmentOf(this.config)]);
  }

  private absolute(path: string): string {
    const joined = path.startsWith('/') ? path : `${this.config.WorkingDir ?? ''}/${path}`;
    return `/${cleanPath(joined)}`;
  }

  private record(createdBy: string, fields = {}): void {
    const { document } = this.image;
    document.history = [...(document.history ?? []), { created: document.created, created_by: createdBy, ...fields }];
  }

  /** Takes a layer from the cache, or computes and caches it. `inputs` is all that `compute` reads besides the image. */
  private async addLayer(
    title: string,
    createdBy: string,
    inputs: unknown,
    compute: (tree: FileTree) => Promise<Entry[]>,
  ) {
    const { images, options, clock } = this.build;
    const { document, layers } = this.image;
    if (layers.length >= maxLayers) throw new Error(`max depth exceeded: an image may have ${maxLayers} layers`);
    const identity = JSON.stringify([this.cacheKey, document.rootfs, createdBy, inputs]);
    const key = await digestOf(toBytes(identity) as Bytes);

    await this.build.begin(title);
    let step = options.noCache ? undefined : await images.cachedStep(key);
    if (step) {
      await this.build.log('CACHED');
    } else {
      const entries = await compute(await this.files());
      checkSizes(entries, this.image);
      const archive = await packEntries(entries, clock.now());
      step = await images.cacheStep(key, archive, new Date(clock.now()).toISOString());
      await this.build.done();
    }

    this.cacheKey = key;
    layers.push(step.layer);
    document.rootfs.diff_ids.push(step.layer.digest);
    document.created = step.created;
    this.record(createdBy);
  }

  private workdir({ rest }: Instruction, title: string): Promise<void> {
    const path = this.absolute(this.expand(rest));
    const chown = this.config.User ?? '';
    this.config.WorkingDir = path;
    return this.addLayer(title, `WORKDIR ${path}`, chown, async (tree) => {
      if (tree.stat(path)) return [];
      const emptyDirectory = { isFile: false, entries: [] };
      return copyLayer(tree, [emptyDirectory], path, { chown });
    });
  }

  /** The expanded value of a flag's last occurrence; empty if it has none. */
  private flag(instruction: Instruction, name: string): string {
    return this.expand(flagValues(instruction, name).at(-1) ?? '');
  }

  /** Reads the files that the source operands of COPY or ADD name. */
  private async sourcesOf(instruction: Instruction, operands: string[]): Promise<Source[]> {
    const isAdd = instruction.keyword === 'ADD';
    const heredocs = [...instruction.heredocs];
    const filter = {
      exclude: flagValues(instruction, 'exclude').map(this.expand),
      parents: this.flag(instruction, 'parents') === 'true',
    };

    const sources: Source[] = [];
    for (const operand of operands) {
      const path = this.expand(operand);
      const heredoc = operand.startsWith('<<') ? heredocs.shift() : undefined;
      if (heredoc) {
        const isHeredoc = true;
        const content = heredoc.expand ? expand(heredoc.content, this.variables(), '\\', isHeredoc) : heredoc.content;
        sources.push({ isFile: true, entries: [fileEntry(heredoc.name, toBytes(content))] });
        continue;
      }
      if (remoteSource.test(path)) {
        throw new Error(isAdd ? `failed to download ${path}\n${noInternet}` : "source can't be a URL for COPY");
      }
      if (this.flag(instruction, 'checksum')) throw new Error("checksum can't be specified for non-HTTP(S) sources");

      const tree = await this.build.filesOf(this.flag(instruction, 'from'));
      for (const source of findSources(tree, path, filter)) sources.push(isAdd ? await extracted(source) : source);
    }
    return sources;
  }

  private async copy(instruction: Instruction, title: string): Promise<void> {
    const { text } = instruction;
    const operands = copyOperands(instruction, this.escapeCharacter);
    const target = this.expand(operands.at(-1) ?? '');
    let destination = this.absolute(target);
    if (directoryTarget.test(target)) destination += '/';

    const sources = await this.sourcesOf(instruction, operands.slice(0, -1));
    const options = { chown: this.flag(instruction, 'chown'), chmod: this.flag(instruction, 'chmod') };
    if (!options.chmod) {
      for (const { entries } of sources) this.build.markUsed(entries);
    }
    const files = await Promise.all(sources.map(async ({ isFile, entries }) => [isFile, await fingerprint(entries)]));
    await this.addLayer(title, text, [destination, options, files], async (tree) =>
      copyLayer(tree, sources, destination, options),
    );
  }

  private async mountOf(text: string): Promise<TemporaryMount> {
    const fields = Object.fromEntries(this.expand(text).split(',').map(splitAssignment));
    const { type = 'bind', from = '' } = fields;
    const source = fields.source ?? fields.src ?? '.';
    const target = fields.target ?? fields.destination ?? fields.dst;
    if (!['bind', 'cache', 'tmpfs'].includes(type)) throw new Error(`RUN --mount=type=${type} is not supported here`);
    if (!target) throw new Error('invalid mount target ""');

    let entries = [directoryEntry('source', { mode: 0o1777 })];
    if (type === 'bind') {
      const sources = findSources(await this.build.filesOf(from), source);
      entries = copyLayer(new FileTree(), sources, 'source');
    }
    this.build.markUsed(entries);
    const readonly = type === 'bind' && !('rw' in fields || 'readwrite' in fields);
    return { target: this.absolute(target), entries, readonly };
  }

  private async run(instruction: Instruction, title: string): Promise<void> {
    const { rest, heredocs } = instruction;
    const mounts: TemporaryMount[] = [];
    for (const text of flagValues(instruction, 'mount')) mounts.push(await this.mountOf(text));
    if (flagValues(instruction, 'network').includes('host')) throw new Error('network.host is not allowed');

    // A here-document that stands alone is the script. Otherwise the shell reads the here-documents itself.
    const script = heredocWords(rest).length === 1 ? heredocs[0]?.content : undefined;
    const bodies = heredocs.map(({ name, content }) => content + name);
    let command = commandOf(script ?? [rest, ...bodies].join('\n'), this.config);
    if (script?.startsWith('#!')) {
      const target = '/dev/pipes/script';
      mounts.push({ target, entries: [fileEntry('source', toBytes(script), 0o755)], readonly: true });
      command = [target];
    }

    const env = formatEnvironment(this.variables());
    const files = await Promise.all(
      mounts.map(async (mount) => ({ ...mount, entries: await fingerprint(mount.entries) })),
    );
    // The history lists build arguments as Docker does: "RUN |2 A=1 B=2 /bin/sh -c ...".
    const args = this.args.size > 0 ? [`|${this.args.size}`, ...formatEnvironment(this.args)] : [];
    const inputs = [command, env, this.config.User, this.config.WorkingDir, files];
    await this.addLayer(title, ['RUN', ...args, ...command].join(' '), inputs, (tree) =>
      this.build.run({ image: this.image, tree, command, env, mounts }),
    );
  }
}
