// Builds the CRI container and sandbox configuration. Upstream: generateContainerConfig, generatePodSandboxConfig.

import type { Container, Pod, SeccompProfile } from '../../api/generated/types.ts';
import type { ContainerConfig, Image, Mount, PodSandboxConfig, PortMapping } from '../../cri/runtime.ts';
import { formatPod, gracePeriodOf, hashContainer } from '../pods/pod.ts';
import * as names from '../pods/runtime-pod.ts';
import { expand } from './expansion.ts';
import { cgroupParent, linuxResources, podBounds } from './resources.ts';

const maxLabelLength = 63;
const maxFqdnLength = 64;

export interface ClusterDns {
  /** "10.96.0.10". */
  servers: string[];
  /** "cluster.local". */
  domain: string;
}

export function sandboxConfig(pod: Pod, attempt: number, dns: ClusterDns): PodSandboxConfig {
  const { name, namespace = '', uid = '', labels = {}, annotations = {} } = pod.metadata;
  const spec = pod.spec;
  return {
    metadata: { name, namespace, uid, attempt },
    ...podNames(pod, dns.domain),
    labels: {
      ...labels,
      [names.podNameLabel]: name,
      [names.podNamespaceLabel]: namespace,
      [names.podUidLabel]: uid,
    },
    annotations,
    dns: podDns(pod, dns),
    hostAliases: (spec?.hostAliases ?? []).map((alias) => ({ ip: alias.ip, hostnames: alias.hostnames ?? [] })),
    hostNetwork: spec?.hostNetwork ?? false,
    shareProcessNamespace: spec?.shareProcessNamespace ?? false,
    ...(spec?.hostIPC ? { hostIpc: true } : {}),
    ...(spec?.hostNetwork ? {} : { portMappings: portMappings(pod) }),
    sysctls: Object.fromEntries((spec?.securityContext?.sysctls ?? []).map((sysctl) => [sysctl.name, sysctl.value])),
    cgroupParent: cgroupParent(pod),
    resources: podBounds(pod),
  };
}

/** Throws if setHostnameAsFQDN is set and the FQDN is too long for a hostname. */
function podNames({ metadata, spec }: Pod, domain: string): Pick<PodSandboxConfig, 'hostname' | 'fqdn'> {
  if (spec?.hostnameOverride) return { hostname: spec.hostnameOverride };
  const shortName = spec?.hostname ?? metadata.name.slice(0, maxLabelLength).replace(/[-.]+$/, '');
  if (!spec?.subdomain) return { hostname: shortName };
  const fqdn = `${shortName}.${spec.subdomain}.${metadata.namespace}.svc.${domain}`;
  if (spec.setHostnameAsFQDN && fqdn.length > maxFqdnLength)
    throw new Error(
      `failed to construct FQDN from pod hostname and cluster domain, FQDN ${fqdn} is too long (64 characters is the max, ${fqdn.length} characters requested)`,
    );
  return { hostname: spec.setHostnameAsFQDN ? fqdn : shortName, fqdn };
}

function portMappings({ spec }: Pod): PortMapping[] {
  const containers = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
  const mappings: PortMapping[] = [];
  for (const { protocol = 'TCP', containerPort, hostPort, hostIP } of containers.flatMap(({ ports = [] }) => ports)) {
    if (!hostPort) continue;
    mappings.push({
      protocol: protocol as PortMapping['protocol'],
      containerPort,
      hostPort,
      ...(hostIP ? { hostIp: hostIP } : {}),
    });
  }
  return mappings;
}

/** Upstream's GetPodDNS: by dnsPolicy, then dnsConfig on top. */
export function podDns(pod: Pod, cluster: ClusterDns): PodSandboxConfig['dns'] {
  const spec = pod.spec;
  const policy = spec?.dnsPolicy ?? 'ClusterFirst';
  const clusterFirst = policy === 'ClusterFirstWithHostNet' || (policy === 'ClusterFirst' && !spec?.hostNetwork);
  const namespace = pod.metadata.namespace ?? '';
  const dns = { servers: [] as string[], searches: [] as string[], options: [] as string[] };
  if (clusterFirst && cluster.servers.length > 0) {
    dns.servers.push(...cluster.servers);
    dns.searches.push(`${namespace}.svc.${cluster.domain}`, `svc.${cluster.domain}`, cluster.domain);
    dns.options.push('ndots:5');
  }
  const extra = spec?.dnsConfig;
  dns.servers = unique([...dns.servers, ...(extra?.nameservers ?? [])]);
  dns.searches = unique([...dns.searches, ...(extra?.searches ?? [])]);
  for (const option of extra?.options ?? []) {
    const name = option.name ?? '';
    dns.options = dns.options.filter((other) => other.split(':')[0] !== name);
    dns.options.push(option.value === undefined ? name : `${name}:${option.value}`);
  }
  return dns;
}

function unique(items: string[]): string[] {
  return [...new Set(items)];
}

export interface ContainerConfigInputs {
  pod: Pod;
  container: Container;
  restartCount: number;
  envs: { key: string; value: string }[];
  mounts: Mount[];
  /** Path on the node of the termination message file. */
  terminationFile: string | undefined;
  nodeMemoryBytes: number;
  seccompDefault?: boolean | undefined;
  /** The ID of the container whose PID namespace an ephemeral container joins. */
  targetId?: string | undefined;
}

