// A new Windows installation under Wine, with Node.js and a user whose name has a space and accents.

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, win32 } from 'node:path';
import { vi } from 'vitest';
import { condaProgram } from '../../../src/kubernetes/api/testing/conda.ts';

const user = 'Zoé Müller';
const linker = 'x86_64-w64-mingw32-ld';
const findNode = () => condaProgram('node.exe', 'nodejs', '22.22.2');

export function missingPrerequisite(): string | undefined {
  const program = ['wine', linker].find((name) => spawnSync(name, ['--version']).status !== 0);
  return program ? `${program} is not installed` : findNode().missing;
}

/** Wine maps this machine's files to drive Z. */
export const hostPath = (path: string) => win32.join('Z:', path);

export class Windows {
  private readonly prefix = mkdtempSync(join(process.env['DRYDOCK_TEST_SCRATCH'] ?? tmpdir(), 'drydock-wine-'));
  private readonly env: NodeJS.ProcessEnv;
  /** The user's folder, as a path of this machine. It also holds the caches and temporary files. */
  readonly home = join(this.prefix, 'drive_c', 'users', user);
  /** The arguments that make Node run npm. Wine's cmd.exe cannot parse npm.cmd for this user. */
  readonly npm: string[];

  constructor() {
    const nodeFolder = hostPath(dirname(findNode().path as string));
    this.npm = ['node', `${nodeFolder}\\node_modules\\npm\\bin\\npm-cli.js`];
    const inherited = /^(PATH|(https?|no)_proxy|npm_config_registry|DRYDOCK_DEBIAN_MIRROR)$/i;
    const certificates = process.env['NODE_EXTRA_CA_CERTS'];
    this.env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => inherited.test(name))),
      ...(certificates && { NODE_EXTRA_CA_CERTS: hostPath(certificates) }),
      NODE_OPTIONS: '--require=C:/no-keepalive.cjs --require=C:/version.cjs',
      // Wine links the user's Documents and Desktop to it.
      HOME: this.prefix,
      USER: user,
      LC_ALL: 'C.UTF-8',
      WINEPREFIX: this.prefix,
      WINEPATH: nodeFolder,
      WINEDEBUG: '-all',
      // Otherwise Wine offers to download .NET and a browser engine, and adds desktop menu entries.
      WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
    };
    execFileSync('wine', ['winecfg', '-v', 'win10'], { env: this.env, stdio: 'ignore' });
    this.fillWineGaps();
    // Lets the older Node.js pass Drydock's version check.
    const version = "Object.defineProperty(process, 'version', { value: 'v26.0.0' });";
    writeFileSync(join(this.prefix, 'drive_c', 'version.cjs'), version);
  }

  /** Wine 8 lacks the socket option TCP_KEEPALIVE, and the DLL from which Go and Rust programs take random bytes. */
  private fillWineGaps(): void {
    const cwd = join(this.prefix, 'drive_c');
    writeFileSync(
      join(cwd, 'no-keepalive.cjs'),
      "require('net').Socket.prototype.setKeepAlive = function () { return this; };",
    );
    writeFileSync(join(cwd, 'prng.def'), 'EXPORTS\nProcessPrng = advapi32.SystemFunction036\n');
    execFileSync(linker, ['--shared', '--entry=0', '-o', 'windows/system32/bcryptprimitives.dll', 'prng.def'], { cwd });
  }

  /** `folder` is relative to the user's. */
  private spawn(folder: string, command: string[]) {
    // Node cannot write to a Unix pipe under Wine.
    const log = join(mkdtempSync(join(this.prefix, 'log-')), 'output');
    const file = openSync(log, 'a');
    const child = spawn('wine', command, {
      cwd: join(this.home, folder),
      env: this.env,
      stdio: ['ignore', file, file],
    });
    closeSync(file);
    return { child, output: () => readFileSync(log, 'utf8') };
  }

  /** Resolves with stdout and stderr. Rejects unless the program exits with `expected`. */
  async run(folder: string, command: string[], expected = 0): Promise<string> {
    const { child, output } = this.spawn(folder, command);
    const [code] = await once(child, 'exit');
    if (code !== expected) throw new Error(`${command.join(' ')} exited with ${code}:\n${output()}`);
    return output();
  }

  /** Starts a server, and resolves with its output once that matches `ready`. */
  async start(folder: string, command: string[], ready: RegExp, timeout: number): Promise<string> {
    const { child, output } = this.spawn(folder, command);
    await vi
      .waitUntil(() => child.exitCode !== null || ready.test(output()), { timeout, interval: 500 })
      .catch(() => {});
    if (child.exitCode !== null || !ready.test(output()))
      throw new Error(`${command.join(' ')} did not start:\n${output()}`);
    return output();
  }

  /** Ends every program of this installation. */
  stopPrograms(): void {
    for (const flag of ['--kill', '--wait']) spawnSync('wineserver', [flag], { env: this.env });
  }

  remove(): void {
    this.stopPrograms();
    rmSync(this.prefix, { recursive: true });
  }
}
