// Polls the Lease as client-go does. The fencing token is leaseTransitions.

import { type Context, controller, identity, store } from 'drydock';

const me = identity();
/** The last change of the Lease that this replica saw, by its own clock. */
let observed = { record: '', at: 0 };
let token = 0;
let leadsUntil = 0;

async function acquireOrRenew(api: Context) {
  const lease = await api.get('Lease', 'writer');
  if (!lease) return;
  const { holderIdentity, renewTime, leaseTransitions = 0 } = lease.spec;
  const record = `${holderIdentity} ${renewTime}`;
  if (record !== observed.record) observed = { record, at: api.now() };
  const mine = holderIdentity === me;
  if (holderIdentity && !mine && api.now() - observed.at < 10_000) return;
  const sent = api.now();
  const spec = {
    ...lease.spec,
    holderIdentity: me,
    renewTime: new Date(sent).toISOString().replace('Z', '000Z'),
    leaseTransitions: mine ? leaseTransitions : leaseTransitions + 1,
  };
  await api.update({ ...lease, spec });
  token = spec.leaseTransitions;
  leadsUntil = sent + 8000;
}

controller({
  name: 'writer',
  watches: 'Lease',
  async reconcile(_, api) {
    for (;;) {
      await acquireOrRenew(api).catch(api.log);
      if (api.now() < leadsUntil) await store.write(token).catch(api.log);
      await api.sleep(2);
    }
  },
});
