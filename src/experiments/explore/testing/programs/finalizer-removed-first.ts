// Intermediate state: it removes its finalizer before it cleans up.

import { controller } from 'drydock';

declare const corrected: boolean;

const finalizer = 'example.com/cleanup';

controller({
  name: 'registrar',
  watches: 'App',
  async reconcile(_, api, { name }) {
    const app = await api.get('App', name);
    if (!app) return;
    const entry = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'kube-system' } };
    const setFinalizers = (finalizers: string[]) => api.update({ ...app, metadata: { ...app.metadata, finalizers } });
    if (app.metadata.deletionTimestamp) {
      if (!corrected) await setFinalizers([]);
      await api.delete(entry);
      if (corrected) await setFinalizers([]);
    } else if (!app.metadata.finalizers?.includes(finalizer)) await setFinalizers([finalizer]);
    else await api.apply(entry);
  },
});
