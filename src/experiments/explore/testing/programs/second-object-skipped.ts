// Intermediate state: it takes the first of two objects as proof that both exist.

import { controller } from 'drydock';

declare const corrected: boolean;

controller({
  name: 'installer',
  watches: 'App',
  async reconcile(app, api) {
    if (!app) return;
    const metadata = { name: app.metadata.name };
    if (await api.get(corrected ? 'Service' : 'ConfigMap', metadata.name)) return;
    await api.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata }, { owner: app });
    await api.apply({ apiVersion: 'v1', kind: 'Service', metadata, spec: { ports: [{ port: 80 }] } }, { owner: app });
  },
});
