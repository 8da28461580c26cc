// The cluster's Ethernet: one layer-2 segment, in which each node runs its own learning switch, so there is no single
// point of failure. Frames cross env.network's "ethernet" channel in batches.
// With racks, each rack is a separate segment, and each node also routes the frames that it sends.
// Invariants: a frame for a learned MAC address goes to the peer where it was last seen, and others are flooded; a
// partitioned peer neither sends nor receives; delivered frames are copies.

import type { Channel, Network } from '../../base/env/network.ts';
import { pushTo } from '../../base/lib/maps.ts';
import { destinationOf, isGroupAddressed, packFrames, sourceOf, unpackFrames } from './frames.ts';
import { ethernetHeaderLength } from './packets.ts';
import type { Router, RouterAction } from './router.ts';

const ethernetChannel = 'ethernet';

/** What a tap sees, before it is delivered. */
export interface TappedFrame {
  /**
   * Process it came from; this end's own name for what it sends, and "router" for the router's ARP and ICMP replies.
   */
  from: string;
  /** Processes it went to: several when it was flooded, none when every one of them is cut off. */
  to: string[];
  frame: Uint8Array;
  /** Set, at the sender's end, if the frame was addressed to the router. */
  routing?: Routing;
}

/** What the router between racks did with a packet. */
export interface Routing {
  fromRack: string;
  /** The rack whose subnet contains the destination, if any. */
  toRack?: string;
  verdict: 'forwarded' | 'no-route' | 'no-host' | 'ttl-exceeded' | 'port-blocked' | 'mtu-exceeded' | 'rack-cut-off';
  /** The MTU that was exceeded, if the verdict is 'mtu-exceeded'. */
  mtu?: number;
}

export interface SwitchOptions {
  /** This process's name. */
  name: string;
  /** The other processes on the segment (this one's own name is left out if it is among them). */
  peers: readonly string[];
  /** Set if this machine is in a rack. */
  router?: Router | undefined;
  /** Frames for this machine. */
  deliver(frames: Uint8Array[]): void;
}

export interface SwitchCounters {
  framesSent: number;
  framesReceived: number;
  bytesSent: number;
  bytesReceived: number;
  flooded: number;
}

export class EthernetSwitch {
  readonly counters: SwitchCounters = { framesSent: 0, framesReceived: 0, bytesSent: 0, bytesReceived: 0, flooded: 0 };
  private readonly name: string;
  private readonly deliver: (frames: Uint8Array[]) => void;
  private readonly router: Router | undefined;
  private readonly channel: Channel;
  private readonly addresses = new Map<string, string>();
  private readonly cutOff = new Set<string>();
  private readonly taps = new Set<(frame: TappedFrame) => void>();
  private peers: string[];

  constructor(network: Network, options: SwitchOptions) {
    this.name = options.name;
    this.deliver = options.deliver;
    this.router = options.router;
    this.peers = [];
    this.setPeers(options.peers);
    this.channel = network.channel(ethernetChannel);
    this.channel.onmessage = (from, message) => {
      if (message instanceof Uint8Array) this.receive(from, message);
    };
  }

  /** Replaces the list of processes that unknown addresses are flooded to. */
  setPeers(peers: readonly string[]): void {
    this.peers = peers.filter((peer) => peer !== this.name);
    for (const [address, peer] of this.addresses) if (!this.peers.includes(peer)) this.addresses.delete(address);
  }

  /** Frames from this machine. */
  send(frames: readonly Uint8Array[]): void {
    const batches = new Map<string, Uint8Array[]>();
    for (const frame of frames) {
      if (frame.length < ethernetHeaderLength) continue;
      this.counters.framesSent++;
      this.counters.bytesSent += frame.length;
      const action = this.router?.handle(frame);
      const returned = action?.forward?.to === this.name ? action.forward.frame : action?.reply;
      // Delivery is deferred, because the emulator is still inside this call.
      if (returned) queueMicrotask(() => this.accept('router', [returned]));
      if (action && !isGroupAddressed(frame)) {
        this.route(frame, action, batches);
        continue;
      }
      const learnedPeer = isGroupAddressed(frame) ? undefined : this.addresses.get(destinationOf(frame));
      const candidates = learnedPeer === undefined ? this.peers : [learnedPeer];
      const to = candidates.filter((peer) => !this.cutOff.has(peer) && (this.router?.sharesSwitch(peer) ?? true));
      if (learnedPeer === undefined) this.counters.flooded++;
      this.notifyTaps({ from: this.name, to, frame });
      for (const peer of to) pushTo(batches, peer, frame);
    }
    for (const [peer, batch] of batches) this.channel.send(peer, packFrames(batch));
  }

  /** Announces this node to peers that started earlier, which otherwise omit it from broadcasts. */
  announce(): void {
    for (const peer of this.peers) if (!this.cutOff.has(peer)) this.channel.send(peer, packFrames([]));
  }

  /** Partitions this node from one peer, in both directions. */
  cut(peer: string): void {
    this.cutOff.add(peer);
  }

  heal(peer: string): void {
    this.cutOff.delete(peer);
  }

  /** Observes every frame that passes here. Returns a function that removes the tap. */
  tap(listener: (frame: TappedFrame) => void): () => void {
    this.taps.add(listener);
    return () => this.taps.delete(listener);
  }

  /** The peer from which a MAC address was last learned. */
  locate(address: string): string | undefined {
    return this.addresses.get(address);
  }

  close(): void {
    this.channel.close();
  }

  /** The tap sees the frame as the machine sent it. The receiver's tap sees it as the router rewrote it. */
  private route(frame: Uint8Array, { routing, forward }: RouterAction, batches: Map<string, Uint8Array[]>): void {
    const isForwarded = forward && !this.cutOff.has(forward.to);
    this.notifyTaps({ from: this.name, to: isForwarded ? [forward.to] : [], frame, ...(routing && { routing }) });
    if (isForwarded && forward.to !== this.name) pushTo(batches, forward.to, forward.frame);
  }

  private receive(from: string, batch: Uint8Array): void {
    if (this.cutOff.has(from)) return;
    // A node that joined after this one.
    if (!this.peers.includes(from)) this.peers.push(from);
    const frames = unpackFrames(batch).filter((frame) => frame.length >= ethernetHeaderLength);
    for (const frame of frames) this.addresses.set(sourceOf(frame), from);
    this.accept(from, frames);
  }

  private accept(from: string, frames: Uint8Array[]): void {
    for (const frame of frames) {
      this.counters.framesReceived++;
      this.counters.bytesReceived += frame.length;
      this.notifyTaps({ from, to: [this.name], frame });
    }
    if (frames.length > 0) this.deliver(frames);
  }

  private notifyTaps(frame: TappedFrame): void {
    for (const tap of this.taps) tap({ ...frame, frame: frame.frame.slice() });
  }
}
