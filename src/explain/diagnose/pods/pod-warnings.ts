// Valid but mistaken fields of a pod, which its status does not show.

import type { Container, Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { type ClusterReader, eventsAbout, keyOf } from '../../cluster-reader.ts';
import { eventObservation, field, locatedAt } from '../../observation.ts';
import { argvMistake, argvOf } from '../containers/command-line.ts';
import { variableMistakes } from '../containers/environment.ts';
import { incidental, relateToLog, type Suspect } from '../containers/suspects.ts';
import type { Mount } from '../containers/view.ts';
import { unitMistakes } from '../units.ts';
import { containersOf } from './container-list.ts';
import { podCauses } from './pod-causes.ts';
import { podContainer } from './pod-container.ts';
import { containerField } from './pod-fields.ts';

/** A mistake is incidental unless its container fails, and that container's log does not point elsewhere. */
export async function specWarnings(reader: ClusterReader, pod: Pod): Promise<Cause[]> {
  const found = [...unitMistakes(pod), ...unmountedVolumes(pod), ...(await hollowWait(reader, pod))].map(incidental);
  for (const spec of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
    found.push(...commandWarnings(pod, spec).map(incidental), ...(await settingWarnings(reader, pod, spec)));
  }
  return found;
}

async function hollowWait(reader: ClusterReader, pod: Pod): Promise<Cause[]> {
  if (pod.status?.phase === 'Succeeded') return [];
  const event = (await eventsAbout(reader, pod)).find(({ reason }) => reason === 'HollowNodeWaiting');
  if (!event?.message) return [];
  return [
    podCauses.hollowNodeWaits({ object: keyOf(pod), evidence: [eventObservation(event)], message: event.message }),
  ];
}

const maxLines = 25;

async function settingWarnings(reader: ClusterReader, pod: Pod, spec: Container): Promise<Cause[]> {
  const view = podContainer(reader, pod, spec);
  const hasVariables = spec.env?.length || spec.envFrom?.length;
  const inVariables = hasVariables ? await variableMistakes(view) : [];
  const suspects = [...inVariables, ...(await view.mounts()).flatMap(mountMistake)];
  if (suspects.length === 0) return [];

  const { status } = containersOf(pod).find((each) => each.spec.name === spec.name) ?? {};
  const { running, waiting, terminated } = status?.state ?? {};
  const end = waiting ? status?.lastState?.terminated : terminated;
  const fails = running ? !status?.ready : end?.reason !== 'OOMKilled' && Boolean(end?.exitCode);
  if (!fails) return suspects.map(({ finding }) => incidental(finding));
  const previous = Boolean(waiting);
  const lines = ((await view.log(previous)) ?? []).slice(-maxLines).map(({ text }) => text);
  return relateToLog(view, suspects, lines, previous);
}

function unmountedVolumes(pod: Pod): Cause[] {
  const { containers, initContainers = [], volumes = [] } = pod.spec;
  const used = [...containers, ...initContainers].flatMap(({ volumeMounts = [], volumeDevices = [] }) => [
    ...volumeMounts,
    ...volumeDevices,
  ]);
  return volumes
    .filter(({ name }) => !used.some((mount) => mount.name === name))
    .map(({ name, ...source }) =>
      podCauses.volumeUnmounted({ ...locatedAt(field(pod, `spec.volumes[${name}]`, source)), volume: name }),
    );
}

/** The commands whose mistakes need not make the pod fail. The checks of an exit, a probe or a hook report the rest. */
function commandWarnings(pod: Pod, spec: Container): Cause[] {
  const commands = {
    // Without `command`, the image's entrypoint may be a shell that interprets the args.
    [spec.args ? 'command + args' : 'command']: spec.command && argvOf(spec),
    'lifecycle.preStop.exec.command': spec.lifecycle?.preStop?.exec?.command,
  };
  return Object.entries(commands).flatMap(([path, argv]) => {
    const mistake = argv && argvMistake(argv, containerField({ pod, spec }, path, argv));
    return mistake ? { ...mistake, subject: { kind: 'Container', name: spec.name } } : [];
  });
}

function hasSubPath(files: readonly string[], subPath: string): boolean {
  const normalized = subPath.replace(/^\.\/|\/$/g, '');
  return files.some((file) => file === normalized || file.startsWith(`${normalized}/`));
}

function mountMistake({ mountPath, source, subPath, files, field }: Mount): Suspect[] {
  const location = { ...locatedAt(field), instance: mountPath };
  const suspect = (finding: Cause) => [{ finding, isInvolvedIn: (line: string) => line.includes(mountPath) }];
  if (mountPath === '/') return suspect(podCauses.mountAtRoot({ ...location, source }));
  if (files && subPath && !hasSubPath(files, subPath))
    return suspect(podCauses.subPathNotInVolume({ ...location, source, subPath, files }));
  const file = subPath ? undefined : files?.find((each) => each.includes('.') && mountPath.endsWith(`/${each}`));
  return file ? suspect(podCauses.mountLacksSubPath({ ...location, mountPath, file })) : [];
}
