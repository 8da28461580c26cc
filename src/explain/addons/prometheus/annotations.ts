// Finds prometheus.io/* annotations that have no effect.

import type { ObjectMeta } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import type { KubeObject } from '../../cluster-reader.ts';
import { closestMatch } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { prometheusCauses as causes } from './prometheus-causes.ts';

type Metadata = Pick<ObjectMeta, 'annotations' | 'labels'>;

const scrape = 'prometheus.io/scrape';
const urlParameterKey = /[./_]param_/;
const prefixAndSuffix = /^(?<prefix>.+)_(?<suffix>.+)$/;
const negativeValue = /^(?:false|no|off|0)$/i;

/** Discovery turns a key into a label name, so punctuation makes no difference. */
const sanitized = (key: string) => key.replace(/\W/g, '_');

/** `path`: that of the metadata in the object. */
function misspellings(object: KubeObject, path: string, { annotations = {} }: Metadata): Cause[] {
  const found: Cause[] = [];
  for (const key of Object.keys(annotations)) {
    if (urlParameterKey.test(key)) continue;
    const { prefix = '', suffix = '' } = prefixAndSuffix.exec(sanitized(key))?.groups ?? {};
    if (!closestMatch(prefix, ['prometheus_io'])) continue;
    const setting = closestMatch(suffix, ['scrape', 'port', 'path', 'scheme']);
    const suggestion = `prometheus.io/${setting}`;
    if (!setting || sanitized(key) === sanitized(suggestion) || suggestion in annotations) continue;
    const at = locatedAt(field(object, `${path}.annotations[${key}]`, annotations[key]));
    found.push(causes.prometheusAnnotationMisspelled({ ...at, key, suggestion }));
  }
  return found;
}

export function annotationMistakes(object: KubeObject & { spec?: { template?: { metadata?: Metadata } } }): Cause[] {
  const template = object.spec?.template;
  const metadata = template ? (template.metadata ?? {}) : object.metadata;
  const path = template ? 'spec.template.metadata' : 'metadata';
  const found = misspellings(object, path, metadata);

  const value = metadata.annotations?.[scrape];
  if (value !== undefined && value !== 'true' && !negativeValue.test(value)) {
    const at = locatedAt(field(object, `${path}.annotations[${scrape}]`, value));
    found.push(causes.prometheusScrapeNotTrue({ ...at, value }));
  }
  if (value === undefined && metadata.labels?.[scrape] === 'true') {
    found.push(causes.prometheusScrapeIsLabel(locatedAt(field(object, `${path}.labels[${scrape}]`, 'true'))));
  }
  if (!template) return found;

  const { annotations: own = {} } = object.metadata;
  const key = Object.keys(own).find(
    (each) => each.startsWith('prometheus.io/') && metadata.annotations?.[each] === undefined,
  );
  // A ReplicaSet only inherits its Deployment's annotations.
  if (!key || own[scrape] === 'false' || object.kind === 'ReplicaSet') return found;
  const at = locatedAt(field(object, `metadata.annotations[${key}]`, own[key]));
  return [...found, causes.prometheusAnnotationOnWorkload({ ...at, key, kind: object.kind })];
}
