// The Pod Security Standards checks, by level and Kubernetes version (pod-security-admission/policy).

import type { Container, ObjectMeta, PodSpec } from '../../../api/generated/types.ts';

export type Level = 'privileged' | 'baseline' | 'restricted';

/** A failed check, with a short reason and the full message. */
export interface Violation {
  reason: string;
  detail: string;
}

interface Pod {
  metadata: Partial<ObjectMeta>;
  spec: PodSpec;
  containers: Container[];
  /** Minor version of the policy. */
  minor: number;
}

interface Failure {
  reason: string;
  explanation: string;
}

interface Check {
  id: string;
  /** The minor version that introduced the check. */
  since: number;
  /** The ID of the baseline check that this one replaces. */
  overrides?: string;
  check(pod: Pod): Failure | undefined;
}

const quoted = (names: readonly string[]) => names.map((name) => JSON.stringify(name)).join(', ');
const plural = (word: string, count: number) => (count === 1 ? word : `${word}s`);
/** For example, `volumes "a", "b"`. */
const labeledList = (noun: string, names: readonly string[]) => `${plural(noun, names.length)} ${quoted(names)}`;
const namesOf = (list: readonly { name: string }[]) => list.map(({ name }) => name);
const containerList = (list: readonly Container[]) => labeledList('container', namesOf(list));
const uses = (list: readonly unknown[]) => (list.length === 1 ? 'uses' : 'use');
const distinct = (values: readonly string[]) => [...new Set(values)].sort();

/** Names what sets a forbidden value, as in `pod and containers "a", "b"`. Undefined if nothing does. */
function setters(pod: boolean, bad: readonly Container[]): string | undefined {
  const parts: string[] = [];
  if (pod) parts.push('pod');
  if (bad.length > 0) parts.push(containerList(bad));
  return parts.length > 0 ? parts.join(' and ') : undefined;
}

// Some checks exempt these pods, starting with the given minor version of the policy.
const isWindowsPod = ({ spec, minor }: Pod) => minor >= 25 && spec.os?.name === 'windows';
const usesUserNamespace = ({ spec, minor }: Pod) => minor >= 35 && spec.hostUsers === false;

const baselineCapabilities = new Set(
  'AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT'.split(
    ' ',
  ),
);
const sysctls: { since: number; name: string }[] = [
  { since: 0, name: 'kernel.shm_rmid_forced' },
  { since: 0, name: 'net.ipv4.ip_local_port_range' },
  { since: 0, name: 'net.ipv4.tcp_syncookies' },
  { since: 0, name: 'net.ipv4.ping_group_range' },
  { since: 0, name: 'net.ipv4.ip_unprivileged_port_start' },
  { since: 27, name: 'net.ipv4.ip_local_reserved_ports' },
  { since: 29, name: 'net.ipv4.tcp_keepalive_time' },
  { since: 29, name: 'net.ipv4.tcp_fin_timeout' },
  { since: 29, name: 'net.ipv4.tcp_keepalive_intvl' },
  { since: 29, name: 'net.ipv4.tcp_keepalive_probes' },
  { since: 32, name: 'net.ipv4.tcp_rmem' },
  { since: 32, name: 'net.ipv4.tcp_wmem' },
];
const isAllowedAppArmorProfile = (name: string) =>
  name === '' || name === 'runtime/default' || name.startsWith('localhost/');
const appArmorPrefix = 'container.apparmor.security.beta.kubernetes.io/';

function procMount({ containers }: Pod): Failure | undefined {
  const bad = containers.filter(
    ({ securityContext }) => securityContext?.procMount && securityContext.procMount !== 'Default',
  );
  const types = distinct(bad.map(({ securityContext }) => securityContext?.procMount ?? ''));
  if (bad.length === 0) return undefined;
  return {
    reason: 'procMount',
    explanation: `${containerList(bad)} must not set securityContext.procMount to ${quoted(types)}`,
  };
}

interface Profile {
  type?: string;
}

