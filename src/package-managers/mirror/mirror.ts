// The package mirror's HTTP interface. It is not a proxy: of a request, only a package's name and version are used.

import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { setNewest } from '../../base/lib/set-newest.ts';
import type { Bytes } from '../../nodes/image-store/file-tree.ts';
import { type NpmRegistry, npmName, parseTarballPath } from '../npm/registry.ts';
import { type PythonIndex, simpleJson } from '../pip-index/package-index.ts';
import { type Client, MirrorError } from './upstream.ts';

// No npm package starts with an underscore.
const pythonPath = /^\/_pypi\/simple\/(?<project>[a-zA-Z\d][\w.-]{0,199})\/(?<filename>[^/]*)$/;
const npmPath = new RegExp(`^/(?<name>${npmName})$`);
/** "/_pypi/pins/flask==3.0,redis==5.0". */
const pinsPath = /^\/_pypi\/pins\/(?<pins>(?:[a-zA-Z\d][\w.-]{0,199}==[\d.]{1,50}(?:,|$)){1,200})$/;

const maxClients = 256;
const maxNotes = 20;

/** npm and pip detect a truncated response by its length. */
export function respondWith(body: string | Bytes, headers: Record<string, string> = {}, status = 200): Response {
  const bytes = toBytes(body) as Bytes;
  // The tools' own caches would keep an offline listing, and enlarge images.
  const fixed = { 'content-length': String(bytes.length), 'cache-control': 'no-store' };
  return new Response(bytes, { status, headers: { 'content-type': 'application/octet-stream', ...fixed, ...headers } });
}

const json = (value: object, status = 200, type = 'application/json') =>
  respondWith(JSON.stringify(value), { 'content-type': type }, status);

export class PackageMirror {
  readonly #python: PythonIndex;
  readonly #npm: NpmRegistry;
  /** By client IP address. */
  readonly #notes = new Map<string, Set<string>>();

  constructor(python: PythonIndex, npm: NpmRegistry) {
    this.#python = python;
    this.#npm = npm;
  }

  takeNotes(ip: string): string[] {
    const notes = [...(this.#notes.get(ip) ?? [])];
    this.#notes.delete(ip);
    return notes.map((text) => `drydock: ${text}`);
  }

  async respond(target: string, { method = 'GET', signal }: RequestInit, ip: string): Promise<Response> {
    if (method !== 'GET') return json({ error: "Drydock's package mirror only serves downloads" }, 405);
    if (target === '/_notes') return respondWith([...this.takeNotes(ip), ''].join('\n'));
    const note = (text: string) => {
      const notes = this.#notes.get(ip) ?? new Set<string>();
      if (notes.size >= maxNotes) return;
      notes.add(text);
      setNewest(this.#notes, ip, notes, maxClients);
    };
    try {
      const path = decodeURIComponent(target.replace(/\?.*/, ''));
      return await this.#route(path, { note, signal: signal ?? new AbortController().signal });
    } catch (error) {
      if (error instanceof URIError) return json({ error: 'Bad request' }, 400);
      if (!(error instanceof MirrorError)) throw error;
      // pip does not print the body of an error.
      if (pythonPath.test(target)) note(error.message);
      return json({ error: error.message }, error.status);
    }
  }

  async #route(path: string, client: Client): Promise<Response> {
    const pins = pinsPath.exec(path)?.groups?.pins;
    if (pins) return json(await this.#python.checkPins(pins.split(',').filter(Boolean), client));

    const { project, filename } = pythonPath.exec(path)?.groups ?? {};
    if (project && filename === 'bundled') {
      return json(await this.#python.bundledPage(project, client), 200, simpleJson);
    }
    if (project && filename) return respondWith(await this.#python.file(project, filename, client));
    if (project) return json(await this.#python.page(project, client), 200, simpleJson);

    const release = parseTarballPath(path);
    if (release) return respondWith(await this.#npm.tarball(release.name, release.version, client));
    const name = npmPath.exec(path)?.groups?.name;
    if (!name) throw new MirrorError(404, "Drydock's package mirror only serves packages");
    return json(await this.#npm.packument(name, client));
  }
}
