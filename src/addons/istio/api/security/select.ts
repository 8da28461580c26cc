// Selects the security policies that apply to a workload.

import type { IstioObject, PolicyTarget } from '../common.ts';
import type { MeshConfig } from '../mesh-config.ts';
import type { EnvoyFilter, Sidecar } from '../networking.ts';
import type { ObjectLists } from '../resources.ts';
import type { PeerAuthentication } from '../security.ts';
import { hasLabels, oldestFirst, type Workload } from '../workloads.ts';
import { compileAuthorizationPolicy, compileRequestAuthentication, unknownPeerFields } from './compile.ts';
import { type MtlsSetting, policySource, type SecurityConfig } from './config.ts';
import { denyPolicies } from './extensions.ts';

type Target = Pick<Workload, 'namespace' | 'labels' | 'isGateway'>;

export type SecuritySnapshot = { mesh: MeshConfig } & Pick<
  ObjectLists,
  | 'peerAuthentications'
  | 'requestAuthentications'
  | 'authorizationPolicies'
  | 'sidecars'
  | 'envoyFilters'
  | 'wasmPlugins'
  | 'trafficExtensions'
>;

const gatewayGroup = 'gateway.networking.k8s.io';

/** As upstream, references to kinds other than Gateway select only waypoints, which sidecar mode does not have. */
export function policyApplies(
  { metadata, spec }: IstioObject<PolicyTarget>,
  { namespace, labels }: Target,
  rootNamespace: string,
): boolean {
  const isLocal = metadata.namespace === namespace;
  const references = spec?.targetRefs?.length ? spec.targetRefs : spec?.targetRef && [spec.targetRef];
  if (!references)
    return (isLocal || metadata.namespace === rootNamespace) && hasLabels(labels, spec?.selector?.matchLabels);
  const gateway = labels[`${gatewayGroup}/gateway-name`];
  return (
    isLocal &&
    references.some(
      (to) =>
        to.group === gatewayGroup &&
        to.kind === 'Gateway' &&
        to.name === gateway &&
        (to.namespace || namespace) === namespace,
    )
  );
}

export const envoyFilterApplies = ({ metadata, spec }: EnvoyFilter, workload: Target, rootNamespace: string): boolean =>
  hasLabels(workload.labels, spec?.workloadSelector?.labels) &&
  policyApplies({ metadata, spec: { targetRefs: spec?.targetRefs } }, workload, rootNamespace);

export function selectSidecar(
  { sidecars, mesh }: SecuritySnapshot,
  { namespace, labels }: Target,
): Sidecar | undefined {
  const within = (wanted: string) => sidecars.filter(({ metadata }) => metadata.namespace === wanted);
  return (
    within(namespace).find(({ spec }) => spec?.workloadSelector && hasLabels(labels, spec.workloadSelector.labels)) ??
    [...within(namespace), ...within(mesh.rootNamespace)].find(({ spec }) => !spec?.workloadSelector)
  );
}

function settingOf(policy: PeerAuthentication, port?: string): MtlsSetting | undefined {
  const at = (path: string) => policySource('PeerAuthentication', policy, path);
  const [unknown] = unknownPeerFields(policy);
  if (unknown) return { mode: 'STRICT', source: at(unknown) };
  const mode = (port ? policy.spec?.portLevelMtls?.[port] : policy.spec?.mtls)?.mode;
  if (!mode || mode === 'UNSET') return undefined;
  return {
    mode: mode === 'PERMISSIVE' || mode === 'DISABLE' ? mode : 'STRICT',
    source: at(port ? `spec.portLevelMtls.${port}.mode` : 'spec.mtls.mode'),
  };
}

/** The narrowest level that sets a mode wins: port, workload, namespace, mesh. Each uses only its oldest policy. */
function composeMtls(policies: readonly PeerAuthentication[], { namespace, labels }: Target, rootNamespace: string) {
  const oldest = (inNamespace: string, { withSelector }: { withSelector: boolean }) =>
    oldestFirst(
      policies.filter(({ metadata, spec }) => {
        const selector = spec?.selector?.matchLabels ?? {};
        const hasSelector = Object.keys(selector).length > 0;
        return metadata.namespace === inNamespace && hasSelector === withSelector && hasLabels(labels, selector);
      }),
    )[0];
  const own = namespace === rootNamespace ? undefined : oldest(namespace, { withSelector: true });
  const levels = [own, oldest(namespace, { withSelector: false }), oldest(rootNamespace, { withSelector: false })];
  const mtls: MtlsSetting = levels.map((policy) => policy && settingOf(policy)).find(Boolean) ?? { mode: 'PERMISSIVE' };
  const portMtls: SecurityConfig['portMtls'] = {};
  if (own) {
    for (const port in own.spec?.portLevelMtls) portMtls[port] = settingOf(own, port) ?? mtls;
  }
  return { mtls, portMtls };
}

/** `port` is the workload's, not the Service's. */
export function mtlsFor(
  policies: readonly PeerAuthentication[],
  workload: Target,
  port: number,
  rootNamespace: string,
): MtlsSetting {
  const { mtls, portMtls } = composeMtls(policies, workload, rootNamespace);
  return portMtls[port] ?? mtls;
}

export function securityConfigFor(snapshot: SecuritySnapshot, workload: Target): SecurityConfig {
  const { rootNamespace, trustDomain, trustDomainAliases, pathNormalization, meshMTLS } = snapshot.mesh;
  const trustDomains = [trustDomain, ...trustDomainAliases];
  const applies = (policy: IstioObject<PolicyTarget>) => policyApplies(policy, workload, rootNamespace);
  const extensions = [
    ...[...snapshot.wasmPlugins, ...snapshot.trafficExtensions].filter(applies),
    ...snapshot.envoyFilters.filter((filter) => envoyFilterApplies(filter, workload, rootNamespace)),
    selectSidecar(snapshot, workload),
  ].filter((object) => object !== undefined);
  return {
    trustDomains,
    pathNormalization,
    requireTls13: meshMTLS?.minProtocolVersion === 'TLSV1_3',
    ...composeMtls(snapshot.peerAuthentications, workload, rootNamespace),
    jwtProviders: snapshot.requestAuthentications.filter(applies).flatMap(compileRequestAuthentication),
    authorization: snapshot.authorizationPolicies
      .filter(applies)
      .map((policy) => compileAuthorizationPolicy(policy, trustDomains))
      .concat(extensions.flatMap((object) => denyPolicies(object, workload.isGateway ? 'GATEWAY' : 'SIDECAR_INBOUND'))),
    outboundAuthorization: extensions.flatMap((object) => denyPolicies(object, 'SIDECAR_OUTBOUND')),
  };
}
