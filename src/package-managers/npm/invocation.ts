// What the image's npm script (images/containers/node/files/usr/bin/npm) reports about a command. Learners' images
// contain that script, so fields can only be appended.

import { isObject } from '../../base/lib/is-object.ts';

type Ranges = Record<string, string>;

export interface PackageJson {
  name?: string;
  version?: string;
  scripts?: Record<string, string>;
  engines?: Ranges;
  bin?: string | Record<string, string>;
  directories?: { bin?: string };
  os?: string | string[];
  cpu?: string | string[];
  dependencies?: Ranges;
  devDependencies?: Ranges;
  optionalDependencies?: Ranges;
  peerDependencies?: Ranges;
  peerDependenciesMeta?: Record<string, { optional?: boolean }>;
}

export interface NodeModules {
  /** The paths of the files in each .bin folder. */
  programs: Set<string>;
  /** The paths that npm would not have left so, such as linked packages, dangling links and read-only folders. */
  unusual: string[];
  hiddenLockFile: string;
  /** The package.json of every package, as `head` prints several files. */
  manifests: string;
}

export interface Invocation {
  directory: string;
  args: string[];
  isProduction: boolean;
  /** The existing files that change what npm does, such as lock files and .npmrc. */
  files: string[];
  manifest: PackageJson;
  /** Undefined if there is no package.json. */
  manifestText: string | undefined;
  lockFile: string;
  /** For `npm init`, the directory's entries. Otherwise the global packages and programs, if those can be changed. */
  listing: string[];
  canWriteLockFile: boolean;
  /** Undefined if the script is from an older image, or its report was cut off. Empty for `npm ci`. */
  nodeModules: NodeModules | undefined;
}

/** Whether an installation command is `npm ci` or `npm clean-install`. */
export const isCleanInstall = ({ args }: Invocation): boolean => args[0]?.startsWith('c') ?? false;

export const hasInstallScript = ({ scripts }: PackageJson): boolean =>
  Boolean(scripts?.preinstall || scripts?.install || scripts?.postinstall);

/** A shortcut throws unless it is sure to do what npm would. The real npm then runs, and reports any error. */
export function assume(condition: unknown, what: string): asserts condition {
  if (!condition) throw new Error(`the shortcut needs ${what}`);
}

/** Declines if the object has one of the `keys`, which are separated by spaces. */
export function assumeNone(object: unknown, keys: string): void {
  for (const key of keys.split(' ')) assume(!(isObject(object) && key in object), `no "${key}"`);
}

/** Like npm, this allows a byte order mark. */
export function parseObject(text: string, file: string): Record<string, unknown> {
  let value: unknown;
  try {
    value = JSON.parse(text.replace(/^\uFEFF/, ''));
  } catch {
    // The real npm reports where the error is.
  }
  assume(isObject(value), `a JSON object in ${file}`);
  return value;
}

const isText = (value: unknown) => typeof value === 'string';
const hasOnlyText = (value: unknown) => typeof value === 'object' && Object.values(value ?? {}).every(isText);

/** Declines unless the fields that an installation reads have the types of `PackageJson`. */
export function assumeWellFormed(manifest: PackageJson): void {
  const { dependencies, optionalDependencies, peerDependencies, os, cpu, bin } = manifest;
  for (const ranges of [dependencies, optionalDependencies, peerDependencies]) {
    assume(!ranges || hasOnlyText(ranges), 'dependencies with a text for each range');
  }
  for (const value of [os, cpu, bin]) assume(!value || isText(value) || hasOnlyText(value), 'text in os, cpu and bin');
}

const lines = (field: string) => field.split('\n').slice(0, -1);

/** Each line of `facts` has a keyword and a path. */
function readUpdateFields([facts = '', hiddenLockFile = '', manifests = '', end]: string[]) {
  if (end !== 'end') return { canWriteLockFile: false, nodeModules: undefined };
  const pathsOf = (keyword: string) =>
    lines(facts)
      .filter((line) => line.startsWith(`${keyword} `))
      .map((line) => line.slice(keyword.length + 1));
  return {
    canWriteLockFile: pathsOf('writable').includes('package-lock.json'),
    nodeModules: { programs: new Set(pathsOf('program')), unusual: pathsOf('unusual'), hiddenLockFile, manifests },
  };
}

export function readInvocation(body: string): Invocation {
  const [directory = '', args = '', exports = '', listed = '', text = '', lockFile = '', listing = '', ...rest] =
    body.split('\0');
  const withoutNewline = (field: string) => field.slice(0, -1);
  const manifestText = text === 'absent' ? undefined : text.replace(/^\uFEFF/, '');
  const manifest: PackageJson = parseObject(manifestText ?? '{}', 'package.json');
  const files = lines(listed);

  assume(!/^export npm_config_/im.test(exports), 'the default configuration');
  assume(!files.some((name) => /(npmrc|package\.json)$/.test(name)), 'no .npmrc or enclosing project');
  assumeNone(manifest, 'workspaces devEngines');

  const isProduction = /^export NODE_ENV='production'$/m.test(exports);
  return {
    directory: withoutNewline(directory),
    args: lines(args),
    isProduction,
    files,
    manifest,
    manifestText,
    lockFile,
    listing: lines(listing),
    ...readUpdateFields(rest),
  };
}
