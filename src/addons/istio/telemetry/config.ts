// Computes a proxy's telemetry settings from the mesh configuration and the Telemetry objects that apply to its pod.

import { isObject } from '../../../base/lib/is-object.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { defaultJsonFormat, type LogFormat } from '../../routing/access-log.ts';
import { type MeshConfig, type Telemetry, workloadOf } from '../api/index.ts';
import { type PeerWorkload, peerWorkloadOf } from '../api/records.ts';
import { policyApplies } from '../api/security/select.ts';

export interface AccessLogConfig {
  /** Absent: Istio's default text format. */
  format?: LogFormat;
  /** A CEL expression. */
  filter?: string;
}

interface SideConfig {
  accessLogs: AccessLogConfig[];
  /** The percentage of new traces that are sampled. Absent: no spans, and trace headers pass unchanged. */
  sampling?: number;
}

export interface TelemetryConfig {
  workload: PeerWorkload;
  principal: string;
  /** The telemetry settings for outbound traffic and gateways. */
  client: SideConfig;
  server: SideConfig;
}

type Spec = NonNullable<Telemetry['spec']>;
type Mode = 'CLIENT' | 'SERVER';

const hasMode = ({ match }: { match?: { mode?: string } }, mode: Mode) =>
  [mode, 'CLIENT_AND_SERVER', undefined].includes(match?.mode);

const isContainerLog = (path: unknown) => path === '/dev/stdout' || path === '/dev/stderr';

function meshFormat({ accessLogEncoding, accessLogFormat }: MeshConfig): LogFormat | undefined {
  if (accessLogEncoding !== 'JSON') return accessLogFormat || undefined;
  try {
    const fields: unknown = JSON.parse(accessLogFormat);
    return isObject(fields) ? fields : defaultJsonFormat;
  } catch {
    return defaultJsonFormat;
  }
}

/** Undefined unless the provider writes to the container's log. */
function providerLog(mesh: MeshConfig, name: string): AccessLogConfig | undefined {
  const provider = mesh.extensionProviders.find((each) => each.name === name);
  if (!provider) return name === 'envoy' ? { format: meshFormat(mesh) } : undefined;
  const file = provider['envoyFileAccessLog'];
  if (!isObject(file) || !isContainerLog(file['path'] ?? '/dev/stdout')) return undefined;
  const { text, labels }: Record<string, unknown> = isObject(file['logFormat']) ? file['logFormat'] : {};
  if (isObject(labels)) return { format: Object.keys(labels).length > 0 ? labels : defaultJsonFormat };
  return typeof text === 'string' && text ? { format: text } : {};
}

function accessLogsFor(mesh: MeshConfig, specs: readonly Spec[], mode: Mode): AccessLogConfig[] {
  let providers = mesh.defaultProviders.accessLogging ?? [];
  const settings = new Map<string, NonNullable<Spec['accessLogging']>[number]>(providers.map((name) => [name, {}]));
  for (const { accessLogging = [] } of specs) {
    const selected = accessLogging.flatMap((entry) => {
      const names = entry.providers?.length ? entry.providers.map(({ name }) => name) : providers;
      if (hasMode(entry, mode)) for (const name of names) settings.set(name, entry);
      return names;
    });
    if (selected.length > 0) providers = [...new Set(selected)];
  }
  if (!providers.some((name) => settings.has(name)))
    return isContainerLog(mesh.accessLogFile) ? [{ format: meshFormat(mesh) }] : [];
  return providers.flatMap((name) => {
    const entry = settings.get(name);
    const log = providerLog(mesh, name);
    return entry && log && !entry.disabled ? { ...log, filter: entry.filter?.expression } : [];
  });
}

/** Istio samples 1% by default, and only once a provider is configured. Here the page is always the provider. */
function samplingFor(mesh: MeshConfig, specs: readonly Spec[], mode: Mode): number | undefined {
  let disabled = !mesh.enableTracing;
  let sampling = mesh.defaultConfig.tracing?.sampling ?? 100;
  for (const entry of specs.flatMap(({ tracing = [] }) => tracing)) {
    if (!hasMode(entry, mode)) continue;
    disabled = entry.disableSpanReporting ?? disabled;
    sampling = entry.randomSamplingPercentage ?? sampling;
  }
  return disabled ? undefined : sampling;
}

/** `telemetries` are oldest first. One applies at each level: mesh, namespace and workload, the last of which wins. */
export function telemetryConfigFor(
  { mesh, telemetries }: { mesh: MeshConfig; telemetries: readonly Telemetry[] },
  pod: Pod,
): TelemetryConfig {
  const workload = workloadOf(pod);
  const { namespace, serviceAccount } = workload;
  const isTargeted = ({ spec }: Telemetry) =>
    Boolean(Object.keys(spec?.selector?.matchLabels ?? {}).length || spec?.targetRef || spec?.targetRefs?.length);
  const applicable = telemetries.filter((each) => policyApplies(each, workload, mesh.rootNamespace));
  const level = (within: string, { targeted }: { targeted: boolean }) =>
    applicable.find((each) => each.metadata.namespace === within && isTargeted(each) === targeted)?.spec ?? {};
  const specs = [
    level(mesh.rootNamespace, { targeted: false }),
    level(namespace, { targeted: false }),
    level(namespace, { targeted: true }),
  ];
  const side = (mode: Mode) => ({
    accessLogs: accessLogsFor(mesh, specs, mode),
    sampling: samplingFor(mesh, specs, mode),
  });
  return {
    workload: peerWorkloadOf(pod),
    principal: `spiffe://${mesh.trustDomain}/ns/${namespace}/sa/${serviceAccount}`,
    client: side('CLIENT'),
    server: side('SERVER'),
  };
}
