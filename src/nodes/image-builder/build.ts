// One image build: runs the stages that the target needs, and reports progress in BuildKit's plain format.

import { messageOf } from '../../base/lib/errors.ts';
import { fullName, parseImageReference } from '../../kubernetes/cri/image-reference.ts';
import { baseImageLabel, officialImage } from '../../kubernetes/cri/official-images.ts';
import type { Entry, FileTree } from '../image-store/file-tree.ts';
import type { OciImage } from '../image-store/oci-image.ts';
import { splittingHint } from './advice.ts';
import { declareArgs, platform, predefinedArgs } from './arguments.ts';
import { type Dockerfile, findStage, labelOf, parseDockerfile, parseTrigger, type Stage } from './dockerfile.ts';
import { expand, type Scope } from './expand.ts';
import type { BuildHost, BuildImages, RunStep, SolveOptions } from './host.ts';
import { flagValues, type Instruction, originsOf } from './instruction.ts';
import { ExpansionBudget } from './limits.ts';
import { DockerfileError, withHint } from './problems.ts';
import { StageBuilder } from './stage.ts';

function checkImageName(name: string): void {
  const reference = parseImageReference(name);
  if (!('error' in reference)) return;
  throw new Error(`failed to parse stage name "${name}": ${reference.error}`);
}

const scratch: OciImage = {
  document: {
    architecture: platform.ARCH,
    os: platform.OS,
    config: { WorkingDir: '/' },
    rootfs: { type: 'layers', diff_ids: [] },
  },
  layers: [],
};

const addsLayer = ({ keyword }: Instruction) => /^(RUN|COPY|ADD|WORKDIR)$/.test(keyword);

export class Build {
  readonly images: BuildImages;
  readonly clock: BuildHost['clock'];
  readonly options: SolveOptions;
  readonly dockerfile: Dockerfile;
  readonly budget = new ExpansionBudget();
  /** The values of --build-arg, and the arguments from before the first FROM. */
  readonly args: { given: Map<string, string>; globals: Map<string, string> };
  private readonly host: BuildHost;
  private readonly globalScope: Scope & { variables: Map<string, string> };
  private readonly stages = new Map<Stage, StageBuilder>();
  /** The line of the instruction that is being applied. */
  private line = 0;
  private step = { number: 0, startedAt: 0 };

  constructor(host: BuildHost, options: SolveOptions) {
    this.host = host;
    this.images = host.images;
    this.clock = host.clock;
    this.options = options;
    this.dockerfile = parseDockerfile(options.dockerfile);
    const given = new Map(Object.entries(options.args));
    this.globalScope = this.scopeOf(predefinedArgs(options.target || this.dockerfile.stages.at(-1)?.name, given));
    this.args = { given, globals: this.globalScope.variables };
  }

  /** Resolves with the image, which is neither stored nor named yet. */
  async solve(): Promise<OciImage> {
    const { globalArgs, stages, warnings } = this.dockerfile;
    const { target, labels } = this.options;
    for (const warning of warnings.messages) await this.host.warn(warning);
    for (const each of globalArgs) {
      await this.at(each, async () => declareArgs(each, this.globalScope, this.args));
    }

    const stage = stages.findLast(({ name }) => !target || name === target.toLowerCase());
    if (!stage) throw new Error(`target stage "${target}" could not be found`);
    for (const each of stages) await this.checkImageNames(each);
    const { image } = await this.buildStage(stage);

    const { config = {} } = image.document;
    if (Object.keys(labels).length > 0) config.Labels = { ...config.Labels, ...labels };
    this.host.signal.throwIfAborted();
    return image;
  }

  /** A scope for expansion, which starts with a copy of `variables`. */
  scopeOf(variables: ReadonlyMap<string, string>) {
    const { escapeCharacter } = this.dockerfile;
    return { variables: new Map(variables), escapeCharacter, budget: this.budget };
  }

