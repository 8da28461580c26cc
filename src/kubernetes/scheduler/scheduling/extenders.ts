// HTTP extenders: user services that filter, score, preempt and bind. Upstream: pkg/scheduler/extender.go.
//
// A Service is called through the API server's proxy, because the scheduler is not on the pod network.
// Invariant: an extender failure fails the attempt unless it is ignorable. Scoring failures are always ignored.

import { timeoutSignal } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { Pod } from '../../api/generated/types.ts';
import type { RestClient } from '../../client/index.ts';
import type { Extender } from '../config/configuration.ts';
import { localExtenderHost } from '../config/local-extender.ts';
import type { CycleState, Status } from '../framework/types.ts';
import type { Way } from '../plugins/defaultpreemption/index.ts';
import type { Algorithm, Decision, Found } from './algorithm.ts';
import { type ExtenderUse, extenderUseKey } from './record.ts';

/** Scales extender scores (0 to 10) to plugin scores (0 to 100). */
const scoreFactor = 10;

/** Go matches JSON keys case-insensitively, and extenders rely on that. */
function field(response: unknown, name: string): unknown {
  if (!isObject(response)) return undefined;
  const key = Object.keys(response).find((each) => each.toLowerCase() === name.toLowerCase());
  return key === undefined ? undefined : response[key];
}

const texts = (value: unknown): [string, string][] =>
  isObject(value) ? Object.entries(value).map(([key, text]) => [key, String(text)]) : [];

/** Whether to call the extender for this pod (IsInterested upstream). */
function isInterested({ managedResources }: Extender, { spec }: Pod): boolean {
  if (managedResources.length === 0) return true;
  const wanted = [...(spec.initContainers ?? []), ...spec.containers].flatMap(({ resources }) =>
    Object.keys({ ...resources?.requests, ...resources?.limits }),
  );
  return managedResources.some((name) => wanted.includes(name));
}

export class Extenders {
  readonly #all: readonly Extender[];
  readonly #client: RestClient;
  readonly #env: Pick<Env, 'clock' | 'network'>;

  constructor(all: readonly Extender[], client: RestClient, env: Pick<Env, 'clock' | 'network'>) {
    this.#all = all;
    this.#client = client;
    this.#env = env;
  }

