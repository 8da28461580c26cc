// The Docker volumes that hold a learner's data: one for each disk or shared volume, and each node's own folder.
// Invariant: those of a persistent cluster are removed only with their PersistentVolume, or on the user's request.
// No prune removes them (protected-volumes.ts).

import { createHash, randomUUID } from 'node:crypto';
import { type DataVolumeList, lostVolumeMessage } from '../../../kubernetes/cri/docker-control.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { clusterLabel, instanceLabel, kindLabel, labelsOf } from '../client/labels.ts';
import type { DockerHost } from '../host/host.ts';
import { runOnHost } from '../host/host-tools.ts';
import { removeVolume } from '../host/node-resources.ts';
import { type DockerVolume, inspectVolume, listVolumes, protectedVolumeRequest } from './protected-volumes.ts';

const validName = /^[\w.-]{1,120}$/;

/** The start of the names of a cluster's data volumes. */
export const dataVolumePrefix = (cluster: string): string => `drydock-${cluster || 'ephemeral'}-`;

export const lostVolumeError = (name: string): RuntimeError => new RuntimeError('NotFound', lostVolumeMessage(name));

export class DataVolumes {
  private readonly host: DockerHost;

  constructor(host: DockerHost) {
    this.host = host;
  }

  async list(): Promise<DataVolumeList> {
    const { docker, nodeName } = this.host;
    const volumes = await this.exclusively(() => listVolumes(docker, `${kindLabel}=data`));
    const own = volumes.filter((volume) => this.isOwn(volume));
    const name = this.nameOf(`files-${nodeName}`);
    const folder = own.find(({ Name }) => Name === name);
    const instance = folder && (folder.Labels?.[instanceLabel] ?? name);
    return { names: own.map(({ Name }) => Name), nodeFolder: { name, instance } };
  }

  /** The directory on the host that stands for this node's file system. */
  nodeFolder(): Promise<string> {
    return this.exclusively(() => this.ensure(`files-${this.host.nodeName}`));
  }

  /** Resolves with the name of the Docker volume. */
  async createDisk(name: string): Promise<string> {
    const path = filesIn(await this.exclusively(() => this.ensure(diskKey(name))));
    // Any user may write to a new volume, as in kind. An existing one keeps its mode.
    await runOnHost(await this.host.node(), ['mkdir', '-p', '-m', '777', path]);
    return this.nameOf(diskKey(name));
  }

  /** The directory on the host with a disk's files. All nodes of the engine get the same one. */
  disk(name: string): Promise<string> {
    const volumeName = this.nameOf(diskKey(name));
    return this.exclusively(async () => {
      const volume = await this.inspect(volumeName);
      if (!this.isOwn(volume)) throw lostVolumeError(volumeName);
      return filesIn(volume.Mountpoint);
    });
  }

  async removeDisk(name: string): Promise<void> {
    const { docker, siblings } = this.host;
    const volume = this.nameOf(diskKey(name));
    await siblings.volumeChanges.run(async () => {
      if (this.isOwn(await this.inspect(volume))) await removeVolume(docker, volume);
    });
  }

  /** Waits for the node's container first, so that a node that is slow to reconnect does not block the others. */
  private async exclusively<T>(work: () => Promise<T>): Promise<T> {
    await this.host.node();
    return this.host.siblings.volumeChanges.run(work);
  }

  private nameOf(key: string): string {
    return dataVolumePrefix(this.host.cluster) + key;
  }

  private isOwn(volume: DockerVolume | undefined): volume is DockerVolume {
    return volume?.Labels?.[kindLabel] === 'data' && volume.Labels[clusterLabel] === this.host.cluster;
  }

  private async ensure(key: string): Promise<string> {
    const { docker, cluster, nodeName } = this.host;
    const name = this.nameOf(key);
    let volume = await this.inspect(name);
    if (!volume) {
      // A volume that is created after its node's removal would never be removed.
      if (!this.host.current) throw new RuntimeError('Unavailable', `the container of node ${nodeName} is not running`);
      // The node's label makes an ephemeral cluster's data go with the node.
      const kind = cluster ? { [kindLabel]: 'data' } : labelsOf(nodeName, 'data');
      const labels = { ...kind, [clusterLabel]: cluster, [instanceLabel]: randomUUID() };
      await docker.json('POST', '/volumes/create', { body: protectedVolumeRequest(name, labels) });
      volume = await this.inspect(name);
    }
    if (!this.isOwn(volume))
      throw new RuntimeError('AlreadyExists', `the engine has a volume "${name}" that is not this cluster's`);
    return volume.Mountpoint;
  }

  private inspect(name: string): Promise<DockerVolume | undefined> {
    return inspectVolume(this.host.docker, name);
  }
}

/** A PersistentVolume's volumeHandle can be any text. */
const diskKey = (name: string) =>
  `volume-${validName.test(name) ? name : createHash('sha256').update(name).digest('hex')}`;

/** The engine owns a volume's directory, so pods get one inside it, whose owner and mode they may change. */
const filesIn = (mountpoint: string) => `${mountpoint}/data`;
