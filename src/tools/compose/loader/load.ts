// Loads a project from its Compose files and env files, for the terminal and the editor.

import { absolute, basename, dirname } from '../../../base/files/path.ts';
import { assemble } from './assemble.ts';
import { checkConsistency } from './consistency.ts';
import { defaultFiles, type Read } from './default-files.ts';
import { refuseDeferred } from './deferred-errors.ts';
import { ComposeDocuments } from './documents.ts';
import { ProjectFiles } from './files.ts';
import { normalize } from './normalize.ts';
import { enabledServices, profilesOf } from './profiles.ts';
import { type EnvFile, ProjectVariables } from './project-variables.ts';
import { checkReferences, removeDisabledDependencies, withDependencies } from './references.ts';
import { type Problem, Reporter } from './reporter.ts';
import { errorAt, ownValue, type Path } from './rules.ts';
import type { Model, Service } from './schema.ts';
import type { Source } from './source.ts';

export interface Project {
  /** Has only the services that the profiles enable. */
  model: Model;
  /** The absolute paths of the Compose files. */
  files: string[];
  /** Those, and the files that they include or extend. */
  allFiles: string[];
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
  /** Also those of the active services that are not named, as `config` does. */
  readsAllEnvFiles?: boolean;
  cwd: string;
  environment: Record<string, string>;
  read: Read;
  warn(problem: Problem): void;
}

const validProjectName = /^[a-z\d][a-z\d_-]*$/;
const invalidNameCharacters = /^[\W_]+|[^\w-]/g;
const maxServices = 1000;

class Loader {
  private readonly documents: ComposeDocuments;
  private readonly options: Options;
  private readonly reporter: Reporter;
  private readonly variables: ProjectVariables;

  constructor(options: Options) {
    const reporter = new Reporter(options.warn);
    const files = new ProjectFiles(options.read, reporter);
    const environment = new Map(Object.entries(options.environment));
    this.options = options;
    this.reporter = reporter;
    this.documents = new ComposeDocuments(files);
    this.variables = new ProjectVariables((name) => environment.get(name), files, reporter);
  }

  async load(): Promise<Project> {
    try {
      return await this.readProject();
    } catch (error) {
      throw error instanceof Error ? this.reporter.explain(error) : error;
    }
  }

  private async readProject(): Promise<Project> {
    const { cwd, envFiles, services: named } = this.options;
    // An env file can set COMPOSE_FILE, so one is read before the project directory is known.
    const firstFolder = absolute(dirname(this.options.files[0] ?? '.'), cwd);
    await this.addVariables(firstFolder);
    const files = await this.findFiles();
    if (!files[0]) throw new Error('no configuration file provided: not found');
    const folder = dirname(files[0]);
    if (envFiles.length === 0 && folder !== firstFolder) await this.addVariables(folder);

    const sources: Source[] = [];
    for (const file of files) sources.push(...(await this.documents.read(file)));
    const name = this.projectName(sources, folder);
    this.variables.set('COMPOSE_PROJECT_NAME', name);

    const model = await this.mergeSources(sources, folder, name);
    const declared = Object.keys(model.services ?? {}).sort();
    if (declared.length === 0) throw errorAt([], 'empty compose file: it has no services');
    if (declared.length > maxServices) throw errorAt(['services'], `the project has over ${maxServices} services`);
    const profiles = this.activeProfiles();
    const active = Object.keys(enabledServices(model.services, profiles));
    model.services = enabledServices(model.services, [...profiles, ...profilesOf(model.services, named)]);
    normalize(model, folder, this.variables.at([]));
    checkConsistency(model, new Set(active), new Set(declared));
    checkReferences(model);

    const selected = withDependencies(model.services, named.length > 0 ? named : undefined);
    if (named.length > 0) removeDisabledDependencies(model.services);
    await this.addEnvFiles(model, new Set(this.options.readsAllEnvFiles ? [...selected, ...active] : selected), folder);
    return { model, files, allFiles: [...this.documents.byFile.keys()], selected, declared };
  }

  /** Adds the variables of --env-file, or else of the folder's .env. */
  private addVariables(folder: string): Promise<void> {
    const given = this.options.envFiles.map((path) => ({ path }));
    if (given.length > 0) return this.variables.addFrom(given, this.options.cwd);
    return this.variables.addFrom([{ path: '.env', required: false }], folder);
  }

  private async findFiles(): Promise<string[]> {
    const { files, cwd, read } = this.options;
    const separator = this.variables.get('COMPOSE_PATH_SEPARATOR') || ':';
    const listed = files.length > 0 ? files : this.variables.list('COMPOSE_FILE', separator);
    if (listed.length === 0) return defaultFiles(cwd, read);
    return listed.map((file) => absolute(file, cwd));
  }

  /** The last top-level `name` in the files, or else the name of the directory. */
  private defaultName(sources: Source[], folder: string): string {
    const source = sources.findLast(({ value }) => ownValue(value, 'name'));
    if (!source) return basename(folder);
    this.reporter.sources = [source];
    const declared = String(this.variables.interpolateAll(ownValue(source.value, 'name'), ['name']));
    if (!declared) throw errorAt(['name'], 'project name must not be empty: set its variable, or remove this line');
    return declared;
  }

  private projectName(sources: Source[], folder: string): string {
    const given = this.options.name || this.variables.get('COMPOSE_PROJECT_NAME');
    const written = given || this.defaultName(sources, folder);
    const name = given || written.toLowerCase().replace(invalidNameCharacters, '');
    if (!validProjectName.test(name)) {
      throw new Error(`invalid project name "${written}": use only lowercase letters, digits, hyphens and underscores`);
    }
    return name;
  }

  private async mergeSources(sources: Source[], folder: string, name: string): Promise<Model> {
    const { documents, reporter, variables } = this;
    const merged = await assemble(sources, { documents, reporter, variables, folder });
    const others = [...documents.byFile.values()].flat().filter((source) => !sources.includes(source));
    reporter.sources = [...others, ...sources];
    refuseDeferred(merged, reporter);
    return { ...merged, name } as Model;
  }

  private activeProfiles(): string[] {
    if (this.options.profiles.length > 0) return this.options.profiles;
    return this.variables.list('COMPOSE_PROFILES', ',').map((profile) => profile.trim());
  }

  /** Replaces each `env_file` by its variables, which `environment` overrides. */
  private async addEnvFiles({ services }: Model, keys: Set<string>, folder: string): Promise<void> {
    const uses: [Service, Path, EnvFile[]][] = [];
    for (const key of keys) {
      const service = services[key]!;
      const path = ['services', key, 'env_file'];
      uses.push([service, path, await this.variables.readEnvFiles(service.env_file ?? [], folder, path)]);
    }
    // By now, all uses of all files have been counted towards the limit.
    for (const [service, path, envFiles] of uses) {
      const fromFiles = this.variables.parseEnvFiles(envFiles, path, service.environment);
      service.environment = { ...Object.fromEntries(fromFiles), ...service.environment };
      delete service.env_file;
    }
  }
}

/** Rejects with a `Problem`. */
export const loadProject = (options: Options): Promise<Project> => new Loader(options).load();
