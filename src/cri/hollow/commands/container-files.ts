// The file system as a simulated command sees it: the container's volumes, and a few directories that its image is
// known to have.

import { dirname, joinPath } from '../../../files/path.ts';
import { isWithin } from '../../node-files.ts';
import type { ContainerConfig } from '../../runtime.ts';
import { type HollowFiles, resolveMount } from '../files.ts';
import { type CommandFiles, Unsupported } from './context.ts';

const commonDirectories = ['/etc', '/home', '/root', '/tmp', '/usr', '/var'];
const distributionDirectories = ['/mnt', '/opt', '/run', '/srv', '/usr/share', '/var/log', '/var/run', '/var/tmp'];
const serverDirectories = new Map([
  ['nginx', ['/usr/share/nginx/html', '/etc/nginx/conf.d', '/var/log/nginx']],
  ['httpd', ['/usr/local/apache2/htdocs']],
]);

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
      ...(serverDirectories.get(imageName) ?? []),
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
    if (readonlyRootfs || isWithin(path, '/dev')) return false;
    return runAsUser === 0 || dirname(path) === '/tmp';
  }

  canMakeDirectory(path: string): boolean {
    for (let ancestor = joinPath('/', path); ancestor !== '/'; ancestor = dirname(ancestor)) {
      if (this.isFile(ancestor)) return false;
    }
    return resolveMount(this.config.mounts, path)?.readonly === false;
  }

  private isFile(path: string): boolean {
    return Boolean(this.files.readMounted(this.config.mounts, path));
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
