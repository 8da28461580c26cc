// The cluster's OpenAPI documents, fetched one group version at a time, when a file first uses it.

import { groupVersion, resources } from '../../../kubernetes/api/resources.ts';
import { type Document, findKind, type SchemaNode } from '../../kubectl/rest/openapi.ts';

/** How long to wait for the API server before using the built-in schema, in ms. */
const fallbackDelay = 1000;

/** [GROUP/]VERSION */
const groupAndVersion = /^(?:(\w[\w.-]*)\/)?([\w-]+)$/;

async function builtIn(apiVersion: string): Promise<Document | undefined> {
  const resource = resources.find((each) => groupVersion(each) === apiVersion);
  if (!resource) return undefined;
  const { describedOpenApiV3 } = await import('../../../kubernetes/api/openapi/openapi-v3.ts');
  return describedOpenApiV3(resource.group, resource.version);
}

export class SchemaCatalog {
  readonly #fetch: (path: string) => Promise<Response>;
  readonly #sleep: (milliseconds: number) => Promise<void>;
  readonly #onChange: () => void;
  /** The last known documents, by apiVersion. */
  readonly #documents = new Map<string, Promise<Document | undefined>>();
  /** Pending and successful requests since the last `invalidate`. */
  readonly #requests = new Map<string, Promise<Document | undefined>>();

  constructor(
    sleep: (milliseconds: number) => Promise<void>,
    fetch: (path: string) => Promise<Response>,
    onChange: () => void,
  ) {
    this.#fetch = fetch;
    this.#sleep = sleep;
    this.#onChange = onChange;
  }

  /** Makes each document reload in the background on its next use. */
  invalidate(): void {
    this.#requests.clear();
    this.#onChange();
  }

  /** Undefined for a kind that the cluster does not serve. */
  async schemaOf(apiVersion: unknown, kind: unknown): Promise<SchemaNode | undefined> {
    if (typeof apiVersion !== 'string' || typeof kind !== 'string') return undefined;
    const [, group = '', version] = groupAndVersion.exec(apiVersion) ?? [];
    if (!version) return undefined;
    if (!this.#requests.has(apiVersion)) this.#load(apiVersion);
    const document = await this.#documents.get(apiVersion);
    return document && findKind(document, { group, version, kind });
  }

  #load(apiVersion: string): void {
    const request = this.#read(apiVersion);
    this.#requests.set(apiVersion, request);
    const isLatest = () => this.#requests.get(apiVersion) === request;
    request.then(
      () => {
        if (!isLatest()) return;
        this.#documents.set(apiVersion, request);
        this.#onChange();
      },
      () => {
        if (isLatest()) this.#requests.delete(apiVersion);
      },
    );
    if (this.#documents.has(apiVersion)) return;
    const first = Promise.race([request.catch(() => undefined), this.#sleep(fallbackDelay)]);
    this.#documents.set(
      apiVersion,
      first.then((document) => document ?? builtIn(apiVersion)),
    );
  }

  async #read(apiVersion: string): Promise<Document | undefined> {
    const response = await this.#fetch(`/openapi/v3/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}`);
    const { components = {} } = response.ok ? ((await response.json()) as Document) : {};
    if (response.ok || response.status === 404) return { components };
    throw new Error(`the server responded with ${response.status}`);
  }
}
