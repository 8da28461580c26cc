// A remote cluster, accessed through the local server (the other end is src/cli/bridge/remote-cluster/).
//
// Invariants: the browser never has the credentials; clock control, gates, faults and the trace are not imitated; while
// the server is down, requests fail immediately and the page reconnects when it returns.

import { type Clock, sleep } from '../../base/env/clock.ts';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { HttpClientLink } from '../../base/lib/http/http-link.ts';
import { SocketLink } from '../../base/lib/http/socket-link.ts';
import { Conductor } from '../../base/trace/conductor.ts';
import { TraceLog } from '../../base/trace/log.ts';
import type { Cluster, ClusterClock, Faults, RemoteClusterInfo, TerminalSession } from '../cluster.ts';
import { type ClusterConfig, defaultClusterConfig } from '../config/config.ts';
import { storedKey } from '../storage/site/server-keys.ts';
import { connectToServer, redeemInvitation, unknownRemoteKey } from './local-server.ts';

const ownKey = storedKey('window');
const unauthorizedMessage =
  'This browser is not authorized, or drydock has restarted. Open the URL that drydock --kubeconfig=FILE prints in its terminal.';
const serverDownMessage = 'the local drydock server is not responding: is it still running?';
const minBackoffMs = 500;
const maxBackoffMs = 5000;

/** The cluster information that the server sends on accepting a page. */
interface Welcome extends RemoteClusterInfo {
  write: boolean;
}

interface Connection {
  welcome: Welcome;
  link: HttpClientLink;
  /** Resolves when the connection closes. */
  ended: Promise<void>;
}

/** Rejects with a user-facing message. */
function connect(key: string): Promise<Connection> {
  return new Promise((resolve, reject) => {
    const socket = connectToServer(key);
    socket.onclose = ({ code }) =>
      reject(new Error(code === unknownRemoteKey ? unauthorizedMessage : serverDownMessage));
    socket.onmessage = ({ data }) => {
      const welcome = JSON.parse(String(data)) as Welcome;
      const link = new HttpClientLink(new SocketLink(socket as unknown as ConstructorParameters<typeof SocketLink>[0]));
      resolve({ welcome, link, ended: new Promise((end) => socket.addEventListener('close', () => end())) });
    };
  });
}

/** Rejects with advice if this browser is not authorized or the server is down. */
export async function startRemoteCluster(): Promise<Cluster> {
  const invited = async () => {
    const key = await redeemInvitation();
    if (key !== undefined) await ownKey.write(key);
    return key;
  };
  // Opening a new invitation in the same tab changes only the URL fragment.
  addEventListener('hashchange', () => void invited().then((key) => key !== undefined && location.reload()));
  const key = (await invited()) ?? ownKey.read();
  if (key === null) throw new Error(unauthorizedMessage);
  return new WindowCluster(await connect(key), key, new ScaledClock());
}

const refuse = (): never => {
  throw new Error("only Drydock's own clusters can do this");
};

class WindowCluster implements Cluster {
  readonly config: ClusterConfig;
  readonly readOnly: boolean;
  readonly real: RemoteClusterInfo;
  readonly trace = new TraceLog();
  readonly conductor = new Conductor();
  readonly clock: ClusterClock;
  readonly faults: Faults = {
    kill: refuse,
    start: refuse,
    cut: refuse,
    heal: refuse,
    cuts: [],
    setTrouble: refuse,
    setRequests: refuse,
    setRouter: refuse,
    router: {},
  };
  readonly #wallClock: Clock;
  readonly #key: string;
  #link: HttpClientLink | undefined;
  #disconnectReason = serverDownMessage;
  #stopped = false;

  constructor(connection: Connection, key: string, wallClock: Clock) {
    const { write, ...real } = connection.welcome;
    this.real = real;
    this.readOnly = !write;
    this.config = {
      ...defaultClusterConfig,
      name: real.cluster,
      nodes: [],
      controlPlane: { etcd: 0, apiServers: 0, controllerManagers: 0, schedulers: 0 },
    };
    this.clock = {
      now: () => wallClock.now(),
      rate: 1,
      paused: false,
      behind: 0,
      slowdown: 1,
      setRate: refuse,
      fastForward: async () => refuse(),
      subscribe: () => () => {},
    };
    this.#wallClock = wallClock;
    this.#key = key;
    void this.#hold(connection);
  }

  fetch(path: string, init: RequestInit = {}): Promise<Response> {
    return this.#link
      ? this.#link.fetch(`http://cluster${path}`, init)
      : Promise.reject(new TypeError(this.#disconnectReason));
  }

  processes(): readonly [] {
    return [];
  }

  onProcesses(): () => void {
    return () => {};
  }

  inspect(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async nodeShell(): Promise<TerminalSession> {
    return refuse();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#link?.close();
  }

  async destroy(): Promise<void> {
    refuse();
  }

  /** Uses a connection until it ends, and then the next one. */
  async #hold(first: Connection): Promise<void> {
    let connection: Connection | undefined = first;
    let backoffMs = minBackoffMs;
    while (!this.#stopped) {
      if (connection) {
        backoffMs = minBackoffMs;
        this.#link = connection.link;
        await connection.ended;
        this.#link = undefined;
      }
      await sleep(this.#wallClock, backoffMs);
      backoffMs = Math.min(maxBackoffMs, backoffMs * 2);
      connection = await connect(this.#key).catch((error: Error) => {
        this.#disconnectReason = error.message;
        return undefined;
      });
    }
  }
}
