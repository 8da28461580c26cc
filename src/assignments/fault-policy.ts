// The faults of the program's writes and watches.

import type { RestClient } from '../client/index.ts';
import type { Faults } from './faults.ts';
import type { FaultPolicy } from './simulation/wire.ts';

/** Only the first writes and watch events of a phase can fail, which bounds the backoff of a correct program. */
const faultyWrites = 12;
const faultyEvents = 4;
const maxStallMs = 6000;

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
      if (number > faultyWrites) return undefined;
      const point = `write ${number}`;
      const request = `${method} ${shortPath(path)}`;
      const crash = faults.draw('crashes', point, 0.06);
      if (crash) {
        const when = crash.random.next() < 0.7 ? 'after' : 'before';
        crash.report(name, `crashes just ${when} sending ${request}`);
        return `kill ${when}`;
      }
      const lost = faults.draw('lost responses', point, 0.1);
      lost?.report(name, `loses the response to ${request}, which the API server has processed`);
      if (lost) return 'lose the answer to';
      const failed = faults.draw('failed requests', point, 0.1);
      failed?.report(name, `gets a 500 error for ${request}, which has no effect`);
      if (failed) return 'refuse';
      const conflict = method === 'PUT' ? faults.draw('conflicts', point, 0.2) : undefined;
      conflict?.report(name, `sends ${request} just after another client has changed the object`);
      return conflict && touch(path);
    },
    watch({ name }, path) {
      const watch = `${name} ${shortPath(path)}`;
      const number = faults.count(watch);
      const stale = number <= faultyEvents ? faults.draw('stale caches', `${watch} ${number}`, 0.2) : undefined;
      if (!stale) return undefined;
      const lag = 500 + (maxStallMs - 500) * stale.random.next();
      stale.report(name, `has a stale cache of ${shortPath(path)} for ${(lag / 1000).toFixed(1)} s`);
      return { fault: 'stall', lag };
    },
  };
}
