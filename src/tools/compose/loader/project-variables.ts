// The variables of a project, from the shell and from env files, and their interpolation in Compose files.

import { parseEnvFile } from './env-file.ts';
import type { ProjectFiles } from './files.ts';
import { parseRawEnvFile } from './raw-env-file.ts';
import { type Reporter, valueOverhead } from './reporter.ts';
import { errorAt, fail, mapValues, ownValue, type Path } from './rules.ts';
import { isMapping, printScalar } from './scalars.ts';
import type { Service } from './schema.ts';
import { resolveHostPath } from './value-rules.ts';
import { InterpolationError, interpolate, UnsetVariableError, type Variables } from './variables.ts';

type EnvFileReferences = Partial<NonNullable<Service['env_file']>[number]>[];

export interface EnvFile {
  file: string;
  text: string;
  isRaw: boolean;
  /** The variables of the project that named it. */
  variable(name: string): string | undefined;
}

/** ${NAME:+WORD} or ${NAME:?WORD}, with or without the colon. */
const conditionalWord = /\$\{\w+:?[+?]/;

/** Roughly what `config` prints for a value, without its children. Each of its lines is indented by its depth. */
function printedSize(value: unknown, path: Path): number {
  const text = typeof value === 'string' ? value : '';
  const lineCount = text.split('\n').length;
  return valueOverhead + String(path.at(-1)).length + text.length + lineCount * path.length;
}

export class ProjectVariables {
  private readonly values = new Map<string, string>();
  private readonly outer: (name: string) => string | undefined;
  private readonly files: ProjectFiles;
  private readonly reporter: Reporter;

  /** `outer` has the variables of the shell or of the including project, which env files do not override. */
  constructor(outer: (name: string) => string | undefined, files: ProjectFiles, reporter: Reporter) {
    this.outer = outer;
    this.files = files;
    this.reporter = reporter;
  }

  /** The variables of a project that this one includes. */
  nested(): ProjectVariables {
    return new ProjectVariables((name) => this.get(name), this.files, this.reporter);
  }

  get(name: string): string | undefined {
    return this.values.get(name) ?? this.outer(name);
  }

  set(name: string, value: string): void {
    this.values.set(name, value);
  }

  list(name: string, separator: string): string[] {
    const value = this.get(name) ?? '';
    return value.split(separator).filter((item) => item !== '');
  }

  /** The variables, with warnings that point at `path`. */
  at(path: Path): Variables {
    const { reporter } = this;
    return {
      get: (name) => this.get(name),
      countSize: (characters) => reporter.countSize(characters),
      onUnset: (name) => {
        const message = `The "${name}" variable is not set. Defaulting to a blank string.`;
        const isUnset = true;
        reporter.warn(message, path, isUnset);
      },
    };
  }

  /** Existing variables keep their values. */
  async addFrom(references: EnvFileReferences, folder: string, at: Path = []): Promise<void> {
    const files = await this.readEnvFiles(references, folder, at);
    for (const [name, value] of this.parseEnvFiles(files, at)) {
      if (this.get(name) === undefined) this.values.set(name, value);
    }
    // Compose reads these files twice, so a variable that is set further down can make a line fail.
    for (const { file, text } of files) {
      if (conditionalWord.test(text)) parseEnvFile(file, text, { ...this.at([]), onUnset() {} }, new Map());
    }
  }

  /** Counts each file towards the limit, so that it can be refused before it is parsed. */
  async readEnvFiles(references: EnvFileReferences, folder: string, at: Path): Promise<EnvFile[]> {
    const files: EnvFile[] = [];
    for (const { path = '', required = true, format, ...origin } of references) {
      const file = resolveHostPath(path, origin.folder ?? folder);
      const variable = origin.variable ?? ((name: string) => this.get(name));
      const text = await this.files.envText(file);
      if (text === undefined && required) throw errorAt(at, `env file ${file} not found`);
      this.reporter.countSize(text?.length ?? 0);
      if (text) files.push({ file, text, isRaw: format === 'raw', variable });
    }
    return files;
  }

  /** A reference takes the project's variable, or else that of `environment`, or else an earlier one of the files. */
  parseEnvFiles(files: EnvFile[], at: Path, environment: Service['environment'] = {}): Map<string, string> {
    const values = new Map<string, string>();
    for (const { file, text, isRaw, variable } of files) {
      const context = {
        ...this.at(at),
        get: (name: string) => variable(name) ?? (ownValue(environment, name) as string | null) ?? undefined,
      };
      const parse = isRaw ? parseRawEnvFile : parseEnvFile;
      parse(file, text, context, values);
    }
    return values;
  }

  /** Copies a YAML value, and replaces the variables in every string. */
  interpolateAll(value: unknown, path: Path): unknown {
    this.reporter.countSize(printedSize(value, path));
    const interpolateChild = (child: unknown, step: string | number) => this.interpolateAll(child, [...path, step]);
    if (Array.isArray(value)) return value.map(interpolateChild);
    if (isMapping(value)) return mapValues(value, interpolateChild);
    if (typeof value === 'number' && !Number.isFinite(value)) {
      fail({ path }, `is an unsupported value: ${printScalar(value)}. Put it in quotes`);
    }
    if (typeof value !== 'string') return value;
    try {
      return interpolate(value, this.at(path));
    } catch (cause) {
      if (!(cause instanceof InterpolationError)) throw cause;
      const error = errorAt(path, `error while interpolating ${path.join('.')}: ${cause.message}`);
      throw Object.assign(error, { isUnset: cause instanceof UnsetVariableError });
    }
  }
}
