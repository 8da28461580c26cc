// The page's end of every worker: connects processes with ports, broadcasts the clock setting, and collects trace
// records and waiting gates. The page itself is a client named "page".
//
// Invariant: when a process is detached, all others are notified, so that their requests to it fail instead of hanging.

import { dilatedClock, type Tick } from '../dilation/clock.ts';
import type { CpuSample } from '../dilation/cpu-sample.ts';
import type { ProcessFaults } from '../process-faults.ts';
import type { StampedRecord } from '../process-trace.ts';
import type { ClockSetting } from '../scaled-clock.ts';
import type { Gate } from '../trace.ts';
import type { ToPage, ToWorker } from './control.ts';
import { PortNetwork } from './port-network.ts';
import { internStrings } from './trace-batches.ts';

export interface SwitchboardEvents {
  trace(records: StampedRecord[]): void;
  arrived(process: string, id: number, record: StampedRecord): void;
  cpu?(sample: CpuSample): void;
  served?(process: string, address: string): void;
}

/** In dilated ms, so that a busy computer does not use it up. A static pod's node may have to download its image. */
const startTimeout = 180_000;

export class Switchboard {
  readonly #events: SwitchboardEvents;
  /** The send function of each attached process. */
  readonly #processes = new Map<string, (message: ToWorker, transfer?: Transferable[]) => void>();
  /** Address -> the processes that serve it, in registration order. */
  readonly #addresses = new Map<string, string[]>();
  readonly #cuts = new Set<string>();
  /** Addresses that are about to be served, and the dials that wait for that. */
  readonly #expected = new Map<string, (() => void)[]>();
  readonly #onDemand = new Map<string, () => void>();
  readonly #onStarted = new Map<string, () => void>();
  /** The network as the page itself uses it. */
  readonly network: PortNetwork;

