// The files with which a student works on an assignment in their own editor.

import { globalDeclarations, libraryDeclarations } from '../../cluster/user-code/declarations.ts';

/** These options give the same type checks as the page's editor. */
const compilerOptions = {
  target: 'ESNext',
  module: 'ESNext',
  moduleResolution: 'bundler',
  moduleDetection: 'force',
  lib: ['ESNext'],
  types: [],
  strict: true,
  noEmit: true,
  paths: { drydock: ['./drydock.d.ts'] },
};

export const editorProject = (assignment: string, program: string): [name: string, text: string][] => [
  [`${assignment}.ts`, program],
  ['drydock.d.ts', libraryDeclarations],
  ['globals.d.ts', globalDeclarations],
  ['tsconfig.json', `${JSON.stringify({ compilerOptions }, null, 2)}\n`],
];
