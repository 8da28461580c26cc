// The access restrictions of an Ingress that come from other objects: the controller's ConfigMap, the Ingresses of the
// same host, and a canary's primary. The controller enforces them, and diagnoses report them.
//
// Invariant: a restriction that cannot be enforced denies the requests that it would have checked.

import type { Ingress } from '../../kubernetes/api/generated/types.ts';
import {
  annotationPrefix,
  isCanary,
  isProtection,
  isSwitchedOff,
  readIngressAnnotations,
} from '../../kubernetes/api/support/ingress-annotations.ts';

/** The data of the controller's ConfigMap. */
export type ControllerSettings = Readonly<Record<string, string>>;

export const defaultConfigMapName = 'ingress-nginx-controller';

/** The settings that are defaults for the annotation of the same name, without "global-". */
const annotationDefault = /^(global-auth-.*|(white|deny)list-source-range|force-ssl-redirect)$/;
const unsupportedProtection = /^(block-.*|.*-snippet|enable-(modsecurity|owasp-modsecurity-crs))$/;

const annotationFor = (setting: string) => annotationPrefix + setting.replace(/^global-/, '');
const annotationsOf = ({ metadata }: Ingress) => readIngressAnnotations(metadata.annotations);

/**
 * The Ingress with the annotations that the ConfigMap implies. Its own `auth-url` replaces all global ones. A canary
 * gets them through its primary.
 */
export function withDefaults(ingress: Ingress, settings: ControllerSettings): Ingress {
  if (isCanary(ingress)) return ingress;
  const { options } = annotationsOf(ingress);
  const usesGlobalAuth = !options['auth-url'] && options['enable-global-auth'] !== 'false';
  const set = Object.entries(settings).filter(([key, value]) => annotationDefault.test(key) && value.trim() !== '');
  const annotations = { ...ingress.metadata.annotations };
  for (const [key, value] of set) {
    if (!key.startsWith('global-')) annotations[annotationFor(key)] ??= value;
    else if (usesGlobalAuth) annotations[annotationFor(key)] = value;
  }
  return { ...ingress, metadata: { ...ingress.metadata, annotations } };
}

/** The key of a setting that restricts access and cannot be enforced. */
function denyingSetting(settings: ControllerSettings): string | undefined {
  return Object.entries(settings).find(([key, value]) => {
    if (value.trim() === '') return false;
    if (annotationDefault.test(key)) return readIngressAnnotations({ [annotationFor(key)]: value }).deniedBy;
    return unsupportedProtection.test(key) && !isSwitchedOff(value.trim());
  })?.[0];
}

/** '' is the default server. */
export const hostsOf = ({ spec }: Ingress): string[] =>
  spec?.rules?.length ? spec.rules.map(({ host = '' }) => host) : [''];

/** Upstream applies these to every path of the host, whichever Ingress defines it. */
const hostWide = /^(auth-tls-.*|server-snippet|ssl-ciphers)$/;

export interface Denial {
  /** Of the annotation, or of the ConfigMap's key. */
  name: string;
  /** The Ingress with the annotation. Absent for the ConfigMap. */
  source?: Ingress;
}

/** Why the Ingress's routes on `hosts` deny all requests, if they do. `all` are the controller's Ingresses. */
export function findDenial(
  ingress: Ingress,
  all: readonly Ingress[],
  settings: ControllerSettings,
  hosts = hostsOf(ingress),
): Denial | undefined {
  const setting = denyingSetting(settings);
  if (setting) return { name: setting };
  const { deniedBy } = annotationsOf(ingress);
  if (deniedBy) return { name: deniedBy, source: ingress };
  for (const source of all) {
    if (!hostsOf(source).some((host) => hosts.includes(host)) || isCanary(source)) continue;
    const found = annotationsOf(source).ignored.find(({ name, denies }) => denies && hostWide.test(name));
    if (found) return { name: found.name, source };
  }
  return undefined;
}

/** Completes "Every request gets status 503: ". */
export function describeDenial({ name, source }: Denial, ingress: Ingress): string {
  const unsupported = 'restricts access, and the controller does not support it or its value';
  if (!source) return `the key \`${name}\` of the controller's ConfigMap ${unsupported}`;
  const { namespace, name: sourceName } = source.metadata;
  const isOwn = namespace === ingress.metadata.namespace && sourceName === ingress.metadata.name;
  if (isOwn) return `its annotation \`${name}\` ${unsupported}`;
  return `the annotation \`${name}\` of the Ingress \`${namespace}/${sourceName}\`, which has the same host, ${unsupported}`;
}

/** The names and values of the Ingress's annotations that restrict access, whether or not they are supported. */
export function protectionsOf(ingress: Ingress): Map<string, string | undefined> {
  const { options, ignored } = annotationsOf(ingress);
  const enforced = Object.entries(options).filter(([name, value]) => isProtection(name) && !isSwitchedOff(value));
  const denying = ignored.filter(({ denies }) => denies).map(({ name }) => [name, undefined] as const);
  return new Map<string, string | undefined>([...enforced, ...denying]);
}

/** "host path" of each rule. An Ingress without rules counts as the path "/" without a host. */
function routesOf({ spec }: Ingress): string[] {
  if (!spec?.rules?.length) return [' /'];
  return spec.rules.flatMap(({ host = '', http }) => (http?.paths ?? []).map(({ path = '/' }) => `${host} ${path}`));
}

export function primaryOf(canary: Ingress, all: readonly Ingress[]): Ingress | undefined {
  const routes = routesOf(canary);
  return all.find((other) => !isCanary(other) && routesOf(other).some((route) => routes.includes(route)));
}

/**
 * A restriction of a canary that its primary lacks. Only the primary's apply, so such a canary receives no traffic,
 * whereas upstream would expose it.
 */
export function unenforcedOnCanary(canary: Ingress, primary: Ingress): string | undefined {
  const enforced = protectionsOf(primary);
  const isPlainHttp = (name: string, value = '') => name === 'backend-protocol' && /^http$/i.test(value);
  return [...protectionsOf(canary)].find(
    ([name, value]) => !isPlainHttp(name, value) && !(enforced.has(name) && enforced.get(name) === value),
  )?.[0];
}

/** Completes "The canary receives no traffic: ". */
export const describeUnenforced = (name: string): string =>
  `its annotation \`${name}\` restricts access, but only the annotations of the primary Ingress apply, and those differ`;
