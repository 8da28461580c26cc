// The Docker daemon behind the terminal's `docker` and `podman`. A Linux node loads it on first use.

import type { Env } from '../../base/env/env.ts';
import type { Handler } from '../../base/env/network.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { streamOf } from '../../base/lib/encoding/bytes.ts';
import type { ImageMap } from '../../kubernetes/cri/image-map.ts';
import { decodeValue, encodeValue, toWireError } from '../../kubernetes/cri/wire/calls.ts';
import { pipe, serveProcess } from '../../kubernetes/cri/wire/processes.ts';
import type { BlobCache } from '../image-store/blob-cache.ts';
import type { ImageStore } from '../image-store/image-store.ts';
import type { PackageAccess } from '../v86/containers/package-access.ts';
import { dial } from '../v86/containers/process.ts';
import type { NodeInternals } from '../v86/index.ts';
import type { V86Runtime } from '../v86/runtime.ts';
import { callsOf } from './calls.ts';
import { DockerdContainers } from './containers.ts';
import { DockerdImages } from './images.ts';
import { DockerdNetworks } from './network.ts';
import { processesOf } from './processes.ts';
import { DockerdVolumes } from './volumes.ts';

interface DockerdNode extends NodeInternals {
  blobs: BlobCache;
  imageMap: ImageMap | undefined;
}

export interface Daemon {
  env: Env;
  images: DockerdImages;
  registries: ImageStore;
  containers: DockerdContainers;
  networks: DockerdNetworks;
  volumes: DockerdVolumes;
  runtime: V86Runtime;
  packages: PackageAccess;
  /** Cancels the timer that frees the last build's base layers. */
  cancelRelease?(): void;
}

/** Serves the methods of api.ts, `connect` (a TCP connection to a container's port) and `mount` (9P requests). */
export async function startDockerd(node: DockerdNode): Promise<Handler> {
  const { env, agent, blobs, store } = node;
  const networks = new DockerdNetworks(env, agent);
  await networks.start();
  const runtime = node.createRuntime(networks.sandboxes);
  const volumes = new DockerdVolumes(env, node.os);
  const containers = new DockerdContainers({ ...node, runtime, networks, volumes, source: blobs.source() });
  const daemon = {
    env,
    runtime,
    containers,
    networks,
    volumes,
    registries: store,
    packages: node.packages,
    images: new DockerdImages(blobs, store, node.imageMap),
  };
  // Failing storage must not keep the daemon from starting.
  await daemon.images.forgetRepublished(store).catch(() => {});
  return handlerOf(daemon);
}

/** Their first argument is a container. */
const methodsThatUseMounts = ['connect', 'copy', 'exec'];

function handlerOf(daemon: Daemon): Handler {
  const { containers } = daemon;
  const calls = new Map(Object.entries(callsOf(daemon) as object));
  const processes = new Map(Object.entries(processesOf(daemon)));
  return async (request) => {
    const { pathname, searchParams } = new URL(request.url);
    const method = pathname.replace('/docker/', '');
    try {
      const args = decodeValue(searchParams.get('with') ?? '[]') as unknown[];
      if (calls.has(method)) {
        const result = await calls.get(method)(...args);
        return new Response(encodeValue(result));
      }

      // A command sees the file changes of the commands before it.
      if (methodsThatUseMounts.includes(method)) await containers.find(String(args[0])).storage.settled();

      const input = request.body ?? streamOf(new Uint8Array());
      if (processes.has(method)) {
        const process = await processes.get(method)(...args);
        onAbort(request.signal, () => process.kill());
        return new Response(serveProcess(process, input));
      }

      const [reference, target, ip] = args as [string, string | number, string?];
      if (method === 'mount') return serveMount(containers, reference, String(target), input);
      if (method === 'connect') return await connect(containers, reference, { ip, port: Number(target) }, input);
      throw new Error(`unknown method ${method}`);
    } catch (error) {
      return Response.json(toWireError(error), { status: 400 });
    }
  };
}

function serveMount(containers: DockerdContainers, reference: string, key: string, input: ReadableStream<Uint8Array>) {
  const { readable, writable } = pipe();
  containers.find(reference).storage.connect(key, { readable: input, writable });
  return new Response(readable);
}

async function connect(
  containers: DockerdContainers,
  reference: string,
  target: { ip: string | undefined; port: number },
  input: ReadableStream<Uint8Array>,
) {
  const { status } = containers.findRunning(reference);
  const { record } = containers.find(status.id);
  const ip = target.ip || record.ip;
  if (!ip) throw new Error(`container ${record.name} is not connected to a network`);
  const connection = await dial(containers.agent, ip, target.port);
  input.pipeTo(connection.writable).catch(() => {}); // either side may reset the connection
  return new Response(connection.readable);
}