/** Finds profile types other than RuntimeDefault and Localhost, and the pod or containers that set them. */
function badProfiles({ spec, containers }: Pod, field: 'seccompProfile' | 'appArmorProfile') {
  const typeOf = (context: object | undefined) =>
    (context as Record<string, Profile | undefined> | undefined)?.[field]?.type;
  const isBad = (type: string | undefined): type is string =>
    type !== undefined && type !== 'RuntimeDefault' && type !== 'Localhost';
  const bad = containers.filter(({ securityContext }) => isBad(typeOf(securityContext)));
  const podValue = typeOf(spec.securityContext);
  const types = distinct([podValue, ...bad.map(({ securityContext }) => typeOf(securityContext))].filter(isBad));
  const inheriting = containers.filter(({ securityContext }) => typeOf(securityContext) === undefined);
  return {
    who: setters(isBad(podValue), bad),
    types,
    unset: podValue === undefined || isBad(podValue) ? inheriting : [],
  };
}

const handlerHosts = (container: Container): string[] => {
  const { livenessProbe, readinessProbe, startupProbe, lifecycle } = container;
  return [livenessProbe, readinessProbe, startupProbe, lifecycle?.postStart, lifecycle?.preStop].flatMap((each) =>
    [each?.httpGet?.host, each?.tcpSocket?.host].filter((host): host is string => Boolean(host)),
  );
};

// Sorted by ID, the order in which upstream runs them.
const baseline: Check[] = [
  {
    id: 'appArmorProfile',
    since: 0,
    check(pod) {
      const { who, types } = badProfiles(pod, 'appArmorProfile');
      const annotations = Object.entries(pod.metadata.annotations ?? {})
        .filter(([key, value]) => key.startsWith(appArmorPrefix) && !isAllowedAppArmorProfile(value))
        .map(([key, value]) => `${key}=${JSON.stringify(value)}`)
        .sort();
      const sources = who ? [who] : [];
      if (annotations.length > 0) sources.push(plural('annotation', annotations.length));
      if (sources.length === 0) return undefined;
      const values = [...types, ...annotations].map((value) => `"${value}"`);
      return {
        reason: plural('forbidden AppArmor profile', values.length),
        explanation: `${sources.join(' and ')} must not set AppArmor profile type to ${values.join(', ')}`,
      };
    },
  },
  {
    id: 'capabilities_baseline',
    since: 0,
    check({ containers }) {
      const extra = ({ securityContext }: Container) =>
        (securityContext?.capabilities?.add ?? []).filter((name) => !baselineCapabilities.has(name));
      const bad = containers.filter((container) => extra(container).length > 0);
      if (bad.length === 0) return undefined;
      return {
        reason: 'non-default capabilities',
        explanation: `${containerList(bad)} must not include ${quoted(distinct(bad.flatMap(extra)))} in securityContext.capabilities.add`,
      };
    },
  },
  {
    id: 'hostNamespaces',
    since: 0,
    check({ spec }) {
      const shared = (['hostNetwork', 'hostPID', 'hostIPC'] as const).filter((field) => spec[field]);
      if (shared.length === 0) return undefined;
      return { reason: 'host namespaces', explanation: shared.map((field) => `${field}=true`).join(', ') };
    },
  },
  {
    id: 'hostPathVolumes',
    since: 0,
    check({ spec }) {
      const bad = (spec.volumes ?? []).filter(({ hostPath }) => hostPath).map(({ name }) => name);
      if (bad.length === 0) return undefined;
      return { reason: 'hostPath volumes', explanation: labeledList('volume', bad) };
    },
  },
  {
    id: 'hostPorts',
    since: 0,
    check({ containers }) {
      const bad = containers.filter(({ ports }) => ports?.some(({ hostPort }) => hostPort));
      const published = bad.flatMap(({ ports = [] }) => ports).filter(({ hostPort }) => hostPort);
      const ports = distinct(published.map(({ hostPort }) => String(hostPort)));
      if (bad.length === 0) return undefined;
      return {
        reason: 'hostPort',
        explanation: `${containerList(bad)} ${uses(bad)} ${plural('hostPort', ports.length)} ${ports.join(', ')}`,
      };
    },
  },
  {
    id: 'hostProbesAndHostLifecycle',
    since: 34,
    check({ containers }) {
      const bad = containers.filter((container) => handlerHosts(container).length > 0);
      const found = distinct(bad.flatMap(handlerHosts));
      if (bad.length === 0) return undefined;
      return {
        reason: 'probe or lifecycle host',
        explanation: `${plural('container', bad.length)} ${quoted(distinct(namesOf(bad)))} ${uses(bad)} ${labeledList('probe or lifecycle host', found)}`,
      };
    },
  },
  {
    id: 'privileged',
    since: 0,
    check({ containers }) {
      const bad = containers.filter(({ securityContext }) => securityContext?.privileged);
      if (bad.length === 0) return undefined;
      return {
        reason: 'privileged',
        explanation: `${containerList(bad)} must not set securityContext.privileged=true`,
      };
    },
  },
  { id: 'procMount', since: 0, check: (pod) => (usesUserNamespace(pod) ? undefined : procMount(pod)) },
  {
    id: 'seLinuxOptions',
    since: 0,
    check({ spec, containers, minor }) {
      const allowed = ['', 'container_t', 'container_init_t', 'container_kvm_t'];
      if (minor >= 31) allowed.push('container_engine_t');
      const options = (context: { seLinuxOptions?: { type?: string; user?: string; role?: string } } | undefined) =>
        context?.seLinuxOptions ?? {};
      const isBad = ({ type = '', user, role }: ReturnType<typeof options>) =>
        !allowed.includes(type) || Boolean(user) || Boolean(role);
      const bad = containers.filter(({ securityContext }) => isBad(options(securityContext)));
      const all = [options(spec.securityContext), ...bad.map(({ securityContext }) => options(securityContext))];
      const who = setters(isBad(options(spec.securityContext)), bad);
      const types = distinct(all.map(({ type = '' }) => type).filter((type) => !allowed.includes(type)));
      const why: string[] = [];
      if (types.length > 0) why.push(labeledList('type', types));
      if (all.some(({ user }) => user)) why.push('user may not be set');
      if (all.some(({ role }) => role)) why.push('role may not be set');
      if (!who) return undefined;
      return {
        reason: 'seLinuxOptions',
        explanation: `${who} set forbidden securityContext.seLinuxOptions: ${why.join('; ')}`,
      };
    },
  },
  {
    id: 'seccompProfile_baseline',
    since: 19,
    check(pod) {
      const { who, types } = badProfiles(pod, 'seccompProfile');
      if (!who) return undefined;
      return {
        reason: 'seccompProfile',
        explanation: `${who} must not set securityContext.seccompProfile.type to ${quoted(types)}`,
      };
    },
  },
  {
    id: 'sysctls',
    since: 0,
    check({ spec, minor }) {
      const safe = new Set(sysctls.filter(({ since }) => since <= minor).map(({ name }) => name));
      const bad = (spec.securityContext?.sysctls ?? []).map(({ name }) => name).filter((name) => !safe.has(name));
      if (bad.length === 0) return undefined;
      return { reason: 'forbidden sysctls', explanation: bad.join(', ') };
    },
  },
  {
    id: 'windowsHostProcess',
    since: 0,
    check({ spec, containers }) {
      const bad = containers.filter(({ securityContext }) => securityContext?.windowsOptions?.hostProcess);
      const who = setters(spec.securityContext?.windowsOptions?.hostProcess === true, bad);
      if (!who) return undefined;
      return {
        reason: 'hostProcess',
        explanation: `${who} must not set securityContext.windowsOptions.hostProcess=true`,
      };
    },
  },
];

