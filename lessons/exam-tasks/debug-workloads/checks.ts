import type { Container, Namespace } from '../../../src/kubernetes/api/generated/types.ts';
import type { Check } from '../../../src/lessons/check.ts';
import {
  criterion,
  keyIn,
  must,
  original,
  read,
  rolledOut,
  same,
  saved,
  sourceOf,
  templateOf,
} from '../../_helpers/criteria.ts';
import { givenContainer, sameProgram, unchanged } from '../../_helpers/unchanged.ts';

/** Such as "deployment.apps/". */
const kindPrefix = /^deploy[a-z.]*\//i;

/** Matches a namespace in the first column of a table, or as the value of a field named namespace. */
const mentionOf = (namespace: string) => new RegExp(`(^|namespace"?: +"?)${namespace}("|\\s|$)`, 'im');

export const checks: Record<string, Check> = {
  named: criterion(async (look, { 'names.broken': broken }) => {
    same('The text of broken.txt', (await saved(look, 'broken.txt')).replace(kindPrefix, ''), broken);
  }),
  events: criterion(async (look, { 'names.broken': broken }) => {
    const text = await saved(look, 'warnings.txt');
    must(
      text.includes('Warning') && text.includes(`${broken}-`),
      `warnings.txt has no warning about a pod of ${broken}.`,
    );
    must(!/\bNormal\b/.test(text), 'warnings.txt also has Events of the type Normal.');
    for (const { metadata } of await look.list<Namespace>('/api/v1/namespaces'))
      must(
        metadata.name === look.values.ns || !mentionOf(metadata.name).test(text),
        `warnings.txt also has Events of the namespace ${metadata.name}.`,
      );
  }),
  fixed: criterion(async (look, { 'names.broken': broken, ...values }) => {
    await rolledOut(look, broken);
    await original(look, 'Deployment', broken);
    const { container } = await templateOf(look, broken);
    const healthy = givenContainer(look, values['names.second']);
    sameProgram(container, healthy);
    same('The source of QUEUE', await sourceOf(look, container, 'QUEUE'), keyIn('ConfigMap', 'settings', 'queue'));
    const variables = ({ env = [] }: Container) => env.map(({ name }) => name).join(', ');
    same('The list of variables', variables(container), variables(healthy));
    same('The key queue of the ConfigMap settings', (await read(look, 'ConfigMap', 'settings')).data?.queue, 'media');
    for (const other of ['second', 'third']) await unchanged(look, 'Deployment', values[`names.${other}`]);
  }),
};
