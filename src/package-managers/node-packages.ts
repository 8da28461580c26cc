// Connects containers of the bundled images to the node's package services (docs/docker/packages.md).
// The sockets open with the first such container, and their code is loaded with the first connection.

import { loadModule } from '../base/env/load-module.ts';
import { messageOf } from '../base/lib/errors.ts';
import { serveFetch } from '../base/lib/http/fetch-server.ts';
import type { Mount } from '../kubernetes/cri/runtime.ts';
import type { ImageConfig } from '../nodes/image-store/bundled-registry.ts';
import { sharedRoot } from '../nodes/machine/shared-files.ts';
import type { PackageAccess, PackageNode } from '../nodes/v86/containers/package-access.ts';
import { acceptConnections } from '../nodes/v86/network/connections.ts';
import type { PackageSources } from './host.ts';
import type { PackageServer } from './server.ts';

// Learners' images contain the label, this documentation address (RFC 5737) and the container paths.
const label = 'dev.drydock.packages';
const mirror = { address: '192.0.2.100', port: '10300' };
const toolsFolder = 'tools';
const toolsDirectory = `${sharedRoot}/${toolsFolder}`;
const runDirectory = '/run/packages';
const devDirectory = /^\/+dev\/*$/;

/** The option `packages` of a Linux node. */
export const nodePackages =
  (sources?: PackageSources) =>
  (node: PackageNode): PackageAccess =>
    new NodePackages({ ...sources, ...node });

class NodePackages implements PackageAccess {
  buildSteps = 0;
  readonly #host: PackageNode & PackageSources;
  #control: Promise<void> | undefined;
  #mirror: Promise<void> | undefined;
  #server: PackageServer | undefined;

  constructor(host: PackageNode & PackageSources) {
    this.#host = host;
  }

  /** Mount points in /dev leave no trace in a built layer. */
  async mountsFor(image: ImageConfig, mounts: readonly Mount[]): Promise<Mount[]> {
    const tool = image.Labels?.[label];
    if (!tool || mounts.some(({ containerPath }) => devDirectory.test(containerPath))) return [];
    this.#control ??= this.#openControl().catch((error) => {
      this.#control = undefined;
      throw error;
    });
    await this.#control;
    const run = { containerPath: '/dev/drydock/run', hostPath: runDirectory, readonly: true };
    // The first visit runs nginx, and the shared files would make it download more of the snapshot.
    if (tool === 'apt') return [run];
    await Promise.all([this.openMirror(), this.#host.machine.agent.batch(['mkdir', toolsDirectory, '755'])]);
    return [{ containerPath: '/dev/drydock/tools', hostPath: toolsDirectory, readonly: true }, run];
  }

  /**
   * Opens the package mirror on demand. Images that use apt need it only after apt-get has installed pip, so most nodes
   * never get its address.
   */
  openMirror(): Promise<void> {
    this.#mirror ??= this.#host.machine.agent
      .batch(['address', 'lo', `${mirror.address}/32`])
      // The address remains after a failed attempt.
      .catch(() => {})
      .then(() => this.#serve(['host', mirror.address, 'port', mirror.port], 'mirror'))
      // A pod on the host network may hold the port, which must not keep other containers from starting.
      .catch(() => {
        this.#mirror = undefined;
      });
    return this.#mirror;
  }

  takeNotes(ip: string): string[] {
    return this.#server?.mirror.takeNotes(ip) ?? [];
  }

  async clearCache(): Promise<void> {
    const { cache } = this.#host;
    for (const key of (await cache?.list()) ?? []) await cache?.delete(key);
  }

  async #openControl(): Promise<void> {
    const { agent } = this.#host.machine;
    const socket = `${runDirectory}/socket`;
    await agent.batch(['mkdir', runDirectory, '755']);
    await this.#serve(['path', socket], 'control');
    await agent.run({ command: ['/bin/chmod', '666', socket] });
  }

  #serve(where: string[], service: 'control' | 'mirror'): Promise<void> {
    const { machine, clock } = this.#host;
    return acceptConnections(machine.agent, where, new AbortController().signal, (connection, client) => {
      void serveFetch(clock, connection, async (target, init) => {
        try {
          await this.openMirror();
          const { createPackageServer } = await loadModule(() => import('./server.ts'));
          this.#server ??= createPackageServer({ ...this.#host, isBuilding: () => this.buildSteps > 0 }, toolsFolder);
          return await this.#server[service].respond(target, init, client);
        } catch (error) {
          return new Response(`${messageOf(error)}\n`, { status: 500 });
        }
      });
    });
  }
}
