// The extenders of a KubeSchedulerConfiguration. Upstream: apis/config/validation validateExtenders.

import { parseDuration } from '../../../base/lib/go-duration.ts';
import { type FieldErrorList, forbidden, invalid, path } from '../../api/field-error.ts';
import { isQualifiedName } from '../../api/names.ts';
import type { Extender } from './configuration.ts';
import { localExtenderName, localExtenderUrl } from './local-extender.ts';

export interface ExtenderDocument {
  urlPrefix?: string;
  filterVerb?: string;
  preemptVerb?: string;
  prioritizeVerb?: string;
  bindVerb?: string;
  weight?: number;
  enableHTTPS?: boolean;
  tlsConfig?: unknown;
  httpTimeout?: string;
  nodeCacheCapable?: boolean;
  managedResources?: { name?: string; ignoredByScheduler?: boolean }[];
  ignorable?: boolean;
}

const at = path('extenders');
const defaultHttpTimeoutMs = 5000;

/** "http://NAME.NAMESPACE[.svc[.cluster.local]][:PORT][/PATH]" */
const serviceHost = String.raw`(?<name>[a-z0-9-]+)\.(?<namespace>[a-z0-9-]+)(?:\.svc(?:\.cluster\.local)?)?`;
const serviceUrl = new RegExp(String.raw`^http://${serviceHost}(?::(?<port>\d+))?(?<rest>/[^?#]*)?$`);

function targetOf(urlPrefix: string): Extender['target'] | undefined {
  const local = localExtenderName(urlPrefix);
  if (local) return { local };
  const { name, namespace, port = '80', rest = '' } = serviceUrl.exec(urlPrefix)?.groups ?? {};
  return name && namespace ? { service: { namespace, name, port, path: rest.replace(/\/+$/, '') } } : undefined;
}

export function extendersOf(documents: readonly ExtenderDocument[], errors: FieldErrorList): Extender[] {
  const binders = documents.filter(({ bindVerb }) => bindVerb).length;
  const managed = new Set<string>();
  const read = documents.map((document, i): Extender => {
    const here = at.index(i);
    const { urlPrefix = '', prioritizeVerb, weight = 0, managedResources = [], httpTimeout } = document;
    const target = targetOf(urlPrefix);
    if (!target)
      errors.push(
        invalid(
          here.child('urlPrefix'),
          urlPrefix,
          `must name a Service of this cluster, like http://extender.kube-system.svc:8888/scheduler, or an extender from the editor, like ${localExtenderUrl('NAME')}`,
        ),
      );
    if (prioritizeVerb && weight <= 0)
      errors.push(invalid(here.child('weight'), weight, 'must have a positive weight applied to it'));
    if (document.enableHTTPS || document.tlsConfig)
      errors.push(forbidden(here.child('enableHTTPS'), 'extenders are called over plain HTTP here'));
    for (const [j, { name = '' }] of managedResources.entries()) {
      const where = here.child('managedResources').index(j).child('name');
      for (const problem of isQualifiedName(name)) errors.push(invalid(where, name, problem));
      if (managed.has(name)) errors.push(invalid(where, name, 'duplicate extender managed resource name'));
      managed.add(name);
    }
    return {
      urlPrefix,
      target: target ?? { local: '' },
      filterVerb: document.filterVerb,
      prioritizeVerb,
      preemptVerb: document.preemptVerb,
      bindVerb: document.bindVerb,
      weight,
      httpTimeout: parseDuration(httpTimeout ?? '') || defaultHttpTimeoutMs,
      nodeCacheCapable: document.nodeCacheCapable ?? false,
      managedResources: managedResources.map(({ name = '' }) => name),
      ignorable: document.ignorable ?? false,
    };
  });
  if (binders > 1)
    errors.push(invalid(at, `found ${binders} extenders implementing bind`, 'only one extender can implement bind'));
  return read;
}

/** Extender-managed resources that NodeResourcesFit must ignore. */
export const ignoredResources = (documents: readonly ExtenderDocument[]): string[] =>
  documents
    .flatMap(({ managedResources = [] }) => managedResources)
    .flatMap(({ name = '', ignoredByScheduler }) => (ignoredByScheduler ? [name] : []));
