// A minimal object store: PUT, GET and DELETE of /BUCKET/KEY, with one access token. It is not compatible with S3.

import { sleep } from '../../../base/env/clock.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import { HttpError, pathOf, textResponse } from '../../../base/lib/http/message.ts';
import { type ServerRequest, serveHttp } from '../../../base/lib/http/server.ts';
import type { Program } from '../../addon.ts';
import { base64, Directory } from './directory.ts';
import { errorHeader, errorResponse, noSuchBucket, serveStorage, tokenHeader } from './storage.ts';

const port = 8080;
const bucketName = /^[a-z0-9][a-z0-9-]{2,62}$/;

export const runObjectStore: Program = async (_, host) => {
  const { BUCKETS, LATENCY, TOKEN } = host.env;
  const names = (BUCKETS || 'uploads').split(',');
  if (!names.every((name) => bucketName.test(name)))
    throw new Error(`BUCKETS must be names of 3 to 63 lowercase letters, digits and hyphens, not "${BUCKETS}"`);
  const latency = parseDuration(LATENCY || '0');
  if (latency === undefined || latency < 0)
    throw new Error(`LATENCY must be a duration such as 50ms, not "${LATENCY}"`);
  // An acknowledged object must survive a power cut.
  const durableFiles = {
    read: (path: string) => host.read(path),
    async write(path: string, content: string, mode?: number) {
      await host.write(path, content, mode);
      await host.sync?.(path);
    },
  };
  const buckets = new Map(names.map((name) => [name, new Directory(durableFiles, `/data/${name}`, base64)]));

  const handle = async (request: ServerRequest) => {
    if (latency) await sleep(host.clock, latency, request.signal);
    // A Secret that was created from a file often ends with a newline, which a header cannot contain.
    if (TOKEN && request.headers.get(tokenHeader) !== TOKEN.trim())
      throw new HttpError(403, 'the header X-Auth-Token is missing or wrong');
    const [, name = '', ...key] = pathOf(request).split('/');
    const bucket = buckets.get(name);
    if (bucket) return serveStorage(bucket, key.join('/'), request);
    const message = `404 no such bucket: the path must start with /${names.join(' or /')}\n`;
    return textResponse(404, message, { [errorHeader]: noSuchBucket });
  };

  const server = await serveHttp(host, port, async (request) => {
    if (pathOf(request) === '/healthz') return textResponse(200, 'ok\n');
    const response = await handle(request).catch(errorResponse);
    host.log(`${request.method} ${request.target} ${response.status} from ${request.info.source.ip}`);
    return response;
  });
  host.onTerminate(() => server.drain());
  host.log(`Listening on port ${port}, with the buckets ${names.join(', ')}`);
};
