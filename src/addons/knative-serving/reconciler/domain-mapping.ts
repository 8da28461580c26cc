// Serves a custom host name with an Ingress that rewrites it to the cluster-local name of its target.
// A ClusterDomainClaim decides which namespace may use the name.

import {
  apiVersionOf,
  groupResource,
  type KubernetesObject,
  keyOf,
  referenceTo,
  services,
} from '../../../kubernetes/client/index.ts';
import { ownerKey } from '../../shared/run-controllers.ts';
import { failed, pending, type State, satisfied } from '../api/conditions.ts';
import { labelKeys, serviceHost } from '../api/names.ts';
import { clusterDomainClaims, domainMappings, knativeIngresses, knativeServices, routes } from '../api/resources.ts';
import type { DomainMapping, KnativeIngress, Route } from '../api/types.ts';
import type { Config } from '../config/config.ts';
import { ingressNotConfigured, makeIngress, tlsNotEnabled } from './ingress.ts';
import { addReconciler, type Reconciliation, readinessOf, type ServingContext } from './reconciler.ts';

function ingressOf(mapping: DomainMapping, config: Config): KnativeIngress {
  const { name, namespace = '', uid = '' } = mapping.metadata;
  const { ref, tls } = mapping.spec;
  const split = {
    serviceNamespace: namespace,
    serviceName: ref.name,
    servicePort: 80,
    percent: 100,
    appendHeaders: { 'K-Original-Host': name },
  };
  const paths = [{ rewriteHost: serviceHost(ref.name, namespace), splits: [split] }];
  const spec: KnativeIngress['spec'] = {
    rules: [{ hosts: [name], visibility: 'ExternalIP', http: { paths } }],
    tls: tls && [{ hosts: [name], secretName: tls.secretName, secretNamespace: namespace }],
  };
  return makeIngress(
    mapping,
    { [labelKeys.domainMappingUid]: uid, [labelKeys.domainMappingNamespace]: namespace },
    spec,
    config,
  );
}

export function addDomainMappingController(serving: ServingContext): void {
  const { client, informers, config } = serving;
  const mappingInformer = informers.of(domainMappings);
  const claimInformer = informers.of(clusterDomainClaims);
  const ingressInformer = informers.of(knativeIngresses);
  const targetInformers = [knativeServices, routes, services].map((of) => informers.of<KubernetesObject>(of));

  async function claimDomain(mapping: DomainMapping, { plan, trace }: Reconciliation<DomainMapping>): Promise<State> {
    const { name, namespace = '' } = mapping.metadata;
    const claim = claimInformer.lister.getByKey(name);
    if (claim?.spec.namespace === namespace) return satisfied;
    if (claim)
      return failed('DomainAlreadyClaimed', `namespace "${namespace}" does not own ClusterDomainClaim for "${name}"`);
    if (!config.network['autocreate-cluster-domain-claims'])
      return failed(
        'DomainAlreadyClaimed',
        `no ClusterDomainClaim found for domain "${name}" (and autocreate-cluster-domain-claims property is not true)`,
      );
    await plan({ subject: referenceTo(mapping), intent: { type: 'create', kind: 'ClusterDomainClaim', name } });
    const metadata = { name, labels: { [labelKeys.domainMappingNamespace]: namespace } };
    await client.create(clusterDomainClaims, { metadata, spec: { namespace } }, { trace });
    return satisfied;
  }

  function resolveReference({ metadata, spec: { ref } }: DomainMapping): State {
    const informer = targetInformers.find(
      ({ resource }) => resource.kind === ref.kind && apiVersionOf(resource) === ref.apiVersion,
    );
    if (!informer)
      return failed(
        'ResolveFailed',
        `${ref.apiVersion} ${ref.kind} is not a Knative Service, a Route or a Kubernetes Service`,
      );
    const target = informer.lister.get(metadata.namespace, ref.name);
    if (!target) return failed('ResolveFailed', `${groupResource(informer.resource)} "${ref.name}" not found`);
    const hasAddress = ref.apiVersion === 'v1' || (target as Route).status?.address;
    return hasAddress ? satisfied : failed('ResolveFailed', `address not set for ${ref.kind} "${ref.name}"`);
  }

  const controller = addReconciler(serving, 'domainmapping-controller', domainMappings, async (mapping, run) => {
    const { tls } = mapping.spec;
    const url = `${tls ? 'https' : config.network['default-external-scheme']}://${mapping.metadata.name}`;
    const DomainClaimed = await claimDomain(mapping, run);
    const ReferenceResolved = resolveReference(mapping);
    let IngressReady = pending();
    if (DomainClaimed.status === 'True' && ReferenceResolved.status === 'True') {
      const ingress = await run.ensure(ingressInformer, ingressOf(mapping, config), { condition: 'IngressReady' });
      IngressReady = readinessOf(ingress, ingressNotConfigured);
    }
    const CertificateProvisioned = tls ? { ...satisfied, reason: 'CertificateExternallyProvided' } : tlsNotEnabled;
    await run.setStatus({
      fields: { url, address: { url } },
      dependents: { DomainClaimed, ReferenceResolved, IngressReady, CertificateProvisioned },
    });
  })
    .watch(ingressInformer, ownerKey(domainMappings))
    .watch(claimInformer, (claim) =>
      mappingInformer.lister
        .list()
        .filter(({ metadata }) => metadata.name === claim.metadata.name)
        .map(keyOf),
    );
  for (const informer of targetInformers)
    controller.watch(informer, ({ metadata }) =>
      mappingInformer.lister
        .list(metadata.namespace)
        .filter(({ spec }) => spec.ref.name === metadata.name)
        .map(keyOf),
    );

  // A cluster-scoped claim cannot have a namespaced owner, so the garbage collector cannot release it.
  addReconciler(serving, 'domainclaim-controller', clusterDomainClaims, async (claim, { remove }) => {
    const namespace = claim.metadata.labels?.[labelKeys.domainMappingNamespace];
    if (namespace && !mappingInformer.lister.get(namespace, claim.metadata.name))
      await remove(clusterDomainClaims, claim, 'DomainMappingDeleted');
  }).watch(mappingInformer, ({ metadata }) => [metadata.name]);
}