  constructor(events: SwitchboardEvents) {
    this.#events = events;
    this.network = new PortNetwork((message) => this.#onMessage('page', message));
    this.#processes.set('page', (message) => this.network.receive(message));
  }

  /** Registers a process and returns the port for its worker. */
  attach(name: string): MessagePort {
    if (this.#processes.has(name)) throw new Error(`${name} is attached already`);
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = (event: MessageEvent<ToPage>) => {
      if (this.#processes.get(name) === post) this.#onMessage(name, event.data);
    };
    const post = (message: ToWorker, transfer: Transferable[] = []) => port1.postMessage(message, transfer);
    this.#processes.set(name, post);
    this.#notifyOthers(name, true);
    return port2;
  }

  /**
   * Resolves when a process that was just attached has started and its addresses can be dialled. A response on another
   * port does not prove that, because messages are ordered only within a port.
   */
  started(name: string): Promise<void> {
    return new Promise((resolve) => this.#onStarted.set(name, resolve));
  }

  /**
   * Makes connections to an address wait until it is served, until `stopExpecting`, or for `startTimeout`. This avoids
   * backoff when all processes start at once.
   */
  expect(address: string): void {
    const dials: (() => void)[] = [];
    this.#expected.set(address, dials);
    dilatedClock.after(startTimeout, () => {
      if (this.#expected.get(address) === dials) this.stopExpecting(address);
    });
  }

  /** Calls `start` once, at the next connection to an address, which then waits as after `expect`. */
  startOnDemand(address: string, start: () => void): void {
    this.#onDemand.set(address, () => {
      this.#onDemand.delete(address);
      this.expect(address);
      start();
    });
  }

  stopExpecting(address: string): void {
    const dials = this.#expected.get(address) ?? [];
    this.#expected.delete(address);
    for (const dial of dials) dial();
  }

  /** Unregisters a process that has exited. */
  detach(name: string): void {
    if (!this.#processes.delete(name)) return;
    this.#onStarted.delete(name);
    for (const [address, servers] of this.#addresses) {
      this.#addresses.set(
        address,
        servers.filter((server) => server !== name),
      );
    }
    this.#notifyOthers(name, false);
  }

  setClock(setting: ClockSetting): void {
    for (const post of this.#processes.values()) post({ type: 'clock', setting });
  }

  tick(tick: Tick): void {
    for (const post of this.#processes.values()) post({ type: 'tick', tick });
  }

  hold(process: string, gates: readonly Gate[]): void {
    this.#processes.get(process)?.({ type: 'hold', gates });
  }

  release(process: string, id: number): void {
    this.#processes.get(process)?.({ type: 'release', id });
  }

  setCut(a: string, b: string, cut: boolean): void {
    const key = pairKey(a, b);
    if (this.#cuts.has(key) === cut) return;
    if (cut) this.#cuts.add(key);
    else this.#cuts.delete(key);
    this.#processes.get(a)?.({ type: 'cut', peer: b, cut });
    this.#processes.get(b)?.({ type: 'cut', peer: a, cut });
  }

  /** Replaces the process's injected faults. */
  setTrouble(process: string, processFaults: ProcessFaults): void {
    this.#processes.get(process)?.({ type: 'faults', processFaults });
  }

  /** The peers that a process is partitioned from. */
  cutsOf(process: string): string[] {
    return [...this.#cuts]
      .map((key) => key.split('|') as [string, string])
      .filter((pair) => pair.includes(process))
      .map(([a, b]) => (a === process ? b : a));
  }

  #notifyOthers(peer: string, up: boolean): void {
    for (const [name, post] of this.#processes) if (name !== peer) post({ type: 'peer', peer, up });
  }

  #onMessage(from: string, message: ToPage): void {
    switch (message.type) {
      case 'trace':
        internStrings(message.records);
        this.#events.trace(message.records);
        return;
      case 'arrived':
        this.#events.arrived(from, message.id, message.record);
        return;
      case 'cpu':
        this.#events.cpu?.(message.sample);
        return;
      case 'serve':
        this.#addresses.set(message.address, [...(this.#addresses.get(message.address) ?? []), from]);
        this.stopExpecting(message.address);
        this.#events.served?.(from, message.address);
        return;
      case 'started':
        this.#onStarted.get(from)?.();
        return;
      case 'unserve':
        this.#addresses.set(
          message.address,
          (this.#addresses.get(message.address) ?? []).filter((server) => server !== from),
        );
        return;
      case 'dial':
        this.#dial(from, message.dial, message.address);
        return;
      case 'open':
        this.#open(from, message.name, message.peer);
        return;
    }
  }

  #dial(from: string, dial: number, address: string): void {
    const post = this.#processes.get(from);
    this.#onDemand.get(address)?.();
    const waiting = this.#expected.get(address);
    if (waiting) {
      waiting.push(() => {
        const isSameProcess = this.#processes.get(from) === post;
        if (isSameProcess) this.#dial(from, dial, address);
      });
      return;
    }
    const server = (this.#addresses.get(address) ?? []).find((name) => !this.#cuts.has(pairKey(from, name)));
    const sendToServer = server === undefined ? undefined : this.#processes.get(server);
    if (!server || !sendToServer) {
      post?.({ type: 'dialled', dial });
      return;
    }
    const { port1, port2 } = new MessageChannel();
    sendToServer({ type: 'accept', address, peer: from, port: port2 }, [port2]);
    post?.({ type: 'dialled', dial, peer: server, port: port1 }, [port1]);
  }

  #open(from: string, name: string, peer: string): void {
    const sendToPeer = this.#processes.get(peer);
    if (!sendToPeer) return;
    const { port1, port2 } = new MessageChannel();
    sendToPeer({ type: 'channel', name, peer: from, port: port2 }, [port2]);
    this.#processes.get(from)?.({ type: 'channel', name, peer, port: port1 }, [port1]);
  }
}

function pairKey(a: string, b: string): string {
  return a < b ? `${a}|${b}` : `${b}|${a}`;
}
