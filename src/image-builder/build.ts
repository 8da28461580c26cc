// One image build: runs the stages that the target needs, and reports progress in BuildKit's plain format.

import { fullName } from '../cri/image-reference.ts';
import { baseImageLabel, officialImage } from '../cri/official-images.ts';
import type { Entry, FileTree } from '../image-store/file-tree.ts';
import type { OciImage } from '../image-store/oci-image.ts';
import { messageOf } from '../lib/errors.ts';
import {
  type Dockerfile,
  DockerfileError,
  flagValues,
  type Instruction,
  parseDockerfile,
  parseInstruction,
  type Stage,
  splitWords,
} from './dockerfile.ts';
import { expand } from './expand.ts';
import type { BuildHost, BuildImages, RunStep, SolveOptions } from './host.ts';
import { splitAssignment } from './metadata.ts';
import { modeWarnings } from './mode-warnings.ts';
import { StageBuilder } from './stage.ts';

const platform = { PLATFORM: 'linux/386', OS: 'linux', ARCH: '386', VARIANT: '' };
export const platformArgs = ['BUILD', 'TARGET'].flatMap((side) =>
  Object.entries(platform).map(([name, value]) => [side + name, value] as const),
);
const scratch: OciImage = {
  document: { architecture: platform.ARCH, os: platform.OS, rootfs: { type: 'layers', diff_ids: [] } },
  layers: [],
};

const addsLayer = ({ keyword }: Instruction) => /^(RUN|COPY|ADD|WORKDIR)$/.test(keyword);

export class Build {
  readonly images: BuildImages;
  readonly clock: BuildHost['clock'];
  readonly options: SolveOptions;
  readonly dockerfile: Dockerfile;
  private readonly host: BuildHost;
  private readonly globalArgs = new Map<string, string>(platformArgs);
  /** Undefined while a stage is being built. */
  private readonly stages = new Map<Stage, StageBuilder | undefined>();
  /** The contents of the files that were copied or mounted with their own mode. */
  private readonly used = new Set<Entry['data']>();
  private step = { number: 0, startedAt: 0 };

  constructor(host: BuildHost, options: SolveOptions) {
    this.host = host;
    this.images = host.images;
    this.clock = host.clock;
    this.options = options;
    this.dockerfile = parseDockerfile(options.dockerfile);
  }

  /** Resolves with the image, which is neither stored nor named yet. */
  async solve(): Promise<OciImage> {
    const { globalArgs, stages } = this.dockerfile;
    const { target, labels } = this.options;
    for (const each of globalArgs) {
      await this.at(each, async () => this.declareArgs(each.rest, this.globalArgs, this.expandGlobal));
    }

    const stage = stages.findLast(({ name }) => !target || name === target.toLowerCase());
    if (!stage) throw new Error(`target stage "${target}" could not be found`);
    const builder = await this.buildStage(stage);
    const { image } = builder;
    await this.warnAboutModes(builder);

    const { config = {} } = image.document;
    if (Object.keys(labels).length > 0) config.Labels = { ...config.Labels, ...labels };
    this.host.signal.throwIfAborted();
    return image;
  }

  declareArgs(text: string, scope: Map<string, string>, expandDefault: (text: string) => string): void {
    const given = new Map(Object.entries(this.options.args));
    for (const [name, fallback] of splitWords(text, this.dockerfile.escapeCharacter).map(splitAssignment)) {
      let value = given.get(name);
      if (fallback === undefined) value ??= this.globalArgs.get(name);
      else value ??= expandDefault(fallback);
      if (value !== undefined) scope.set(name, value);
    }
  }

  /** The files that `--from` names: a stage, an image, or by default the build context. */
  async filesOf(from: string): Promise<FileTree> {
    if (!from) return this.host.context;
    const stage = this.stageNamed(from);
    if (stage) return (await this.buildStage(stage)).files();
    const image = await this.pull(from, 'FROM');
    return new StageBuilder(this, image).files();
  }

  markUsed(entries: readonly Entry[]): void {
    for (const { data } of entries) this.used.add(data);
  }

  run(step: Omit<RunStep, 'print' | 'signal'>): Promise<Entry[]> {
    return this.host.runStep({
      ...step,
      signal: this.host.signal,
      print: (line) => this.log(`${this.elapsed({ digits: 3 })} ${line}`),
    });
  }

  async begin(title: string): Promise<void> {
    if (this.step.number > 0) await this.host.print('\n');
    this.step = { number: this.step.number + 1, startedAt: this.clock.now() };
    await this.log(title);
  }

  log(text: string): Promise<void> {
    return this.host.print(`#${this.step.number} ${text}\n`);
  }

  done(): Promise<void> {
    return this.log(`DONE ${this.elapsed({ digits: 1 })}s`);
  }

