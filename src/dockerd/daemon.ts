// The Docker daemon behind the terminal's `docker` and `podman`. A Linux node loads it on first use.

import { amd64Only } from '../api/emulation.ts';
import type { ImageMap } from '../cri/image-map.ts';
import { fullName } from '../cri/image-reference.ts';
import type { PackageAccess } from '../cri/v86/containers/package-access.ts';
import { asProcess, dial } from '../cri/v86/containers/process.ts';
import type { NodeInternals } from '../cri/v86/index.ts';
import type { V86Runtime } from '../cri/v86/runtime.ts';
import { decodeValue, encodeValue, toWireError } from '../cri/wire/calls.ts';
import { pipe, serveProcess } from '../cri/wire/processes.ts';
import type { Env } from '../env/env.ts';
import type { Handler } from '../env/network.ts';
import { Build, describeFailure } from '../image-builder/build.ts';
import { buildWarnings } from '../image-builder/checks.ts';
import type { BlobCache } from '../image-store/blob-cache.ts';
import { FileTree, maxLayerSize, readEntries } from '../image-store/file-tree.ts';
import { checkArchiveSize, readImageArchive } from '../image-store/image-archive.ts';
import type { ImageStore } from '../image-store/image-store.ts';
import { supersededNotice } from '../image-store/platform.ts';
import { onAbort } from '../lib/async/on-abort.ts';
import { concat, streamOf, toBytes } from '../lib/encoding/bytes.ts';
import { type BuildOptions, type DockerdCalls, type DockerdProcesses, familiarName, isActive, shortId } from './api.ts';
import { saveArchive, verifyImage } from './archive.ts';
import { runStep } from './build-step.ts';
import { DockerdContainers } from './containers.ts';
import { DockerdImages, encodeJson } from './images.ts';
import { DockerdNetworks } from './network.ts';
import { login, pullFailure, push } from './push.ts';
import { type TaskIo, task } from './task.ts';
import { DockerdVolumes } from './volumes.ts';

interface DockerdNode extends NodeInternals {
  blobs: BlobCache;
  imageMap: ImageMap | undefined;
}

