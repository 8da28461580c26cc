import type { Check } from '../../../src/lessons/check.ts';
import { criterion, fileAt, keyIn, read, rolledOut, same, sourceOf, templateOf } from '../../_helpers/criteria.ts';
import { stillRuns } from '../../_helpers/unchanged.ts';

export const checks: Record<string, Check> = {
  content: criterion(async (look, { app }) => {
    const { data } = await read(look, 'ConfigMap', `${app}-files`);
    same('The key app.ini', data?.['app.ini']?.trim(), `[cache]\nprefix = ${app}\nttl = 300`);
  }),
  variables: criterion(async (look, { app }) => {
    const { container } = await templateOf(look, app);
    for (const name of ['LOG_LEVEL', 'WORKERS'])
      same(`The source of ${name}`, await sourceOf(look, container, name), keyIn('ConfigMap', `${app}-env`, name));
    await stillRuns(look, app);
  }),
  mounted: criterion(async (look, { app, directory }) => {
    const { pod, container } = await templateOf(look, app);
    same(
      'The source of app.ini',
      fileAt(pod, container, directory, 'app.ini', `${app}-files`).source,
      keyIn('ConfigMap', `${app}-files`, 'app.ini'),
    );
    await rolledOut(look, app);
  }),
};
