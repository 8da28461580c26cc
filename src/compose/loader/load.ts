// Loads a project from its Compose files and env files, for the terminal and the editor.

import { absolute, basename, dirname } from '../../files/path.ts';
import { messageOf } from '../../lib/errors.ts';
import { isObject } from '../../lib/is-object.ts';
import { checkReferences, normalize, withDependencies } from './normalize.ts';
import { errorAt, mapValues, type Path } from './rules.ts';
import { composeFile, type Model, type Service } from './schema.ts';
import { parseSource } from './source.ts';
import { interpolate, parseEnvFile } from './variables.ts';

/** A warning, or an error of `loadProject`. With `isUnset`, setting a variable would solve it. */
export type Problem = { message: string; at?: { file: string; line: number } | undefined; isUnset?: boolean };
/** Undefined if there is no such file. */
export type Read = (path: string) => Promise<string | undefined>;
export type Project = Awaited<ReturnType<typeof loadProject>>;

/** An empty list or name means the default. Naming `services` enables their profiles. */
interface Options extends Record<'files' | 'envFiles' | 'profiles' | 'services', string[]> {
  name: string;
  cwd: string;
  environment: Record<string, string>;
  read: Read;
  warn(problem: Problem): void;
}

export class NoComposeFile extends Error {}

/** The default file of the nearest directory that has one, and its override file. */
export async function defaultFiles(folder: string, read: Read): Promise<string[]> {
  const first = async (infix: string) => {
    for (const name of ['compose*.yaml', 'compose*.yml', 'docker-compose*.yml', 'docker-compose*.yaml']) {
      const path = absolute(name.replace('*', infix), folder);
      if ((await read(path)) !== undefined) return [path];
    }
    return [];
  };
  const [base] = await first('');
  return base ? [base, ...(await first('.override'))] : folder === '/' ? [] : defaultFiles(dirname(folder), read);
}

export async function loadProject({ cwd, read, services: named, ...options }: Options) {
  const values = new Map(Object.entries(options.environment));
  /** The files that a path refers to. */
  let current: ReturnType<typeof parseSource>[] = [];
  const locate = (path: Path) => current.map(({ find }) => find(path)).sort((a, b) => a.depth - b.depth);
  const warned = new Set<string>();
  const warn = (message: string, path: Path, isUnset = false) => {
    if (!warned.has(message) && warned.size < 100) options.warn({ message, at: locate(path).pop()?.place(), isUnset });
    warned.add(message);
  };
  let size = 0;
  const spend = (more: number) => {
    size += more;
    if (size > 2_000_000) throw errorAt([], 'the project is too large with its aliases, variables and ports expanded');
  };
  const variablesAt = (path: Path) => ({
    spend,
    get: (name: string) => values.get(name),
    onUnset: (name: string) => warn(`The "${name}" variable is not set. Defaulting to a blank string.`, path, true),
  });

  async function readEnvFiles(files: Service['env_file'] = [], at: Path = []) {
    const found = new Map<string, string>();
    for (const { path = '', required = true } of files) {
      const text = await read(absolute(path, cwd));
      if (text === undefined && required) throw errorAt(at, `env file ${absolute(path, cwd)} not found`);
      parseEnvFile(path, text ?? '', variablesAt(at), found);
    }
    return found;
  }

  async function addVariables(folder: string): Promise<void> {
    const given = options.envFiles.map((path) => ({ path }));
    const found = await readEnvFiles(given.length > 0 ? given : [{ path: `${folder}/.env`, required: false }]);
    for (const [name, value] of found) {
      if (!values.has(name)) values.set(name, value);
    }
  }

  function interpolated(value: unknown, path: Path): unknown {
    spend(10 + `${path.at(-1)}`.length + (typeof value === 'string' ? value.length : 0));
    if (Array.isArray(value)) return value.map((item, index) => interpolated(item, [...path, index]));
    if (isObject(value)) return mapValues(value, (item, key) => interpolated(item, [...path, key]));
    try {
      return typeof value === 'string' ? interpolate(value, variablesAt(path)) : value;
    } catch (cause) {
      const error = errorAt(path, `error while interpolating ${path.join('.')}: ${messageOf(cause)}`);
      throw Object.assign(error, { isUnset: (cause as Problem).isUnset });
    }
  }

  const setting = (given: string[], variable: string, separator: string) =>
    given.length > 0 ? given : (values.get(variable) ?? '').split(separator).filter(Boolean);

  try {
    await addVariables(dirname(options.files[0] ?? '.'));
    const listed = setting(options.files, 'COMPOSE_FILE', values.get('COMPOSE_PATH_SEPARATOR') || ':');
    const files = listed.length > 0 ? listed.map((file) => absolute(file, cwd)) : await defaultFiles(cwd, read);
    if (!files[0]) throw new NoComposeFile('no configuration file provided: not found');
    const folder = dirname(files[0]);
    await addVariables(folder);
    const sources: typeof current = [];
    let derived = basename(folder);
    for (const file of files) {
      const text = await read(file);
      if (text === undefined) throw new Error(`open ${file}: no such file or directory`);
      const source = parseSource(file, text);
      current = [source];
      if (source.error) throw errorAt([], `yaml: ${source.error.message}`);
      derived = String((isObject(source.value) && interpolated(source.value['name'], ['name'])) || derived);
      sources.push(source);
    }
    const name =
      options.name || values.get('COMPOSE_PROJECT_NAME') || derived.toLowerCase().replace(/^[\W_]+|[^\w-]/g, '');
    if (!/^[a-z\d][a-z\d_-]*$/.test(name)) {
      throw new Error(`invalid project name "${name}": use only lowercase letters, digits, hyphens and underscores`);
    }
    values.set('COMPOSE_PROJECT_NAME', name);

    let merged: unknown;
    for (const source of sources) {
      current = [source];
      merged = source.merge(merged, composeFile(interpolated(source.value, []), { path: [], folder, warn, spend }));
    }
    current = sources;
    // JSON drops the keys that were reset.
    const model: Model = { ...JSON.parse(JSON.stringify(merged)), name };
    const all = new Map(Object.entries(model.services ?? {}).sort(([a], [b]) => (a < b ? -1 : 1)));
    if (all.size === 0) throw errorAt([], 'empty compose file: it has no services');
    normalize(model, folder, values);
    for (const key of named) {
      if (!all.has(key)) throw new Error(`no such service: ${key}`);
    }
    const implied = named.flatMap((key) => all.get(key)?.profiles ?? []);
    const active = [...setting(options.profiles, 'COMPOSE_PROFILES', ','), ...implied];
    const isEnabled = ({ profiles }: Service) =>
      !profiles?.length || ['*', ...profiles].some((each) => active.includes(each));
    model.services = Object.fromEntries([...all].filter(([, service]) => isEnabled(service)));
    checkReferences(model);
    const selected = withDependencies(model.services, named.length > 0 ? named : undefined);
    for (const key of selected) {
      const { env_file, ...service } = all.get(key)!;
      const inherited = Object.fromEntries(await readEnvFiles(env_file, ['services', key, 'env_file']));
      model.services[key] = { ...service, environment: { ...inherited, ...service.environment } };
    }
    // `model` has the enabled services, and `selected` the named ones after their dependencies.
    return { model, files, selected, declared: [...all.keys()] };
  } catch (error) {
    const { path } = error as { path?: Path };
    throw Array.isArray(path) ? Object.assign(error as Error, { at: locate(path).pop()?.place() }) : error;
  }
}
