// A Debian source package, unpacked in the cache, and the build steps that run in it.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { cache, recipeHash, say } from '../build-node-image/context.mjs';
import { downloadSource } from '../build-node-image/packages.ts';

export const buildRoot = join(cache, 'utilities');

/** The caller's environment must not affect the output. */
const env = {
  PATH: '/usr/lib/llvm-19/bin:/usr/bin:/bin',
  LC_ALL: 'C',
  CONFIG_SHELL: '/bin/dash',
  SOURCE_DATE_EPOCH: '0',
  KCONFIG_NOTIMESTAMP: '1',
};

export class Workspace {
  readonly name: string;
  readonly #directory: string;

  private constructor(name: string, directory: string) {
    this.name = name;
    this.#directory = directory;
  }

  /** Reuses the objects of an earlier build with the same `key`, which covers what make cannot track. */
  static async open(name: string, key: string[], suite = 'trixie'): Promise<Workspace> {
    const directory = join(buildRoot, `${name}-${recipeHash([], suite, ...key)}`);
    const workspace = new Workspace(name, directory);
    if (existsSync(join(directory, 'version'))) return workspace;
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true });
    const { version, dsc = '' } = await downloadSource(suite, name, directory);
    // downloadSource has verified the files
    await workspace.#runIn(directory, 'dpkg-source', ['--no-check', '-x', dsc, 'source']);
    // with equal times, Debian's patches do not make make run autoconf
    await workspace.run('find', '.', '-type', 'f', '-exec', 'touch', '-d', '2000-01-01', '{}', '+');
    writeFileSync(join(directory, 'version'), version);
    return workspace;
  }

  get version(): string {
    return this.read('../version');
  }

  path(file = ''): string {
    return join(this.#directory, 'source', file);
  }

  read(file: string): string {
    return readFileSync(this.path(file), 'utf8');
  }

  write(file: string, text: string): void {
    writeFileSync(this.path(file), text);
  }

  async #runIn(cwd: string, command: string, args: string[]): Promise<void> {
    const log = openSync(this.path('../log'), 'a');
    const child = spawn(command, args, { cwd, env, stdio: ['ignore', log, log] });
    closeSync(log);
    const [code] = await once(child, 'exit');
    if (code !== 0)
      throw new Error(`${command} failed; ${this.path('../log')} ends:\n${this.read('../log').slice(-2000)}`);
  }

  run(command: string, ...args: string[]): Promise<void> {
    return this.#runIn(this.path(), command, args);
  }

  /** Forces make to recompile, by making every object older than the sources. */
  outdateObjects(): Promise<void> {
    return this.run('find', '.', '-regex', '.*[.]l?o', '-exec', 'touch', '-d', '1999-01-01', '{}', '+');
  }

  /** Recompiles if the variables for these targets have changed, which make itself does not notice. */
  async make(...args: string[]): Promise<void> {
    const targets = args.filter((arg) => !arg.includes('='));
    const stamp = `../make-${recipeHash([], ...targets)}.args`;
    const text = args.join('\n').replaceAll(import.meta.dirname, '');
    if (existsSync(this.path(stamp)) && this.read(stamp) !== text) await this.outdateObjects();
    this.write(stamp, text);
    await this.run('make', `-j${availableParallelism()}`, ...args);
  }

  /** Runs a step, unless its last run succeeded with the same inputs. */
  async step(name: string, inputs: string[], work: () => Promise<void>): Promise<void> {
    const [stamp, hash] = [`../${name}.done`, recipeHash([], ...inputs)];
    if (existsSync(this.path(stamp)) && this.read(stamp) === hash) return;
    rmSync(this.path(stamp), { force: true });
    say(this.name, name);
    await work();
    this.write(stamp, hash);
  }
}
