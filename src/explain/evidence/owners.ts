// Says where a fix belongs if Helm or a custom controller manages the object.

import { splitKind } from '../../base/lib/qualified-kind.ts';
import { addonDisplayNames } from '../addons/registry.ts';
import { keyOf, ownersOf } from '../cluster-reader.ts';
import { code, type ObjectKey } from '../explanation.ts';
import type { Rule, Subjects } from '../rules/rule.ts';

export const describeObject = ({ kind, name }: ObjectKey): string =>
  `${addonDisplayNames.get(kind) ?? splitKind(kind).kind} ${code(name)}`;

export const manager: Rule<Subjects['advisedChange']> = async (reader, { object, faulty }) => {
  const top = (await ownersOf(reader, faulty)).at(-1) ?? faulty;
  const key = keyOf(top);
  const release = top.metadata.annotations?.['meta.helm.sh/release-name'];
  if (release) {
    return `The ${describeObject(key)} belongs to the Helm release ${code(release)}. To change it, edit the values or the chart and run helm upgrade, which may overwrite direct edits.`;
  }

  const hasOtherOwner = top !== faulty && top.metadata.uid !== object.metadata.uid;
  if (!hasOtherOwner || !splitKind(key.kind).group) return undefined;
  return `The ${describeObject(key)} controls the ${describeObject(keyOf(faulty))}, so changes belong in the former.`;
};
