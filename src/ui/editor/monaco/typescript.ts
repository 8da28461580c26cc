// TypeScript support for user programs: type checking and completion against `drydock`, and compilation.

import type { Uri } from 'monaco-editor/editor';
import {
  getTypeScriptWorker,
  ModuleKind,
  ModuleResolutionKind,
  ScriptTarget,
  typescriptDefaults,
} from 'monaco-editor/languages/features/typescript/register';
import library from '../../../cluster/user-code/drydock.ts?raw';

/** TypeScript's ModuleDetectionKind.Force: a file is a module even if it has no import yet. */
const forceModuleDetection = 3;

typescriptDefaults.setCompilerOptions({
  target: ScriptTarget.ESNext,
  module: ModuleKind.CommonJS,
  moduleResolution: ModuleResolutionKind.NodeJs,
  lib: ['lib.esnext.d.ts', 'lib.webworker.d.ts'],
  strict: true,
  allowNonTsExtensions: true,
  moduleDetection: forceModuleDetection,
});
typescriptDefaults.setEagerModelSync(true);
typescriptDefaults.addExtraLib(library, 'file:///node_modules/drydock/index.ts');

const textOf = (message: string | { messageText: string }): string =>
  typeof message === 'string' ? message : message.messageText;

/** Compiles a file to JavaScript. Rejects with the first syntax error. */
export async function compile(uri: Uri): Promise<string> {
  const name = uri.toString();
  // Monaco's set-up and this call import the same module, and pending imports resolve in any order.
  // If this one wins, it fails with "TypeScript not registered!"; a second call comes after the set-up.
  const workerFor = await getTypeScriptWorker().catch(getTypeScriptWorker);
  const worker = await workerFor(uri);
  const [problem] = await worker.getSyntacticDiagnostics(name);
  if (problem) {
    const before = ((await worker.getScriptText(name)) ?? '').slice(0, problem.start).split('\n');
    throw new Error(`line ${before.length}: ${textOf(problem.messageText as string)}`);
  }
  const { outputFiles } = await worker.getEmitOutput(name);
  const [output] = outputFiles;
  if (!output) throw new Error('the file could not be compiled');
  return output.text;
}
