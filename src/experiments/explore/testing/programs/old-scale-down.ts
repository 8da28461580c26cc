// Stale state: it compares an old replica count with a fresh list, and removes members that are wanted.

import { controller } from 'drydock';

declare const corrected: boolean;

controller({
  name: 'members',
  watches: 'App',
  owns: ['ConfigMap'],
  async reconcile(cached, api, { name }) {
    const members = await api.list('ConfigMap', { labels: { app: name } });
    const app = corrected ? await api.get('App', name) : cached;
    if (!app) return;
    const wanted = Array.from({ length: app['spec'].replicas }, (_, i) => `${name}-${i}`);
    for (const member of members.filter(({ metadata }) => !wanted.includes(metadata.name)))
      await api.delete(member, { preconditions: { uid: member.metadata.uid } });
    for (const each of wanted.filter((each) => !members.some(({ metadata }) => metadata.name === each)))
      await api.create(
        { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: each, labels: { app: name } } },
        { owner: app },
      );
  },
});
