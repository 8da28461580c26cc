import type { Check } from '../../../src/lessons/check.ts';
import {
  criterion,
  fileAt,
  keyIn,
  must,
  read,
  rolledOut,
  same,
  sourceOf,
  templateOf,
} from '../../_helpers/criteria.ts';
import { stillRuns } from '../../_helpers/unchanged.ts';

export const checks: Record<string, Check> = {
  secret: criterion(async (look, { app, password }) => {
    const { data } = await read(look, 'Secret', `${app}-db`);
    same('The key password', data?.password && JSON.stringify(atob(data.password)), JSON.stringify(password));
  }),
  variable: criterion(async (look, { app, password = '' }) => {
    const { pod, container } = await templateOf(look, app);
    same(
      'The source of DB_PASSWORD',
      await sourceOf(look, container, 'DB_PASSWORD'),
      keyIn('Secret', `${app}-db`, 'password'),
    );
    must(!JSON.stringify(pod).includes(password), 'The password is still in the pod template.');
    must(await sourceOf(look, container, 'DB_USER'), 'The variable DB_USER was removed.');
    await stillRuns(look, app);
  }),
  mounted: criterion(async (look, { app, token }) => {
    const { pod, container } = await templateOf(look, app);
    const { source, mode } = fileAt(pod, container, '/etc/api', 'token', `${app}-api`);
    same('The source of /etc/api/token', source, keyIn('Secret', `${app}-api`, 'token'));
    same('Its mode', mode?.toString(8).padStart(4, '0'), '0400');
    must(pod.securityContext?.fsGroup === undefined, 'fsGroup changes the mode of the file to 0440.');
    const { data } = await read(look, 'Secret', `${app}-api`);
    must(data?.token === btoa(`tok-${token}`), `The key token of the Secret ${app}-api was changed.`);
    await rolledOut(look, app);
  }),
};
