// Reads the files that `manifests` names in course.yaml. They are applied as they are, so every mistake is an error.

import { statSync } from 'node:fs';
import { messageOf } from '../../base/lib/errors.ts';
import { lineAt } from '../../base/lib/line-at.ts';
import { exceededLimit, parseAllDocuments } from '../../kubernetes/api/serializer/yaml-parser.ts';
import { goYamlOptions, jsonOfDocument } from '../../kubernetes/api/serializer/yaml-text.ts';
import { type CourseObject, objectId, objectName } from '../../lessons/courses/published.ts';
import { LessonError } from '../../lessons/format/lesson-error.ts';
import { LessonWarning } from '../../lessons/format/lesson-warning.ts';
import { inCreationOrder } from '../../tools/kubectl/export/objects.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import { isManifestName, sizeProblem, splitDocuments } from '../../tools/manifests/limits.ts';
import type { ManifestFile } from '../../tools/manifests/manifest.ts';
import { parseManifests } from '../../tools/manifests/parse.ts';
import { isToolConfig } from '../../tools/manifests/validation/kinds.ts';
import { listFiles, resolveInside } from './folder.ts';
import type { Problems } from './problems.ts';

/** A new sandbox creates them one at a time, while the learner waits. */
const maxObjects = 200;

/** The real paths of the manifests at `path`, by their paths in the course. */
function manifestPaths(folder: string, path: string): [string, string][] {
  const source = resolveInside(folder, path);
  if (!statSync(source).isDirectory()) {
    if (!isManifestName(path)) throw new Error(`${path} is not a .yaml, .yml or .json file`);
    return [[path, source]];
  }
  const files = [...listFiles(folder, path)].filter(([name]) => isManifestName(name));
  if (files.length === 0) throw new Error(`${path} has no .yaml, .yml or .json files`);
  return files.map(([name, file]) => [`${path}/${name}`, file]);
}

/** `parseManifests` leaves out what it cannot read. This throws for the first such document. */
function checkDocuments({ name, text, manifests }: ManifestFile): void {
  let firstLine = 1;
  for (const part of splitDocuments(text)) {
    const lineInFile = (offset: number) => firstLine + lineAt(part, offset) - 1;
    const nextLine = lineInFile(part.length);
    for (const document of parseAllDocuments(part, goYamlOptions)) {
      const [error] = document.errors;
      if (error) throw new LessonError(name, lineInFile(error.pos[0]), `invalid YAML: ${error.message.split('\n')[0]}`);
      const line = lineInFile(document.contents?.range?.[0] ?? 0);
      let value: unknown;
      try {
        value = jsonOfDocument(document);
      } catch (cause) {
        throw new LessonError(name, line, `invalid YAML: ${messageOf(cause)}`);
      }
      const hasObjects = manifests.some((each) => each.line >= firstLine && each.line <= nextLine);
      if (value !== null && !hasObjects)
        throw new LessonError(name, line, 'not a Kubernetes object: it needs an apiVersion and a kind');
    }
    firstLine = nextLine;
  }
}

/** Throws if the entry names no manifests. Adds the mistakes in its files to `problems`. */
export function readManifests(folder: string, path: string, problems: Problems): ManifestFile[] {
  return manifestPaths(folder, path).flatMap(([name, source]) => {
    const read = () => {
      const text = problems.readText(name, source);
      if (text === undefined) throw new Error('not a text file');
      const tooLarge = sizeProblem(text);
      if (tooLarge) throw new Error(tooLarge);
      const limit = exceededLimit(parseAllDocuments(text, goYamlOptions));
      if (limit) throw new Error(`invalid YAML: ${limit}`);
      const file = parseManifests(name, text);
      checkDocuments(file);
      return file;
    };
    return problems.attempt(name, 1, read) ?? [];
  });
}

/** The files' objects, in the order in which they are created. */
export function objectsOf(files: readonly ManifestFile[], problems: Problems): CourseObject[] {
  const objects = new Map<string, CourseObject>();
  for (const { name: file, manifests } of files)
    for (const manifest of manifests) {
      const { line } = manifest;
      const object = manifest.object as KubeObject;
      const fail = (problem: string) => problems.addErrors(new LessonError(file, line, problem));
      const first = objects.get(objectId(object));
      if (isToolConfig(manifest.object)) fail(`a ${object.kind} cannot be applied: list only plain manifests`);
      else if (!object.metadata.name) fail(`the ${object.kind} needs a metadata.name`);
      else if (first) fail(`duplicate ${objectName(object)}: it is already at ${first.file}:${first.line}`);
      else if (objects.size === maxObjects) {
        fail(`a course can have at most ${maxObjects} objects in its manifests`);
        return [];
      } else objects.set(objectId(object), { file, line, object });
    }
  return [...objects.values()].sort((a, b) => inCreationOrder(a.object, b.object));
}

/** Adds the files' unknown kinds, unknown fields and wrong types to `problems`. */
export async function checkSchemas(files: readonly ManifestFile[], problems: Problems): Promise<void> {
  if (files.length === 0) return;
  const { manifestDiagnostics } = await import('./manifest-diagnostics.ts');
  for (const file of files)
    for (const { line, severity, message } of await manifestDiagnostics(file, files, 'error'))
      if (severity === 'error') problems.addErrors(new LessonError(file.name, line, message));
      else problems.addWarnings(new LessonWarning(file.name, line, message));
}