  /** Algorithm.decide with extenders. Rejects if a non-ignorable extender fails. */
  async decide(algorithm: Algorithm, state: CycleState, pod: Pod): Promise<Decision> {
    const interested = this.#all.filter((each) => isInterested(each, pod));
    const use: ExtenderUse = {
      filters: interested.filter(({ filterVerb }) => filterVerb).map(({ urlPrefix }) => urlPrefix),
      skipped: [],
      ignoredErrors: [],
      weights: Object.fromEntries(
        interested.filter((each) => each.prioritizeVerb).map((each) => [each.urlPrefix, each.weight]),
      ),
    };
    state.write(extenderUseKey, use);
    let found = algorithm.find(state, pod);
    const { nominatedNodeName, ...status } = pod.status ?? {};
    const onlyNominatedFits = found.feasible.length === 1 && found.feasible[0]?.name === nominatedNodeName;
    await this.#filterAll(interested, pod, found, use);
    if (onlyNominatedFits && found.feasible.length === 0) {
      // Only the nominated node was evaluated, so try the others.
      found = algorithm.find(state, { ...pod, status });
      await this.#filterAll(interested, pod, found, use);
    }
    const rankers = found.feasible.length > 1 ? interested.filter(({ prioritizeVerb }) => prioritizeVerb) : [];
    const ranks = await Promise.all(rankers.map((extender) => this.#rank(extender, pod, found, use)));
    return algorithm.choose(state, pod, found, new Map(ranks));
  }

  /** Binds through an extender. Falls back to `otherwise` if none applies or an ignorable one fails. */
  async bind(pod: Pod, node: string, otherwise: () => Promise<Status | undefined>): Promise<Status | undefined> {
    const { name, namespace, uid } = pod.metadata;
    for (const extender of this.#all) {
      if (!extender.bindVerb || !isInterested(extender, pod)) continue;
      const binding = { PodName: name, PodNamespace: namespace, PodUID: uid, Node: node };
      try {
        await this.#send(extender, extender.bindVerb, binding);
        return undefined;
      } catch (error) {
        if (!extender.ignorable) throw error;
      }
    }
    return otherwise();
  }

  /** Lets each extender filter the preemption candidates. Rejects if a non-ignorable extender fails. */
  async preempt(
    pod: Pod,
    candidates: ReadonlyMap<string, Way>,
    podsOn: (node: string) => readonly Pod[],
  ): Promise<ReadonlyMap<string, Way>> {
    let left = candidates;
    for (const extender of this.#all) {
      if (left.size === 0) break;
      if (!extender.preemptVerb || !isInterested(extender, pod)) continue;
      try {
        left = await this.#review(extender, pod, left, podsOn);
      } catch (error) {
        if (!extender.ignorable) throw error;
      }
    }
    return left;
  }

  async #review(
    extender: Extender,
    pod: Pod,
    candidates: ReadonlyMap<string, Way>,
    podsOn: (node: string) => readonly Pod[],
  ): Promise<Map<string, Way>> {
    const { nodeCacheCapable, urlPrefix, ignorable } = extender;
    const victimsByNode = Object.fromEntries(
      [...candidates].map(([node, { victims, budgetViolations: NumPDBViolations }]) => [
        node,
        { Pods: nodeCacheCapable ? victims.map(({ metadata }) => ({ UID: metadata.uid })) : victims, NumPDBViolations },
      ]),
    );
    const args = { Pod: pod, [nodeCacheCapable ? 'NodeNameToMetaVictims' : 'NodeNameToVictims']: victimsByNode };
    const response = field(await this.#send(extender, extender.preemptVerb ?? '', args), 'NodeNameToMetaVictims');
    const left = new Map<string, Way>();
    for (const [node, candidate] of isObject(response) ? Object.entries(response) : []) {
      const named = field(candidate, 'Pods');
      const nodePods = podsOn(node);
      const victims = (Array.isArray(named) ? named : []).map((each) => {
        const uid = field(each, 'UID');
        const victim = nodePods.find(({ metadata }) => metadata.uid === uid);
        if (victim) return victim;
        throw new Error(
          `extender: ${urlPrefix} claims to preempt pod (UID: ${uid}) on node: ${node}, but the pod is not found on that node`,
        );
      });
      if (victims.length > 0)
        left.set(node, { victims, budgetViolations: Number(field(candidate, 'NumPDBViolations')) || 0 });
      else if (!ignorable) throw new Error(`expected at least one victim pod on node ${JSON.stringify(node)}`);
    }
    return left;
  }

  /** Notes in `use` the extenders that failed and were ignored. */
  async #filterAll(interested: readonly Extender[], pod: Pod, found: Found, use: ExtenderUse): Promise<void> {
    use.skipped = [];
    use.ignoredErrors = [];
    for (const extender of interested) {
      if (found.feasible.length === 0) break;
      if (extender.filterVerb)
        await this.#filter(extender, pod, found).catch((error) => {
          if (!extender.ignorable) throw error;
          use.skipped.push(extender.urlPrefix);
          use.ignoredErrors.push({ point: 'filter', message: messageOf(error) });
        });
    }
  }

  async #filter(extender: Extender, pod: Pod, found: Found): Promise<void> {
    const response = await this.#send(extender, extender.filterVerb ?? '', this.#argsOf(extender, pod, found));
    const items = field(field(response, 'Nodes'), 'items');
    const names = extender.nodeCacheCapable ? field(response, 'NodeNames') : undefined;
    let passed: string[] = [];
    if (Array.isArray(names)) passed = names.map(String);
    else if (Array.isArray(items)) passed = items.map((node) => String(field(field(node, 'metadata'), 'name')));
    const before = new Map(found.feasible.map((node) => [node.name, node]));
    found.feasible = passed.map((name) => {
      const node = before.get(name);
      if (!node)
        throw new Error(
          `extender "${extender.urlPrefix}" claims a filtered node "${name}" which is not found in the input node list`,
        );
      return node;
    });
    const { rejected, rejectedBy } = found.diagnosis;
    const plugin = extender.urlPrefix;
    // An extender may drop a node without giving a reason.
    const passedNames = new Set(passed);
    for (const name of before.keys())
      if (!passedNames.has(name)) rejected.set(name, { code: 'UnschedulableAndUnresolvable', reasons: [], plugin });
    for (const [name, reason] of texts(field(response, 'FailedNodes')))
      rejected.set(name, { code: 'Unschedulable', reasons: [reason], plugin });
    for (const [name, reason] of texts(field(response, 'FailedAndUnresolvableNodes')))
      rejected.set(name, { code: 'UnschedulableAndUnresolvable', reasons: [reason], plugin });
    // An extender registers no events, so any cluster event requeues the pod.
    if (found.feasible.length < before.size) rejectedBy.add(plugin);
  }

  async #rank(
    extender: Extender,
    pod: Pod,
    found: Found,
    use: ExtenderUse,
  ): Promise<[string, ReadonlyMap<string, number>]> {
    const request = this.#send(extender, extender.prioritizeVerb ?? '', this.#argsOf(extender, pod, found));
    const response = await request.catch((error) => {
      use.ignoredErrors.push({ point: 'score', message: messageOf(error) });
    });
    const scores = (Array.isArray(response) ? response : []).map((each): [string, number] => [
      String(field(each, 'Host')),
      (Number(field(each, 'Score')) || 0) * extender.weight * scoreFactor,
    ]);
    return [extender.urlPrefix, new Map(scores)];
  }

  #argsOf({ nodeCacheCapable }: Extender, pod: Pod, { feasible }: Found) {
    return nodeCacheCapable
      ? { Pod: pod, Nodes: null, NodeNames: feasible.map(({ name }) => name) }
      : { Pod: pod, Nodes: { metadata: {}, items: feasible.map(({ node }) => node) }, NodeNames: null };
  }

  async #send({ urlPrefix, target, httpTimeout }: Extender, verb: string, body: object): Promise<unknown> {
    const timeout = timeoutSignal(this.#env.clock, httpTimeout);
    let response: unknown;
    try {
      response = await this.#post(target, verb.replace(/^\/+/, ''), body, timeout.signal);
    } catch (error) {
      throw new Error(`extender "${urlPrefix}" failed at "${verb}": ${messageOf(error)}`);
    } finally {
      timeout.cancel();
    }
    const refusal = field(response, 'Error');
    if (refusal) throw new Error(String(refusal));
    return response;
  }

  async #post(target: Extender['target'], verb: string, body: object, signal: AbortSignal): Promise<unknown> {
    if ('service' in target) {
      const { namespace, name, port, path } = target.service;
      const url = `/api/v1/namespaces/${namespace}/services/${name}:${port}/proxy${path}/${verb}`;
      return this.#client.request('POST', url, { body, signal });
    }
    const url = `http://${localExtenderHost(target.local)}/${verb}`;
    const init = { method: 'POST', body: JSON.stringify(body), signal };
    const response = await this.#env.network.fetch(url, init).catch((error: unknown) => {
      if (signal.aborted) throw new Error(`${messageOf(error)} (check the program for an infinite loop)`);
      throw new Error(`connection refused (no running program has an extender named ${target.local})`);
    });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  }
}
