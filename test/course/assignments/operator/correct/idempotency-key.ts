// Creates with the UID as the idempotency key. A second controller collects orphans.

import { cloud, controller } from 'drydock';

const finalizer = 'example.com/instance';

controller({
  name: 'databases',
  watches: 'Database',
  async reconcile(database, api) {
    if (!database) return;
    const { uid = '', finalizers = [], deletionTimestamp } = database.metadata;
    const withFinalizers = (list: string[]) => ({ ...database, metadata: { ...database.metadata, finalizers: list } });
    if (deletionTimestamp) {
      for (const { id, tags } of await cloud.list()) if (tags.uid === uid) await cloud.delete(id);
      await api.update(withFinalizers(finalizers.filter((each) => each !== finalizer)));
      return;
    }
    if (!finalizers.includes(finalizer)) {
      await api.update(withFinalizers([...finalizers, finalizer]));
      return;
    }
    const { size } = database.spec;
    const instance = await cloud.create({ size, tags: { uid }, idempotencyKey: uid });
    if (!database.status?.instanceId)
      await api.updateStatus({ ...database, status: { ...database.status, instanceId: instance.id } });
    if (instance.size !== size) await cloud.resize(instance.id, size);
    return { afterSeconds: 30 };
  },
});

controller({
  name: 'orphans',
  watches: 'Namespace',
  async reconcile(namespace, api) {
    if (namespace?.metadata.name !== 'default') return;
    // In this order: the Database of a listed instance was created before the second list.
    const instances = await cloud.list();
    const databases = await api.list('Database');
    for (const { id, tags } of instances)
      if (tags.uid && !databases.some(({ metadata }) => metadata.uid === tags.uid)) await cloud.delete(id);
    return { afterSeconds: 10 };
  },
});
