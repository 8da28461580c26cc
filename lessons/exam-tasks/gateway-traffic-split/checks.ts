import { group, type ReferenceGrant } from '../../../src/addons/gateway-api/api.ts';
import { groupKind } from '../../../src/addons/gateway-api/model/references.ts';
import { criterion, must, same } from '../../_helpers/criteria.ts';
import { isOnlyService } from '../../_helpers/network.ts';
import { describeShares, httpRouteSends } from '../../_helpers/routes.ts';

export const checks = {
  weights: criterion(async (look, { ns, app, 'share.new': share }) => {
    const split = describeShares([
      { cluster: `${ns}-next/${app}-v2:8080`, weight: Number(share) },
      { cluster: `${ns}/${app}-v1:8080`, weight: 100 - Number(share) },
    ]);
    await httpRouteSends(look, 'edge', app, { host: `${ns}.example.com`, backend: () => split });
  }),
  resolved: criterion(async (look, { ns, app }) => {
    await isOnlyService(look, `${app}-v1`);
    await isOnlyService({ ...look, values: { ns: `${ns}-next` } }, `${app}-v2`);
  }),
  grant: criterion(async (look, { ns, app }) => {
    const grants = await look.list<ReferenceGrant>(`/apis/${group}/v1beta1/namespaces/${ns}-next/referencegrants`);
    must(grants.length > 0, `There is no ReferenceGrant in ${ns}-next.`);
    for (const { metadata, spec } of grants) {
      const grant = `the ReferenceGrant ${metadata.name}`;
      for (const from of spec.from)
        same(`A source of ${grant}`, `${groupKind(from)} in ${from.namespace}`, `HTTPRoute.${group} in ${ns}`);
      for (const to of spec.to)
        same(`A target of ${grant}`, to.name ? `${groupKind(to)} ${to.name}` : `every ${to.kind}`, `Service ${app}-v2`);
    }
  }),
};
