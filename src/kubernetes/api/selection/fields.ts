// Field selectors: `metadata.name=web,spec.nodeName!=node-1` (k8s.io/apimachinery/pkg/fields).
//
// A selector is a list of terms, all of which must hold. Each resource defines its selectable fields
// (ToSelectableFields, AddFieldLabelConversionFunc).

import { newBadRequest } from '../status.ts';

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
  replicationcontrollers: { 'status.replicas': read('status.replicas', '0') },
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

interface Selected {
  /** "plural.group". */
  name: string;
  namespaced: boolean;
  custom: boolean;
}

/** How to read a field that a selector names. Throws BadRequest if the resource does not support it. */
export function fieldReader({ name, namespaced, custom }: Selected, field: string): FieldReader {
  // Without a label conversion function, a resource accepts metadata.namespace even if it is cluster-scoped.
  const hasConversion = custom || Object.hasOwn(extraFields, name);
  const readers = { ...metadataFields, ...extraFields[name] };
  if (hasConversion && !namespaced) delete readers['metadata.namespace'];
  if (Object.hasOwn(readers, field)) return readers[field] as FieldReader;

  const quoted = JSON.stringify(field);
  if (!hasConversion)
    throw newBadRequest(`${quoted} is not a known field selector: only "metadata.name", "metadata.namespace"`);
  if (name === 'jobs.batch') throw newBadRequest(`field label ${quoted} not supported for Job`);
  const kind = name === 'resourceslices.resource.k8s.io' ? ' for resource.k8s.io/v1, Kind=ResourceSlice' : '';
  throw newBadRequest(`field label not supported${kind}: ${field}`);
}
