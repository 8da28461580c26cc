// A Docker host's end of the cluster's Ethernet: a device in the node's container, whose frames cross the engine's socket. Pods reach other nodes' through it.
//
// Invariants: nothing is asked of the machine's own network; what no node of the cluster has is unreachable from here, and does not leave to that network; frames
// that come faster than the engine takes them are lost, as in a switch.

import type { Socket } from 'node:net';
import { concat } from '../../../lib/encoding/bytes.ts';
import type { Agent } from '../../../machine/agent.ts';
import { packFrames, unpackFrames } from '../../../network/frames.ts';
import type { NodeNetworkConfig } from '../../node-os.ts';
import { RuntimeError } from '../../runtime.ts';
import { macAddress } from '../../v86/os.ts';
import type { Engine } from '../engine/engine.ts';
import { outputFrames } from '../engine/streams.ts';
import type { AgentSession } from '../host/agent-session.ts';

const device = 'cluster0';
/** Bytes on their way to the engine beyond which frames are lost. */
const queue = 4 * 1024 * 1024;

export class HostEthernet {
  private readonly engine: Engine;
  private readonly deliver: (frames: Uint8Array[]) => void;
  private socket: Socket | undefined;
  private routes: NodeNetworkConfig['routes'] = [];

  /** `deliver` hears of each frame that leaves the node. */
  constructor(engine: Engine, deliver: (frames: Uint8Array[]) => void) {
    this.engine = engine;
    this.deliver = deliver;
  }

  /** Frames for the node. */
  send(frames: readonly Uint8Array[]): void {
    if (this.socket && this.socket.writableLength < queue) this.socket.write(packFrames(frames));
  }

  /** Plugs the node's container in, until the session ends; that ends with the connection, too. Rejects if there is no such device. */
  async plug(session: AgentSession, containerId: string, network: NodeNetworkConfig): Promise<void> {
    const { agent, ended, close } = session;
    const { Id } = await this.engine.json<{ Id: string }>('POST', `/containers/${containerId}/exec`, {
      body: { AttachStdin: true, AttachStdout: true, AttachStderr: true, Cmd: ['/agent', 'wire', device] },
    });
    const body = { Detach: false, Tty: false };
    const socket = await this.engine.takeOver(`/exec/${Id}/start`, { body, timeout: 0 });
    void ended.then(() => socket.destroy());
    await new Promise<void>((resolve, reject) => {
      this.carry(socket, resolve).then((said) => {
        if (this.socket === socket) this.socket = undefined;
        close();
        reject(
          new RuntimeError('Unavailable', `the node cannot reach other nodes: ${said || 'the engine disconnected'}`),
        );
      });
    });
    this.socket = socket;
    const { nodeIp, clusterCidr } = network;
    await agent.batch([
      ...['mac', device, macAddress(nodeIp), 'address', device, `${nodeIp}/16`, 'link-up', device],
      ...['route', clusterCidr, device],
    ]);
    await this.lead(agent, network);
  }

  /** Leads to the other nodes' pods. */
  async lead(agent: Agent, { routes }: NodeNetworkConfig): Promise<void> {
    const gone = this.routes.filter(({ podCidr }) => !routes.some((kept) => kept.podCidr === podCidr));
    await agent.batch([
      ...gone.flatMap(({ podCidr }) => ['route-delete', podCidr]),
      ...routes.flatMap(({ podCidr, via }) => ['route', podCidr, via]),
    ]);
    this.routes = routes;
  }

  /** Resolves with the program's last words when the connection is over. */
  private async carry(socket: Socket, begun: () => void): Promise<string> {
    let rest: Uint8Array = new Uint8Array();
    let said = '';
    try {
      for await (const { stream, bytes } of outputFrames(socket)) {
        if (stream === 'stderr') {
          said += new TextDecoder().decode(bytes);
          continue;
        }
        const batch = rest.length > 0 ? concat([rest, bytes]) : bytes;
        const frames = unpackFrames(batch);
        rest = batch.subarray(frames.reduce((sum, { length }) => sum + 4 + length, 0));
        if (frames[0]?.length === 0) {
          frames.shift();
          begun();
        }
        if (frames.length > 0) this.deliver(frames);
      }
    } catch {
      // the engine went away
    }
    socket.destroy();
    return said;
  }
}
