// Intermediate state: it records the new size before it resizes the PVC.

import { controller } from 'drydock';

declare const corrected: boolean;

controller({
  name: 'resizer',
  watches: 'App',
  async reconcile(app, api) {
    if (!app || app['status']?.size === app['spec'].size) return;
    const { size } = app['spec'];
    const record = () => api.updateStatus({ ...app, status: { size } });
    if (!corrected) await record();
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: size } } };
    const metadata = { name: app.metadata.name };
    await api.apply({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec }, { owner: app });
    if (corrected) await record();
  },
});
