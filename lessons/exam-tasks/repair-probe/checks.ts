import { deepEqual } from '../../../src/base/lib/deep-equal.ts';
import type { Check, Look } from '../../../src/lessons/check.ts';
import {
  criterion,
  fileAt,
  given,
  keyIn,
  must,
  probesHttp,
  read,
  same,
  saved,
  templateOf,
} from '../../_helpers/criteria.ts';
import { stillRuns } from '../../_helpers/unchanged.ts';

async function probesFixed(look: Look, app: string | undefined): Promise<void> {
  const { container } = await templateOf(look, app);
  probesHttp(container, 'livenessProbe', '/healthz', 8080);
  probesHttp(container, 'readinessProbe', '/readyz', 8080);
}

export const checks: Record<string, Check> = {
  named: criterion(async (look, { 'fault.probe': probe }) => {
    same('The text of probe.txt', (await saved(look, 'probe.txt')).toLowerCase().replace(/\s*probe$/, ''), probe);
  }),
  fixed: criterion((look, { app }) => probesFixed(look, app)),
  'rolled-out': criterion(async (look, { app }) => {
    await probesFixed(look, app);
    const { data } = await read(look, 'ConfigMap', app);
    must(deepEqual(data, given(look, 'ConfigMap', app)?.data), `The ConfigMap ${app} was changed.`);
    const { pod, container } = await templateOf(look, app);
    const { source } = fileAt(pod, container, '/etc/nginx/conf.d', 'default.conf');
    same('The source of default.conf', source, keyIn('ConfigMap', app, 'default.conf'));
    await stillRuns(look, app);
  }),
};
