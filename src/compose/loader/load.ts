// Loads a project from its Compose files and env files, for the terminal and the editor.

import { absolute, basename, dirname } from '../../files/path.ts';
import { messageOf } from '../../lib/errors.ts';
import { isObject } from '../../lib/is-object.ts';
import { defaultFiles, type Read } from './default-files.ts';
import { parseEnvFile } from './env-file.ts';
import { merge } from './merge.ts';
import { normalize } from './normalize.ts';
import { checkReferences, withDependencies } from './references.ts';
import { type Problem, Reporter } from './reporter.ts';
import { errorAt, mapValues, type Path, type Scope } from './rules.ts';
import { composeFile, type Model, type Service } from './schema.ts';
import { parseSource, type Source } from './source.ts';
import { interpolate, UnsetVariableError, type Variables } from './variables.ts';

export interface Project {
  /** Has only the services that the profiles enable. */
  model: Model;
  /** The absolute paths of the Compose files. */
  files: string[];
  /** The named services, or else all enabled ones, each after its dependencies. */
  selected: string[];
  /** All services of the files, enabled or not. */
  declared: string[];
}

/** An empty list or name means the default. */
interface Options {
  name: string;
  files: string[];
  envFiles: string[];
  profiles: string[];
  /** Naming a service enables its profiles. */
  services: string[];
  cwd: string;
  environment: Record<string, string>;
  read: Read;
  warn(problem: Problem): void;
}

export class NoComposeFile extends Error {}

const validProjectName = /^[a-z\d][a-z\d_-]*$/;
const invalidNameCharacters = /^[\W_]+|[^\w-]/g;
/** What each value adds to the expanded size, besides its key and its text. */
const valueOverhead = 10;

class Loader {
  private readonly options: Options;
  private readonly reporter: Reporter;
  private readonly variables: Map<string, string>;

  constructor(options: Options, reporter: Reporter) {
    this.options = options;
    this.reporter = reporter;
    this.variables = new Map(Object.entries(options.environment));
  }

  async load(): Promise<Project> {
    // An env file can set COMPOSE_FILE, so one is read before the project directory is known.
    await this.addVariables(dirname(this.options.files[0] ?? '.'));
    const files = await this.findFiles();
    if (!files[0]) throw new NoComposeFile('no configuration file provided: not found');
    const folder = dirname(files[0]);
    await this.addVariables(folder);

    const { sources, declaredName } = await this.readSources(files);
    const name = this.projectName(declaredName ?? basename(folder));
    this.variables.set('COMPOSE_PROJECT_NAME', name);

    const model = this.mergeSources(sources, folder, name);
    const declared = Object.keys(model.services ?? {}).sort();
    if (declared.length === 0) throw errorAt([], 'empty compose file: it has no services');
    normalize(model, folder, this.variables);
    model.services = this.enabledServices(model, declared);
    checkReferences(model);

    const named = this.options.services;
    const selected = withDependencies(model.services, named.length > 0 ? named : undefined);
    for (const key of selected) model.services[key] = await this.withEnvFiles(key, model.services[key]!);
    return { model, files, selected, declared };
  }

  /** Adds the variables of --env-file, or else of the folder's .env. Existing ones keep their values. */
  private async addVariables(folder: string): Promise<void> {
    const given = this.options.envFiles.map((path) => ({ path }));
    const files = given.length > 0 ? given : [{ path: `${folder}/.env`, required: false }];
    for (const [name, value] of await this.readEnvFiles(files, [])) {
      if (!this.variables.has(name)) this.variables.set(name, value);
    }
  }

  private async findFiles(): Promise<string[]> {
    const { files, cwd, read } = this.options;
    const separator = this.variables.get('COMPOSE_PATH_SEPARATOR') || ':';
    const listed = files.length > 0 ? files : this.listVariable('COMPOSE_FILE', separator);
    if (listed.length === 0) return defaultFiles(cwd, read);
    return listed.map((file) => absolute(file, cwd));
  }

  /** `declaredName` is the last top-level `name` in the files. */
  private async readSources(files: string[]) {
    const sources: Source[] = [];
    let declaredName: string | undefined;
    for (const file of files) {
      const text = await this.options.read(file);
      if (text === undefined) throw new Error(`open ${file}: no such file or directory`);
      const source = parseSource(file, text);
      this.reporter.sources = [source];
      if (source.error) throw errorAt([], `yaml: ${source.error.message}`);
      sources.push(source);

      if (!isObject(source.value)) continue;
      const name = this.interpolateAll(source.value['name'], ['name']);
      if (name) declaredName = String(name);
    }
    return { sources, declaredName };
  }

