// Records the frames at a node's switch port that may belong to a capture's connection.

import { decodeFrame, flowOf, ipOf, portOf, tcpFlags } from '../../network/packets.ts';
import type { TappedFrame } from '../../network/switch.ts';
import { type CapturedFrame, type CaptureFilter, portsPerCapture } from './protocol.ts';

/** This limit applies separately to the capture's own ports and to connections from a node's address. */
const maxBytes = 2 ** 20;

export class FrameRecorder {
  readonly frames: CapturedFrame[] = [];
  truncated = false;
  readonly #node: string;
  readonly #filter: CaptureFilter;
  /** The connections from a node's address that began during the capture. */
  readonly #flows = new Set<string>();
  readonly #bytes = { own: 0, others: 0 };

  constructor(node: string, filter: CaptureFilter) {
    this.#node = node;
    this.#filter = filter;
  }

  record({ from, to, frame, routing }: TappedFrame, time: number): void {
    const packet = decodeFrame(frame)?.packet;
    if (!packet) return;
    const { port, podIp, nodeIps } = this.#filter;
    const isOwn = [packet.source, packet.destination].some(
      (address) => ipOf(address) === podIp && portOf(address) >= port && portOf(address) < port + portsPerCapture,
    );
    const startsFlow = packet.protocol === 'UDP' || packet.flags === tcpFlags.SYN;
    const startsFlowFromNode = startsFlow && nodeIps.includes(ipOf(packet.source));
    if (!isOwn && !startsFlowFromNode && !this.#flows.has(flowOf(packet))) return;

    const budget = isOwn ? 'own' : 'others';
    this.#bytes[budget] += frame.length;
    if (this.#bytes[budget] > maxBytes) {
      this.truncated = true;
      return;
    }
    this.#flows.add(flowOf(packet));
    this.frames.push({ time, sent: from === this.#node, to, routing, bytes: frame });
  }
}
