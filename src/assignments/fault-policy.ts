// The faults of the program's requests and watches.

import type { RestClient } from '../client/index.ts';
import type { FaultKind, Faults } from './faults.ts';
import type { FaultPolicy } from './simulation/wire.ts';
import type { ScenarioRun } from './world.ts';

/** Only the first writes and watch events of a phase fail at random, which bounds the backoff of a correct program. */
const faultyWrites = 12;
const faultyEvents = 4;
const maxStallMs = 6000;
const maxDelayMs = 2000;

/** "pods/web-0" for "/api/v1/namespaces/default/pods/web-0". */
const shortPath = (path: string) => path.replace(/^\/(api|apis\/[^/]+)\/[^/]+\/(namespaces\/[^/]+\/)?/, '');

/** `other` is the client that causes conflicts. */
export function faultPolicyFrom(faults: Faults, other: RestClient): FaultPolicy {
  let touches = 0;
  async function touch(path: string): Promise<undefined> {
    const body = { metadata: { annotations: { 'example.com/touched': String(++touches) } } };
    const contentType = 'application/merge-patch+json';
    // If the object is gone, the program's own request reports it.
    await other.request('PATCH', path.replace(/\/status$/, ''), { body, contentType }).catch(() => {});
  }
  return {
    write({ name }, method, path) {
      const number = faults.count('write');
      const request = `${method} ${shortPath(path)}`;
      const draw = (kind: FaultKind, chance: number) =>
        faults.draw(kind, `write ${number}`, number > faultyWrites ? 0 : chance, `${name} ${request}`);
      const crash = draw('crashes', 0.06);
      if (crash) {
        const when = crash.directed || crash.random.next() < 0.7 ? 'after' : 'before';
        crash.report(name, `crashes just ${when} sending ${request}`);
        return `kill ${when}`;
      }
      const lost = draw('lost responses', 0.1);
      lost?.report(name, `loses the response to ${request}, which the API server has processed`);
      if (lost) return 'lose the answer to';
      const failed = draw('failed requests', 0.1);
      failed?.report(name, `gets a 500 error for ${request}, which has no effect`);
      if (failed) return 'refuse';
      const conflict = method === 'PUT' ? draw('conflicts', 0.2) : undefined;
      conflict?.report(name, `sends ${request} just after another client has changed the object`);
      return conflict && touch(path);
    },
    watch({ name }, path) {
      const watch = `${name} ${shortPath(path)}`;
      const number = faults.count(watch);
      const chance = number > faultyEvents ? 0 : 0.2;
      const stale = faults.draw('stale caches', `${watch} ${number}`, chance, `${name} WATCH ${shortPath(path)}`);
      if (!stale) return undefined;
      const lag = stale.directed?.ms ?? 500 + (maxStallMs - 500) * stale.random.next();
      stale.report(name, `has a stale cache of ${shortPath(path)} for ${(lag / 1000).toFixed(1)} s`);
      return { fault: stale.directed ? 'outage' : 'stall', lag };
    },
  };
}

/** A request as scripts and the interceptor match it, such as "PUT pods/web-0". Undefined for discovery and watches. */
export function describeRequest(method: string, url: string): string | undefined {
  const { pathname, searchParams } = new URL(url);
  const target = shortPath(pathname);
  return target === pathname || searchParams.has('watch') ? undefined : `${method} ${target}`;
}

/** Injects slow responses. Every other response takes at least `usualMs`, if that is given. */
export function delayResponses(world: ScenarioRun, usualMs?: number): void {
  const { faults } = world;
  world.replicas.delayResponse = ({ name }, method, url) => {
    const request = describeRequest(method, url);
    const slow =
      request && faults.draw('slow responses', `request ${faults.count('request')}`, 0.05, `${name} ${request}`);
    if (!slow) return usualMs ? world.sleep(usualMs) : undefined;
    const ms = slow.directed?.ms ?? maxDelayMs * slow.random.next();
    slow.report(name, `waits ${(ms / 1000).toFixed(1)} s for the response to ${request}`);
    return world.sleep(ms);
  };
}