  private projectName(fallback: string): string {
    const given = this.options.name || this.variables.get('COMPOSE_PROJECT_NAME');
    const name = given || fallback.toLowerCase().replace(invalidNameCharacters, '');
    if (!validProjectName.test(name)) {
      throw new Error(`invalid project name "${name}": use only lowercase letters, digits, hyphens and underscores`);
    }
    return name;
  }

  private mergeSources(sources: Source[], folder: string, name: string): Model {
    const { reporter } = this;
    const scope: Scope = {
      path: [],
      folder,
      warn: (message, path) => reporter.warn(message, path),
      countSize: (characters) => reporter.countSize(characters),
    };
    let merged: unknown;
    for (const source of sources) {
      reporter.sources = [source];
      const checked = composeFile(this.interpolateAll(source.value, []), scope);
      merged = merge(merged, checked, source);
    }
    reporter.sources = sources;
    // JSON drops the keys that were reset.
    return { ...JSON.parse(JSON.stringify(merged)), name };
  }

  private enabledServices({ services }: Model, declared: string[]): Model['services'] {
    const given = this.options.profiles;
    const active = new Set(given.length > 0 ? given : this.listVariable('COMPOSE_PROFILES', ','));
    for (const key of this.options.services) {
      if (!declared.includes(key)) throw new Error(`no such service: ${key}`);
      for (const profile of services[key]?.profiles ?? []) active.add(profile);
    }

    const enabled = declared.filter((key) => {
      const profiles = services[key]?.profiles ?? [];
      if (profiles.length === 0 || active.has('*')) return true;
      return profiles.some((profile) => active.has(profile));
    });
    return Object.fromEntries(enabled.map((key) => [key, services[key]!]));
  }

  /** Replaces `env_file` by its variables, which `environment` overrides. */
  private async withEnvFiles(key: string, { env_file = [], ...service }: Service): Promise<Service> {
    const fromFiles = await this.readEnvFiles(env_file, ['services', key, 'env_file']);
    const environment = { ...Object.fromEntries(fromFiles), ...service.environment };
    return { ...service, environment };
  }

  private async readEnvFiles(files: NonNullable<Service['env_file']>, at: Path) {
    const found = new Map<string, string>();
    for (const { path = '', required = true } of files) {
      const file = absolute(path, this.options.cwd);
      const text = await this.options.read(file);
      if (text === undefined && required) throw errorAt(at, `env file ${file} not found`);
      parseEnvFile(path, text ?? '', this.variablesAt(at), found);
    }
    return found;
  }

  /** Replaces the variables in every string of a YAML value. */
  private interpolateAll(value: unknown, path: Path): unknown {
    const keyLength = String(path.at(-1)).length;
    const textLength = typeof value === 'string' ? value.length : 0;
    this.reporter.countSize(valueOverhead + keyLength + textLength);

    const interpolateChild = (child: unknown, step: string | number) => this.interpolateAll(child, [...path, step]);
    if (Array.isArray(value)) return value.map(interpolateChild);
    if (isObject(value)) return mapValues(value, interpolateChild);
    if (typeof value !== 'string') return value;
    try {
      return interpolate(value, this.variablesAt(path));
    } catch (cause) {
      const error = errorAt(path, `error while interpolating ${path.join('.')}: ${messageOf(cause)}`);
      throw Object.assign(error, { isUnset: cause instanceof UnsetVariableError });
    }
  }

  /** The project's variables, with warnings that point at `path`. */
  private variablesAt(path: Path): Variables {
    return {
      get: (name) => this.variables.get(name),
      countSize: (characters) => this.reporter.countSize(characters),
      onUnset: (name) => {
        const message = `The "${name}" variable is not set. Defaulting to a blank string.`;
        const isUnset = true;
        this.reporter.warn(message, path, isUnset);
      },
    };
  }

  private listVariable(name: string, separator: string): string[] {
    const value = this.variables.get(name) ?? '';
    return value.split(separator).filter((item) => item !== '');
  }
}

/** Rejects with a `Problem`. */
export async function loadProject(options: Options): Promise<Project> {
  const reporter = new Reporter(options.warn);
  try {
    return await new Loader(options, reporter).load();
  } catch (error) {
    if (error instanceof Error && 'path' in error && Array.isArray(error.path)) {
      throw Object.assign(error, { at: reporter.locate(error.path) });
    }
    throw error;
  }
}
