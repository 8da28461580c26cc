import { cleanPath } from '../../../src/base/files/path.ts';
import type { Look } from '../../../src/lessons/check.ts';
import { criterion, same } from '../../_helpers/criteria.ts';
import { mountsClaim, volumeOf } from '../../_helpers/storage.ts';

const bound = async (look: Look, { ns, app, 'volume.data': letter }: Record<string, string>) => {
  const { spec } = await volumeOf(look, `${app}-data`);
  same("The path of the PVC's volume", spec?.hostPath && cleanPath(spec.hostPath.path), `/mnt/${ns}-${letter}`);
  return spec;
};

export const checks = {
  bound: criterion(async (look, values) =>
    same('The reclaim policy', (await bound(look, values))?.persistentVolumeReclaimPolicy, 'Retain'),
  ),
  running: criterion(async (look, values) => {
    await bound(look, values);
    await mountsClaim(look, values.app, `${values.app}-data`, '/data');
  }),
};
