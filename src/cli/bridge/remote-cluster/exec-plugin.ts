// Runs a kubeconfig's exec credential plugin. The official client parses and caches its output; this adds what client-go
// does besides: the terminal, validation, one run at a time, and a refresh after a 401.
//
// Invariants: nothing in a request reaches the plugin; errors go to the page, so they never quote the plugin's output.

import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { createSecureContext } from 'node:tls';
import type { ExecAuth } from '@kubernetes/client-node/dist/exec_auth.js';
import { timeoutSignal } from '../../../base/env/clock.ts';
import { realClock, realNow } from '../../../base/env/scaled-clock.ts';
import { messageOf, withErrorContext } from '../../../base/lib/errors.ts';
import type { ExecConfig } from './exec-config.ts';

export interface Credentials {
  headers?: Record<string, string>;
  cert?: string;
  key?: string;
}

export class CredentialsError extends Error {}

/** Long enough to log in with a browser. */
const timeoutMinutes = 5;
/** The page retries many watches, which must not each start a failing plugin. */
const retryMs = 5000;

export class ExecPlugin {
  readonly #config: ExecConfig;
  #auth: ExecAuth | undefined;
  #child: ChildProcess | undefined;
  #result: Promise<Credentials> | undefined;
  /** Callers share `#result` until this time: while the plugin runs, and for `retryMs` after a failure. */
  #sharedUntil = 0;
  #current: Credentials | undefined;

  constructor(config: ExecConfig) {
    this.#config = config;
  }

  /** Runs the plugin unless its last credentials are still valid. Rejects with CredentialsError. */
  credentials(): Promise<Credentials> {
    if (this.#result && realNow() < this.#sharedUntil) return this.#result;
    this.#sharedUntil = Infinity;
    this.#result = this.#load().then(
      (credentials) => {
        this.#sharedUntil = 0;
        this.#current = credentials;
        return credentials;
      },
      (error: NodeJS.ErrnoException) => {
        this.#sharedUntil = realNow() + retryMs;
        this.#auth = undefined;
        throw new CredentialsError(
          `getting credentials: exec: executable ${this.#config.command} ${this.#describe(error)}`,
        );
      },
    );
    return this.#result;
  }

  /** Discards credentials that the server rejected, unless they have already been replaced. */
  invalidate(rejected: Credentials): void {
    if (JSON.stringify(rejected) !== JSON.stringify(this.#current)) return;
    this.#auth = undefined;
    this.#current = undefined;
  }

  async #load(): Promise<Credentials> {
    this.#child = undefined;
    this.#auth ??= await this.#createAuth();
    const credentials: Credentials = {};
    await this.#auth.applyAuthentication({ name: 'user', exec: this.#config }, credentials);
    const { headers, cert, key } = credentials;
    if (Boolean(cert) !== Boolean(key)) throw new Error('it returned only a certificate or a key, not both');
    if (!headers && !cert) throw new Error("it didn't return a token or cert/key pair");
    if (cert !== this.#current?.cert)
      withErrorContext('its certificate and key cannot be used', () => createSecureContext({ cert, key }));
    return credentials;
  }

  async #createAuth(): Promise<ExecAuth> {
    const library = await import('@kubernetes/client-node/dist/exec_auth.js');
    const auth = new library.ExecAuth();
    // The library has no public way to connect the terminal, so a prompt or a device code would hang unseen.
    auth['execFn'] = (command: string, args: string[], options: SpawnOptions) => {
      const { signal, cancel } = timeoutSignal(realClock, timeoutMinutes * 60_000);
      this.#child = spawn(command, args, {
        ...options,
        stdio: [this.#config.interactive ? 'inherit' : 'ignore', 'pipe', 'pipe'],
        signal,
      });
      this.#child.once('close', cancel);
      this.#child.stderr?.on('data', (text: string) => process.stderr.write(text));
      return this.#child;
    };
    return auth;
  }

  #describe(error: NodeJS.ErrnoException): string {
    if (error.code === 'ENOENT') return `not found\n\n${this.#config.installHint}`.trim();
    if (error.code === 'ABORT_ERR') return `did not finish in ${timeoutMinutes} minutes`;
    if (error.code) return `cannot be started: ${error.code}`;
    const { exitCode, signalCode } = this.#child ?? {};
    if (exitCode || signalCode)
      return `failed with ${signalCode ?? `exit code ${exitCode}`}: see the terminal where drydock runs`;
    if (['SyntaxError', 'TypeError'].includes(error.name)) return 'did not print an ExecCredential with a status';
    return `failed: ${messageOf(error)}`;
  }
}
