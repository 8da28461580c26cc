// A Python index (PEP 503, 658 and 691) at /simple and an npm registry at /npm, on loopback, with CORS.

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { unzipSync, zipSync } from 'fflate';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { pushTo } from '../../base/lib/maps.ts';
import { type Entry, fileEntry, packEntries } from '../../nodes/image-store/file-tree.ts';
import type { PackageJson } from '../npm/invocation.ts';
import { normalizeName } from '../pip-index/files.ts';
import { simpleJson } from '../pip-index/package-index.ts';

export type TestRegistry = Awaited<ReturnType<typeof startRegistry>>;

export const sha256 = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');

export async function tarball(folder: string, files: Record<string, string>, more: Entry[] = []): Promise<Uint8Array> {
  const entries = Object.entries(files).map(([name, text]) => fileEntry(`${folder}/${name}`, toBytes(text)));
  return gzipSync(await packEntries([...entries, ...more], 1e12));
}

/** A wheel with one module, which has the attribute `version`. */
export function wheel(name: string, version: string, requires: string[] = []): Uint8Array {
  const dependencies = requires.map((each) => `Requires-Dist: ${each}\n`).join('');
  const info = `${name}-${version}.dist-info`;
  return zipSync({
    [`${name}.py`]: toBytes(`version = '${version}'\n`),
    [`${info}/METADATA`]: toBytes(`Metadata-Version: 2.1\nName: ${name}\nVersion: ${version}\n${dependencies}`),
    [`${info}/WHEEL`]: toBytes('Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n'),
    [`${info}/RECORD`]: toBytes(`${name}.py,,\n`),
  });
}

export async function startRegistry() {
  const files = new Map<string, Uint8Array | string>();
  const projects = new Map<string, { filename: string; url: string; hashes: { sha256: string } }[]>();
  const releases = new Map<string, [version: string, manifest: object][]>();
  const requests: IncomingMessage[] = [];
  /** Replace the responses for these paths. */
  const faults = new Map<string, (response: ServerResponse) => void>();
  const settings = { htmlOnly: false };

  const server = createServer((request, response) => {
    const path = decodeURIComponent(request.url ?? '');
    const project = projects.get(path);
    requests.push(request);
    response.setHeader('access-control-allow-origin', '*');
    if (faults.has(path)) faults.get(path)?.(response);
    else if (!project) response.writeHead(files.has(path) ? 200 : 404).end(files.get(path));
    else if (!settings.htmlOnly && request.headers.accept?.includes(simpleJson)) {
      const listed = project.map((file) => ({ ...file, 'core-metadata': file.filename.endsWith('.whl') }));
      const page = { meta: { 'api-version': '1.0' }, name: path.split('/')[2], files: listed };
      response.writeHead(200, { 'content-type': simpleJson }).end(JSON.stringify(page));
    } else {
      const links = project.map(
        ({ url, hashes, filename }) => `<a href="${url}#sha256=${hashes.sha256}">${filename}</a>`,
      );
      response.writeHead(200, { 'content-type': 'text/html' }).end(`<!DOCTYPE html>${links.join('<br>')}`);
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  return {
    url,
    files,
    requests,
    faults,
    settings,
    mirrors: [
      { registry: 'pypi', url: `${url}/simple` },
      { registry: 'npm', url: `${url}/npm` },
      { registry: 'debian', url: `${url}/debian` },
    ],
    /** Served at /files/FILENAME. */
    addPythonFile(filename: string, bytes: Uint8Array): void {
      const file = { filename, url: `../../files/${filename}`, hashes: { sha256: sha256(bytes) } };
      pushTo(projects, `/simple/${normalizeName(filename.replace(/-\d.*/, ''))}/`, file);
      files.set(`/files/${filename}`, bytes);
      if (!filename.endsWith('.whl')) return;
      const [metadata = ''] = Object.values(unzipSync(bytes, { filter: ({ name }) => name.endsWith('/METADATA') }));
      files.set(`/files/${filename}.metadata`, metadata);
    },
    /** Resolves with its entry for a lock file. */
    async addNpmPackage(manifest: PackageJson, contents: Record<string, string> = {}, more: Entry[] = []) {
      const { name = '', version = '1.0.0', scripts, ...rest } = manifest;
      const bytes = await tarball(
        'package',
        { 'package.json': JSON.stringify({ ...manifest, version }), ...contents },
        more,
      );
      const integrity = `sha512-${createHash('sha512').update(bytes).digest('base64')}`;
      const path = `/npm/${name}/-/${name.replace(/.*\//, '')}-${version}.tgz`;
      const locked = { ...rest, version, ...(scripts && { hasInstallScript: true }) };
      pushTo(releases, name, [version, { ...locked, name, dist: { integrity, tarball: url + path } }]);
      const versions = Object.fromEntries(releases.get(name) ?? []);
      files.set(path, bytes).set(`/npm/${name}`, JSON.stringify({ name, 'dist-tags': { latest: version }, versions }));
      return { ...locked, integrity };
    },
    close(): void {
      server.close();
      server.closeAllConnections();
    },
  };
}
