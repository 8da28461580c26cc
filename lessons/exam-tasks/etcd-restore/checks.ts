import { componentsRun, etcdDataDirectory, snapshotAt } from '../../_helpers/control-plane.ts';
import { criterion, must, original, rolledOut, same } from '../../_helpers/criteria.ts';

export const checks = {
  saved: criterion(async (look, { ns }) => {
    const snapshot = await snapshotAt(look, `/opt/${ns}/before-restore.db`);
    must(snapshot.includes(`/${ns}/after-backup`), 'before-restore.db lacks the changes made after the two backups.');
  }),
  restored: criterion(async (look, { ns, app }) => {
    same("etcd's data directory on the node", await etcdDataDirectory(look), `/var/lib/etcd-${ns}`);
    await original(look, 'Deployment', app);
  }),
  running: criterion(async (look, { app }) => {
    componentsRun(look);
    await original(look, 'Deployment', app);
    await rolledOut(look, app);
  }),
};
