// Diagnoses an Ingress by its class, Services, controller and rules.

import { primaryOf } from '../../../addons/ingress-nginx/access.ts';
import { pluralize } from '../../../base/lib/pluralize.ts';
import { addonSpecOf } from '../../../kubernetes/api/addon-state.ts';
import type { Ingress, IngressClass, Node, Pod } from '../../../kubernetes/api/generated/types.ts';
import { isCanary } from '../../../kubernetes/api/support/ingress-annotations.ts';
import type { Cause } from '../../causes/cause.ts';
import { patchOf } from '../../causes/edit.ts';
import { causeIn, stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, find, keyOf } from '../../cluster-reader.ts';
import { objectList } from '../../diagnose/network/observations.ts';
import { explainBackend, firstFault } from '../../diagnose/network/service.ts';
import { code, type Explanation } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { runRules } from '../../rules/rule.ts';
import { explainOutage } from '../common.ts';
import { ingressCauses as causes } from './ingress-causes.ts';
import { controllerOf } from './requests.ts';
import { badExpression, hasAddress, missingCertificates, routingRules, splitRule } from './routing.ts';
import { allPaths } from './rules.ts';

const controllerKey = { kind: 'Deployment', namespace: 'ingress-nginx', name: 'ingress-nginx-controller' };

const atClassName = (ingress: Ingress, classes: readonly IngressClass[]) =>
  locatedAt(
    field(ingress, 'spec.ingressClassName', ingress.spec?.ingressClassName),
    objectList('IngressClasses', undefined, classes),
  );

const isDefault = ({ metadata }: IngressClass) =>
  metadata.annotations?.['ingressclass.kubernetes.io/is-default-class'] === 'true';

async function missingClass(reader: ClusterReader, ingress: Ingress): Promise<Cause | undefined> {
  const all = await reader.list<IngressClass>('IngressClass');
  const at = atClassName(ingress, all);
  const isDisabled = addonSpecOf(await reader.addonState(), 'ingress-nginx')?.state === 'disabled';
  if (isDisabled && all.length === 0) return causes.ingressAddonDisabled({ evidence: at.evidence });

  const value = ingress.spec?.ingressClassName;
  const classes = all.map(({ metadata }) => metadata.name);
  if (!value || classes.includes(value)) return undefined;
  const choice = (all.length === 1 ? all[0] : all.find(isDefault))?.metadata.name;
  const edit = choice ? patchOf(at.object, { spec: { ingressClassName: choice } }) : undefined;
  return causes.ingressClassMissing({ ...at, value, classes, choice, edit });
}

/** On a hollow node, the controller does nothing. */
async function hasRealController(reader: ClusterReader): Promise<boolean> {
  const isHollow = ({ status }: Node) => status?.nodeInfo?.containerRuntimeVersion?.startsWith('hollow://');
  const nodes = (await reader.list<Node>('Node')).filter((node) => !isHollow(node));
  const pods = await reader.list<Pod>('Pod', controllerKey.namespace);
  return pods.some(({ spec }) => nodes.some(({ metadata }) => metadata.name === spec.nodeName));
}

async function explainNoAddress(reader: ClusterReader, ingress: Ingress): Promise<Explanation> {
  const classes = await reader.list<IngressClass>('IngressClass');
  const className = ingress.spec?.ingressClassName ?? ingress.metadata.annotations?.['kubernetes.io/ingress.class'];
  const implementation = classes.find(({ metadata }) => metadata.name === className)?.spec?.controller;
  if (implementation === 'k8s.io/ingress-nginx' && (await find(reader, controllerKey))) {
    const down = await explainOutage(reader, controllerKey, causes.ingressControllerDown);
    if (down) return down;
    if (await hasRealController(reader)) {
      const rejected = badExpression(ingress);
      if (rejected) return stuckOn(rejected);
      return { state: 'waiting', sentence: 'Its ingress controller is running, but has not given it an address yet.' };
    }
  }
  const basis = className ? 'inferred' : 'observed';
  const unclaimed = causes.ingressUnclaimed({ ...atClassName(ingress, classes), className, basis });
  return { state: 'stuck', sentence: 'It has no address.', findings: [unclaimed] };
}

async function explainServed(reader: ClusterReader, ingress: Ingress, paths: number): Promise<Explanation> {
  const { causes: findings } = await runRules(reader, await routingRules(reader, ingress), ingress);
  const cause = causeIn({ findings });
  if (cause)
    return { state: 'stuck', sentence: '', findings, ...(causes.ingressPathTaken.is(cause) && { about: cause.older }) };

  const name = `Ingress ${code(ingress.metadata.name)}`;
  const ruledOut = [
    `A controller has given the ${name} an address.`,
    `The Services and ports that the ${name} names exist.`,
  ];
  const main = isCanary(ingress) && primaryOf(ingress, await reader.list<Ingress>('Ingress'));
  if (main) {
    const sentence = `It is a canary: it receives the share of traffic to the Ingress ${code(main.metadata.name)} that its annotations select.`;
    return { state: 'ok', sentence, ruledOut, about: keyOf({ ...main, kind: 'Ingress' }) };
  }
  const sentence = `It routes ${pluralize(paths, 'path')} from outside to Services.`;
  return { state: 'ok', sentence, ruledOut, ...(findings[0] && { warning: true, findings }) };
}

export async function explainIngress(reader: ClusterReader, ingress: Ingress): Promise<Explanation> {
  const unclassed = await missingClass(reader, ingress);
  if (unclassed) return stuckOn(unclassed);

  const targets = [ingress.spec?.defaultBackend, ...allPaths(ingress).map(({ backend }) => backend)];
  const backends = targets.flatMap((each) => each?.service ?? []);
  const { namespace } = ingress.metadata;
  const controller = await controllerOf(reader, ingress);
  const inBackends = await Promise.all(
    backends.map(({ name, port }) => explainBackend(reader, namespace, name, port, controller)),
  );

  const serving = await (hasAddress(ingress)
    ? explainServed(reader, ingress, backends.length)
    : explainNoAddress(reader, ingress));
  const split = splitRule(ingress);
  const certificates = (await missingCertificates(reader, ingress)).map((each) => each && stuckOn(each));
  // A missing certificate affects only HTTPS, so it matters less than a fault that affects all requests.
  const own = serving.state === 'stuck' ? [serving, ...certificates] : certificates;
  return firstFault([...inBackends, split && stuckOn(split), ...own]) ?? serving;
}
