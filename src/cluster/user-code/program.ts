// Runs the controllers, schedulers and extenders that a user program registers, until it is stopped.
//
// Invariant: with `leaderElect`, a controller or scheduler is active only while it holds the Lease of its name in
// kube-system.

import type { Env, Running } from '../../base/env/env.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { newEventRecorder, RestClient, runLeaderElection } from '../../kubernetes/client/index.ts';
import { runController } from './controller.ts';
import type { ControllerOptions, ExtenderOptions, SchedulerOptions } from './drydock.ts';
import { serveExtender } from './extender.ts';
import { runScheduler } from './scheduler.ts';

/** What a program registers. Its functions are the sandbox's, which copies their arguments. */
export type Registration =
  { controller: ControllerOptions } | { scheduler: SchedulerOptions } | { extender: ExtenderOptions };

/** Placeholders for functions that an assignment provides. */
function onlyIn(assignment: string, prefix: string, names: string[]): Record<string, () => never> {
  const refuse = (name: string) => () => {
    throw new Error(`${prefix}${name}() is available only when you press Test in the ${assignment} assignment`);
  };
  return Object.fromEntries(names.map((name) => [name, refuse(name)]));
}

/** The exports of the `drydock` module, which append to `registrations`. */
export const libraryFor = (registrations: Registration[]) => ({
  controller: (options: ControllerOptions) => void registrations.push({ controller: options }),
  scheduler: (options: SchedulerOptions) => void registrations.push({ scheduler: options }),
  extender: (options: ExtenderOptions) => void registrations.push({ extender: options }),
  ...onlyIn('leader election', '', ['identity']),
  store: onlyIn('leader election', 'store.', ['write']),
  cloud: onlyIn('operator', 'cloud.', ['list', 'create', 'resize', 'delete']),
  nodes: onlyIn('scheduler', 'nodes.', ['names', 'examine', 'changed']),
});

type Fetch = (input: string, init?: RequestInit) => Promise<Response>;

export interface ProgramOptions {
  server: string;
  token: string;
  /** Default: true. Assignments switch it off, and decide themselves how many replicas are active. */
  leaderElect?: boolean;
  /** Receives its log lines. */
  print: (text: string) => void;
  /** Called synchronously whenever the program calls a method of `api`. The result sends that call's requests. */
  fetchForCall?: (() => Fetch) | undefined;
}

/** A DNS name of up to 63 characters, because it names a Lease and appears in events. */
const validName = /^[a-z0-9]([-a-z0-9.]{0,61}[a-z0-9])?$/;
const isName = (name: unknown) => typeof name === 'string' && validName.test(name);

/** The name of a registration. Throws a user-facing error if the registration is invalid. */
function validatedName(registration: Registration): string {
  const [what, options] = Object.entries(registration)[0] as [string, { name: string }];
  if (!isName(options?.name))
    throw new Error(
      `${what}({ name }) must be lower case letters, digits, "-" or ".", not ${JSON.stringify(options?.name)}`,
    );
  if ('controller' in registration) {
    const { watches, reconcile } = registration.controller;
    if (typeof watches !== 'string') throw new Error('controller({ watches }) must name a kind: "ConfigMap"');
    if (typeof reconcile !== 'function') throw new Error('controller({ reconcile }) must be a function');
  }
  if ('extender' in registration) {
    const { name: _, ...verbs } = registration.extender;
    if ('score' in verbs) throw new Error('extender() has no score function: its name is prioritize');
    if (typeof verbs.filter !== 'function' && typeof verbs.prioritize !== 'function')
      throw new Error('extender() needs a filter function, a prioritize function or both');
  }
  return options.name;
}

/** Starts all registrations. If one is invalid, throws and starts none. */
export function startProgram(
  env: Env,
  registrations: readonly Registration[],
  { server, token, leaderElect = true, print, fetchForCall }: ProgramOptions,
): Running {
  if (registrations.length === 0)
    throw new Error('the file starts nothing: call controller({...}), scheduler({...}) or extender({...}) in it');
  const names = registrations.map(validatedName);
  const extenders = names.filter((_, i) => 'extender' in registrations[i]!);
  if (new Set(extenders).size < extenders.length) throw new Error('each extender needs a name of its own');
  const stopping = new AbortController();
  const { signal } = stopping;
  const running = registrations.map((registration, i) => {
    if ('extender' in registration) return serveExtender(registration.extender, { env, print }, signal);
    const name = names[i] as string;
    const clientWith = (fetch: Fetch) => new RestClient({ fetch, server, token, userAgent: name, clock: env.clock });
    const client = clientWith((input, init) => env.network.fetch(input, init));
    const parts = { env, client, print, clientForCall: fetchForCall && (() => clientWith(fetchForCall())) };
    const run = (term: AbortSignal) =>
      ('controller' in registration
        ? runController(registration.controller, parts, term)
        : runScheduler(registration.scheduler, parts, term)
      ).catch((error: unknown) => {
        if (!term.aborted) print(`${name}: ${messageOf(error)}`);
      });
    if (!leaderElect) return run(signal);
    return runLeaderElection(
      {
        env,
        client,
        namespace: 'kube-system',
        name,
        // A file has only one instance. With a fixed identity, it takes over its own Lease after a reload.
        identity: env.name,
        // A term ends only some microtasks after the signal, when queued calls would have been sent.
        onStartedLeading: (term) => run(AbortSignal.any([term, signal])),
        onNewLeader: (leader) => {
          if (leader !== env.name) print(`${name}: ${leader} is the leader; this replica is on standby`);
        },
        recorder: newEventRecorder(env, client, { component: name }),
      },
      signal,
    );
  });
  return {
    async stop() {
      stopping.abort(new Error(`${env.name} is stopping`));
      await Promise.all(running);
    },
  };
}
