import type { ObjectMeta } from '../../../src/kubernetes/api/generated/types.ts';
import type { Look } from '../../../src/lessons/check.ts';
import { criterion, must, notRecreated, same, saved } from '../../_helpers/criteria.ts';
import { sameFields } from '../../_helpers/unchanged.ts';

/** kubectl prints the kind before the name, or other columns after it, which end with a timestamp. */
const kindOrOtherColumns = /^[\w.]+\/| .*\dZ$/g;

interface Plan {
  metadata: ObjectMeta;
  spec: { suspend?: boolean; retention?: { maxCopies?: number } };
}

async function plan(look: Look, name: string): Promise<Plan> {
  const { ns, version, 'type.plural': plural } = look.values;
  const object = await look.get<Plan>(`/apis/${ns}.example.com/${version}/namespaces/${ns}/${plural}/${name}`);
  must(object, `${name} is not served in the version ${version}.`);
  return object;
}

export const checks = {
  name: criterion(async (look, { ns, 'type.plural': plural }) => {
    const name = (await saved(look, 'crd.txt')).replace(kindOrOtherColumns, '');
    same('The text of crd.txt', name, `${plural}.${ns}.example.com`);
  }),
  created: criterion(async (look, { days }) => {
    const { suspend, retention: { maxCopies = Number.POSITIVE_INFINITY } = {} } = (await plan(look, 'orders')).spec;
    must(!suspend, 'orders is suspended, so it makes no copies.');
    must(maxCopies >= Number(days), `With maxCopies ${maxCopies}, a copy is not kept for ${days} days.`);
  }),
  suspended: criterion(async (look, { 'type.kind': kind = '' }) => {
    const { metadata, spec } = await plan(look, 'legacy');
    await notRecreated(look, kind, metadata);
    sameFields('Other settings of legacy were changed', spec, {
      database: 'legacy-db',
      frequency: 'Weekly',
      suspend: true,
    });
  }),
};
