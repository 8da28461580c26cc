// Persists hostPath directories and files created in the node's shell across restarts. All other files are restored
// from an image at every start.
// Each node has a dedicated disk. On first use, a top-level directory (/data, /mnt) or file is moved there and mounted
// at its original path.

import { Serial } from '../../../base/lib/async/serial.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Machine } from '../../machine/machine.ts';
import type { NodeDisks } from './disks.ts';

const diskBytes = 4 * 2 ** 30;
const mountPoint = '/var/lib/node-disk';
/** Always on the disk. */
const defaultDirectories = ['data', 'home', 'mnt', 'opt', 'srv'];
/** System directories, which are recreated at every boot. /tmp is emptied as on most machines. */
const system = ['bin', 'dev', 'etc', 'init', 'lib', 'proc', 'root', 'run', 'sbin', 'sys', 'tmp', 'usr', 'var'];

export const isSystemPath = (path: string): boolean => system.includes(path.split('/')[1] ?? '');

const mountAll = `cd ${mountPoint} && mkdir -p ${defaultDirectories.join(' ')} && for d in *; do
  [ "$d" = lost+found ] && continue
  if [ -d "$d" ]; then mkdir -p "/$d"; else : >> "/$d"; fi && mount -o bind "${mountPoint}/$d" "/$d" || exit 1
done`;
/** Copies the top-level entry $1 to the disk and mounts it back. A link, a socket or a device stays where it is. */
const adopt = `[ ! -L "/$1" ] && { [ -d "/$1" ] || [ -f "/$1" ]; } || exit 0
mkdir -p ${mountPoint} && cp -a "/$1" ${mountPoint}/ && mount -o bind "${mountPoint}/$1" "/$1"`;

export class PersistentDirectories {
  readonly #machine: Machine;
  readonly #disks: NodeDisks;
  readonly #name: string;
  /** Top-level names that have already been handled. */
  readonly #persisted = new Set(defaultDirectories);
  readonly #moves = new Serial();
  #mounted: Promise<void> | undefined;

  constructor(machine: Machine, disks: NodeDisks, nodeName: string) {
    this.#machine = machine;
    this.#disks = disks;
    this.#name = `node-${nodeName}`;
  }

  /** Mounts the persisted directories. If the disk is unavailable, the node continues without persistence. */
  ready(): Promise<void> {
    this.#mounted ??= this.#mount().catch((error) => {
      console.warn(`the directories of ${this.#name} will not be persisted: ${messageOf(error)}`);
    });
    return this.#mounted;
  }

  /**
   * Calls `prepare` to check or create the path, then moves it to the node's disk unless it is a system path. Creates
   * nothing itself.
   */
  async keep(path: string, prepare: () => Promise<void>): Promise<void> {
    const [, top = ''] = path.split('/');
    if (isSystemPath(path)) return prepare();
    // Mount first, even for "/", which contains all the directories: a later mount would hide what was written before.
    await this.ready();
    if (top === '' || this.#persisted.has(top)) return prepare();
    // Serialized, because the mount would hide files created during a move.
    return this.#moves.run(async () => {
      await prepare();
      // A failed move is not retried.
      if (!this.#persisted.has(top)) await this.#shell(adopt, top).finally(() => this.#persisted.add(top));
    });
  }

  async #mount(): Promise<void> {
    await this.#disks.stage({ name: this.#name, bytes: diskBytes, block: false, path: mountPoint });
    await this.#shell(mountAll);
    const { stdout } = await this.#machine.agent.run({ command: ['/bin/ls', mountPoint] });
    for (const name of new TextDecoder().decode(stdout).split('\n')) this.#persisted.add(name);
  }

  async #shell(script: string, ...args: string[]): Promise<void> {
    const command = ['/bin/sh', '-c', script, 'sh', ...args];
    const { exitCode, stderr } = await this.#machine.agent.run({
      command,
      env: ['PATH=/usr/sbin:/usr/bin:/sbin:/bin'],
    });
    if (exitCode !== 0) throw new Error(new TextDecoder().decode(stderr).trim());
  }
}
