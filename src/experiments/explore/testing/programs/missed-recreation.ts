// Unobserved state: it takes a new App for the one that it has handled, if it missed the deletion between them.

import { controller } from 'drydock';

declare const corrected: boolean;

const handled = new Set<string | undefined>();

controller({
  name: 'initializer',
  watches: 'App',
  async reconcile(app, api, { name }) {
    if (!app) return void handled.delete(name);
    const key = corrected ? app.metadata.uid : name;
    if (handled.has(key)) return;
    await api.updateStatus({ ...app, status: { phase: 'Ready' } });
    handled.add(key);
  },
});