const allowedVolumes =
  'configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret'.split(' ');

const restricted: Check[] = [
  {
    id: 'allowPrivilegeEscalation',
    since: 8,
    check(pod) {
      const bad = pod.containers.filter(({ securityContext }) => securityContext?.allowPrivilegeEscalation !== false);
      if (bad.length === 0 || isWindowsPod(pod)) return undefined;
      return {
        reason: 'allowPrivilegeEscalation != false',
        explanation: `${containerList(bad)} must set securityContext.allowPrivilegeEscalation=false`,
      };
    },
  },
  {
    id: 'capabilities_restricted',
    since: 22,
    overrides: 'capabilities_baseline',
    check(pod) {
      if (isWindowsPod(pod)) return undefined;
      const extra = ({ securityContext }: Container) =>
        (securityContext?.capabilities?.add ?? []).filter((name) => name !== 'NET_BIND_SERVICE');
      const notDroppingAll = pod.containers.filter(
        ({ securityContext }) => !securityContext?.capabilities?.drop?.includes('ALL'),
      );
      const added = pod.containers.filter((container) => extra(container).length > 0);
      const parts: string[] = [];
      if (notDroppingAll.length > 0)
        parts.push(`${containerList(notDroppingAll)} must set securityContext.capabilities.drop=["ALL"]`);
      if (added.length > 0) {
        const forbidden = distinct(added.flatMap(extra));
        parts.push(`${containerList(added)} must not include ${quoted(forbidden)} in securityContext.capabilities.add`);
      }
      if (parts.length === 0) return undefined;
      return { reason: 'unrestricted capabilities', explanation: parts.join('; ') };
    },
  },
  { id: 'procMount_restricted', since: 35, overrides: 'procMount', check: procMount },
  {
    id: 'restrictedVolumes',
    since: 0,
    overrides: 'hostPathVolumes',
    check({ spec }) {
      const bad = (spec.volumes ?? []).filter((volume) => !allowedVolumes.some((field) => field in volume));
      const types = distinct(bad.map((volume) => Object.keys(volume).find((field) => field !== 'name') ?? 'unknown'));
      if (bad.length === 0) return undefined;
      return {
        reason: 'restricted volume types',
        explanation: `${labeledList('volume', namesOf(bad))} ${uses(bad)} ${labeledList('restricted volume type', types)}`,
      };
    },
  },
  {
    id: 'runAsNonRoot',
    since: 0,
    check(pod) {
      if (usesUserNamespace(pod)) return undefined;
      const podValue = pod.spec.securityContext?.runAsNonRoot;
      const explicit = pod.containers.filter(({ securityContext }) => securityContext?.runAsNonRoot === false);
      const inheriting = pod.containers.filter(({ securityContext }) => securityContext?.runAsNonRoot === undefined);
      const who = setters(podValue === false, explicit);
      if (who) {
        return {
          reason: 'runAsNonRoot != true',
          explanation: `${who} must not set securityContext.runAsNonRoot=false`,
        };
      }
      if (inheriting.length === 0 || podValue === true) return undefined;
      return {
        reason: 'runAsNonRoot != true',
        explanation: `pod or ${containerList(inheriting)} must set securityContext.runAsNonRoot=true`,
      };
    },
  },
  {
    id: 'runAsUser',
    since: 23,
    check(pod) {
      if (usesUserNamespace(pod)) return undefined;
      const bad = pod.containers.filter(({ securityContext }) => securityContext?.runAsUser === 0);
      const who = setters(pod.spec.securityContext?.runAsUser === 0, bad);
      if (!who) return undefined;
      return { reason: 'runAsUser=0', explanation: `${who} must not set runAsUser=0` };
    },
  },
  {
    id: 'seccompProfile_restricted',
    since: 19,
    overrides: 'seccompProfile_baseline',
    check(pod) {
      if (isWindowsPod(pod)) return undefined;
      const { who, types, unset } = badProfiles(pod, 'seccompProfile');
      if (who) {
        return {
          reason: 'seccompProfile',
          explanation: `${who} must not set securityContext.seccompProfile.type to ${quoted(types)}`,
        };
      }
      if (unset.length === 0) return undefined;
      return {
        reason: 'seccompProfile',
        explanation: `pod or ${containerList(unset)} must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"`,
      };
    },
  },
];

const latestMinor = 36;
const versionPattern = /^v1\.(?<minor>\d+)$/;

/** A pod's violations of `level`, with upstream's messages and order. `version` is "latest" or like "v1.25". */
export function violations(level: Level, version: string, metadata: Partial<ObjectMeta>, spec: PodSpec): Violation[] {
  if (level === 'privileged') return [];
  const minor = Number(versionPattern.exec(version)?.groups?.['minor'] ?? latestMinor);
  const containers = [
    ...(spec.initContainers ?? []),
    ...(spec.containers ?? []),
    ...(spec.ephemeralContainers ?? []),
  ] as Container[];
  const pod: Pod = { metadata, spec, containers, minor };
  const restrictedChecks = level === 'restricted' ? restricted.filter(({ since }) => since <= minor) : [];
  const overridden = new Set(restrictedChecks.map(({ overrides }) => overrides));
  const baselineChecks = baseline.filter(({ id, since }) => since <= minor && !overridden.has(id));

  const found: Violation[] = [];
  for (const { check } of [...baselineChecks, ...restrictedChecks]) {
    const failure = check(pod);
    if (failure) found.push({ reason: failure.reason, detail: `${failure.reason} (${failure.explanation})` });
  }
  return found;
}
