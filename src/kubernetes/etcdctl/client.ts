// Connects to the first endpoint that responds, and applies --dial-timeout and --command-timeout.
// Invariant: only `reconnecting` repeats a request, so a write is never applied twice.

import { CliError } from '../../base/command/errors.ts';
import type { Flags } from '../../base/command/flags.ts';
import { sleep, timeoutSignal } from '../../base/env/clock.ts';
import { abortable } from '../../base/lib/async/abortable.ts';
import { validationDates } from '../../base/lib/async/date-steps.ts';
import { type MemberFetch, memberApi } from '../etcd/client/member-api.ts';
import { EtcdError } from '../etcd/client/types.ts';
import type { EtcdctlIo } from './io.ts';
import { log } from './printer.ts';
import { handshakeError, loadCredentials } from './tls.ts';

/** Matched by message, because the lock and election services drop the status code. */
const transient =
  /^(context deadline exceeded|etcdserver: (no leader|leader changed|server stopped|request timed out))/;
const endpointPattern = /^(?:(?<scheme>https?):\/\/)?\[?(?<host>[^/\]]*)\]?:(?<port>\d+)\/?$/;
const retryDelayMs = 500;
const badConnectionExitCode = 2;
const deadlineExceeded = () => new CliError('context deadline exceeded');

type Attempt = { fetch: MemberFetch } | { error: string; permanent?: true };

export class Client {
  readonly endpoints: readonly string[];
  /** A call without a signal ends at --command-timeout or Ctrl-C. */
  readonly api = memberApi((path, init) => this.#fetch(path, init));
  readonly #io: EtcdctlIo;
  readonly #flags: Flags;
  #connection: { endpoint: string; fetch: MemberFetch } | undefined;
  /** The index of the endpoint to try first. */
  #next = 0;

  constructor(io: EtcdctlIo, flags: Flags, endpoints: readonly string[]) {
    this.#io = io;
    this.#flags = flags;
    this.endpoints = endpoints;
  }

  at(endpoint: string): Client {
    return new Client(this.#io, this.#flags, [endpoint]);
  }

  async connect(signal = this.#io.signal): Promise<{ endpoint: string; fetch: MemberFetch }> {
    const { endpoints } = this;
    if (endpoints.length === 0) throw new CliError('etcdclient: no available endpoints', badConnectionExitCode);
    const deadline = timeoutSignal(this.#io.clock, this.#flags.duration('command-timeout'), signal);
    const errors = new Map<string, Extract<Attempt, { error: string }>>();
    try {
      while (!this.#connection) {
        const endpoint = endpoints[this.#next % endpoints.length]!;
        this.#next++;
        if (errors.has(endpoint)) await sleep(this.#io.clock, retryDelayMs, signal);
        const attempt = await this.#dial(endpoint, signal);
        signal.throwIfAborted();
        if ('fetch' in attempt) {
          this.#connection = { endpoint, ...attempt };
          break;
        }
        errors.set(endpoint, attempt);
        const allFailedPermanently = endpoints.every((each) => errors.get(each)?.permanent);
        if (!deadline.signal.aborted && !allFailedPermanently) continue;
        for (const [target, { error }] of errors) log(this.#io, 'warn', 'connection failed', { target, error });
        throw deadlineExceeded();
      }
      return this.#connection;
    } finally {
      deadline.cancel();
    }
  }

  /** Repeats a long-running, idempotent call on the next endpoint whenever the connection or the leader is lost. */
  async reconnecting<T>(signal: AbortSignal, call: () => Promise<T>): Promise<T> {
    await this.connect(signal);
    for (;;) {
      try {
        return await abortable(call(), signal);
      } catch (error) {
        if ((error instanceof EtcdError || error instanceof CliError) && !transient.test(error.message)) throw error;
        signal.throwIfAborted();
        this.#connection = undefined;
        await sleep(this.#io.clock, retryDelayMs, signal);
      }
    }
  }

  async #dial(endpoint: string, signal: AbortSignal): Promise<Attempt> {
    const io = this.#io;
    const credentials = await loadCredentials(this.#flags, io);
    const { scheme, host, port } = endpointPattern.exec(endpoint)?.groups ?? {};
    if (!port) return { error: `dial tcp: address ${endpoint}: missing port in address`, permanent: true };
    const name = host || 'localhost';
    const timeout = timeoutSignal(io.clock, this.#flags.duration('dial-timeout'), signal);
    const probe = async () => {
      const listener = await io.dial(name, Number(port));
      const response = await listener?.fetch('/version', { signal: timeout.signal });
      await response?.text();
      return listener;
    };
    const listener = await abortable(probe(), timeout.signal)
      .finally(timeout.cancel)
      .catch((error) => {
        if (error instanceof CliError) throw error;
      });
    if (!listener) {
      const cause = timeout.signal.aborted ? 'i/o timeout' : 'connect: connection refused';
      return { error: `dial tcp ${name}:${port}: ${cause}` };
    }

    // Without a scheme, TLS is used only if there are credentials.
    let tls = credentials;
    if (scheme === 'http') tls = undefined;
    else if (scheme === 'https') tls ??= {};
    const error = await handshakeError(tls, listener.tls, listener.serverName ?? name, validationDates(io.clock));
    return error ? { error, permanent: true } : { fetch: listener.fetch };
  }

  async #fetch(path: string, init: RequestInit): Promise<Response> {
    const { fetch } = await this.connect(init.signal ?? undefined);
    if (init.signal) return abortable(fetch(path, init), init.signal);
    const { signal, cancel } = timeoutSignal(this.#io.clock, this.#flags.duration('command-timeout'), this.#io.signal);
    try {
      return await abortable(fetch(path, { ...init, signal }), signal);
    } catch {
      throw signal.aborted
        ? deadlineExceeded()
        : new Error('rpc error: code = Unavailable desc = transport is closing');
    } finally {
      cancel();
    }
  }
}
