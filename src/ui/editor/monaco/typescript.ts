// TypeScript support for user programs: type checking and completion against `drydock` and the sandbox's globals.

import {
  ModuleKind,
  ModuleResolutionKind,
  ScriptTarget,
  typescriptDefaults,
} from 'monaco-editor/languages/features/typescript/register';
import { globalDeclarations, libraryDeclarations } from '../../../cluster/user-code/declarations.ts';

/** TypeScript's ModuleDetectionKind.Force: a file is a module even if it has no import yet. */
const forceModuleDetection = 3;

typescriptDefaults.setCompilerOptions({
  target: ScriptTarget.ESNext,
  module: ModuleKind.CommonJS,
  moduleResolution: ModuleResolutionKind.NodeJs,
  lib: ['lib.esnext.d.ts'],
  strict: true,
  allowNonTsExtensions: true,
  moduleDetection: forceModuleDetection,
});
typescriptDefaults.setEagerModelSync(true);
typescriptDefaults.addExtraLib(libraryDeclarations, 'file:///node_modules/drydock/index.ts');
typescriptDefaults.addExtraLib(globalDeclarations, 'file:///node_modules/drydock/globals.d.ts');
