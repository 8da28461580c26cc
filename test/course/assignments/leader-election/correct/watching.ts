// Follows the Lease through the cache, and writes from a timer. The fencing token counts renewals, in an annotation.

import { controller, identity, store } from 'drydock';

let seen = { version: '', at: 0 };
let grant = { token: 0, at: Number.NEGATIVE_INFINITY };

setInterval(() => Date.now() - grant.at < 9000 && store.write(grant.token), 1500);

controller({
  name: 'writer',
  watches: 'Lease',
  async reconcile(lease, api) {
    if (!lease) return;
    const at = Date.now();
    const { resourceVersion: version = '', annotations } = lease.metadata;
    if (version !== seen.version) seen = { version, at };
    const holder = lease.spec.holderIdentity;
    const due = holder === identity() ? grant.at + 3000 : holder ? seen.at + 10_000 : at;
    if (at < due) return { afterSeconds: (due - at) / 1000 + 0.01 };
    const token = Number(annotations?.['example.com/token'] ?? 0) + 1;
    lease.metadata.annotations = { ...annotations, 'example.com/token': String(token) };
    lease.spec.holderIdentity = identity();
    try {
      await api.update(lease);
      grant = { token, at };
    } catch (error) {
      api.log(error);
    }
    return { afterSeconds: 1 };
  },
});
