// One periodic pass over everything, without caches or idempotency keys. Duplicates can arise: the status update
// decides which instance is kept.

import { type Context, cloud, controller, type Instance, type KubeObject } from 'drydock';

const finalizer = 'example.com/instance';

async function sync(database: KubeObject, own: Instance[], api: Context) {
  const { metadata, spec, status } = database;
  const { finalizers = [] } = metadata;
  if (metadata.deletionTimestamp) {
    // `own` may be older than the deletion, and lack an instance that another replica has created.
    for (const { id, tags } of await cloud.list()) if (tags.owner === metadata.uid) await cloud.delete(id);
    return api.update({
      ...database,
      metadata: { ...metadata, finalizers: finalizers.filter((each) => each !== finalizer) },
    });
  }
  if (!finalizers.includes(finalizer))
    return api.update({ ...database, metadata: { ...metadata, finalizers: [...finalizers, finalizer] } });
  if (!status?.instanceId) {
    const { id } = own[0] ?? (await cloud.create({ size: spec.size, tags: { owner: metadata.uid ?? '' } }));
    return api.updateStatus({ ...database, status: { ...status, instanceId: id } });
  }
  for (const { id, size } of own)
    if (id !== status.instanceId) await cloud.delete(id);
    else if (size !== spec.size) await cloud.resize(id, spec.size);
}

controller({
  name: 'databases',
  watches: 'Namespace',
  async reconcile(_, api, { name }) {
    if (name !== 'default') return;
    const instances = await cloud.list();
    const databases = await api.list('Database');
    for (const database of databases) {
      const own = instances.filter(({ tags }) => tags.owner === database.metadata.uid);
      await sync(database, own, api).catch(api.log);
    }
    const uids = databases.map(({ metadata }) => metadata.uid);
    for (const { id, tags } of instances)
      if (tags.owner && !uids.includes(tags.owner)) await cloud.delete(id).catch(api.log);
    return { afterSeconds: 3 };
  },
});
