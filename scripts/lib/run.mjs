// Runs programs from our scripts, with inherited output and a clear failure.

import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

/** Runs a program to its end with our own output; resolves with its exit code. */
export function run(command, args, options = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { cwd: root, stdio: 'inherit', ...options });
    child.on('error', reject);
    child.on('exit', (code, signal) => resolve(signal ? 1 : code));
  });
}

/** Like run, but a non-zero exit ends the script. */
export async function must(command, args, options) {
  const code = await run(command, args, options);
  if (code !== 0) {
    console.error(`failed (${code}): ${command} ${args.join(' ')}`);
    process.exit(1);
  }
}

const packages = { tsc: 'typescript', biome: '@biomejs/biome', depcruise: 'dependency-cruiser' };

/** The script of a tool that our dependencies installed, for Node to run: on Windows what is in node_modules/.bin needs a shell. */
export function bin(name) {
  const folder = join(root, 'node_modules', packages[name] ?? name);
  const { bin: scripts } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return join(folder, typeof scripts === 'string' ? scripts : scripts[name]);
}

/** On Windows, npm's own name is that of a script for a shell. */
const npmProgram = process.env.npm_execpath ? [process.execPath, process.env.npm_execpath] : ['npm'];

/**
 * npm, as the program and its first arguments. It reads the user's settings and those of an enclosing npm, such as
 * `npm pack --dry-run`. These flags make it act on the project in its directory.
 */
export const npm = [...npmProgram, '--no-global', '--location=project', '--no-workspaces', '--no-dry-run'];

/**
 * Overrides the settings that change what is installed or where. The user's registry, proxy, cache and restrictions on
 * packages, such as `min-release-age`, still apply.
 */
const installFlags = [
  '--package-lock',
  '--no-package-lock-only',
  '--include=dev',
  '--include=optional',
  '--include=peer',
  '--no-legacy-peer-deps',
  '--install-strategy=hoisted',
  '--bin-links',
  // Some packages declare only the releases of Node.js that their authors have tested.
  '--no-engine-strict',
  // No package needs its install script, so the user need not approve any.
  '--ignore-scripts',
  '--no-save',
  '--no-audit',
  '--no-fund',
  '--loglevel=error',
];

/** `npm run` exports the user's `allow-scripts`, which `npm install` accepts only from a file. */
const isRefusedByInstall = (variable) => /^npm_config_allow[-_]scripts$/i.test(variable);

/** Runs `npm install` in a folder, with the same result whatever the user's settings. A failure ends the script. */
export async function npmInstall(cwd, ...args) {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !isRefusedByInstall(name)));
  const [program, ...flags] = npm;
  await must(program, [...flags, 'install', ...installFlags, ...args], { cwd, env });
}

/** Installs the npm dependencies unless they are those of package-lock.json already. */
export async function ensureDependencies() {
  if (Number.parseInt(process.version.slice(1), 10) < 26 || !process.features.typescript) {
    console.error(`Drydock needs Node.js 26 or newer, with its support for TypeScript. This is ${process.version}.`);
    process.exit(1);
  }
  const stamp = join(root, 'node_modules', '.drydock-lock');
  const wanted = createHash('sha256')
    .update(readFileSync(join(root, 'package-lock.json')))
    .digest('hex');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted) return;
  console.log('installing npm packages ...');
  // not `npm ci`: it refuses a lock file that leaves out optional packages of other platforms
  await npmInstall(root);
  mkdirSync(dirname(stamp), { recursive: true });
  writeFileSync(stamp, wanted);
}

/** Generates src/kubernetes/api/generated unless it is newer than what it is made from. */
export async function ensureGenerated() {
  await must(process.execPath, [join('scripts', 'generate-api.mjs')]);
}
