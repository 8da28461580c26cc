// The rules for an Ingress's paths, annotations and Secrets.

import {
  defaultConfigMapName,
  findDenial,
  primaryOf,
  unenforcedOnCanary,
} from '../../../addons/ingress-nginx/access.ts';
import { attempt } from '../../../base/lib/errors.ts';
import type { ConfigMap, Ingress, Node, Secret } from '../../../kubernetes/api/generated/types.ts';
import { isEmulatedNode } from '../../../kubernetes/api/helpers/emulated-node.ts';
import {
  isCanary,
  isOlder,
  passwordSecretOf,
  readIngressAnnotations,
} from '../../../kubernetes/api/support/ingress-annotations.ts';
import { argsOf, type ClusterReader, find, keyOf } from '../../cluster-reader.ts';
import { field, locatedAt } from '../../observation.ts';
import type { Rule } from '../../rules/rule.ts';
import { missingTlsSecret } from '../common.ts';
import { ingressCauses as causes } from './ingress-causes.ts';
import { allPaths, annotationsField, optionsOf, rulesField, usesRegex } from './rules.ts';

export const hasAddress = ({ status }: Ingress) => Boolean(status?.loadBalancer?.ingress?.length);

/** A real cluster's controller supports more annotations than ours. */
const isOurController = async (reader: ClusterReader) =>
  reader.processes.some(({ runtime }) => runtime === 'docker') ||
  (await reader.list<Node>('Node')).some(isEmulatedNode);

export const splitRule = (ingress: Ingress) => {
  const { defaultBackend, rules = [] } = ingress.spec ?? {};
  const host = rules.find(({ host, http }) => host && !http)?.host;
  if (defaultBackend || !host || !rules.some(({ host, http }) => http && !host)) return undefined;
  return causes.ingressRuleSplit({ ...locatedAt(rulesField(ingress)), host });
};

export const missingCertificates = (reader: ClusterReader, ingress: Ingress) =>
  Promise.all(
    (ingress.spec?.tls ?? []).map(({ secretName }, i) =>
      secretName
        ? missingTlsSecret(reader, ingress, `spec.tls[${i}].secretName`, ingress.metadata.namespace, secretName)
        : undefined,
    ),
  );

/** Such as "(?i)". They are valid in nginx but not in JavaScript. */
const inlineFlags = /\(\?[a-z]+\)/g;

export function badExpression(ingress: Ingress) {
  const isInvalid = ({ path = '/' }) => !attempt(() => new RegExp(path.replace(inlineFlags, '')));
  const path = usesRegex(ingress) ? allPaths(ingress).find(isInvalid)?.path : undefined;
  return path
    ? causes.ingressPathNotRegex({ ...locatedAt(rulesField(ingress), annotationsField(ingress)), path })
    : undefined;
}

const idleCanary: Rule<Ingress> = async (reader, ingress) => {
  const main = primaryOf(ingress, await reader.list<Ingress>('Ingress'));
  if (!main) return causes.ingressCanaryAlone(locatedAt(annotationsField(ingress), rulesField(ingress)));
  const unenforced = (await isOurController(reader)) && unenforcedOnCanary(ingress, main);
  if (!unenforced) return undefined;
  const at = locatedAt(annotationsField(ingress), annotationsField(main));
  return causes.ingressCanaryUnenforced({ ...at, name: unenforced });
};

/** The host and path of each rule. An exact path ends with "$". */
const claims = ({ spec }: Ingress) =>
  (spec?.rules ?? []).flatMap(({ host = '', http }) =>
    (http?.paths ?? []).map(({ path = '/', pathType }) => host + path + (pathType === 'Exact' ? '$' : '')),
  );

const takenByOlder: Rule<Ingress> = async (reader, ingress) => {
  for (const other of await reader.list<Ingress>('Ingress')) {
    const hasPrecedence = isOlder(other, ingress) && !isCanary(other) && hasAddress(other);
    const taken = hasPrecedence && claims(other).find((claim) => claims(ingress).includes(claim));
    if (!taken) continue;
    const at = locatedAt(rulesField(ingress), rulesField(other));
    return causes.ingressPathTaken({
      ...at,
      older: keyOf({ ...other, kind: 'Ingress' }),
      url: taken.replace(/\$$/, ''),
    });
  }
  return undefined;
};

/** A chart puts its release's name before the default name. */
export const controllerConfigMap = async (reader: ClusterReader) =>
  (await reader.list<ConfigMap>('ConfigMap')).find(({ metadata }) => metadata.name.endsWith(defaultConfigMapName));

export async function failsClosed(reader: ClusterReader, ingress: Ingress) {
  const configMap = await controllerConfigMap(reader);
  const ingresses = await reader.list<Ingress>('Ingress');
  const sameClass = ingresses.filter(({ spec }) => spec.ingressClassName === ingress.spec.ingressClassName);
  const denial = findDenial(ingress, sameClass, configMap?.data ?? {});
  if (!denial) return undefined;
  const { name, source } = denial;
  const setting = !source && configMap && field(configMap, `data.${name}`, configMap.data?.[name]);
  const at = locatedAt(setting || annotationsField(source ?? ingress));
  const isOwn = source !== undefined && argsOf(source) === argsOf(ingress);
  return causes.ingressFailsClosed({ ...at, name, isOwn });
}

const missingCredentials: Rule<Ingress> = async (reader, ingress) => {
  const { namespace } = ingress.metadata;
  const options = optionsOf(ingress);
  const name = passwordSecretOf(options, namespace);
  if (name === undefined) return undefined;
  const isMap = options['auth-secret-type'] === 'auth-map';
  const secret = await find<Secret>(reader, { kind: 'Secret', namespace, name });
  if ((isMap ? secret?.data : secret?.data?.['auth']) || reader.unread?.has('Secret')) return undefined;
  const at = locatedAt(annotationsField(ingress));
  return causes.ingressLacksCredentials({ ...at, secret: name, exists: Boolean(secret), isMap });
};

const ignoredAnnotations: Rule<Ingress> = (_, ingress) => {
  const names = readIngressAnnotations(ingress.metadata.annotations).ignored.map(({ name }) => name);
  const at = locatedAt(annotationsField(ingress));
  return names[0] ? causes.ingressAnnotationsIgnored({ ...at, names, relevance: 'incidental' }) : undefined;
};

/** For an Ingress that has an address. */
export async function routingRules(reader: ClusterReader, ingress: Ingress): Promise<Rule<Ingress>[]> {
  if (isCanary(ingress)) return [idleCanary];
  if (!(await isOurController(reader))) return [missingCredentials];
  return [takenByOlder, failsClosed, missingCredentials, ignoredAnnotations];
}
