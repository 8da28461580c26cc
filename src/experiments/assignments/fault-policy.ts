// Injects a run's faults into the requests and watches of a student's program.

import type { RestClient } from '../../kubernetes/client/index.ts';
import type { FaultKind, Faults } from './faults.ts';
import type { FaultPolicy } from './simulation/wire.ts';
import type { ScenarioRun } from './world.ts';

/** Only the first writes and watch events of a phase fail at random, which bounds the backoff of a correct program. */
const maxFaultyWrites = 12;
const maxFaultyEvents = 4;
const minStallMs = 500;
const maxStallMs = 6000;
const maxDelayMs = 2000;
const chances = { crash: 0.06, lostResponse: 0.1, failure: 0.1, conflict: 0.2, staleCache: 0.2, slowResponse: 0.05 };
/** The share of crashes that occur after the request has been sent. */
const crashAfterSendShare = 0.7;

const apiAndNamespacePrefix = /^\/(api|apis\/[^/]+)\/[^/]+\/(namespaces\/[^/]+\/)?/;

/** "pods/web-0" for "/api/v1/namespaces/default/pods/web-0". */
const shortPath = (path: string) => path.replace(apiAndNamespacePrefix, '');

/** `otherClient` causes conflicts, by updating an object just before the program does. */
export function createFaultPolicy(faults: Faults, otherClient: RestClient): FaultPolicy {
  let conflicts = 0;
  async function causeConflict(path: string): Promise<undefined> {
    const body = { metadata: { annotations: { 'example.com/touched': String(++conflicts) } } };
    const contentType = 'application/merge-patch+json';
    // If the object is gone, the program's own request reports it.
    await otherClient.request('PATCH', path.replace(/\/status$/, ''), { body, contentType }).catch(() => {});
  }
  return {
    write({ name }, method, path) {
      const ordinal = faults.count('write');
      const request = `${method} ${shortPath(path)}`;
      const draw = (kind: FaultKind, probability: number) =>
        faults.draw(kind, `write ${ordinal}`, ordinal > maxFaultyWrites ? 0 : probability, `${name} ${request}`);
      const crash = draw('crashes', chances.crash);
      if (crash) {
        const when = crash.scripted || crash.random.next() < crashAfterSendShare ? 'after' : 'before';
        crash.report(name, `crashes just ${when} sending ${request}`);
        return { fault: when === 'after' ? 'crashAfter' : 'crashBefore' };
      }
      const lost = draw('lost responses', chances.lostResponse);
      lost?.report(name, `loses the response to ${request}, which the API server has processed`);
      if (lost) return { fault: 'lostResponse' };
      const failed = draw('failed requests', chances.failure);
      failed?.report(name, `gets a 500 error for ${request}, which has no effect`);
      if (failed) return { fault: 'error' };
      const conflict = method === 'PUT' ? draw('conflicts', chances.conflict) : undefined;
      conflict?.report(name, `sends ${request} just after another client has changed the object`);
      return conflict && causeConflict(path);
    },
    watch({ name }, path) {
      const watch = `${name} ${shortPath(path)}`;
      const ordinal = faults.count(watch);
      const probability = ordinal > maxFaultyEvents ? 0 : chances.staleCache;
      const stale = faults.draw('stale caches', `${watch} ${ordinal}`, probability, `${name} WATCH ${shortPath(path)}`);
      if (!stale) return undefined;
      const lag = stale.scripted?.ms ?? minStallMs + (maxStallMs - minStallMs) * stale.random.next();
      stale.report(name, `has a stale cache of ${shortPath(path)} for ${(lag / 1000).toFixed(1)} s`);
      return { fault: 'stalledWatch', lag, isOutage: stale.scripted !== undefined };
    },
  };
}

/** A request as scripts and the interceptor match it, such as "PUT pods/web-0". Undefined for discovery and watches. */
export function describeRequest(method: string, url: string): string | undefined {
  const { pathname, searchParams } = new URL(url);
  const target = shortPath(pathname);
  return target === pathname || searchParams.has('watch') ? undefined : `${method} ${target}`;
}

/** Injects slow responses. All other responses take at least `baseLatencyMs`, if that is given. */
export function delayResponses(world: ScenarioRun, baseLatencyMs?: number): void {
  const { faults } = world;
  world.replicas.delayResponse = ({ name }, method, url) => {
    const request = describeRequest(method, url);
    const slow =
      request &&
      faults.draw('slow responses', `request ${faults.count('request')}`, chances.slowResponse, `${name} ${request}`);
    if (!slow) return baseLatencyMs ? world.sleep(baseLatencyMs) : undefined;
    const ms = slow.scripted?.ms ?? maxDelayMs * slow.random.next();
    slow.report(name, `waits ${(ms / 1000).toFixed(1)} s for the response to ${request}`);
    return world.sleep(ms);
  };
}
