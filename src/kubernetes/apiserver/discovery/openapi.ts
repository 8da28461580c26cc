// /openapi/v3: one document per group version, including CRDs. URLs contain a content hash so clients can cache them.

import { loadModule } from '../../../base/env/load-module.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { JsonSchema } from '../../api/openapi/openapi-v3.ts';
import type { Catalog } from '../registry/catalog.ts';
import type { ResourceInfo } from '../registry/resource.ts';

/** A non-cryptographic content hash based on FNV-1a: 64 bits, repeated to make 32 hex digits. */
export function fingerprint(text: string): string {
  let a = 0x811c9dc5;
  let b = 0x1b873593;
  for (let i = 0; i < text.length; i++) {
    const c = text.charCodeAt(i);
    a = Math.imul(a ^ c, 0x01000193);
    b = Math.imul(b ^ c, 0x85ebca6b) ^ (a >>> 13);
  }
  const hex = (word: number) => (word >>> 0).toString(16).padStart(8, '0');
  const hash = hex(a) + hex(b);
  return hash.repeat(2).toUpperCase();
}

interface Document {
  text: string;
  hash: string;
}

export class OpenApi {
  readonly #catalog: Catalog;
  #generation = -1;
  #documents = new Map<string, Promise<Document>>();
  #swagger: { generation: number; text: string; hash: string; protobuf(): Uint8Array<ArrayBuffer> } | undefined;

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  /** The paths of all documents, such as "api/v1" and "apis/apps/v1". */
  #paths(): string[] {
    const out = new Set<string>();
    for (const { resource } of this.#catalog.all()) out.add(pathOf(resource));
    return [...out];
  }

  /** The index: /openapi/v3. */
  async index(): Promise<string> {
    const entries = await Promise.all(
      this.#paths().map(async (path) => {
        const document = (await this.document(path)) as Document;
        return [path, { serverRelativeURL: `/openapi/v3/${path}?hash=${document.hash}` }] as const;
      }),
    );
    return JSON.stringify({ paths: Object.fromEntries(entries) });
  }

  document(path: string): Promise<Document> | undefined {
    if (this.#generation !== this.#catalog.generation) {
      // Built-in documents never change, so they stay cached.
      for (const key of this.#documents.keys()) {
        const resources = this.#resources(key);
        if (resources.length === 0 || resources.some(({ custom }) => custom)) this.#documents.delete(key);
      }
      this.#generation = this.#catalog.generation;
    }
    let found = this.#documents.get(path);
    if (!found) {
      const resources = this.#resources(path);
      if (resources.length === 0) return undefined;
      found = this.#make(resources);
      this.#documents.set(path, found);
    }
    return found;
  }

  /** The v2 document, as JSON and protobuf. Built on demand and cached until the catalog changes. */
  async swagger(version: string): Promise<{ text: string; hash: string; protobuf(): Uint8Array<ArrayBuffer> }> {
    const { encodeOpenApiV2, openApiV2 } = await loadModule(() => import('./openapi-v2.ts'));
    const generation = this.#catalog.generation;
    if (this.#swagger?.generation !== generation) {
      const all = await Promise.all(this.#paths().map((path) => this.document(path) as Promise<Document>));
      const text = JSON.stringify(
        openApiV2(
          all.map((document) => JSON.parse(document.text) as JsonSchema),
          version,
        ),
      );
      let encoded: Uint8Array<ArrayBuffer> | undefined;
      const protobuf = () => {
        encoded ??= encodeOpenApiV2(JSON.parse(text) as JsonSchema);
        return encoded;
      };
      this.#swagger = { generation, text, hash: fingerprint(text), protobuf };
    }
    return this.#swagger;
  }

  #resources(path: string): ResourceInfo[] {
    return [...this.#catalog.all()].map(({ resource }) => resource).filter((resource) => pathOf(resource) === path);
  }

  async #make(resources: ResourceInfo[]): Promise<Document> {
    const { describedOpenApiV3, customDocument } = await loadModule(() => import('./openapi-documents.ts'));
    if (resources.some(({ custom }) => custom)) return customDocument(resources).then(serialize);
    const { group, version } = resources[0] as ResourceInfo;
    const make = () => describedOpenApiV3(group, version).then(serialize);
    // It imports the fields' descriptions.
    return loadModule(() => getOrInsert(builtIn, `${group}/${version}`, make));
  }
}

/** Documents of built-in groups, shared by the API servers in one thread. */
const builtIn = new Map<string, Promise<Document>>();

function serialize(document: JsonSchema): Document {
  const text = JSON.stringify(document);
  return { text, hash: fingerprint(text) };
}

const pathOf = ({ group, version }: ResourceInfo) => (group === '' ? `api/${version}` : `apis/${group}/${version}`);
