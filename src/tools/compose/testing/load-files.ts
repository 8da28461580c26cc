// Loads a Compose project from files in memory.

import { loadProject } from '../loader/load.ts';
import type { Problem } from '../loader/reporter.ts';

/** The names of the files are relative to the project directory, /app. */
export async function loadFiles(files: Record<string, string | Uint8Array>) {
  const contents = new Map(Object.entries(files).map(([name, content]) => [`/app/${name}`, content]));
  const warnings: Problem[] = [];
  const project = await loadProject({
    name: '',
    files: [],
    envFiles: [],
    profiles: [],
    services: [],
    cwd: '/app',
    environment: { HOME: '/home/you' },
    read: async (path) => contents.get(path),
    warn: (problem) => warnings.push(problem),
  });
  return { project, services: project.model.services, warnings };
}
