// Unobserved state: it cleans up when it sees a deletion, which it misses while it is down.

import { controller } from 'drydock';

declare const corrected: boolean;

controller({
  name: 'publisher',
  watches: 'App',
  async reconcile(app, api, { name }) {
    const entry = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } };
    if (app) await api.apply(entry, corrected ? { owner: app } : {});
    else if (!corrected) await api.delete(entry);
  },
});
