// Implements the daemon's calls: the methods of api.ts that return one result.

import { mappedImage } from '../../kubernetes/cri/image-map.ts';
import { fullName } from '../../kubernetes/cri/image-reference.ts';
import { type DockerdCalls, familiarName, isActive, shortId } from './api.ts';
import type { Daemon } from './daemon.ts';
import { activityOf, listVolume } from './inspection.ts';
import { login } from './push.ts';
import { sampleUsage } from './stats.ts';
import { top } from './top.ts';

export function callsOf(daemon: Daemon): DockerdCalls {
  const { env, images, registries, containers, networks, volumes, runtime, packages } = daemon;
  const usersOf = (id: string) => containers.records().filter(({ imageId }) => imageId === id);

  async function removeImage(reference: string, force: boolean): Promise<string[]> {
    const image = await images.get(reference);
    const names = image.matched ? [image.matched] : image.names;
    if (force) return images.remove(image, names);

    const subject = image.matched ? familiarName(image.matched) : shortId(image.id);
    const conflict = `conflict: unable to delete ${subject} (must be forced)`;
    const removesAllNames = names.length === image.names.length;
    const [user] = usersOf(image.id);
    if (removesAllNames && user) {
      const container = shortId(user.status.id);
      throw new Error(`${conflict} - container ${container} is using its referenced image ${shortId(image.id)}`);
    }
    if (names.length > 1) throw new Error(`${conflict} - image is referenced in multiple repositories`);
    return images.remove(image, names);
  }

  return {
    version: async () => ({ node: env.name, ...(await runtime.version()) }),
    images: () => images.list(),
    findImage: (reference, podman) => images.find(reference, podman),
    hasStandIn: async (reference) =>
      mappedImage(images.imageMap, reference) !== undefined || registries.hasStandIn(reference),
    tag: async (reference, name) => images.tag((await images.get(reference)).manifest, [fullName(name)]),
    login: (host, credentials) => login(registries, host, credentials),
    removeImage,
    removeUnusableImage: (reference, podman) => images.removeUnusable(reference, podman),
    async pruneImages(all) {
      const lines: string[] = [];
      for (const image of await images.list()) {
        const isSelected = all || image.names.length === 0;
        if (!isSelected || usersOf(image.id).length > 0) continue;
        const removed = await images.remove(image, image.names);
        lines.push(...removed);
      }
      return lines;
    },
    pruneCache: () => packages.clearCache().then(() => images.pruneCache()),

    containers: async () => containers.records(),
    container: async (reference) => containers.find(reference).record,
    async create(id, options) {
      const image = await images.get(id);
      const { record } = await containers.create(image, options);
      return record;
    },
    async start(reference) {
      await containers.start(containers.find(reference));
    },
    stop: async (reference, seconds) => containers.stop(containers.find(reference), seconds),
    kill: (reference, signal) => containers.kill(reference, signal),
    rename: (reference, name) => containers.rename(reference, name),
    stats: () => sampleUsage(daemon),
    top: (reference, psArgs) => top(daemon, reference, psArgs),
    async wait(reference, final) {
      const { record, runtime, exited } = containers.find(reference);
      await runtime.ended;
      if (final || !record.restarting) await exited;
      return record.status.exitCode;
    },
    async remove(reference, force, anonymousVolumes) {
      const container = containers.find(reference);
      const { name, restarting } = container.record;
      if (isActive(container.record) && !force) {
        const state = restarting ? 'restarting' : 'running';
        throw new Error(
          `cannot remove container "/${name}": container is ${state}: stop the container before removing or force remove`,
        );
      }
      await containers.remove(container, anonymousVolumes);
    },
    activity: async (reference) => activityOf(containers.agent, containers.find(reference).runtime),
    removedContainers: async () => containers.removed.records(),
    logTail: (id) => containers.evidenceOf(id).logTail(),
    inspection: (id) => containers.evidenceOf(id).inspection(),
    imageFiles: (id) => containers.evidenceOf(id).imageFiles(),
    connections: async (id) => networks.connectionsOf(containers.find(id).record),
    volumeFiles: (name) => listVolume(containers.agent, volumes, name),
    attemptedEgress: (id) => containers.egress.wasAttempted(id),
    invalidate: async (reference, key, invalidations) =>
      containers.find(reference).storage.invalidate(key, invalidations),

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
  };
}