  /** The files that `--from` names: a stage, an image, or by default the build context. */
  async filesOf(from: string, mountTarget?: string): Promise<FileTree> {
    if (!from) return this.host.context;
    const stage = this.stageNamed(from, mountTarget);
    if (stage) return (await this.buildStage(stage)).files();
    if (/^\d+$/.test(from)) throw new Error(`invalid stage index ${from}`);
    const image = await this.pull(from, 'FROM');
    return new StageBuilder(this, image).files();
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

  private elapsed({ digits }: { digits: number }): string {
    return ((this.clock.now() - this.step.startedAt) / 1000).toFixed(digits);
  }

  private readonly expandGlobal = (text: string) => expand(text, this.globalScope);

  /** The stage that the current instruction copies from, or mounts at `mountTarget`. */
  private stageNamed(from: string, mountTarget?: string): Stage | undefined {
    const { stages } = this.dockerfile;
    const stage = findStage(stages, from);
    const current = stages.findLast((each) => each.from.line <= this.line)!;
    if (!stage || stage.from.line < current.from.line) return stage;
    const problem = mountTarget
      ? `cannot mount from stage "${from}" to "${mountTarget}", stage needs to be defined before current command`
      : `cannot copy from stage "${from}", it needs to be defined before current stage "${labelOf(stages, current)}"`;
    throw new Error(withHint(problem, `Move the stage in line ${stage.from.line} above this one.`));
  }

  /** Attributes errors to the instruction's line. */
  private async at<T>(instruction: Instruction, work: () => Promise<T>): Promise<T> {
    const { line } = instruction;
    this.host.signal.throwIfAborted();
    const outerLine = this.line;
    this.line = line;
    try {
      return await work();
    } catch (error) {
      if (error instanceof DockerfileError) throw error;
      throw new DockerfileError(line, withHint(messageOf(error), splittingHint(instruction)));
    } finally {
      this.line = outerLine;
    }
  }

  private async pull(name: string, title: string): Promise<OciImage> {
    await this.begin(`${title} ${fullName(name)}`);
    const local = this.options.pull ? undefined : await this.images.find(name, this.options.podman);
    const checkCancelled = async () => this.host.signal.throwIfAborted();
    const notify = (line: string) => void this.log(line).catch(() => {});
    const image = local ?? (await this.images.pull(name, checkCancelled, this.options.logins, notify));
    if (image.note) await this.log(image.note);
    await this.done();
    return image;
  }

  private parentOf(stage: Stage, base: string): Stage | undefined {
    const { stages } = this.dockerfile;
    return stages.slice(0, stages.indexOf(stage)).findLast(({ name }) => name === base.toLowerCase());
  }

  /** BuildKit also checks them in the stages that it does not build. */
  private async checkImageNames(stage: Stage): Promise<void> {
    await this.at(stage.from, async () => {
      const base = this.expandGlobal(stage.base);
      if (!base) throw new Error(`base name (${stage.base}) should not be blank`);
      if (!this.parentOf(stage, base)) checkImageName(base);
    });
    for (const instruction of stage.instructions) {
      const images = originsOf(instruction).filter((from) => from && !findStage(this.dockerfile.stages, from));
      for (const image of images) await this.at(instruction, async () => checkImageName(image));
    }
  }

  /** Applies FROM, which names an earlier stage, an image or "scratch". */
  private async startStage(stage: Stage, title: string): Promise<StageBuilder> {
    const base = this.expandGlobal(stage.base);
    for (const wanted of flagValues(stage.from, 'platform').map(this.expandGlobal)) {
      if (wanted === platform.PLATFORM) continue;
      await this.host.print(`WARNING: --platform=${wanted} has no effect: the nodes are ${platform.PLATFORM}\n`);
    }

    const parent = this.parentOf(stage, base);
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

    // The stages that this one copies from are built first.
    for (const instruction of stage.instructions) {
      const from = flagValues(instruction, 'from').at(-1);
      if (!from) continue;
      await this.at(instruction, async () => {
        const source = this.stageNamed(from);
        if (source) await this.buildStage(source);
      });
    }

    const total = stage.instructions.filter(addsLayer).length + 1;
    let count = 1;
    const prefix = stages.length > 1 ? `${labelOf(stages, stage)} ` : '';
    const position = () => `[${prefix}${count}/${total}]`;
    const builder = await this.at(stage.from, () => this.startStage(stage, `${position()} FROM`));

    // The base image's triggers run once, and are not inherited.
    const triggers = builder.image.document.config?.OnBuild?.splice(0) ?? [];
    for (const trigger of triggers) {
      const title = `${position()} ONBUILD ${trigger.split('\n', 1)}`;
      await this.at(stage.from, () => builder.apply(parseTrigger(trigger, stage.from.line), title));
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
