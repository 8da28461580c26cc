// The Docker Engine's HTTP API over its unix socket: requests, streams and taken-over connections. https://docs.docker.com/reference/api/engine/
//
// Invariants: nothing but the given socket is ever spoken to; an engine that cannot be reached, or does not answer, rejects with a RuntimeError of reason
// Unavailable, and what the engine itself refuses with an EngineError that carries its words.

import { type ClientRequest, type IncomingMessage, request } from 'node:http';
import type { Socket } from 'node:net';
import { messageOf } from '../../../lib/errors.ts';
import { RuntimeError } from '../../runtime.ts';
import { requestWords } from './command-words.ts';

/** The engine's refusal. */
export class EngineError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.name = 'EngineError';
    this.status = status;
  }
}

export interface EngineCall {
  query?: Readonly<Record<string, string | number | boolean | undefined>>;
  /** Sent as JSON; bytes as they are. */
  body?: unknown;
  headers?: Readonly<Record<string, string>>;
  signal?: AbortSignal;
  /** ms of silence after which the engine counts as gone; 0: for ever. Default 60 s. */
  timeout?: number;
}

/** The newest version of the API that this was written for; an older engine is spoken to in its own. */
const newestVersion = 47;

/** Hears of each command in words before it is given. What it throws on is not done. */
export type CommandLog = (command: string) => void;

export class Engine {
  readonly socketPath: string;
  readonly log: CommandLog;
  private version: Promise<string> | undefined;

  constructor(socketPath: string, log: CommandLog = () => {}) {
    this.socketPath = socketPath;
    this.log = log;
  }

  /** A call answered in JSON; undefined if there is no content. */
  async json<T>(method: string, path: string, call: EngineCall = {}): Promise<T> {
    const text = await readAll(await this.open(method, path, call));
    return (text === '' ? undefined : JSON.parse(text)) as T;
  }

  /** A call whose answer is read as it comes. */
  async open(method: string, path: string, call: EngineCall = {}): Promise<IncomingMessage> {
    const versioned = await this.versioned(path);
    return this.send(method, versioned, call);
  }

  /** A call after which the connection belongs to the caller: attach, exec. */
  async takeOver(path: string, call: EngineCall = {}): Promise<Socket> {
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
        refusal(response).then(reject, reject);
      });
    });
  }

  /** An empty or dot segment, or an unescaped "?" or "#", would address something other than the named object. */
  private async versioned(path: string): Promise<string> {
    if (/[?#]|(\/|%2F)\.{0,2}(\/|%2F|$)/i.test(path)) throw new EngineError(404, `invalid name or ID in ${path}`);
    return `${await this.prefix()}${path}`;
  }

  private prefix(): Promise<string> {
    this.version ??= this.send('GET', '/version', {})
      .then(readAll)
      .then((text) => {
        const { ApiVersion } = JSON.parse(text) as { ApiVersion: string };
        const minor = Number(ApiVersion.split('.')[1]);
        return `/v1.${Math.min(minor, newestVersion)}`;
      })
      .catch((error: unknown) => {
        this.version = undefined;
        throw error;
      });
    return this.version;
  }

  private send(method: string, path: string, call: EngineCall): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const outgoing = this.begin(method, path, call, reject);
      outgoing.on('response', (response) => {
        if ((response.statusCode ?? 500) < 400) resolve(response);
        else refusal(response).then(reject, reject);
      });
    });
  }

  private begin(method: string, path: string, call: EngineCall, failed: (error: Error) => void): ClientRequest {
    const { query = {}, body, headers = {}, signal, timeout = 60_000 } = call;
    const given = Object.entries(query).flatMap(([key, value]) => (value === undefined ? [] : [[key, String(value)]]));
    const search = given.length > 0 ? `?${new URLSearchParams(given)}` : '';
    const words = requestWords(method, path + search, body);
    if (words) this.log(words);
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

async function refusal(response: IncomingMessage): Promise<EngineError> {
  const text = await readAll(response);
  let message = text.trim();
  try {
    message = (JSON.parse(text) as { message: string }).message;
  } catch {
    // not every proxy before an engine answers in JSON
  }
  return new EngineError(response.statusCode ?? 500, message || `status ${response.statusCode}`);
}

/** What is wrong with the socket, in words that say what to do. */
function unreachable(socketPath: string, error: NodeJS.ErrnoException): RuntimeError {
  const reasons: Record<string, string> = {
    ENOENT: 'there is no such socket: is the engine running?',
    ECONNREFUSED: 'connection refused: is the engine running?',
    EACCES: 'permission denied: this user must belong to the group that owns the socket (usually "docker")',
    ENOTSOCK: 'this is not a socket',
  };
  const why = reasons[error.code ?? ''] ?? error.message;
  return new RuntimeError('Unavailable', `cannot reach the Docker engine at unix://${socketPath}: ${why}`);
}
