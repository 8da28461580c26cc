// Stale state: it sees the deletion of an earlier App, and deletes the data of the new one.

import { controller } from 'drydock';

declare const corrected: boolean;

const finalizer = 'example.com/data';

controller({
  name: 'keeper',
  watches: 'App',
  async reconcile(cached, api, { name }) {
    const app = corrected ? await api.get('App', name) : cached;
    if (!app) return;
    const setFinalizers = (finalizers: string[]) => api.update({ ...app, metadata: { ...app.metadata, finalizers } });
    const data = await api.get('Secret', name);
    if (app.metadata.deletionTimestamp) {
      if (data) await api.delete(data, { preconditions: { uid: data.metadata.uid } });
      await setFinalizers([]);
    } else if (!app.metadata.finalizers?.includes(finalizer)) await setFinalizers([finalizer]);
    else if (!data) await api.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name } }, { owner: app });
  },
});
