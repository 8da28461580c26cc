// Formats the supported kinds and unsupported fields for docs/reference/differences.md and the page's Help.

import { resources } from '../resources.ts';
import { unusedFields } from './fields.ts';
import { kindSupport } from './kinds.ts';

export interface SupportRow {
  kind: string;
  /** "apps"; empty for the core group. */
  group: string;
  actedOn: boolean;
  /** The limitations of a kind that is acted on, without the component. */
  but: string | undefined;
  /** The component and its limitations, or the missing behaviour. */
  text: string;
}

const idOf = ({ group, plural }: { group: string; plural: string }) => (group === '' ? plural : `${plural}.${group}`);
/** "statefulsets.apps" -> "StatefulSet". */
const kindOf = (id: string): string => resources.find((resource) => idOf(resource) === id)?.kind ?? id;

function describeSupport({ by, missing, but }: { by?: string; missing?: string; but?: string }): string {
  if (by === undefined) return `stored only: ${missing}`;
  return but === undefined ? by : `${by}; ${but}`;
}

export function kindList(): { area: string; rows: SupportRow[] }[] {
  return Object.entries(kindSupport).map(([area, kinds]) => ({
    area,
    rows: Object.entries(kinds).map(([id, support]) => ({
      kind: kindOf(id),
      group: id.split('.').slice(1).join('.'),
      actedOn: support.by !== undefined,
      but: support.but,
      text: describeSupport(support),
    })),
  }));
}

export interface FieldRow {
  kind: string;
  /** "spec.type: LoadBalancer" */
  field: string;
  missing: string;
}

export function fieldList(): FieldRow[] {
  return unusedFields.map(({ of, field, values, missing }) => ({
    kind: kindOf(of),
    field: values ? `${field}: ${values.join(', ')}` : field,
    missing,
  }));
}
