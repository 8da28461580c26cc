// Directories of a node that outlive its machine, as those on a real node's disk do: what pods mount by hostPath, and what somebody puts there in the node's shell.
// The machine's own files are restored from an image at every start.
//
// Each node has a disk of its own for them. A top-level directory that is used (/data, /mnt) moves onto it and is mounted back in its place.

import { messageOf } from '../../env/errors.ts';
import type { Machine } from '../../machine/machine.ts';
import type { NodeDisks } from './disks.ts';

const bytes = 4 * 2 ** 30;
const at = '/var/lib/node-disk';
/** There from the start. */
const usual = ['data', 'home', 'mnt', 'opt', 'srv'];
/** The system's, made anew at every start. /tmp is emptied as on most machines. */
const system = ['bin', 'dev', 'etc', 'init', 'lib', 'proc', 'root', 'run', 'sbin', 'sys', 'tmp', 'usr', 'var'];

const mountAll = `cd ${at} && mkdir -p ${usual.join(' ')} && for d in *; do
  [ "$d" = lost+found ] && continue
  mkdir -p "/$d" && mount -o bind "${at}/$d" "/$d" || exit 1
done`;
/** $1: the directory's name. */
const adopt = `mkdir -p "${at}/$1" "/$1" && cp -a "/$1/." "${at}/$1/" && mount -o bind "${at}/$1" "/$1"`;

export class KeptDirectories {
  readonly #machine: Machine;
  readonly #disks: NodeDisks;
  readonly #name: string;
  /** By top-level directory: settles when it is in its place. */
  readonly #kept = new Map<string, Promise<void>>(usual.map((name) => [name, Promise.resolve()]));
  #mounted: Promise<void> | undefined;

  constructor(machine: Machine, disks: NodeDisks, nodeName: string) {
    this.#machine = machine;
    this.#disks = disks;
    this.#name = `node-${nodeName}`;
  }

  /** Mounts what was kept. A node whose disk cannot be had goes on without: then its directories last as long as the machine. */
  ready(): Promise<void> {
    this.#mounted ??= this.#mount().catch((error) => {
      console.warn(`the directories of ${this.#name} will not be kept: ${messageOf(error)}`);
    });
    return this.#mounted;
  }

  /** Sees to it that a path is on the node's disk, unless it is the system's. */
  async keep(path: string): Promise<void> {
    const [, top = ''] = path.split('/');
    if (system.includes(top)) return;
    // who has the root has all of them: what was written before they were mounted would be hidden
    await this.ready();
    if (top === '') return;
    const known = this.#kept.get(top);
    if (known) return known;
    const adopted = this.#shell(adopt, top);
    // who comes later does without, if it failed
    this.#kept.set(
      top,
      adopted.catch(() => {}),
    );
    await adopted;
  }

  async #mount(): Promise<void> {
    await this.#disks.stage({ name: this.#name, bytes, block: false, path: at });
    await this.#shell(mountAll);
    const { stdout } = await this.#machine.agent.run({ command: ['/bin/ls', at] });
    for (const name of new TextDecoder().decode(stdout).split('\n')) this.#kept.set(name, Promise.resolve());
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
