// A client for the Docker Engine's HTTP API over its Unix socket: requests, streams and hijacked connections.
// https://docs.docker.com/reference/api/engine/
// It connects only to the given socket. If the engine is unreachable or times out, calls reject with an Unavailable
// RuntimeError. An error response becomes a DockerApiError with the engine's message, and a remedy if known.

import { type ClientRequest, type IncomingMessage, request } from 'node:http';
import type { Socket } from 'node:net';
import { attempt, messageOf } from '../../../base/lib/errors.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { formatRequest } from './command-log.ts';
import { withRemedy } from './remedies.ts';

/** An error response from the engine. */
export class DockerApiError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(withRemedy(message));
    this.name = 'DockerApiError';
    this.status = status;
  }
}

/** Resolves with undefined if the engine does not have the requested object. */
export async function ifExists<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response;
  } catch (error) {
    if (error instanceof DockerApiError && error.status === 404) return undefined;
    throw error;
  }
}

export interface RequestOptions {
  query?: Readonly<Record<string, string | number | boolean | undefined>>;
  /** A Uint8Array is sent unchanged, and anything else as JSON. */
  body?: unknown;
  headers?: Readonly<Record<string, string>>;
  signal?: AbortSignal;
  /** Idle timeout in ms; 0 disables it. Default 60 s. */
  timeout?: number;
}

/** For work that must finish however slow the engine is. */
export const untilDone = { timeout: 0 } satisfies RequestOptions;

/** The response to GET /version. */
export interface EngineVersion {
  Version: string;
  ApiVersion: string;
  Os: string;
  Arch: string;
  Components?: { Name: string; Version?: string }[] | null;
}

