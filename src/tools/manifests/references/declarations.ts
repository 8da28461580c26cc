// When a reference narrowly misses a name that nothing else uses, the typo is as likely to be in the declaration.

import { basename } from '../../../base/files/path.ts';
import type { Diagnostic } from '../diagnostic.ts';
import type { ManifestFile } from '../manifest.ts';
import { Field } from '../rules/field.ts';
import type { Entry } from './entries.ts';
import { fieldsOf, placeOf } from './navigation.ts';
import type { Resolver, Usage } from './resolver.ts';

/** Yields before each file. */
function* isUsed(resolver: Resolver, entry: Entry, name: string): Generator<void, boolean> {
  const uses = (usage: Usage) =>
    fieldsOf(usage.reference).some(({ field }) => field.text === name) &&
    resolver.targets(usage).some(({ object }) => object === entry.object);
  for (const file of resolver.files) {
    yield;
    if (resolver.usagesIn(file).some(uses)) return true;
  }
  return false;
}

/** Marks where `file` declares `nearMiss`, which resembles the dangling `field` of `usage`. */
export function* misspelledDeclaration(
  resolver: Resolver,
  file: ManifestFile,
  usage: Usage,
  field: Field,
  nearMiss: string,
): Generator<void, Diagnostic | undefined> {
  const { part, label } = fieldsOf(usage.reference).find((each) => each.field === field) ?? {};
  for (const entry of part ? resolver.suppliers(usage) : resolver.candidates(usage)) {
    const { source, content, names } = entry;
    if (source?.file !== file.name || !content) continue;
    let declared = [new Field(names[0], source.path)];
    if (part) declared = part.definedIn(content) ?? [];
    else if (label) declared = content.get('metadata.labels').children.filter(({ key }) => key === label);
    const declaration = declared.find(({ text }) => text === nearMiss);
    if (!declaration) continue;
    if (yield* isUsed(resolver, entry, nearMiss)) return undefined;
    const from = usage.from.source;
    const where = from.file === file.name ? `line ${placeOf(from.manifest, field).line}` : basename(from.file);
    const message = `Nothing refers to "${nearMiss}", but ${where} refers to "${field.text}".`;
    return { ...placeOf(source.manifest, declaration), severity: 'warning', message };
  }
  return undefined;
}
