import { criterion, must, original, read, same, sameQuantity } from '../../_helpers/criteria.ts';
import { volumeOf, volumes } from '../../_helpers/storage.ts';

export const checks = {
  expanded: criterion(async (look, { size, 'claim.used': used }) => {
    const { status } = await original(look, 'PersistentVolumeClaim', `store-${used}`);
    sameQuantity("The PVC's capacity", status?.capacity?.storage, `${size}Mi`);
  }),
  retained: criterion(async (look, { 'claim.used': used }) =>
    same('The reclaim policy', (await volumeOf(look, `store-${used}`)).spec?.persistentVolumeReclaimPolicy, 'Retain'),
  ),
  cleaned: criterion(async (look, { ns, 'claim.used': used }) => {
    const kept = (await read(look, 'PersistentVolumeClaim', `store-${used}`)).spec.volumeName;
    const left = (await volumes(look)).find(
      ({ metadata, spec }) => spec?.storageClassName === `${ns}-disks` && metadata.name !== kept,
    );
    must(!left, `The unused volume ${left?.metadata.name} still exists.`);
  }),
};
