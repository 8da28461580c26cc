// Field selectors: `metadata.name=web,spec.nodeName!=node-1` (k8s.io/apimachinery/pkg/fields).
//
// A selector is a list of terms, all of which must hold. Each resource defines its selectable fields
// (ToSelectableFields, AddFieldLabelConversionFunc).

interface FieldTerm {
  readonly field: string;
  readonly operator: '=' | '!=';
  readonly value: string;
}
export type FieldSelector = readonly FieldTerm[];

/** Splits at commas that are not escaped with a backslash. */
function splitTerms(text: string): string[] {
  if (text === '') return [];
  const out: string[] = [];
  let start = 0;
  for (let i = 0; i < text.length; i++) {
    if (text[i] === '\\') i++;
    else if (text[i] === ',') {
      out.push(text.slice(start, i));
      start = i + 1;
    }
  }
  out.push(text.slice(start));
  return out;
}

function unescapeValue(text: string): string {
  let out = '';
  for (let i = 0; i < text.length; i++) {
    const c = text[i] as string;
    if (c === '\\') {
      const next = text[++i];
      if (next === undefined || !'\\,='.includes(next))
        throw new Error(`invalid field selector: invalid escape sequence: \\${next ?? ''}`);
      out += next;
    } else if (c === ',' || c === '=') {
      throw new Error(`invalid field selector: unescaped character in value: ${c.charCodeAt(0)}`);
    } else out += c;
  }
  return out;
}

/** Parses the text form. Throws an Error with upstream's message. */
export function parseFieldSelector(text: string): FieldSelector {
  const out: FieldTerm[] = [];
  for (const part of splitTerms(text).sort()) {
    if (part === '') continue;
    const match = /!=|==|=/.exec(part);
    if (!match) throw new Error(`invalid selector: '${text}'; can't understand '${part}'`);
    const operator = match[0] === '!=' ? '!=' : '=';
    out.push({
      field: part.slice(0, match.index),
      operator,
      value: unescapeValue(part.slice(match.index + match[0].length)),
    });
  }
  return out;
}

/** The exact value that the selector requires of a field, if any (RequiresExactMatch). */
export const requiresExactMatch = (selector: FieldSelector, field: string): string | undefined =>
  selector.find((term) => term.field === field && term.operator === '=')?.value;

type FieldReader = (object: object) => string;

function read(path: string, unset = ''): FieldReader {
  const names = path.split('.');
  return (object) => String(names.reduce((value, name) => value?.[name as keyof object], object) ?? unset);
}

/** Fields that are named after their path. */
const byPath = (...paths: string[]) => Object.fromEntries(paths.map((path) => [path, read(path)]));

/** Events of both groups are stored, and so matched, as core Events. */
const eventFields = (reference: string, reporter: string): Record<string, FieldReader> => ({
  ...Object.fromEntries(
    ['kind', 'namespace', 'name', 'uid', 'apiVersion', 'resourceVersion', 'fieldPath'].map((name) => [
      `${reference}.${name}`,
      read(`involvedObject.${name}`),
    ]),
  ),
  ...byPath('reason', 'type'),
  [reporter]: read('reportingComponent'),
});

const replicas = { 'status.replicas': read('status.replicas', '0') };

/** Fields beside metadata.name and metadata.namespace, by "plural.group". They are read from the stored version. */
const extraFields: Record<string, Record<string, FieldReader>> = {
  pods: {
    ...byPath('spec.nodeName', 'spec.restartPolicy', 'spec.schedulerName', 'spec.serviceAccountName'),
    ...byPath('status.phase', 'status.podIP', 'status.nominatedNodeName'),
    'spec.host': read('spec.nodeName'),
    'spec.hostNetwork': read('spec.hostNetwork', 'false'),
    // Upstream accepts it, but gives it no value.
    'status.podIPs': () => '',
  },
  nodes: { 'spec.unschedulable': read('spec.unschedulable', 'false') },
  namespaces: byPath('status.phase'),
  secrets: byPath('type'),
  services: byPath('spec.clusterIP', 'spec.type'),
  replicationcontrollers: replicas,
  'replicasets.apps': replicas,
  'jobs.batch': { 'status.successful': read('status.succeeded', '0') },
  'certificatesigningrequests.certificates.k8s.io': byPath('spec.signerName'),
  'resourceslices.resource.k8s.io': byPath('spec.nodeName', 'spec.driver'),
  events: {
    ...eventFields('involvedObject', 'reportingComponent'),
    source: (event) => read('source.component')(event) || read('reportingComponent')(event),
  },
  'events.events.k8s.io': eventFields('regarding', 'reportingController'),
};

const metadataFields = byPath('metadata.name', 'metadata.namespace');

/** How to read a field that a selector on this resource may name, or undefined for any other field. */
export function fieldReader(qualifiedResource: string, field: string): FieldReader | undefined {
  if (Object.hasOwn(metadataFields, field)) return metadataFields[field];
  const extra = extraFields[qualifiedResource] ?? {};
  return Object.hasOwn(extra, field) ? extra[field] : undefined;
}

interface Selected {
  /** "plural.group". */
  name: string;
  namespaced: boolean;
  custom: boolean;
}

/** Upstream's message if it rejects the field, which it also does for some that have a reader here. */
export function fieldLabelError({ name, namespaced, custom }: Selected, field: string): string | undefined {
  const quoted = JSON.stringify(field);
  // Without a label conversion function, even the fields that a kind's storage provides are rejected.
  const lacksConversion = !custom && (!extraFields[name] || name === 'replicasets.apps');
  if (lacksConversion)
    return Object.hasOwn(metadataFields, field)
      ? undefined
      : `${quoted} is not a known field selector: only "metadata.name", "metadata.namespace"`;
  if (fieldReader(name, field) && (namespaced || field !== 'metadata.namespace')) return undefined;
  if (name === 'jobs.batch') return `field label ${quoted} not supported for Job`;
  const kind = name === 'resourceslices.resource.k8s.io' ? ' for resource.k8s.io/v1, Kind=ResourceSlice' : '';
  return `field label not supported${kind}: ${field}`;
}
