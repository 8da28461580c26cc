import type { Check } from '../../../src/lessons/check.ts';
import { criterion, must, read, same, saved } from '../../_helpers/criteria.ts';
import { forwards } from '../../_helpers/network.ts';
import { hasIngressClass, ingressSends, ingressServesOnly } from '../../_helpers/routes.ts';

export const checks: Record<string, Check> = {
  api: criterion(async (look, { ns, app, path = '', port }) => {
    await hasIngressClass(look, app, 'nginx');
    await ingressSends(look, app, `${app}.${ns}.example`, path, { below: `api:${port}` });
    await forwards(look, 'api', port, 80);
  }),
  web: criterion(async (look, { ns, app, path = '' }) => {
    await ingressSends(look, app, `${app}.${ns}.example`, path, { others: 'web:80' });
    await ingressServesOnly(look, app, `${app}.${ns}.example`);
    await forwards(look, 'web', 80, 80);
  }),
  tls: criterion(async (look, { ns, app }) => {
    const host = `${app}.${ns}.example`;
    const entry = (await read(look, 'Ingress', app)).spec?.tls?.find(({ hosts }) => hosts?.includes(host));
    same(`The TLS Secret for ${host}`, entry?.secretName, `${app}-tls`);
    const { data = {} } = await read(look, 'Secret', `${app}-tls`);
    for (const file of ['tls.crt', 'tls.key'])
      must(atob(data[file] ?? '').trim() === (await saved(look, file)), `The Secret's ${file} differs from the file.`);
  }),
};