export function containerConfig(inputs: ContainerConfigInputs): ContainerConfig {
  const { pod, container, restartCount, envs, mounts, terminationFile } = inputs;
  const lookup = (name: string) => envs.find((env) => env.key === name)?.value;
  const podSecurity = pod.spec?.securityContext;
  const security = container.securityContext;
  const runAsUser = security?.runAsUser ?? podSecurity?.runAsUser;
  const runAsGroup = security?.runAsGroup ?? podSecurity?.runAsGroup;
  const groups = [
    ...(podSecurity?.supplementalGroups ?? []),
    ...(podSecurity?.fsGroup === undefined ? [] : [podSecurity.fsGroup]),
  ];
  const preStop = container.lifecycle?.preStop;
  const stopSignal = container.lifecycle?.stopSignal;
  const defaultProfile = { type: inputs.seccompDefault ? 'RuntimeDefault' : 'Unconfined' };
  const seccomp = seccompOf(security?.seccompProfile ?? podSecurity?.seccompProfile ?? defaultProfile);
  const allMounts = [...mounts];
  if (terminationFile)
    allMounts.push({
      containerPath: container.terminationMessagePath ?? '/dev/termination-log',
      hostPath: terminationFile,
      readonly: false,
    });
  return {
    metadata: { name: container.name, attempt: restartCount },
    image: container.image ?? '',
    command: (container.command ?? []).map((word) => expand(word, lookup)),
    args: (container.args ?? []).map((word) => expand(word, lookup)),
    workingDir: container.workingDir ?? '',
    envs,
    mounts: allMounts,
    labels: {
      [names.podNameLabel]: pod.metadata.name,
      [names.podNamespaceLabel]: pod.metadata.namespace ?? '',
      [names.podUidLabel]: pod.metadata.uid ?? '',
      [names.containerNameLabel]: container.name,
    },
    annotations: {
      [names.containerHashAnnotation]: hashContainer(container),
      [names.restartCountAnnotation]: String(restartCount),
      [names.terminationPolicyAnnotation]: container.terminationMessagePolicy ?? 'File',
      [names.resourcesAnnotation]: JSON.stringify(linuxResources(pod, container, inputs.nodeMemoryBytes)),
      [names.gracePeriodAnnotation]: String(gracePeriodOf(pod)),
      ...(terminationFile ? { [names.terminationFileAnnotation]: terminationFile } : {}),
      ...(preStop ? { [names.preStopAnnotation]: JSON.stringify(preStop) } : {}),
    },
    stdin: container.stdin ?? false,
    stdinOnce: container.stdinOnce ?? false,
    tty: container.tty ?? false,
    ...pidNamespaceOf(inputs),
    resources: linuxResources(pod, container, inputs.nodeMemoryBytes),
    ...(stopSignal ? { stopSignal } : {}),
    securityContext: {
      ...(runAsUser === undefined ? {} : { runAsUser }),
      ...(runAsGroup === undefined ? {} : { runAsGroup }),
      supplementalGroups: [...new Set(groups)],
      privileged: security?.privileged ?? false,
      readonlyRootfs: security?.readOnlyRootFilesystem ?? false,
      noNewPrivs: security?.allowPrivilegeEscalation === false,
      addCapabilities: security?.capabilities?.add ?? [],
      dropCapabilities: security?.capabilities?.drop ?? [],
      ...(seccomp ? { seccomp } : {}),
    },
  };
}

function pidNamespaceOf({ pod, targetId }: ContainerConfigInputs): Pick<ContainerConfig, 'processesOf'> {
  if (targetId) return { processesOf: { containerId: targetId } };
  return pod.spec?.hostPID ? { processesOf: 'node' } : {};
}

/** --seccomp-profile-root */
const seccompRoot = '/var/lib/kubelet/seccomp';

function seccompOf(profile: SeccompProfile | undefined): ContainerConfig['securityContext']['seccomp'] {
  if (profile?.type === 'RuntimeDefault') return { type: 'RuntimeDefault' };
  if (profile?.type === 'Localhost')
    return { type: 'Localhost', path: `${seccompRoot}/${profile.localhostProfile ?? ''}` };
  return undefined;
}

/** Checks runAsNonRoot, falling back to the image's user. Throws the CreateContainerConfigError message. */
export function verifyRunAsNonRoot(
  pod: Pod,
  container: Container,
  image: Pick<Image, 'uid' | 'username'> | undefined,
): void {
  const nonRoot = container.securityContext?.runAsNonRoot ?? pod.spec?.securityContext?.runAsNonRoot;
  if (!nonRoot) return;
  const user = container.securityContext?.runAsUser ?? pod.spec?.securityContext?.runAsUser;
  const where = `(pod: "${formatPod(pod)}", container: ${container.name})`;
  if (user === 0) throw new Error(`container's runAsUser breaks non-root policy ${where}`);
  if (user !== undefined) return;
  if (image?.uid === 0) throw new Error(`container has runAsNonRoot and image will run as root ${where}`);
  if (image?.username)
    throw new Error(
      `container has runAsNonRoot and image has non-numeric user (${image.username}), cannot verify user is non-root ${where}`,
    );
}
