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
    for (const each of globalArgs)
      await this.at(each, async () => this.declareArgs(each.rest, this.globalArgs, this.expandGlobal));
    const stage = stages.findLast(({ name }) => !target || name === target.toLowerCase());
    if (!stage) throw new Error(`target stage "${target}" could not be found`);
    const builder = await this.buildStage(stage);
    const { image } = builder;
    const programs = (this.options.madeExecutable ?? [])
      .flatMap((name) => this.host.context.stat(name) ?? [])
      .filter(({ data }) => this.used.has(data));
    for (const text of await modeWarnings(programs, this.dockerfile, () => builder.files())) await this.host.warn(text);
    const { config = {} } = image.document;
    if (Object.keys(labels).length > 0) config.Labels = { ...config.Labels, ...labels };
    this.host.signal.throwIfAborted();
    return image;
  }

  declareArgs(text: string, scope: Map<string, string>, expandDefault: (text: string) => string): void {
    const given = new Map(Object.entries(this.options.args));
    for (const [name, fallback] of splitWords(text, this.dockerfile.escapeCharacter).map(splitAssignment)) {
      const value = given.get(name) ?? (fallback === undefined ? this.globalArgs.get(name) : expandDefault(fallback));
      if (value !== undefined) scope.set(name, value);
    }
  }

  /** The files that `--from` names: a stage, an image, or by default the build context. */
  async filesOf(from: string): Promise<FileTree> {
    if (!from) return this.host.context;
    const stage = this.stageNamed(from);
    return (stage ? await this.buildStage(stage) : new StageBuilder(this, await this.pull(from, 'FROM'))).files();
  }

  markUsed(entries: readonly Entry[]): void {
    for (const { data } of entries) this.used.add(data);
  }

  run(step: Omit<RunStep, 'print' | 'signal'>): Promise<Entry[]> {
    return this.host.runStep({
      ...step,
      signal: this.host.signal,
      print: (line) => this.log(`${this.elapsed(3)} ${line}`),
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
    return this.log(`DONE ${this.elapsed(1)}s`);
  }

  private elapsed(digits: number): string {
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
    const image =
      local ?? (await this.images.pull(name, async () => this.host.signal.throwIfAborted(), this.options.logins));
    if (image.note) await this.log(image.note);
    await this.done();
    return image;
  }

  private async buildStage(stage: Stage): Promise<StageBuilder> {
    const built = this.stages.get(stage);
    if (built) return built;
    const { stages } = this.dockerfile;
    const index = stages.indexOf(stage);
    const label = stage.name ?? `stage-${index}`;
    if (this.stages.has(stage)) throw new Error(`circular dependency detected on stage: ${label}`);
    this.stages.set(stage, undefined);
    for (const instruction of stage.instructions) {
      const source = this.stageNamed(flagValues(instruction, 'from').at(-1) ?? '');
      if (source) await this.at(instruction, () => this.buildStage(source));
    }

    const total = stage.instructions.filter(addsLayer).length + 1;
    let count = 1;
    const position = () => `[${stages.length > 1 ? `${label} ` : ''}${count}/${total}]`;
    const builder = await this.at(stage.from, async () => {
      const base = this.expandGlobal(stage.base);
      if (!base) throw new Error(`base name (${stage.base}) should not be blank`);
      for (const wanted of flagValues(stage.from, 'platform').map(this.expandGlobal))
        if (wanted !== platform.PLATFORM)
          await this.host.print(`WARNING: --platform=${wanted} has no effect: the nodes are ${platform.PLATFORM}\n`);
      const parent = stages.slice(0, index).findLast(({ name }) => name === base.toLowerCase());
      if (parent) return new StageBuilder(this, await this.buildStage(parent));
      const started = new StageBuilder(
        this,
        base === 'scratch' ? scratch : await this.pull(base, `${position()} FROM`),
      );
      const { config = {} } = started.image.document;
      if (officialImage(base) && !config.Volumes) config.Labels = { [baseImageLabel]: base, ...config.Labels };
      return started;
    });
    for (const trigger of builder.image.document.config?.OnBuild?.splice(0) ?? [])
      await this.at(stage.from, () =>
        builder.apply(parseInstruction(trigger, stage.from.line), `${position()} ONBUILD ${trigger}`),
      );
    for (const instruction of stage.instructions) {
      if (addsLayer(instruction)) count++;
      await this.at(instruction, () => builder.apply(instruction, `${position()} ${instruction.text}`));
    }
    this.stages.set(stage, builder);
    return builder;
  }
}

/** A build's error, after the lines around its cause. */
export function describeFailure(error: unknown, { dockerfile, filename }: SolveOptions): string {
  const summary = `ERROR: failed to solve: ${messageOf(error)}\n`;
  if (!(error instanceof DockerfileError)) return summary;
  const excerpt = dockerfile
    .split('\n')
    .map((text, i) => `${String(i + 1).padStart(4)} | ${i + 1 === error.line ? '>>>' : '   '} ${text.slice(0, 500)}`)
    .slice(Math.max(0, error.line - 3), error.line + 2);
  const rule = '-'.repeat(20);
  return [`${filename}:${error.line}`, rule, ...excerpt, rule, summary].join('\n');
}
