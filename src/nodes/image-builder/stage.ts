// Applies the instructions of one build stage to its base image.
// Invariant: a layer's cache key covers every step before it, and all that the step itself can read.

import { formatMegabytes, toBytes } from '../../base/lib/encoding/bytes.ts';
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
import { declareArgs } from './arguments.ts';
import type { Build } from './build.ts';
import { copyLayer, extracted, findSources, type Source } from './copy.ts';
import { expand } from './expand.ts';
import { contentOf, type Heredoc, heredocWords, parseHeredocMarker } from './heredocs.ts';
import { noInternet } from './hints.ts';
import type { TemporaryMount } from './host.ts';
import { flagValues, type Instruction } from './instruction.ts';
import { commandOf, environmentOf, formatEnvironment } from './metadata.ts';
import { parseMount } from './mounts.ts';
import { applySetting, type Settings } from './settings.ts';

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

const historyEntry = (words: string[]) => `${words.join(' ')} # buildkit`;

/** What identifies files in a cache key. Modification times do not count. */
const fingerprint = (entries: Entry[]) =>
  Promise.all(
    entries.map(async ({ header, data }) => [{ ...header, mtime: 0 }, data && (await digestOf(data as Bytes))]),
  );

export class StageBuilder {
  private readonly current: OciImage;
  private readonly config: DockerConfig;
  private readonly build: Build;
  private readonly settings: Settings;
  /** The names that ARG has declared, which the history lists for each RUN. */
  private readonly argNames: Set<string>;
  private readonly tree = new FileTree();
  private layersInTree = 0;
  private cacheKey: string;
  private hasOwnCmd = false;

  constructor(build: Build, base: OciImage | StageBuilder) {
    const parent = base instanceof StageBuilder ? base : undefined;
    const { document, layers } = base instanceof StageBuilder ? base.image : base;
    if (parent) build.budget.spend(JSON.stringify(document).length);
    this.build = build;
    this.current = structuredClone({ document, layers });
    this.argNames = new Set(parent?.argNames);
    this.cacheKey = parent?.cacheKey ?? '';
    this.current.document.config ??= {};
    this.config = this.current.document.config;

    const env = new Map([['PATH', defaultPath], ...environmentOf(this.config)]);
    this.settings = { ...build.scopeOf(parent?.settings.variables ?? env), config: this.config, env };
  }

  get image(): OciImage {
    this.config.Env = formatEnvironment(this.settings.env);
    return this.current;
  }

  private readonly expand = (text: string): string => expand(text, this.settings);

  /** Layers are read only when needed, which a fully cached stage never does. */
  async files(): Promise<FileTree> {
    for (const layer of this.current.layers.slice(this.layersInTree)) {
      this.tree.apply(await this.build.images.entriesOf(layer));
    }
    this.layersInTree = this.current.layers.length;
    return this.tree;
  }

  /** `title` names the step in the progress output, if it adds a layer. */
  async apply(instruction: Instruction, title: string): Promise<void> {
    const { keyword } = instruction;
    if (keyword === 'RUN') return this.run(instruction, title);
    if (keyword === 'COPY' || keyword === 'ADD') return this.copy(instruction, title);
    if (keyword === 'WORKDIR') return this.workdir(instruction, title);

    // ENTRYPOINT resets a CMD that comes from the base image.
    this.hasOwnCmd ||= keyword === 'CMD';
    if (keyword === 'ENTRYPOINT' && !this.hasOwnCmd) delete this.config.Cmd;
    const createdBy = this.configure(instruction);
    if (createdBy) this.record(createdBy, { empty_layer: true });
  }

  /** Applies an instruction that adds no layer, and returns its entry in the history. */
  private configure(instruction: Instruction): string | undefined {
    const { keyword, rest } = instruction;
    if (keyword === 'MAINTAINER') {
      this.current.document.author = rest;
      return `${keyword} ${rest}`;
    }
    if (keyword !== 'ARG') return applySetting(instruction, this.settings);

    const args = declareArgs(instruction, this.settings, this.build.args);
    for (const [name] of args) this.argNames.add(name);
    return [keyword, ...args.map(([name, value]) => (value === undefined ? name : `${name}=${value}`))].join(' ');
  }

  private absolute(path: string): string {
    const joined = path.startsWith('/') ? path : `${this.config.WorkingDir ?? ''}/${path}`;
    return `/${cleanPath(joined)}`;
  }

  private record(createdBy: string, fields = {}): void {
    const { document } = this.current;
    document.history ??= [];
    document.history.push({ created: document.created, created_by: createdBy, ...fields });
  }

