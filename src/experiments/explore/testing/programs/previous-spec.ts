// Unobserved state: it remembers which version to remove only in its own memory.

import { controller } from 'drydock';

declare const corrected: boolean;

let previous: string | undefined;

controller({
  name: 'versions',
  watches: 'App',
  owns: ['ConfigMap'],
  async reconcile(_, api, { name }) {
    const stored = await api.list('ConfigMap', { labels: { app: name } });
    const app = await api.get('App', name);
    if (!app) return;
    const current = `${name}-${app['spec'].version}`;
    const metadata = { name: current, labels: { app: name } };
    await api.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata }, { owner: app });
    for (const each of stored) {
      const isKnown = corrected || each.metadata.name === previous;
      if (isKnown && each.metadata.name !== current) await api.delete(each);
    }
    previous = current;
  },
});
