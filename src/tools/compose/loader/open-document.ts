// A document of a Compose file, ready to be checked, and what is needed to open further ones.

import type { ComposeDocuments } from './documents.ts';
import type { ProjectVariables } from './project-variables.ts';
import type { Reporter } from './reporter.ts';
import type { Scope } from './rules.ts';
import type { Source } from './source.ts';

/** Where the files of a project are read. An included project has its own folder and variables. */
export interface ProjectContext {
  documents: ComposeDocuments;
  reporter: Reporter;
  variables: ProjectVariables;
  folder: string;
  isExtendedFile?: boolean;
}

export interface OpenDocument {
  source: Source;
  /** Interpolated, but not yet checked. */
  value: unknown;
  scope: Scope;
}

/** Also makes it the document that problems are located in. */
export function openDocument(source: Source, context: ProjectContext): OpenDocument {
  const { reporter, variables, folder, isExtendedFile = false } = context;
  reporter.sources = [source];
  const scope: Scope = {
    path: [],
    base: undefined,
    folder,
    isExtendedFile,
    variable: (name) => variables.get(name),
    warn: (message, path) => reporter.warn(message, path),
    countSize: (characters) => reporter.countSize(characters),
  };
  return { source, value: variables.interpolateAll(source.value, []), scope };
}
