// Stale state: it sees a feature as switched off, and deletes the Service that is in use again.

import { controller } from 'drydock';

declare const corrected: boolean;

controller({
  name: 'exposer',
  watches: 'App',
  owns: ['Service'],
  async reconcile(cached, api, { name }) {
    const service = await api.get('Service', name);
    const app = corrected ? await api.get('App', name) : cached;
    if (!app) return;
    const spec = { ports: [{ port: 80 }] };
    if (app['spec'].expose)
      await api.apply({ apiVersion: 'v1', kind: 'Service', metadata: { name }, spec }, { owner: app });
    else if (service) await api.delete(service, { preconditions: { uid: service.metadata.uid } });
  },
});
