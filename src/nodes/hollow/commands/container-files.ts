// The file system as a simulated command sees it: the container's volumes, and a few directories that its image is
// known to have.

import { cleanPath, dirname, joinPath } from '../../../base/files/path.ts';
import { isWithin } from '../../../kubernetes/cri/node-files.ts';
import type { ContainerConfig } from '../../../kubernetes/cri/runtime.ts';
import { type HollowFiles, isSimulatedVolume, resolveMount } from '../files.ts';
import { type CommandFiles, Unsupported } from './context.ts';

const commonDirectories = ['/bin', '/dev/shm', '/etc', '/home', '/root', '/tmp', '/usr/bin', '/var/spool'];
const distributionDirectories = [
  '/mnt',
  '/opt',
  '/run',
  '/srv',
  '/usr/local/bin',
  '/usr/share',
  '/var/cache',
  '/var/lib',
  '/var/log',
  '/var/run',
  '/var/tmp',
];
const directoriesByImage = new Map([
  ['busybox', ['/var/www']],
  ['redis', ['/data']],
  ['nginx', ['/usr/share/nginx/html', '/etc/nginx/conf.d', '/var/log/nginx']],
  ['httpd', ['/usr/local/apache2/htdocs']],
]);
const worldWritableDirectories = ['/tmp', '/var/tmp'];
const rootOnlyDirectories = ['/bin', '/etc', '/root', '/usr/bin'];
/** Directories that matter only to wildcards. */
const systemDirectories = ['/boot', '/lib', '/lib64', '/media', '/proc', '/sbin', '/sys'];

/** Patterns that could match "." or "..", which every directory has. */
const mayMatchDotEntry = /^\.(\.\**$|[*?[])/;
const bracketExpression = /\[[!^]?.(\[:\w+:\]|[^\]])*\]+/g;

/** Matches at least the names that a wildcard pattern does: brackets and punctuation stand for any character. */
function looseMatcher(pattern: string): RegExp {
  const simplified = pattern.replaceAll('\\', '').replace(bracketExpression, '?');
  const source = simplified.replace(/[^\w*]/g, '.').replace(/\*+/g, '.*');
  return new RegExp(`^${source}$`);
}

/** The names of a directory's entries, given paths that may lie at any depth below it. */
function entriesIn(directory: string, paths: readonly string[]): string[] {
  const prefix = directory.replace(/\/?$/, '/');
  const below = paths.filter((path) => path.startsWith(prefix));
  return below.map((path) => path.slice(prefix.length).split('/')[0] ?? '');
}

export class ContainerFiles implements CommandFiles {
  private readonly files: HollowFiles;
  private readonly config: ContainerConfig;
  /** These and their ancestors exist outside the volumes. */
  private readonly imageDirectories: string[];

  /** `imageName` has no registry or tag, as in "nginx". */
  constructor(files: HollowFiles, config: ContainerConfig, imageName: string) {
    this.files = files;
    this.config = config;
    this.imageDirectories = [
      ...commonDirectories,
      ...(imageName === 'busybox' ? [] : distributionDirectories),
      ...(directoriesByImage.get(imageName) ?? []),
      config.workingDir,
    ];
  }

  /** A trailing slash is kept, because such a path cannot name a file. */
  resolve(path: string): string {
    if (path === '' || path.split('/').includes('..')) throw new Unsupported(`the path "${path}"`);
    const resolved = joinPath(this.config.workingDir || '/', path);
    return path.endsWith('/') ? `${resolved}/` : resolved;
  }

  read(path: string): string | null | undefined {
    const content = this.files.readMounted(this.config.mounts, path);
    if (content) return new TextDecoder().decode(content);
    return path.endsWith('/') || this.isDirectory(path) ? undefined : content;
  }

  canWrite(path: string): boolean {
    if (path.endsWith('/') || this.isDirectory(path) || !this.isDirectory(dirname(path))) return false;
    const mount = resolveMount(this.config.mounts, path);
    if (mount) return !mount.readonly;

    const { readonlyRootfs, runAsUser = 0 } = this.config.securityContext;
    if (dirname(path) === '/dev/shm') return true;
    if (readonlyRootfs || isWithin(path, '/dev')) return false;
    return runAsUser === 0 || worldWritableDirectories.includes(dirname(path));
  }

  mayWrite(path: string): boolean {
    if (path.endsWith('/') || this.isDirectory(path) || this.isFile(dirname(path))) return false;
    const mount = resolveMount(this.config.mounts, path);
    // Only a hostPath can have directories that the node does not know.
    if (mount) return !mount.readonly && this.read(path) === undefined;

    const { privileged, readonlyRootfs, runAsUser = 0 } = this.config.securityContext;
    if (isWithin(path, '/proc/sys') || isWithin(path, '/sys')) return privileged;
    if (isWithin(path, '/proc') || isWithin(path, '/dev')) return true;
    if (readonlyRootfs) return false;
    return runAsUser === 0 || !rootOnlyDirectories.includes(dirname(path));
  }

  canMakeDirectory(path: string): boolean {
    for (let ancestor = joinPath('/', path); ancestor !== '/'; ancestor = dirname(ancestor)) {
      if (this.isFile(ancestor)) return false;
    }
    return resolveMount(this.config.mounts, path)?.readonly === false;
  }

  /** Few directories are known, so this compares only the pattern's first component. */
  mayMatch(pattern: string): boolean {
    const directory = pattern.startsWith('/') ? '/' : this.resolve('.');
    const name = cleanPath(pattern).split('/').find(Boolean) ?? '';
    if (mayMatchDotEntry.test(name)) return true;
    const matcher = looseMatcher(name);
    return this.knownEntries(directory).some((entry) => matcher.test(entry));
  }

  private knownEntries(directory: string): string[] {
    const { mounts } = this.config;
    const mountPoints = mounts.map(({ containerPath }) => containerPath);
    const inImage = entriesIn(directory, [...this.imageDirectories, ...systemDirectories, ...mountPoints]);
    const mount = resolveMount(mounts, directory);
    if (!mount) return inImage;
    return [...inImage, ...entriesIn(cleanPath(mount.hostPath), [...this.files.paths(), ...this.files.host.paths()])];
  }

  private isFile(path: string): boolean {
    return Boolean(this.files.readMounted(this.config.mounts, path));
  }

  isKnownDirectory(path: string): boolean {
    const mount = resolveMount(this.config.mounts, path);
    // The mount point of a hostPath, such as /etc/localtime, may be a file.
    if (mount && !isSimulatedVolume(mount.hostPath)) return this.files.isDirectory(cleanPath(mount.hostPath));
    return this.isDirectory(path);
  }

  private isDirectory(path: string): boolean {
    if (this.isFile(path)) return false;
    const { mounts } = this.config;
    if (mounts.some(({ containerPath }) => isWithin(containerPath, path))) return true;
    const mount = resolveMount(mounts, path);
    if (mount) return this.files.isDirectory(mount.hostPath);
    return this.imageDirectories.some((directory) => isWithin(directory, path));
  }
}