  private async warnAboutModes(builder: StageBuilder): Promise<void> {
    const programs: Entry[] = [];
    for (const name of this.options.madeExecutable ?? []) {
      const entry = this.host.context.stat(name);
      if (entry && this.used.has(entry.data)) programs.push(entry);
    }
    const warnings = await modeWarnings(programs, this.dockerfile, () => builder.files());
    for (const warning of warnings) await this.host.warn(warning);
  }

  private elapsed({ digits }: { digits: number }): string {
    return ((this.clock.now() - this.step.startedAt) / 1000).toFixed(digits);
  }

  private readonly expandGlobal = (text: string) => expand(text, this.globalArgs, this.dockerfile.escapeCharacter);

  private stageNamed(from: string): Stage | undefined {
    return this.dockerfile.stages.find(({ name }, index) => name === from.toLowerCase() || String(index) === from);
  }

  /** Attributes errors to the instruction's line. */
  private async at<T>({ line }: Instruction, work: () => Promise<T>): Promise<T> {
    this.host.signal.throwIfAborted();
    try {
      return await work();
    } catch (error) {
      throw error instanceof DockerfileError ? error : new DockerfileError(line, messageOf(error));
    }
  }

  private async pull(name: string, title: string): Promise<OciImage> {
    await this.begin(`${title} ${fullName(name)}`);
    const local = this.options.pull ? undefined : await this.images.find(name, this.options.podman);
    const checkCancelled = async () => this.host.signal.throwIfAborted();
    const image = local ?? (await this.images.pull(name, checkCancelled, this.options.logins));
    if (image.note) await this.log(image.note);
    await this.done();
    return image;
  }

  /** Applies FROM, which names an earlier stage, an image or "scratch". */
  private async startStage(stage: Stage, title: string): Promise<StageBuilder> {
    const base = this.expandGlobal(stage.base);
    if (!base) throw new Error(`base name (${stage.base}) should not be blank`);
    for (const wanted of flagValues(stage.from, 'platform').map(this.expandGlobal)) {
      if (wanted === platform.PLATFORM) continue;
      await this.host.print(`WARNING: --platform=${wanted} has no effect: the nodes are ${platform.PLATFORM}\n`);
    }

    const { stages } = this.dockerfile;
    const earlier = stages.slice(0, stages.indexOf(stage));
    const parent = earlier.findLast(({ name }) => name === base.toLowerCase());
    if (parent) return new StageBuilder(this, await this.buildStage(parent));

    const image = base === 'scratch' ? scratch : await this.pull(base, title);
    const builder = new StageBuilder(this, image);
    const { config = {} } = builder.image.document;
    if (officialImage(base) && !config.Volumes) config.Labels = { [baseImageLabel]: base, ...config.Labels };
    return builder;
  }

  private async buildStage(stage: Stage): Promise<StageBuilder> {
    const built = this.stages.get(stage);
    if (built) return built;
    const { stages } = this.dockerfile;
    const index = stages.indexOf(stage);
    const label = stage.name ?? `stage-${index}`;
    if (this.stages.has(stage)) throw new Error(`circular dependency detected on stage: ${label}`);
    this.stages.set(stage, undefined);

    // The stages that this one copies from are built first.
    for (const instruction of stage.instructions) {
      const source = this.stageNamed(flagValues(instruction, 'from').at(-1) ?? '');
      if (source) await this.at(instruction, () => this.buildStage(source));
    }

    const total = stage.instructions.filter(addsLayer).length + 1;
    let count = 1;
    const prefix = stages.length > 1 ? `${label} ` : '';
    const position = () => `[${prefix}${count}/${total}]`;
    const builder = await this.at(stage.from, () => this.startStage(stage, `${position()} FROM`));

    // The base image's triggers run once, and are not inherited.
    const triggers = builder.image.document.config?.OnBuild?.splice(0) ?? [];
    for (const trigger of triggers) {
      const title = `${position()} ONBUILD ${trigger}`;
      await this.at(stage.from, () => builder.apply(parseInstruction(trigger, stage.from.line), title));
    }
    for (const instruction of stage.instructions) {
      if (addsLayer(instruction)) count++;
      await this.at(instruction, () => builder.apply(instruction, `${position()} ${instruction.text}`));
    }
    this.stages.set(stage, builder);
    return builder;
  }
}

const contextLines = 2;
const maxExcerptWidth = 500;

/** A build's error, after the lines around its cause. */
export function describeFailure(error: unknown, { dockerfile, filename }: SolveOptions): string {
  const summary = `ERROR: failed to solve: ${messageOf(error)}\n`;
  if (!(error instanceof DockerfileError)) return summary;

  const excerpt: string[] = [];
  for (const [index, text] of dockerfile.split('\n').entries()) {
    const line = index + 1;
    if (Math.abs(line - error.line) > contextLines) continue;
    const marker = line === error.line ? '>>>' : '   ';
    excerpt.push(`${String(line).padStart(4)} | ${marker} ${text.slice(0, maxExcerptWidth)}`);
  }
  const rule = '-'.repeat(20);
  return [`${filename}:${error.line}`, rule, ...excerpt, rule, summary].join('\n');
}
