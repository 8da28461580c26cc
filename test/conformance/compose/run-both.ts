// Runs one command line with our Compose and with the real one, on the same files.

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { home } from '../../../src/base/files/path.ts';
import { shellSplit } from '../../../src/base/lib/shell-commands.ts';
import { parseYamlValue } from '../../../src/kubernetes/api/serializer/yaml-parser.ts';
import { condaProgram } from '../../../src/kubernetes/api/testing/conda.ts';
import { openTerminal, type Result } from '../../../src/tools/helm/testing/terminal.ts';

export const compose = condaProgram('docker-compose', 'docker-compose', '5.5.1');

type Files = Record<string, string | Uint8Array>;
type Variables = Record<string, string>;

export interface Results {
  ours: Result;
  real: Result;
}

/** The project's directory, whose name is not a valid project name. */
const folder = 'My.App';

function runReal(files: Files, line: string, variables: Variables): Result {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'drydock-compose-')));
  try {
    const cwd = join(root, home, folder);
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true });
      writeFileSync(join(cwd, name), content);
    }
    const env = { HOME: join(root, home), PWD: cwd, ...variables };
    const { status, stdout, stderr } = spawnSync(compose.path!, shellSplit(line), { cwd, env, encoding: 'utf8' });
    return { code: status ?? 1, stdout: stdout.replaceAll(root, ''), stderr: stderr.replaceAll(root, '') };
  } finally {
    rmSync(root, { recursive: true });
  }
}

function runOurs(files: Files, line: string, variables: Variables): Promise<Result> {
  const entries = Object.entries(files).map(([name, content]) => [`${folder}/${name}`, content]);
  const assignments = Object.entries(variables).map(([name, value]) => `${name}='${value}'`);
  return openTerminal(Object.fromEntries(entries)).run(`cd ${folder}; ${assignments.join(' ')} docker-compose ${line}`);
}

export async function runBoth(files: Files, line = 'config', variables: Variables = {}): Promise<Results> {
  return { ours: await runOurs(files, line, variables), real: runReal(files, line, variables) };
}

/** Resolves with the real program's result. */
export async function expectSame(...args: Parameters<typeof runBoth>) {
  const { ours, real } = await runBoth(...args);
  expect(ours.code, ours.stderr + real.stderr).toBe(real.code);
  expect(parseYamlValue(ours.stdout)).toEqual(parseYamlValue(real.stdout));
  return real;
}
