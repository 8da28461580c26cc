// Unobserved state: it deletes a member's data only while it sees the member's pod terminating.

import { controller } from 'drydock';

declare const corrected: boolean;

controller({
  name: 'decommissioner',
  watches: 'App',
  owns: ['Pod', 'Secret'],
  async reconcile(_, api, { name }) {
    const [pod, data] = [await api.get('Pod', name), await api.get('Secret', name)];
    const app = await api.get('App', name);
    if (!app) return;
    if (app['spec'].replicas > 0) {
      const spec = { containers: [{ name: 'db', image: 'redis' }] };
      if (!data) await api.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name } }, { owner: app });
      if (!pod) await api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec }, { owner: app });
      return;
    }
    const isTerminating = pod?.metadata.deletionTimestamp !== undefined;
    if (pod && !isTerminating) await api.delete(pod);
    if (data && (isTerminating || corrected)) await api.delete(data);
  },
});