  /** Takes a layer from the cache, or computes and caches it. `inputs` is all that `compute` reads besides the image. */
  private async addLayer(
    title: string,
    createdBy: string,
    inputs: unknown,
    compute: (tree: FileTree) => Promise<Entry[]>,
  ) {
    const { images, options, clock } = this.build;
    const { document, layers } = this.current;
    if (layers.length >= maxLayers) throw new Error(`max depth exceeded: an image may have ${maxLayers} layers`);
    const identity = JSON.stringify([this.cacheKey, document.rootfs, createdBy, inputs]);
    const key = await digestOf(toBytes(identity) as Bytes);

    await this.build.begin(title);
    let step = options.noCache ? undefined : await images.cachedStep(key);
    if (step) {
      await this.build.log('CACHED');
    } else {
      const entries = await compute(await this.files());
      checkSizes(entries, this.current);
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

  /** The file that a here-document of COPY or ADD creates. */
  private inlineSource(heredoc: Heredoc): Source {
    const scope = { ...this.settings, escapeCharacter: '\\' };
    const content = heredoc.expand ? expand(contentOf(heredoc), scope, { isHeredoc: true }) : contentOf(heredoc);
    return { isFile: true, entries: [fileEntry(heredoc.name, toBytes(content))] };
  }

  /** Reads the files that the source paths of COPY or ADD name. */
  private async sourcesOf(instruction: Instruction, paths: string[]): Promise<Source[]> {
    const isAdd = instruction.keyword === 'ADD';
    const extracts = isAdd && this.flag(instruction, 'unpack') !== 'false';
    const checksum = this.flag(instruction, 'checksum');
    const from = this.flag(instruction, 'from');
    const filter = {
      exclude: flagValues(instruction, 'exclude'),
      parents: this.flag(instruction, 'parents') === 'true',
    };

    const sources: Source[] = [];
    for (const path of paths) {
      if (remoteSource.test(path)) {
        throw new Error(isAdd ? `failed to download ${path}\n${noInternet}` : "source can't be a URL for COPY");
      }
      if (checksum) throw new Error("checksum can't be specified for non-HTTP(S) sources");

      const tree = await this.build.filesOf(from);
      for (const source of findSources(tree, path, filter)) sources.push(extracts ? await extracted(source) : source);
    }
    return sources;
  }

  private async copy(instruction: Instruction, title: string): Promise<void> {
    const { keyword, operands, heredocs } = instruction;
    const isPath = (operand: string) => heredocs.length === 0 || !parseHeredocMarker(operand);
    const paths = operands.slice(0, -1).filter(isPath).map(this.expand);
    const target = this.expand(operands.at(-1) ?? '');
    let destination = this.absolute(target);
    if (directoryTarget.test(target)) destination += '/';

    const sources = [...(await this.sourcesOf(instruction, paths)), ...heredocs.map((each) => this.inlineSource(each))];
    const options = { chown: this.flag(instruction, 'chown'), chmod: this.flag(instruction, 'chmod') };
    const files = await Promise.all(sources.map(async ({ isFile, entries }) => [isFile, await fingerprint(entries)]));

    const flags = Object.entries(options).flatMap(([name, value]) => (value ? `--${name}=${value}` : []));
    if (this.flag(instruction, 'parents') === 'true') flags.unshift('--parents');
    const words = [keyword, ...flags, ...paths, ...heredocs.map(({ name }) => `<<${name}`), target];
    await this.addLayer(title, historyEntry(words), [destination, options, files], async (tree) =>
      copyLayer(tree, sources, destination, options),
    );
  }

  private async mountOf(text: string): Promise<TemporaryMount> {
    const { type, from, source, target, readonly } = parseMount(this.expand(text));
    let entries = [directoryEntry('source', { mode: 0o1777 })];
    if (type === 'bind') {
      const sources = findSources(await this.build.filesOf(from, target), source);
      entries = copyLayer(new FileTree(), sources, 'source');
    }
    return { target: this.absolute(target), entries, readonly };
  }

  private async run(instruction: Instruction, title: string): Promise<void> {
    const { rest, heredocs } = instruction;
    const mounts: TemporaryMount[] = [];
    for (const mount of flagValues(instruction, 'mount')) mounts.push(await this.mountOf(mount));
    if (flagValues(instruction, 'network').includes('host')) throw new Error('network.host is not allowed');

    // A here-document that stands alone is the script. Otherwise the shell reads the here-documents itself.
    const script = heredocWords(rest).length === 1 ? heredocs[0] : undefined;
    const bodies = heredocs.map(({ name, body }) => body + name);
    let text = script ? contentOf(script) : [rest, ...bodies].join('\n');
    if (script?.body.startsWith('#!')) {
      const target = `/dev/pipes/${script.name.replace(/\W/g, '_')}`;
      mounts.push({ target, entries: [fileEntry('source', toBytes(text), 0o755)], readonly: true });
      text = target;
    }
    const command = commandOf(text, this.config);

    const { variables, budget } = this.settings;
    const env = formatEnvironment(variables);
    budget.spend(env.join().length);
    const files = await Promise.all(
      mounts.map(async (mount) => ({ ...mount, entries: await fingerprint(mount.entries) })),
    );
    // The history lists build arguments as Docker does: "RUN |2 A=1 B=2 /bin/sh -c ...".
    const args = [...this.argNames].map((name) => `${name}=${variables.get(name) ?? ''}`);
    const count = args.length > 0 ? [`|${args.length}`] : [];
    const inputs = [command, env, this.config.User, this.config.WorkingDir, files];
    await this.addLayer(title, historyEntry(['RUN', ...count, ...args, ...command]), inputs, (tree) =>
      this.build.run({ image: this.image, tree, command, env, mounts }),
    );
  }
}
