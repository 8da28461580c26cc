import { classOf } from '../../../src/kubernetes/client/component-helpers/volumes.ts';
import { criterion, read, same, sameQuantity } from '../../_helpers/criteria.ts';
import { mountsClaim, volumes } from '../../_helpers/storage.ts';

export const checks = {
  // A volume keeps the policy that its class had when it was provisioned.
  class: criterion(async (look, { ns }) => {
    for (const { metadata, spec } of await volumes(look))
      if (spec?.storageClassName === `${ns}-disks`)
        same(`The reclaim policy of the volume ${metadata.name}`, spec.persistentVolumeReclaimPolicy, 'Retain');
  }),
  claim: criterion(async (look, { ns, app, size }) => {
    const claim = await read(look, 'PersistentVolumeClaim', `${app}-data`);
    same("The PVC's class", classOf(claim), `${ns}-disks`);
    sameQuantity('The request', claim.spec?.resources?.requests?.storage, `${size}Mi`);
  }),
  mounted: criterion((look, { app, path }) => mountsClaim(look, app, `${app}-data`, path)),
};
