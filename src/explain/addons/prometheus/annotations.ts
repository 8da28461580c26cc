// Finds prometheus.io/* annotations that have no effect.

import type { ObjectMeta } from '../../../api/generated/types.ts';
import type { KubeObject } from '../../cluster-reader.ts';
import { closestMatch, code, type Finding, finding } from '../../explanation.ts';

type Metadata = Pick<ObjectMeta, 'annotations' | 'labels'>;

const scrape = 'prometheus.io/scrape';

/** Discovery turns a key into a label name, so punctuation makes no difference. */
const sanitized = (key: string) => key.replace(/\W/g, '_');

function misspellings({ annotations = {} }: Metadata): Finding[] {
  return Object.keys(annotations).flatMap((key) => {
    if (/[./_]param_/.test(key)) return [];
    const [, prefix = '', suffix = ''] = /^(.+)_(.+)$/.exec(sanitized(key)) ?? [];
    const setting =
      closestMatch(prefix, ['prometheus_io']) && closestMatch(suffix, ['scrape', 'port', 'path', 'scheme']);
    const suggestion = `prometheus.io/${setting}`;
    if (!setting || sanitized(key) === sanitized(suggestion) || suggestion in annotations) return [];
    return finding(`Prometheus ignores the annotation ${code(key)}.`, `Rename it to ${code(suggestion)}.`);
  });
}

export function annotationMistakes(object: KubeObject & { spec?: { template?: { metadata?: Metadata } } }): Finding[] {
  const template = object.spec?.template;
  const metadata = template ? (template.metadata ?? {}) : object.metadata;
  const found = misspellings(metadata);
  const value = metadata.annotations?.[scrape];
  if (value !== undefined && value !== 'true' && !/^(?:false|no|off|0)$/i.test(value))
    found.push(finding(`Prometheus ignores ${code(`${scrape}: ${value}`)}.`, 'Set the value to exactly "true".'));
  if (value === undefined && metadata.labels?.[scrape] === 'true')
    found.push(finding(`${code(scrape)} is a label here, which Prometheus ignores.`, 'Make it an annotation.'));
  const misplaced = Object.keys(template ? (object.metadata.annotations ?? {}) : {}).filter(
    (key) => key.startsWith('prometheus.io/') && metadata.annotations?.[key] === undefined,
  );
  // A ReplicaSet only inherits its Deployment's annotations.
  if (misplaced[0] && object.metadata.annotations?.[scrape] !== 'false' && object.kind !== 'ReplicaSet')
    found.push(
      finding(
        `The annotation ${code(misplaced[0])} is on the ${object.kind} itself, but Prometheus reads only those of pods and Services.`,
        'Move the prometheus.io/ annotations to spec.template.metadata.annotations.',
      ),
    );
  return found;
}
