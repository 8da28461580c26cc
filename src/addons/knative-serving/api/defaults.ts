// Default values of Revisions and traffic targets. The functions modify their argument.

import type { Container, ObjectMeta, Probe, Volume } from '../../../kubernetes/api/generated/types.ts';
import { type Config, withDefaultResources } from '../config/config.ts';
import { expandTemplate } from '../config/template.ts';
import type { RevisionSpec, Route } from './types.ts';

/** The container that receives requests: the one with a port, or else the only one. */
export const servingContainer = ({ containers = [] }: RevisionSpec): Container | undefined =>
  containers.find(({ ports }) => ports?.length) ?? (containers.length === 1 ? containers[0] : undefined);

export const probeNames = ['livenessProbe', 'readinessProbe', 'startupProbe'] as const;

const isWritable = (volume: Volume) => volume.emptyDir || volume.persistentVolumeClaim || volume.hostPath;

/** A single unnamed container is named `prefix` if that is free. All others get "prefix-N". */
function nameContainers(containers: Container[], prefix: string, taken: Set<string>): void {
  let index = 0;
  for (const container of containers.filter(({ name }) => !name)) {
    // An empty name makes the loop choose a numbered one.
    let name = containers.length > 1 ? '' : prefix;
    while (!name || taken.has(name)) name = `${prefix}-${index++}`;
    container.name = name;
    taken.add(name);
  }
}

function setReadinessDefaults(probe: Probe): void {
  // Port 0 stands for the container's port.
  if (!probe.httpGet && !probe.exec && !probe.grpc) probe.tcpSocket ??= { port: 0 };
  probe.successThreshold ||= 1;
  // Without a period, queue-proxy probes as fast as it can, to shorten cold starts.
  if (!probe.periodSeconds) return;
  probe.failureThreshold ||= 3;
  probe.timeoutSeconds ||= 1;
}

export function setRevisionDefaults(spec: RevisionSpec, parent: ObjectMeta, { defaults }: Config): void {
  spec.timeoutSeconds ||= defaults['revision-timeout-seconds'];
  const responseStart = defaults['revision-response-start-timeout-seconds'];
  if (responseStart && responseStart < spec.timeoutSeconds) spec.responseStartTimeoutSeconds ||= responseStart;
  if (defaults['revision-idle-timeout-seconds']) spec.idleTimeoutSeconds ||= defaults['revision-idle-timeout-seconds'];
  spec.containerConcurrency ??= defaults['container-concurrency'];
  if (defaults['enable-service-links'] !== undefined) spec.enableServiceLinks ??= defaults['enable-service-links'];

  const { containers = [], initContainers = [], volumes = [] } = spec;
  const all = [...containers, ...initContainers];
  const taken = new Set(all.map(({ name }) => name));
  const expand = (template: string) =>
    expandTemplate(template, { Name: parent.name, Namespace: parent.namespace }, (map, key) => parent[map]?.[key]);
  nameContainers(containers, expand(defaults['container-name-template']), taken);
  nameContainers(initContainers, expand(defaults['init-container-name-template']), taken);

  for (const container of containers) {
    container.resources = withDefaultResources(container.resources, (key) => defaults[`revision-${key}`]);
    for (const port of container.ports ?? []) port.protocol ||= 'TCP';
    if (container === servingContainer(spec)) container.readinessProbe ??= {};
    if (container.readinessProbe) setReadinessDefaults(container.readinessProbe);
  }
  for (const mount of all.flatMap(({ volumeMounts = [] }) => volumeMounts))
    if (!volumes.some((volume) => volume.name === mount.name && isWritable(volume))) mount.readOnly = true;
}

export function setTrafficDefaults(spec: Route['spec'], inService: boolean): void {
  if (inService && !spec.traffic?.length) spec.traffic = [{ percent: 100 }];
  for (const target of spec.traffic ?? []) {
    target.latestRevision ??= !target.revisionName;
    target.percent ??= 0;
  }
}
