// Reads the program and the manifests of an exploration.

import { decodeText, isBinary } from '../../base/lib/encoding/unicode.ts';
import type { KubernetesObject } from '../../kubernetes/client/index.ts';
import { documentErrorText, type FileSource, readPaths } from '../whatif/input/read-manifests.ts';
import type { ExploreRequest } from './flags.ts';
import type { Apply, Scenario } from './scenario.ts';

const maxProgramBytes = 2 ** 20;
const commandName = /\.([cm]js|py|go|sh|jar|exe)$/i;
const manifestName = /\.(ya?ml|json)$/i;

/** Rejects if the file is missing, or cannot be a program. */
export async function readProgram({ files }: Pick<FileSource, 'files'>, path: string): Promise<string> {
  const name = JSON.stringify(path);
  if (manifestName.test(path))
    throw new Error(`${name} is not a program. Name the program, and give manifests with -f`);
  if (commandName.test(path))
    throw new Error(
      `${name} is not a program of the drydock library. On your computer, run it with: drydock explore -f FILE -- COMMAND`,
    );
  const content = await files.read(path);
  if (content === undefined)
    throw new Error(`the program ${name} ${(await files.list(path)) ? 'is a folder' : 'does not exist'}`);
  if (content.length > maxProgramBytes) throw new Error(`${name} is too large: the limit for a program is 1 MiB`);
  if (typeof content === 'string') return content;
  if (isBinary(content)) throw new Error(`${name} is not a TypeScript file`);
  return decodeText(content);
}

/** Rejects if the path cannot be read, has no objects, or has a document that is not one. */
export async function readApply(source: FileSource, path: string): Promise<Apply> {
  const { objects, errors } = await readPaths(source, { paths: [path] });
  if (errors.length > 0) throw new Error(errors.map(documentErrorText).join('\n'));
  const apply = objects.map(({ object }) => object as KubernetesObject);
  return { apply, source: path === '-' ? 'standard input' : path };
}

/** Rejects if a path cannot be read, has no objects, or has a document that is not one. */
export async function readScenario(source: FileSource, request: ExploreRequest): Promise<Scenario> {
  const { options: _options, json: _json, ...settings } = request;
  const scenario: Scenario = { ...settings, changes: [] };
  for (const change of request.changes)
    scenario.changes.push('path' in change ? await readApply(source, change.path) : change);
  return scenario;
}
