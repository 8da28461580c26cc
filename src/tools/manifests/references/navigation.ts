// Go to definition and find usages.

import type { Place } from '../../kubectl/advice/locate.ts';
import { originalName } from '../buffer-names.ts';
import type { Manifest, ManifestFile } from '../manifest.ts';
import type { ObjectKey } from '../object.ts';
import { objectKey } from '../object.ts';
import { Field } from '../rules/field.ts';
import type { Part, Reference } from '../rules/reference.ts';
import type { Entry } from './entries.ts';
import type { Resolver, Usage } from './resolver.ts';

export interface FileLocation {
  file: string;
  place: Place;
}

export type Position = Pick<Place, 'line' | 'column'>;

/** One field of a reference: its name, one of its labels or one of its parts. */
interface Link extends Usage {
  field: Field;
  part?: Part;
  label?: string;
}

export const placeOf = (manifest: Manifest, { path, isKey }: Field): Place =>
  manifest.locate(path, isKey ? 'key' : 'value');

export function fieldsOf(reference: Reference): Omit<Link, keyof Usage>[] {
  const parts = reference.parts?.map((part) => ({ field: part.field, part })) ?? [];
  if (reference.by === 'part') return parts;
  if (reference.by === 'name') return [{ field: reference.field }, ...parts];
  return [
    ...reference.terms.flatMap(({ key, values }) => [...values, key].map((field) => ({ field, label: key.text }))),
    ...parts,
  ];
}

export const linksIn = (resolver: Resolver, file: ManifestFile): Link[] =>
  resolver.usagesIn(file).flatMap((usage) => fieldsOf(usage.reference).map((each) => ({ ...usage, ...each })));

/** Lower than any rank that comes from shared folders. */
const clusterRank = -1;
const patchRank = -0.5;

function foldersOf(file: string): string[] {
  const directory = originalName(file).replace(/[^/]*$/, '');
  return directory.split('/');
}

/** Courses define one name in many folders. The same file wins, then the nearest folder, a patch, and the cluster. */
function closeness(file: string, { source }: Entry): number {
  if (!source) return clusterRank;
  if (source.isPatch) return patchRank;
  if (source.file === file) return Number.POSITIVE_INFINITY;
  const own = foldersOf(file);
  const other = foldersOf(source.file);
  const shared = own.findIndex((folder, index) => folder !== other[index]);
  return shared < 0 ? own.length : shared;
}

/** The fields of a target that define the link's part or label, or else the target's name. */
function definingFields({ content, source }: Entry, { part, label }: Link): Field[] {
  const name = new Field(undefined, source?.path);
  if (!part) return [content?.get('metadata.labels').children.find(({ key }) => key === label) ?? name];
  const defined = content && part.definedIn(content);
  return defined ? defined.filter(({ text }) => text === part.field.text) : [name];
}

function definitionsOf(resolver: Resolver, link: Link): { entry: Entry; field: Field }[] {
  const all = resolver.targets(link).flatMap((entry) => {
    const rank = closeness(link.from.source.file, entry);
    return definingFields(entry, link).map((field) => ({ entry, field, rank }));
  });
  const best = Math.max(...all.map(({ rank }) => rank));
  return all.filter(({ rank }) => rank === best);
}

function fieldAt(file: ManifestFile, { line, column }: Position) {
  const manifest = file.manifests.findLast((each) => each.line <= line);
  return { manifest, path: manifest?.pathAt(line, column)?.join('\n') };
}

function linkAt(resolver: Resolver, file: ManifestFile, position: Position): Link | undefined {
  const { manifest, path } = fieldAt(file, position);
  return linksIn(resolver, file).find(
    ({ from, field }) => from.source.manifest === manifest && field.path.join('\n') === path,
  );
}

/** `targets` are places in files or, failing that, one object in the cluster. */
export function definitionAt(
  resolver: Resolver,
  file: ManifestFile,
  position: Position,
): { origin: Place; targets: (FileLocation | ObjectKey)[] } | undefined {
  const link = linkAt(resolver, file, position);
  if (!link) return undefined;
  const targets = definitionsOf(resolver, link)
    .filter(({ entry }, index) => entry.source || index === 0)
    .map(({ entry: { source, object }, field }) =>
      source ? { file: source.file, place: placeOf(source.manifest, field) } : objectKey(object),
    );
  return { origin: placeOf(link.from.source.manifest, link.field), targets };
}

/** The references in all files to the name, key, label or port at a position, or to what the reference there names. */
export function usagesAt(resolver: Resolver, file: ManifestFile, position: Position): FileLocation[] {
  const link = linkAt(resolver, file, position);
  const identify = (each: Link) =>
    definitionsOf(resolver, each).map(({ entry, field }) => ({
      owner: entry.source?.manifest ?? entry.object,
      path: field.path.join('\n'),
    }));
  const { manifest, path } = fieldAt(file, position);
  const wanted = link ? identify(link) : [{ owner: manifest, path }];
  return resolver.files
    .flatMap((each) => linksIn(resolver, each))
    .filter((each) => !each.field.isKey)
    .filter((each) =>
      identify(each).some((found) => wanted.some(({ owner, path }) => owner === found.owner && path === found.path)),
    )
    .map(({ from: { source }, field }) => ({ file: source.file, place: placeOf(source.manifest, field) }));
}
