// Finds what the services of a document inherit through `extends`.

import { dirname } from '../../../base/files/path.ts';
import { refuseDeferred } from './deferred-errors.ts';
import { extension } from './file-references.ts';
import { copyOf, merge, removeTagged } from './merge.ts';
import { type OpenDocument, openDocument, type ProjectContext } from './open-document.ts';
import { errorAt, ownValue } from './rules.ts';
import { service } from './schema.ts';

/** A service of one file. */
interface Definition {
  name: string;
  file: string;
  /** All documents of the file. */
  documents: OpenDocument[];
}

const serviceIn = (model: unknown, name: string): unknown => ownValue(ownValue(model, 'services'), name);

const extendsIn = ({ value }: OpenDocument, name: string) => ownValue(serviceIn(value, name), 'extends');

export class Inheritance {
  private readonly document: OpenDocument;
  /** The merged projects that the document includes, whose services count as its own. */
  private readonly included: unknown;
  private readonly context: ProjectContext;
  private readonly opened = new Map<string, OpenDocument[]>();

  constructor(document: OpenDocument, included: unknown, context: ProjectContext) {
    this.document = document;
    this.included = included;
    this.context = context;
  }

  /** The checked and merged keys of all services that one extends. Undefined if it extends none. */
  async inheritedBy(name: string): Promise<unknown> {
    let inherited: unknown;
    for (const definition of (await this.ancestorsOf(name)).toReversed()) {
      inherited = this.apply(inherited, definition);
    }
    return inherited;
  }

  /** The nearest comes first. */
  private async ancestorsOf(name: string): Promise<Definition[]> {
    const chain = new Map<string, Definition>();
    let next: Definition | undefined = { name, file: this.document.source.file, documents: [this.document] };
    while (next) {
      const label = `${next.name} in ${next.file}`;
      if (chain.has(label)) {
        this.context.reporter.sources = [this.document.source];
        const cycle = [...chain.keys(), label].join('\n  extends ');
        throw errorAt(['services', name, 'extends'], `Circular reference:\n  ${cycle}`);
      }
      chain.set(label, next);
      next = await this.parentOf(next);
    }
    return [...chain.values()].slice(1);
  }

  private async parentOf({ name, file, documents }: Definition): Promise<Definition | undefined> {
    const document = documents.findLast((each) => extendsIn(each, name) !== undefined);
    if (!document) return undefined;
    const { reporter } = this.context;
    const path = ['services', name, 'extends'];
    reporter.sources = [document.source];
    const reference = extension(extendsIn(document, name), { ...document.scope, path });
    refuseDeferred(reference, reporter);
    if (!reference.service) throw errorAt(path, `extends.${name}.service is required`);

    const parent = { name: reference.service, file, documents };
    if (reference.file)
      Object.assign(parent, { file: reference.file, documents: await this.open(reference.file, path) });
    const models = [this.includedIn(parent), ...parent.documents.map(({ value }) => value)];
    if (models.some((model) => serviceIn(model, parent.name) !== undefined)) return parent;

    reporter.sources = [document.source];
    const where = reference.file ? ` in ${reference.file}` : '';
    throw errorAt(path, `cannot extend service "${name}" in ${file}: service "${parent.name}" not found${where}`);
  }

  /** The paths in an extended file start from its own directory. Its `include` is not followed. */
  private async open(file: string, namedAt: string[]): Promise<OpenDocument[]> {
    if (!this.opened.has(file)) {
      const sources = await this.context.documents.read(file, namedAt);
      const context = { ...this.context, folder: dirname(file), isExtendedFile: true };
      this.opened.set(
        file,
        sources.map((source) => openDocument(source, context)),
      );
    }
    return this.opened.get(file)!;
  }

  private includedIn({ documents }: Definition): unknown {
    return documents[0] === this.document ? this.included : undefined;
  }

  /** Merges a service's own keys into what it inherits. */
  private apply(inherited: unknown, definition: Definition): unknown {
    const { name, documents } = definition;
    let merged = inherited;
    for (const { source, value, scope: documentScope } of documents) {
      this.context.reporter.sources = [source];
      const scope = { ...documentScope, path: ['services', name] };
      const included = serviceIn(this.includedIn(definition), name);
      if (included) merged = merge(merged, copyOf(included, scope), scope);

      const written = serviceIn(value, name);
      if (written === undefined) continue;
      removeTagged(merged, serviceIn(source.value, name), scope);
      // Each copy counts towards the limit on the project's size.
      merged = merge(merged, service(copyOf(written, scope), { ...scope, base: merged }), scope);
    }
    return merged;
  }
}
