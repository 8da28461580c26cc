// Runs one Dockerfile on the Docker daemon of a temporary Linux node, which needs no cluster.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import type { Handler } from '../../../base/env/network.ts';
import { openFileDisk } from '../../../base/env/node/file-disk.ts';
import { LocalNetwork } from '../../../base/env/node/local-network.ts';
import { createNodeEnv } from '../../../base/env/node/node-env.ts';
import { ScaledClock, wallNow } from '../../../base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../../base/env/simulated/memory-disk.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { decodeValue, encodeValue } from '../../../kubernetes/cri/wire/calls.ts';
import { chunksOf, pipe, remoteProcess } from '../../../kubernetes/cri/wire/processes.ts';
import type { BuildOptions, DockerdCalls, ImageRecord } from '../../../nodes/dockerd/api.ts';
import { lazyDockerd } from '../../../nodes/dockerd/lazy.ts';
import { writeChunks } from '../../../nodes/dockerd/task.ts';
import { BlobCache, type BlobStore } from '../../../nodes/image-store/blob-cache.ts';
import { packEntries } from '../../../nodes/image-store/file-tree.ts';
import { outboundFetchVia } from '../../../nodes/image-store/outbound-fetch.ts';
import { lockDirectory } from '../../bridge/files/directory-lock.ts';
import { type OutboundRouteOptions, outboundRoute } from '../../bridge/outbound/route.ts';
import { cacheDirectory, type ImageContent, readImage } from './cache.ts';
import type { BuildContext } from './context.ts';
import type { SiteImages } from './site-images.ts';

export interface BuilderOptions {
  site: SiteImages;
  outside: OutboundRouteOptions;
  /** Receives the build log. */
  print: (line: string) => void;
  /** Receives what pip and npm download. If set, no step comes from the build cache. */
  downloads?: BlobStore;
}

const nodeName = 'builder';
const failurePrefix = 'ERROR: failed to solve: ';
/** Requests to it are function calls. */
const origin = 'http://builder.invalid/';

async function post(dockerd: Handler, method: keyof DockerdCalls | 'build', args: unknown[], body?: ReadableStream) {
  const url = `${origin}docker/${method}?with=${encodeURIComponent(encodeValue(args))}`;
  const response = await dockerd(new Request(url, { method: 'POST', body, duplex: 'half' } as RequestInit));
  if (!response.ok) throw new Error((await response.json()).message);
  return response;
}

/** Resolves with the image's ID. */
async function runBuild(dockerd: Handler, { dockerfile, entries }: BuildContext, print: BuilderOptions['print']) {
  const options: BuildOptions = { dockerfile, filename: 'Dockerfile', tags: [], args: {}, labels: {}, pull: true };
  const { readable, writable } = pipe();
  const build = remoteProcess(writable, (await post(dockerd, 'build', [], readable)).body as ReadableStream);
  const send = async () => {
    const writer = build.stdin.getWriter();
    await writeChunks(writer, `${JSON.stringify(options)}\n`);
    await writeChunks(writer, await packEntries(entries, wallNow()));
    await writer.close();
  };
  const failure: string[] = [];
  const log = async () => {
    for await (const line of createInterface(Readable.from(chunksOf(build.stderr))))
      if (failure.length > 0 || line.startsWith(failurePrefix)) failure.push(line);
      else if (line) print(`  ${line}`);
  };
  const [id] = await Promise.all([new Response(build.stdout).text(), send(), log()]);
  if ((await build.exited) === 0) return id;
  throw new Error(failure.join('\n').replace(failurePrefix, '') || 'the build was interrupted');
}

/** Fetches as the page does through the local server. A `scope` of false does not restrict the hosts. */
export function outboundFetch(outside: OutboundRouteOptions, scope: false | 'packages') {
  const route = outboundRoute(outside);
  return outboundFetchVia(origin, scope, async (url, init) => (await route(new Request(url, init))) as Response);
}

async function startNode(clock: ScaledClock, blobs: BlobStore, { site, outside, downloads }: BuilderOptions) {
  const { createV86Node } = await import('../../../nodes/v86/index.ts');
  const { nodePackages } = await import('../../../package-managers/node-packages.ts');
  const disks = createMemoryDisks();
  return createV86Node(createNodeEnv(nodeName, { network: new LocalNetwork(), clock, disk: disks.open(nodeName) }), {
    assets: site.fetch,
    blobs,
    peers: [nodeName],
    outboundFetch: outboundFetch(outside, false),
    packages: nodePackages({ fetch: outboundFetch(outside, 'packages'), cache: downloads ?? disks.open('packages') }),
    canEmulate: async () => true,
  });
}

/** Unchanged steps keep their layers, which students have downloaded. Only one process at a time can use this cache. */
async function openBuildCache() {
  const directory = join(cacheDirectory(), 'steps');
  attempt(() => mkdirSync(directory, { recursive: true }));
  const lock = await lockDirectory(directory).catch(() => undefined);
  return lock && { ...lock, blobs: openFileDisk(directory) };
}

export async function buildImage(context: BuildContext, options: BuilderOptions): Promise<ImageContent> {
  const cache = options.downloads ? undefined : await openBuildCache();
  const blobs = cache?.blobs ?? createMemoryDisks().open('images');
  const clock = new ScaledClock();
  let node: Awaited<ReturnType<typeof startNode>> | undefined;
  try {
    node = await startNode(clock, blobs, options);
    const { os, internals } = node;
    const dockerd = lazyDockerd(internals);
    const podCidr = '10.244.0.0/24';
    await os.configureNetwork({ nodeName, nodeIp: '172.18.0.2', podCidr, clusterCidr: podCidr, routes: [] });
    const id = await runBuild(dockerd, context, options.print);
    const isPodman = false;
    const found = await post(dockerd, 'findImage', [id, isPodman]);
    const { manifest } = decodeValue(await found.text()) as ImageRecord;
    const image = await readImage(manifest.digest, new BlobCache(blobs).source().blob);
    const pruneAll = true;
    await post(dockerd, 'pruneImages', [pruneAll]);
    return image;
  } finally {
    await node?.machine.stop();
    clock.close();
    await cache?.release();
  }
}