interface Daemon {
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

const baseLayerLifetimeMs = 600_000;

function callsOf({ env, images, registries, containers, networks, volumes, runtime, packages }: Daemon): DockerdCalls {
  const records = () => containers.list().map(({ record }) => record);
  const usersOf = (id: string) => records().filter(({ imageId }) => imageId === id);
  return {
    version: async () => ({ node: env.name, ...(await runtime.version()) }),
    images: () => images.list(),
    findImage: (reference, podman) => images.find(reference, podman),
    tag: async (reference, name) => images.tag((await images.get(reference)).manifest, [fullName(name)]),
    login: (host, credentials) => login(registries, host, credentials),
    async removeImage(reference, force) {
      const image = await images.get(reference);
      const names = image.matched ? [image.matched] : image.names;
      const conflict = `conflict: unable to delete ${image.matched ? familiarName(image.matched) : shortId(image.id)} (must be forced)`;
      const [user] = names.length === image.names.length ? usersOf(image.id) : [];
      if (!force && user)
        throw new Error(
          `${conflict} - container ${shortId(user.status.id)} is using its referenced image ${shortId(image.id)}`,
        );
      if (!force && names.length > 1) throw new Error(`${conflict} - image is referenced in multiple repositories`);
      return images.remove(image, names);
    },
    removeUnusableImage: (reference, podman) => images.removeUnusable(reference, podman),
    async pruneImages(all) {
      const lines: string[] = [];
      for (const image of await images.list())
        if ((all || image.names.length === 0) && usersOf(image.id).length === 0)
          lines.push(...(await images.remove(image, image.names)));
      return lines;
    },
    pruneCache: () => packages.clearCache().then(() => images.pruneCache()),
    containers: async () => records(),
    container: async (reference) => containers.find(reference).record,
    create: async (id, options) => (await containers.create(await images.get(id), options)).record,
    start: async (reference) => void (await containers.start(containers.find(reference))),
    stop: async (reference, seconds) => containers.stop(containers.find(reference), seconds),
    kill: (reference, signal) => containers.kill(reference, signal),
    async wait(reference, final) {
      const { record, runtime, exited } = containers.find(reference);
      await runtime.ended;
      if (final || !record.restarting) await exited;
      return record.status.exitCode;
    },
    networks: async () => networks.all,
    network: async (reference) => networks.find(reference),
    createNetwork: (name, { labels }) => containers.changes.run(() => networks.create(name, labels)),
    removeNetwork: (name) => containers.changes.run(() => networks.remove(name)),
    connectNetwork: (network, reference, aliases) =>
      containers.changes.run(() => networks.connect(containers.find(reference).record, network, aliases)),
    disconnectNetwork: (network, reference) =>
      containers.changes.run(() => networks.disconnect(containers.find(reference).record, network)),
    // Waits for a container that is being removed, with its anonymous volumes.
    volumes: () => containers.changes.run(() => volumes.list()),
    createVolume: (name, { labels }) => volumes.create(name, labels),
    removeVolume: (name) => containers.changes.run(() => containers.removeVolume(name)),
    async remove(reference, force, anonymousVolumes) {
      const container = containers.find(reference);
      const { name, restarting } = container.record;
      if (isActive(container.record) && !force)
        throw new Error(
          `cannot remove container "/${name}": container is ${restarting ? 'restarting' : 'running'}: stop the container before removing or force remove`,
        );
      await containers.remove(container, anonymousVolumes);
    },
  };
}

/** Warns if pods cannot run a newly named amd64 image as it is. */
async function checkPlatform({ images, registries }: Daemon, name: string, stderr: TaskIo['stderr']): Promise<void> {
  const image = (await images.blobs.loaded()).find((each) => each.name === name);
  const use = image && (await registries.locator.platformUse(image));
  if (use === 'superseded') await stderr(`WARNING: ${supersededNotice(familiarName(name))}\n`);
  if (use === 'emulated' && !(await registries.locator.canEmulate())) await stderr(`WARNING: ${amd64Only}\n`);
}

async function build(daemon: Daemon, { input, stdout, stderr, signal }: TaskIo): Promise<void> {
  const { env, images } = daemon;
  const request = await input(checkArchiveSize);
  const newline = request.indexOf(10);
  const options: BuildOptions = JSON.parse(new TextDecoder().decode(request.subarray(0, newline)));
  const { tags: names, output, quiet } = options;
  try {
    const context = new FileTree().apply(await readEntries(request.subarray(newline + 1), maxLayerSize));
    const print = async (text: string) => (quiet ? undefined : stderr(text));
    const job = new Build(
      { images, clock: env.clock, context, signal, print, warn: stderr, runStep: (step) => runStep(daemon, step) },
      options,
    );
    const image = await job.solve();
    await job.begin(`exporting to ${output ?? 'image'}`);
    if (output)
      await stdout(
        await saveArchive(images.blobs.source(), [{ ...image, config: encodeJson(image.document), names }], output),
      );
    else {
      const id = await images.commit(image, names);
      await job.log(`writing image ${id} done`);
      for (const name of names) await job.log(`naming to ${name} done`);
      await stdout(id);
    }
    await job.done();
    const warnings = buildWarnings(job.dockerfile);
    if (warnings) await print(warnings);
    for (const name of output ? [] : names) await checkPlatform(daemon, name, stderr);
  } catch (error) {
    throw new Error(describeFailure(error, options));
  } finally {
    daemon.cancelRelease?.();
    daemon.cancelRelease = env.clock.after(baseLayerLifetimeMs, () => images.baseLayers.clear());
  }
}

/** Stands in for the name of an image that has none in its archive. */
const unnamed = 'localhost/loaded-image';

function processesOf(daemon: Daemon): DockerdProcesses {
  const { images, containers, runtime } = daemon;
  const source = images.blobs.source();
  return {
    build: () => task((io) => build(daemon, io)),
    push: (id, name, logins) => task((io) => push(daemon, { id, name, logins }, io)),
    pull: (name, logins) =>
      task(async ({ stdout, stderr }) => {
        const before = await images.find(name);
        const { id, digest, note } = await images
          .pull(name, (line) => stdout(`${line}\n`), logins)
          .catch((error) => Promise.reject(pullFailure(fullName(name), error)));
        const status = before?.id === id ? 'Image is up to date' : 'Downloaded newer image';
        await stdout(`Digest: ${digest}\nStatus: ${status} for ${familiarName(fullName(name))}\n`);
        if (note) await stderr(`${note}\n`);
      }),
    save: (references, format) =>
      task(async ({ stdout }) => {
        const found = await Promise.all(references.map((reference) => images.get(reference)));
        const saved = [...new Map(found.map(({ id, layers }) => [id, layers]))].map(async ([id, layers]) => ({
          config: await source.blob(id),
          layers,
          names: [...new Set(found.flatMap((image) => (image.id === id && image.matched) || []))],
        }));
        await stdout(await saveArchive(source, await Promise.all(saved), format));
      }),
    load: () =>
      task(async ({ input, stdout, stderr, signal }) => {
        const { blobs, images: loaded } = await readImageArchive(await input(checkArchiveSize), unnamed, verifyImage);
        signal.throwIfAborted();
        await images.blobs.keepAll(blobs);
        for (const { name, descriptor } of loaded) {
          const isNamed = name !== fullName(unnamed);
          await images.tag(descriptor, isNamed ? [name] : []);
          const { config } = await source.manifest(descriptor.digest);
          await stdout(isNamed ? `Loaded image: ${familiarName(name)}\n` : `Loaded image ID: ${config.digest}\n`);
          await checkPlatform(daemon, name, stderr);
        }
      }),
    async export(reference) {
      const { bundle } = containers.find(reference).runtime;
      return asProcess(containers.agent.exec({ command: ['/bin/tar', '-cf', '-', '-C', `${bundle}/rootfs`, '.'] }));
    },
    async copy(reference, options) {
      const { storage, runtime } = containers.find(reference);
      return storage.copy(runtime, options);
    },
    startAttached: async (reference) => containers.start(containers.find(reference), true),
    exec: containers.exec,
    async logs(reference, options) {
      const container = containers.find(reference);
      const { record } = container;
      return task(async ({ signal, ...io }) => {
        // The log is read again after each restart, without the lines up to `last`.
        let last = options.tailLines === undefined ? '' : new Date(daemon.env.clock.now()).toISOString();
        for (let seen = ''; ; seen = last) {
          const follow = options.follow && record.status.state === 'running';
          const mayRestart = options.follow && isActive(record) && (record.options.restart?.policy ?? 'no') !== 'no';
          const next = follow ? container.runtime.ended : container.resumed;
          const lines = runtime.logs(record.status.id, { ...(!seen && options), follow, signal });
          for await (const { stream, timestamp, content } of lines) {
            if (timestamp <= seen) continue;
            last = timestamp;
            await io[stream](options.timestamps ? concat([toBytes(`${timestamp} `), content]) : content);
          }
          if (!mayRestart || signal.aborted) return;
          await next;
          if (!containers.list().includes(container)) return;
        }
      });
    },
  };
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
  const calls = new Map(Object.entries(callsOf(daemon) as object));
  const processes = new Map(Object.entries(processesOf(daemon)));
  return async (request) => {
    const { pathname, searchParams } = new URL(request.url);
    const method = pathname.replace('/docker/', '');
    try {
      const args = decodeValue(searchParams.get('with') ?? '[]') as unknown[];
      if (calls.has(method)) return new Response(encodeValue(await calls.get(method)(...args)));
      const input = request.body ?? streamOf(new Uint8Array());
      if (processes.has(method)) {
        const process = await processes.get(method)(...args);
        onAbort(request.signal, () => process.kill());
        return new Response(serveProcess(process, input));
      }
      if (method === 'mount') {
        const { readable, writable } = pipe();
        containers.find(String(args[0])).storage.connect(String(args[1]), { readable: input, writable });
        return new Response(readable);
      }
      if (method !== 'connect') throw new Error(`unknown method ${method}`);
      const { ip, name } = containers.find(containers.findRunning(String(args[0])).status.id).record;
      if (!ip) throw new Error(`container ${name} is not connected to a network`);
      const connection = await dial(agent, ip, Number(args[1]));
      input.pipeTo(connection.writable).catch(() => {}); // either side may reset the connection
      return new Response(connection.readable);
    } catch (error) {
      return Response.json(toWireError(error), { status: 400 });
    }
  };
}
