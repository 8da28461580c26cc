// Evidence about a pod for diagnoses: its sockets, resolver and command lines. It runs nothing in the pod.

import { unpackTar } from 'modern-tar';
import type { Clock } from '../../../base/env/clock.ts';
import type { ContainerInspection, PodInspection, SocketAddress } from '../../../kubernetes/cri/inspection.ts';
import { defaultUser, findEntry } from '../../image-store/image-user.ts';
import { listenersOf, resolverIn } from '../../machine/network-inspection.ts';
import { placeholder } from '../../v86/containers/hosted-images.ts';
import { sandboxLabel } from '../client/labels.ts';
import type { DockerHost } from '../host/host.ts';
import type { DockerContainers, Inspected } from './containers.ts';
import { inspectImage } from './engine-images.ts';

const maxPasswdBytes = 64 * 1024;

export class DockerInspector {
  private readonly clock: Clock;
  private readonly host: DockerHost;
  private readonly containers: DockerContainers;
  /** By sandbox ID. */
  private readonly listenersAtStop = new Map<string, SocketAddress[]>();

  constructor(clock: Clock, host: DockerHost, containers: DockerContainers) {
    this.clock = clock;
    this.host = host;
    this.containers = containers;
  }

  async inspectPod(sandboxId: string): Promise<PodInspection> {
    const time = this.clock.now();
    const latest = await this.latestAttempts(sandboxId);
    if (latest.size === 0) return { time, containers: [] };

    const node = await this.host.node();
    const running = [...latest.values()].find(({ State }) => State.Running);
    const resolvConf = this.host.pathInNode(node, `${await this.host.podFiles(sandboxId)}/resolv.conf`);
    const [listeners, resolver, containers] = await Promise.all([
      running && listenersOf(node.agent, running.State.Pid),
      resolverIn(node.agent, resolvConf),
      Promise.all([...latest].map(([name, container]) => this.inspectContainer(name, container))),
    ]);
    const listenersAtStop = this.listenersAtStop.get(sandboxId);
    return { time, listeners, listenersAtStop, ...resolver, containers: containers.flatMap((each) => each ?? []) };
  }

  /** Records the sockets of a container that is about to be stopped, for example after a failed probe. Never rejects. */
  async beforeStop({ State, Config }: Inspected): Promise<void> {
    const sandboxId = Config.Labels[sandboxLabel];
    if (!State.Running || !sandboxId) return;
    const read = async () => listenersOf((await this.host.node()).agent, State.Pid);
    const found = await read().catch(() => undefined);
    // A container that was stopped before it listened must not overwrite the listeners of an earlier attempt.
    if (found && (found.length > 0 || !this.listenersAtStop.has(sandboxId))) this.listenersAtStop.set(sandboxId, found);
  }

  forget(sandboxId: string): void {
    this.listenersAtStop.delete(sandboxId);
  }

  /** By container name. */
  private async latestAttempts(sandboxId: string): Promise<Map<string, Inspected>> {
    const all = await this.containers.list('container');
    const own = all.filter(({ Config }) => Config.Labels[sandboxLabel] === sandboxId);
    const latest = new Map<string, Inspected>();
    for (const container of own.sort((a, b) => Date.parse(a.Created) - Date.parse(b.Created))) {
      const { metadata } = await this.containers.status(container);
      latest.set(metadata.name, container);
    }
    return latest;
  }

  /** Undefined for a hosted program, whose container runs only a placeholder, and if the image or user is unknown. */
  private async inspectContainer(name: string, container: Inspected): Promise<ContainerInspection | undefined> {
    const { Path, Args, Image, Config } = container;
    if (Path === placeholder) return undefined;
    const [image, uid] = await Promise.all([inspectImage(this.host.docker, Image), this.uidOf(container)]);
    if (!image || uid === undefined) return undefined;
    const { Entrypoint, Cmd, Env } = image.Config ?? {};
    return {
      name,
      argv: [Path, ...Args],
      imageArgv: [...(Entrypoint ?? []), ...(Cmd ?? [])],
      entrypoint: Entrypoint ?? undefined,
      uid,
      imageEnv: Env ?? undefined,
      workingDirectory: Config.WorkingDir || '/',
    };
  }

  private async uidOf({ Id, Config }: Inspected): Promise<number | undefined> {
    const { uid, username } = defaultUser(Config.User);
    if (username === undefined) return uid;
    const passwd = await this.readPasswd(Id).catch(() => undefined);
    const id = findEntry(passwd, username)?.id;
    return id === undefined ? undefined : Number(id);
  }

  /** The engine reads it, so that a symbolic link in the image cannot lead to a file of the host. */
  private async readPasswd(id: string): Promise<Uint8Array | undefined> {
    const archive = await this.host.docker.open('GET', `/containers/${id}/archive`, { query: { path: '/etc/passwd' } });
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of archive as AsyncIterable<Buffer>) {
      size += chunk.length;
      if (size > maxPasswdBytes) return undefined;
      chunks.push(chunk);
    }
    const [file] = await unpackTar(Buffer.concat(chunks));
    return file?.data;
  }
}
