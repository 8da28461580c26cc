// Intermediate state: it restarts the pods only in the reconcile that changed their configuration.

import { controller } from 'drydock';

declare const corrected: boolean;

controller({
  name: 'reloader',
  watches: 'App',
  owns: ['ConfigMap', 'Deployment'],
  async reconcile(app, api) {
    if (!app) return;
    const { name } = app.metadata;
    const { version } = app['spec'];
    const stored = await api.get('ConfigMap', name);
    if (!corrected && stored?.['data'].version === version) return;
    await api.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { version } }, { owner: app });
    const template = {
      metadata: { labels: { app: name }, annotations: { version } },
      spec: { containers: [{ name: 'app', image: 'nginx' }] },
    };
    const spec = { selector: { matchLabels: { app: name } }, template };
    await api.apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec }, { owner: app });
  },
});
