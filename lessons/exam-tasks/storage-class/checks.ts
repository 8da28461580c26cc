import { criterion, read, same, sameQuantity } from '../queries-common.ts';
import { mountsClaim, volumes } from '../queries-storage.ts';

export const checks = {
  // A volume keeps the policy that its class had when it was provisioned.
  class: criterion(async (look, { ns }) => {
    for (const { metadata, spec } of await volumes(look))
      if (spec?.storageClassName === `${ns}-disks`)
        same(`The reclaim policy of the volume ${metadata.name}`, spec.persistentVolumeReclaimPolicy, 'Retain');
  }),
  claim: criterion(async (look, { app, size }) => {
    const { spec } = await read(look, 'PersistentVolumeClaim', `${app}-data`);
    sameQuantity('The request', spec?.resources?.requests?.storage, `${size}Mi`);
  }),
  mounted: criterion((look, { app, path }) => mountsClaim(look, app, `${app}-data`, path)),
};
