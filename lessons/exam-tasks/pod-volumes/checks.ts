import type { Check } from '../../../src/lessons/check.ts';
import { criterion, read, same, sameImage, sameQuantity } from '../../_helpers/criteria.ts';
import { writableAt } from '../../_helpers/storage.ts';

export const checks: Record<string, Check> = {
  claim: criterion(async (look, { app, 'size.text': size }) => {
    const { spec } = await read(look, 'PersistentVolumeClaim', `${app}-data`);
    sameQuantity('The requested storage', spec.resources?.requests?.storage, size);
  }),
  data: criterion(async (look, { app }) => {
    const { spec } = await read(look, 'Pod', app);
    sameImage(spec.containers[0]!, 'nginx:1.27');
    same('The claim at /data', writableAt(spec, '/data').persistentVolumeClaim?.claimName, `${app}-data`);
  }),
  scratch: criterion(async (look, { app, cache }) => {
    const { spec } = await read(look, 'Pod', app);
    const { emptyDir } = writableAt(spec, '/scratch');
    same('emptyDir.medium', emptyDir?.medium, 'Memory');
    sameQuantity('emptyDir.sizeLimit', emptyDir?.sizeLimit, `${cache}Mi`);
  }),
};
