// A sample application that stores uploaded files in /data, or in an object store if STORE_URL is set.

import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { HttpError, pathOf, textResponse } from '../../../base/lib/http/message.ts';
import { type ServerRequest, serveHttp } from '../../../base/lib/http/server.ts';
import type { Program } from '../../addon.ts';
import { Bucket } from './bucket.ts';
import { Directory, plainText } from './directory.ts';
import { errorResponse, serveStorage } from './storage.ts';

const port = 8080;
const dataDirectory = '/data';

export const runUploads: Program = async (_, host) => {
  const { STORE_URL, STORE_TOKEN = '' } = host.env;
  const bucket = STORE_URL ? new Bucket(host, STORE_URL, STORE_TOKEN.trim()) : undefined;
  const storage = bucket ?? new Directory(host, dataDirectory, plainText);
  const description = `${host.pod.name} stores files in ${bucket?.url ?? dataDirectory}`;

  const handle = async (request: ServerRequest) => {
    const [, collection, ...name] = pathOf(request).split('/');
    if (collection !== 'files') throw new HttpError(404, 'try /files/ or /files/NAME');
    return serveStorage(storage, name.join('/'), request);
  };

  const server = await serveHttp(host, port, async (request) => {
    if (pathOf(request) === '/healthz') return textResponse(200, 'ok\n');
    if (pathOf(request) === '/') return textResponse(200, `${description}\n`);
    const start = monotonic(host.clock);
    const response = await handle(request).catch(errorResponse);
    response.headers.set('x-pod', host.pod.name);
    host.log(`${request.method} ${request.target} ${response.status} ${Math.round(monotonic(host.clock) - start)}ms`);
    return response;
  });
  host.onTerminate(() => server.drain());
  host.log(`${description}, and listens on port ${port}`);
};
