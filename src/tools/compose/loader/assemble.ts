// Merges the documents of a project with the projects that they include and the services that they extend.

import { dirname } from '../../../base/files/path.ts';
import { errorsIn, refuseDeferred } from './deferred-errors.ts';
import { Inheritance } from './extends.ts';
import { includes } from './file-references.ts';
import { asAssignments, isAssignmentList, merge, removeTagged } from './merge.ts';
import { uniqueMounts } from './mounts.ts';
import { resolveVariables } from './normalize.ts';
import { type OpenDocument, openDocument, type ProjectContext } from './open-document.ts';
import { childScope, errorAt, InheritedError, ownValue, type Path } from './rules.ts';
import { isMapping } from './scalars.ts';
import { composeFile, type Model, type Service } from './schema.ts';
import type { Source } from './source.ts';

type Include = ReturnType<typeof includes>[number];
type Merged = Partial<Model>;

/** Applies the defaults that depend on the included project's own directory and variables. */
function detach({ name: _, ...model }: Merged, { folder, variables }: ProjectContext): Merged {
  for (const service of Object.values(model.services ?? {})) {
    if (service.build) service.build.context ??= folder;
    // Compose resolves a name without a value here only in the list syntax.
    if (service.environment && isAssignmentList(service.environment)) {
      service.environment = asAssignments(resolveVariables(service.environment, variables.at([])), true);
    }
  }
  return Object.fromEntries(Object.entries(model).filter(([key]) => !key.startsWith('x-')));
}

/** `including` has the files that led to this one. */
async function loadIncluded(include: Include, at: Path, outer: ProjectContext, including: string[]): Promise<Merged> {
  const { path: files = [], env_file: envFiles = [] } = include;
  if (!files[0]) throw errorAt(at, `${at.join('.')} needs a path`);
  const repeated = files.find((file) => including.includes(file));
  if (repeated) throw errorAt(at, `include cycle detected:\n${[...including, repeated].join('\n include ')}`);

  const sources: Source[] = [];
  for (const file of files) sources.push(...(await outer.documents.read(file, at)));
  const folder = include.project_directory ?? dirname(files[0]);
  const variables = outer.variables.nested();
  const given = envFiles.filter((path) => path !== '/dev/null').map((path) => ({ path }));
  await variables.addFrom(envFiles.length > 0 ? given : [{ path: '.env', required: false }], folder, at);

  const context = { ...outer, folder, variables };
  return detach(await assemble(sources, context, including), context);
}

/** Projects that define the same name are merged, and the first takes precedence. */
async function mergeIncluded(document: OpenDocument, context: ProjectContext, including: string[]): Promise<Merged> {
  const { source, value, scope } = document;
  const entries = includes(ownValue(value, 'include') ?? [], childScope(scope, 'include'));
  refuseDeferred(entries, context.reporter);

  const merged = {};
  for (const [index, include] of [...entries.entries()].reverse()) {
    context.reporter.sources = [source];
    merge(merged, await loadIncluded(include, ['include', index], context, [...including, source.file]), scope);
  }
  return merged;
}

/** What a document gets from `include` and `extends`. Its own keys override that. */
async function inheritedBy(document: OpenDocument, context: ProjectContext, including: string[]): Promise<Merged> {
  const { source, value, scope } = document;
  const included = await mergeIncluded(document, context, including);
  const inheritance = new Inheritance(document, included, context);

  const services = ownValue(value, 'services');
  const extended: [string, unknown][] = [];
  for (const name of Object.keys(isMapping(services) ? services : {})) {
    const keys = await inheritance.inheritedBy(name);
    if (keys !== undefined) extended.push([name, keys]);
  }
  const inherited = { services: Object.fromEntries(extended) };
  context.reporter.sources = [source];
  merge(inherited, included, scope);

  // A tag applies to the keys of an included service or resource, but does not remove it as a whole.
  for (const [kind, resources] of Object.entries(inherited)) {
    if (!isMapping(resources)) continue;
    for (const [name, resource] of Object.entries(resources)) {
      removeTagged(resource, ownValue(ownValue(source.value, kind), name), { ...scope, path: [kind, name] });
    }
  }
  return inherited as Merged;
}

/** Does what Compose does after each document, for the services that it names or includes. */
function finishServices(
  merged: Merged,
  inherited: Merged,
  { value, scope }: OpenDocument,
  context: ProjectContext,
): void {
  const { documents, reporter } = context;
  const written = ownValue(value, 'services');
  for (const name of Object.keys({ ...inherited.services, ...(isMapping(written) && written) })) {
    const service = ownValue(merged.services, name) as Service | undefined;
    if (Array.isArray(service?.volumes)) service.volumes = uniqueMounts(service.volumes, scope);
    if (ownValue(ownValue(written, name), 'extends') === undefined) continue;
    const errors = [...errorsIn(service)].filter((error) => error instanceof InheritedError);
    if (errors.length === 0) continue;
    reporter.sources = [...documents.byFile.values()].flat();
    refuseDeferred(errors, reporter);
  }
}

/** Each document overrides those before it. The result may still hold deferred errors. */
export async function assemble(sources: Source[], context: ProjectContext, including: string[] = []): Promise<Merged> {
  const merged = {};
  for (const source of sources) {
    const document = openDocument(source, context);
    const inherited = await inheritedBy(document, context, including);
    const scope = { ...document.scope, base: merged };
    removeTagged(merged, source.value, scope);
    merge(merged, inherited, scope);
    merge(merged, composeFile(document.value, scope), scope);
    finishServices(merged, inherited, document, context);
  }
  return merged;
}