/** The newest supported minor API version. An older engine's own version is used instead. */
const newestVersion = 47;
const defaultTimeoutMs = 60_000;
/** An engine that is starting, or paused in a VM, accepts connections without responding. */
const versionTimeoutMs = 20_000;
/** An empty or dot segment, or an unescaped "?" or "#", would address something other than the named object. */
const unsafePath = /[?#]|(\/|%2F)\.{0,2}(\/|%2F|$)/i;

/** Receives each command before it is sent. Throwing prevents the command. */
export type CommandLog = (command: string) => void;

export class DockerClient {
  readonly socketPath: string;
  readonly log: CommandLog;
  private readonly creations = new Set<Promise<unknown>>();
  private knownVersion: Promise<EngineVersion> | undefined;

  constructor(socketPath: string, log: CommandLog = () => {}) {
    this.socketPath = socketPath;
    this.log = log;
  }

  /** Parses the response as JSON; undefined if it is empty. */
  async json<T>(method: string, path: string, call: RequestOptions = {}): Promise<T> {
    const text = await readAll(await this.open(method, path, call));
    return (text === '' ? undefined : JSON.parse(text)) as T;
  }

  /** Returns the response as a stream. */
  async open(method: string, path: string, call: RequestOptions = {}): Promise<IncomingMessage> {
    const versioned = await this.versioned(path);
    const response = this.send(method, versioned, call);
    // A pull may take minutes, and an image is not a node's resource.
    if (!path.endsWith('/create') || call.query?.['fromImage']) return response;
    this.creations.add(response);
    return response.finally(() => this.creations.delete(response));
  }

  /** Resolves when the engine has responded to the requests so far that create something, so that it can be removed. */
  async creationsSettled(): Promise<void> {
    await Promise.allSettled(this.creations);
  }

  /** Hands the upgraded connection to the caller, for attach and exec. */
  async takeOver(path: string, call: RequestOptions = {}): Promise<Socket> {
    const versioned = await this.versioned(path);
    const headers = { ...call.headers, Connection: 'Upgrade', Upgrade: 'tcp' };
    return new Promise((resolve, reject) => {
      const outgoing = this.begin('POST', versioned, { ...call, headers }, reject);
      outgoing.on('upgrade', (_, socket: Socket, head: Buffer) => {
        socket.setTimeout(0);
        if (head.length > 0) socket.unshift(head);
        resolve(socket);
      });
      outgoing.on('response', (response) => {
        responseError(response).then(reject, reject);
      });
    });
  }

  /** The engine's version, which is requested once. */
  version(): Promise<EngineVersion> {
    this.knownVersion ??= this.send('GET', '/version', { timeout: versionTimeoutMs })
      .then(readAll)
      .then((text) => {
        const version = attempt(() => JSON.parse(text) as EngineVersion | null);
        if (typeof version?.ApiVersion === 'string') return version;
        throw unreachable(this.socketPath, new Error('the socket belongs to another program'));
      })
      .catch((error: unknown) => {
        this.knownVersion = undefined;
        throw error;
      });
    return this.knownVersion;
  }

  private async versioned(path: string): Promise<string> {
    if (unsafePath.test(path)) throw new DockerApiError(404, `invalid name or ID in ${path}`);
    const minor = Number((await this.version()).ApiVersion.split('.')[1]);
    return `/v1.${Math.min(minor, newestVersion)}${path}`;
  }

  private send(method: string, path: string, call: RequestOptions): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const outgoing = this.begin(method, path, call, reject);
      outgoing.on('response', (response) => {
        if ((response.statusCode ?? 500) < 400) resolve(response);
        else responseError(response).then(reject, reject);
      });
    });
  }

  private begin(method: string, path: string, call: RequestOptions, failed: (error: Error) => void): ClientRequest {
    const { query = {}, body, headers = {}, signal, timeout = defaultTimeoutMs } = call;
    const parameters = Object.entries(query).flatMap(([key, value]) =>
      value === undefined ? [] : [[key, String(value)]],
    );
    const search = parameters.length > 0 ? `?${new URLSearchParams(parameters)}` : '';
    const logLine = formatRequest(method, path + search, body);
    if (logLine) this.log(logLine);
    const bytes = body === undefined || body instanceof Uint8Array ? body : Buffer.from(JSON.stringify(body));
    const type = body instanceof Uint8Array ? 'application/x-tar' : 'application/json';
    const outgoing = request({
      socketPath: this.socketPath,
      method,
      path: path + search,
      headers: {
        Host: 'docker',
        ...(bytes ? { 'Content-Type': type, 'Content-Length': String(bytes.length) } : {}),
        ...headers,
      },
      ...(signal ? { signal } : {}),
      timeout,
    });
    outgoing.on('timeout', () => outgoing.destroy(new Error('it is not responding')));
    outgoing.on('error', (error) => failed(signal?.aborted ? error : unreachable(this.socketPath, error)));
    outgoing.end(bytes);
    return outgoing;
  }
}

async function readAll(response: IncomingMessage): Promise<string> {
  let text = '';
  response.setEncoding('utf8');
  try {
    for await (const piece of response) text += piece;
  } catch (error) {
    throw new RuntimeError('Unavailable', `the Docker engine aborted its response: ${messageOf(error)}`);
  }
  return text;
}

async function responseError(response: IncomingMessage): Promise<DockerApiError> {
  const text = await readAll(response);
  let message = text.trim();
  try {
    message = (JSON.parse(text) as { message: string }).message;
  } catch {
    // A proxy in front of the engine may not respond with JSON.
  }
  return new DockerApiError(response.statusCode ?? 500, message || `status ${response.statusCode}`);
}

/** Turns a socket error into an actionable message. */
function unreachable(socketPath: string, error: NodeJS.ErrnoException): RuntimeError {
  const startEngine = 'is the engine running? Start Docker Desktop, or run "sudo systemctl start docker"';
  const reasons: Record<string, string> = {
    ENOENT: `there is no such socket: ${startEngine}`,
    ECONNREFUSED: `connection refused: ${startEngine}`,
    EACCES:
      'permission denied: this user must belong to the group that owns the socket (usually "docker"). ' +
      'Run "sudo usermod -aG docker $USER", and log in again',
    ENOTSOCK: 'this is not a socket',
  };
  const reason = reasons[error.code ?? ''] ?? error.message;
  return new RuntimeError('Unavailable', `cannot reach the Docker engine at unix://${socketPath}: ${reason}`);
}
