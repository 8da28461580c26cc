// Connects a Docker host to the cluster's Ethernet, through a TAP device in the node's container whose frames cross the
// engine's socket.
// Invariants: the host's own network is not used; traffic to cluster addresses that no node owns never leaks to it;
// frames are dropped when the engine falls behind, as in a switch.

import type { Socket } from 'node:net';
import { concat } from '../../../base/lib/encoding/bytes.ts';
import type { NodeNetworkConfig } from '../../../kubernetes/cri/node-os.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { Agent } from '../../machine/agent.ts';
import { packFrames, unpackFrames } from '../../network/frames.ts';
import { macAddress } from '../../v86/os.ts';
import type { DockerClient } from '../client/client.ts';
import { outputFrames } from '../client/streams.ts';
import type { AgentSession } from '../host/agent-session.ts';

const device = 'cluster0';
/** Frames are dropped once this many bytes are queued for the engine. */
const maxQueuedBytes = 4 * 1024 * 1024;
const lengthPrefixBytes = 4;

export class HostEthernet {
  private readonly docker: DockerClient;
  private readonly deliver: (frames: Uint8Array[]) => void;
  private socket: Socket | undefined;
  private routes: NodeNetworkConfig['routes'] = [];

  /** `deliver` receives the frames that leave the node. */
  constructor(docker: DockerClient, deliver: (frames: Uint8Array[]) => void) {
    this.docker = docker;
    this.deliver = deliver;
  }

  /** Frames for the node. */
  send(frames: readonly Uint8Array[]): void {
    if (this.socket && this.socket.writableLength < maxQueuedBytes) this.socket.write(packFrames(frames));
  }

  /**
   * Connects the node's container until the session ends. Losing the link ends the session. Rejects if there is no TAP
   * device.
   */
  async connect(session: AgentSession, containerId: string, network: NodeNetworkConfig): Promise<void> {
    const { agent, ended, close } = session;
    const { Id } = await this.docker.json<{ Id: string }>('POST', `/containers/${containerId}/exec`, {
      body: { AttachStdin: true, AttachStdout: true, AttachStderr: true, Cmd: ['/agent', 'wire', device] },
    });
    const body = { Detach: false, Tty: false };
    const socket = await this.docker.takeOver(`/exec/${Id}/start`, { body, timeout: 0 });
    void ended.then(() => socket.destroy());
    await new Promise<void>((resolve, reject) => {
      this.pump(socket, resolve).then((stderr) => {
        if (this.socket === socket) this.socket = undefined;
        close();
        reject(
          new RuntimeError('Unavailable', `the node cannot reach other nodes: ${stderr || 'the engine disconnected'}`),
        );
      });
    });
    this.socket = socket;
    const { nodeIp, clusterCidr } = network;
    await agent.batch([
      ...['mac', device, macAddress(nodeIp), 'address', device, `${nodeIp}/16`, 'link-up', device],
      ...['route', clusterCidr, device],
    ]);
    await this.syncRoutes(agent, network);
  }

  /** Updates the routes to other nodes' pod CIDRs. */
  async syncRoutes(agent: Agent, { routes }: NodeNetworkConfig): Promise<void> {
    const stale = this.routes.filter(({ podCidr }) => !routes.some((desired) => desired.podCidr === podCidr));
    await agent.batch([
      ...stale.flatMap(({ podCidr }) => ['route-delete', podCidr]),
      ...routes.flatMap(({ podCidr, via }) => ['route', podCidr, via]),
    ]);
    this.routes = routes;
  }

  /** Resolves with the program's stderr when the connection closes. */
  private async pump(socket: Socket, onReady: () => void): Promise<string> {
    let rest: Uint8Array = new Uint8Array();
    let stderr = '';
    try {
      for await (const { stream, bytes } of outputFrames(socket)) {
        if (stream === 'stderr') {
          stderr += new TextDecoder().decode(bytes);
          continue;
        }
        const batch = rest.length > 0 ? concat([rest, bytes]) : bytes;
        const frames = unpackFrames(batch);
        rest = batch.subarray(frames.reduce((sum, { length }) => sum + lengthPrefixBytes + length, 0));
        // An empty frame signals that the device is ready.
        if (frames[0]?.length === 0) {
          frames.shift();
          onReady();
        }
        if (frames.length > 0) this.deliver(frames);
      }
    } catch {
      // The engine disconnected.
    }
    socket.destroy();
    return stderr;
  }
}
