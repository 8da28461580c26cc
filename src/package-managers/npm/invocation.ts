// What the image's npm script (images/containers/node/files/usr/bin/npm) reports about a command. Learners' images
// contain that script, so fields can only be appended.

type Ranges = Record<string, string>;

export interface PackageJson {
  name?: string;
  version?: string;
  scripts?: Record<string, string>;
  engines?: Ranges;
  bin?: string | Record<string, string>;
  directories?: { bin?: string };
  os?: string[];
  cpu?: string[];
  dependencies?: Ranges;
  devDependencies?: Ranges;
  optionalDependencies?: Ranges;
  peerDependencies?: Ranges;
  peerDependenciesMeta?: Record<string, { optional?: boolean }>;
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
export function assumeNone(object: object | undefined, keys: string): void {
  for (const key of keys.split(' ')) assume(!(object && key in object), `no "${key}"`);
}

export function readInvocation(body: string): Invocation {
  const [directory = '', args = '', exports = '', listed = '', text = '', lockFile = '', listing = ''] =
    body.split('\0');
  const lines = (field: string) => field.split('\n').slice(0, -1);
  const withoutNewline = (field: string) => field.slice(0, -1);
  const manifestText = text === 'absent' ? undefined : text.replace(/^\uFEFF/, '');
  const manifest: PackageJson = JSON.parse(manifestText ?? '{}');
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
  };
}
