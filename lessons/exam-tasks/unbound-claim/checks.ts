import { criterion, must, same, sameQuantity } from '../../_helpers/criteria.ts';
import { mountsClaim, volumeOf } from '../../_helpers/storage.ts';
import { fromSetUp } from '../../_helpers/unchanged.ts';

export const checks = {
  bound: criterion(async (look, { ns, app }) => {
    const { metadata, spec } = await volumeOf(look, `${app}-data`);
    same("The PVC's volume", metadata.name, `${ns}-data`);
    sameQuantity("The volume's capacity", spec?.capacity?.storage, '1Gi');
    same("The volume's access mode", spec?.accessModes?.join(', '), 'ReadWriteOnce');
    same("The volume's class", spec?.storageClassName, `${ns}-manual`);
    same("The volume's reclaim policy", spec?.persistentVolumeReclaimPolicy, 'Retain');
    fromSetUp('PersistentVolume', { metadata });
    const added = {
      labels: metadata.labels,
      nodeAffinity: spec?.nodeAffinity,
      mountOptions: spec?.mountOptions,
      // Without this annotation, the claimRef was set by hand.
      claimRef: !metadata.annotations?.['pv.kubernetes.io/bound-by-controller'],
    };
    for (const [field, isSet] of Object.entries(added)) must(!isSet, `The volume's field ${field} was changed.`);
  }),
  running: criterion((look, { app }) => mountsClaim(look, app, `${app}-data`, '/data')),
};
