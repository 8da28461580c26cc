// Stale state: its cache lacks the Job that it has just created, so it creates another.

import { controller } from 'drydock';

declare const corrected: boolean;

controller({
  name: 'migrator',
  watches: 'App',
  owns: ['Job'],
  async reconcile(app, api) {
    if (!app) return;
    const { name } = app.metadata;
    if (api.cached('Job', { labels: { app: name } }).length > 0) return;
    const metadata = { labels: { app: name }, ...(corrected ? { name } : { generateName: `${name}-` }) };
    const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'migrate', image: 'busybox' }] } };
    await api.create({ apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { template } }, { owner: app });
  },
});
