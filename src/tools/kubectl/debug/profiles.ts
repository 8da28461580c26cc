// Debugging profiles: the container's privileges, and the fields that a copied pod keeps.

import { CliError } from '../../../base/command/errors.ts';
import type { Flags } from '../../../base/command/flags.ts';
import type { Capabilities, Container, Pod, SecurityContext } from '../../../kubernetes/api/generated/types.ts';
import { applyStrategicMergePatch } from '../../../kubernetes/api/patch/index.ts';

export const profileNames = ['legacy', 'general', 'baseline', 'netadmin', 'restricted', 'sysadmin'];

const unmodifiableFields = ['name', 'command', 'image', 'lifecycle', 'volumeDevices'];

/** The container with the fields of a --custom file in it. */
export function customized(container: Container, custom: Partial<Container>): Container {
  if (unmodifiableFields.some((field) => field in custom))
    throw new CliError('name, command, image, lifecycle and volume devices are not modifiable via custom profile');
  const pod = (each: object) => ({ spec: { containers: [each] } });
  const merged = applyStrategicMergePatch('Pod', pod(container), pod({ ...custom, name: container.name }));
  return (merged as unknown as Pod).spec.containers[0]!;
}

/** Where the debugging container runs: in the pod itself, in a copy of it, or in a new pod on a node. */
export type Style = 'ephemeral' | 'copy' | 'node';

const addCapabilities = (container: Container, ...add: string[]) => {
  const capabilities: Capabilities = { ...container.securityContext?.capabilities, add };
  container.securityContext = { ...container.securityContext, capabilities };
};

function mountNodeRoot({ spec }: Pod, container: Container): void {
  spec.volumes = [...(spec.volumes ?? []), { name: 'host-root', hostPath: { path: '/' } }];
  container.volumeMounts = [...(container.volumeMounts ?? []), { name: 'host-root', mountPath: '/host' }];
}

const shareNodeNamespaces = ({ spec }: Pod) => Object.assign(spec, { hostNetwork: true, hostPID: true, hostIPC: true });

const restricted: SecurityContext = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  runAsNonRoot: true,
  seccompProfile: { type: 'RuntimeDefault' },
};

/** Removes labels and probes from a copy, so that Services do not route to it and probes do not restart it. */
function strip({ metadata, spec }: Pod, profile: string, flags: Flags): void {
  const keep = (name: string) => profile !== 'legacy' && flags.bool(name);
  if (!keep('keep-labels')) delete metadata.labels;
  if (profile !== 'legacy' && !keep('keep-annotations')) delete metadata.annotations;
  if (profile !== 'legacy' && !flags.bool('keep-init-containers')) delete spec.initContainers;
  for (const container of spec.containers) {
    if (!keep('keep-liveness')) delete container.livenessProbe;
    if (!keep('keep-readiness')) delete container.readinessProbe;
    if (!keep('keep-startup')) delete container.startupProbe;
  }
}

/** Modifies the container and, unless it is ephemeral, its pod. */
export function applyProfile(profile: string, style: Style, pod: Pod, container: Container, flags?: Flags): void {
  if (style === 'copy' && flags) strip(pod, profile, flags);
  if (style === 'copy' && profile !== 'legacy') pod.spec.shareProcessNamespace ??= true;
  const node = style === 'node';
  switch (profile) {
    case 'legacy':
    case 'general':
      if (node) {
        mountNodeRoot(pod, container);
        shareNodeNamespaces(pod);
      } else if (profile === 'general') addCapabilities(container, 'SYS_PTRACE');
      break;
    case 'netadmin':
      addCapabilities(container, 'NET_ADMIN', 'NET_RAW');
      if (node) shareNodeNamespaces(pod);
      break;
    case 'sysadmin':
      container.securityContext = { ...container.securityContext, privileged: true };
      if (node) {
        mountNodeRoot(pod, container);
        shareNodeNamespaces(pod);
      }
      break;
    case 'restricted':
      container.securityContext = restricted;
  }
}
