// The schema's diagnostics for a file. What the server or the tool may still accept is a warning, never an error.

import { isObject } from '../../../base/lib/is-object.ts';
import { parseAllDocuments } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { goYamlOptions, jsonOfDocument, YamlError } from '../../../kubernetes/api/serializer/yaml-text.ts';
import { placeOf } from '../../kubectl/advice/locate.ts';
import type { Diagnostic } from '../diagnostic.ts';
import type { Manifest, ManifestFile } from '../manifest.ts';
import { fieldSpan } from '../positions.ts';
import { yamlScalar } from '../scalar.ts';
import { kustomizeRole } from '../validation/kustomize-patches.ts';
import type { SchemaCatalog } from './catalog.ts';
import { type Violation, violations } from './check.ts';
import { toolOf, toolSchemas } from './tool-schemas.ts';

const maxDiagnostics = 200;
/** The schema against which an object had no violations, so that an edit checks only its own document again. */
const validAgainst = new WeakMap<object, unknown>();

function toDiagnostic(
  { rule, path, message, replacement }: Violation,
  locate: Manifest['locate'],
  isError: boolean,
): Diagnostic {
  const key = locate(path, 'key');
  const value = locate(path, 'value');
  const isAboutKey = rule === 'unknown' || rule === 'required';
  const place = isAboutKey || value.line !== key.line ? key : value;
  // A field that comes from an alias has no text of its own: its key and value both locate to an ancestor.
  const valueFollowsKey = value.line === key.line && value.column > key.column;
  const hasOwnText = value.line > key.line || value.column > key.column;
  const canFix = replacement && (rule === 'enum' ? valueFollowsKey : hasOwnText);
  const fix = canFix
    ? { label: `Write ${replacement}`, edits: [{ ...place, text: yamlScalar(replacement) }] }
    : undefined;
  return { ...place, severity: isError ? 'error' : 'warning', message, fix };
}

function isToolError(tool: keyof typeof toolSchemas, { rule, path, replacement }: Violation): boolean {
  const key = String(path.at(-1));
  // Our kustomize accepts a numeric tag with a warning.
  if (rule === 'type') return key !== 'newTag';
  // Helm ignores unknown fields, and kustomize ignores case.
  return rule === 'unknown' && tool === 'Kustomization' && key.toLowerCase() !== replacement?.toLowerCase();
}

function checkToolFile(tool: keyof typeof toolSchemas, text: string): Diagnostic[] {
  const [document] = parseAllDocuments(text, goYamlOptions);
  if (!document || document.errors.length > 0) return [];
  const locate: Manifest['locate'] = (path, part) => {
    const [start, end] = fieldSpan(document.contents, path, part);
    const lineEnd = `${text}\n`.indexOf('\n', start);
    return placeOf(text, start, Math.min(end, lineEnd));
  };
  const found: Diagnostic[] = [];
  try {
    for (const each of violations(jsonOfDocument(document), toolSchemas[tool])) {
      found.push(toDiagnostic(each, locate, isToolError(tool, each)));
      if (found.length >= maxDiagnostics) break;
    }
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
  }
  return found;
}

/** "group/Kind" of a CRD. */
function definedKind({ object }: Manifest): string | undefined {
  const spec = object.kind === 'CustomResourceDefinition' && 'spec' in object ? object.spec : undefined;
  return isObject(spec) && isObject(spec['names']) ? `${spec['group']}/${spec['names']['kind']}` : undefined;
}

export async function schemaDiagnostics(
  file: ManifestFile,
  project: readonly ManifestFile[],
  catalog: SchemaCatalog,
  yieldToEventLoop?: () => Promise<void>,
): Promise<Diagnostic[]> {
  const tool = toolOf(file.name, file.manifests[0]?.object.apiVersion);
  if (tool) return checkToolFile(tool, file.text);
  // Applying the file may change the schemas of these kinds.
  const defined = new Set(file.manifests.map(definedKind));
  const manifests = file.manifests.filter(
    ({ object }) => !defined.has(`${object.apiVersion.split('/')[0]}/${object.kind}`),
  );
  const schemas = await Promise.all(manifests.map(({ object }) => catalog.schemaOf(object.apiVersion, object.kind)));
  const isPatch = kustomizeRole(file.name, project) === 'patch';
  const found: Diagnostic[] = [];
  for (const [index, { object, locate }] of manifests.entries()) {
    const node = schemas[index];
    if (!node || validAgainst.get(object) === node.schema) continue;
    await yieldToEventLoop?.();
    validAgainst.set(object, node.schema);
    for (const each of violations(object, node)) {
      validAgainst.delete(object);
      if (isPatch && each.rule === 'required') continue;
      const isError = !isPatch && each.rule !== 'required';
      found.push(toDiagnostic(each, locate, isError));
      if (found.length >= maxDiagnostics) return found;
    }
  }
  return found;
}
