// Problems that a pod's status does not show: recent restarts, and valid but mistaken fields.

import type { Container, Pod } from '../../../api/generated/types.ts';
import { elapsedSince } from '../../../lib/async/date-steps.ts';
import { type ClusterReader, eventsAbout } from '../../cluster-reader.ts';
import { code, type Finding, finding, formatList, sentence } from '../../explanation.ts';
import { unitMistakes } from '../units.ts';
import { argvMistake, argvOf } from './command-line.ts';
import { explainKill } from './container.ts';
import { envWarnings } from './environment.ts';
import { describeExit } from './exit.ts';
import { filesOf } from './file-errors.ts';
import { containersOf } from './pod.ts';

/** The kubelet resets a container's back-off after this long. */
const recentRestartMs = 600_000;

/** Why a running container was recently restarted. */
export async function restartWarning(reader: ClusterReader, pod: Pod): Promise<Finding | undefined> {
  for (const of of containersOf(pod)) {
    const { status, who } = of;
    const end = status.lastState?.terminated;
    if (!end || !status.state?.running) continue;
    const isRecent = elapsedSince(Date.parse(end.finishedAt ?? ''), reader.instant) < recentRestartMs;
    if (!isRecent) continue;
    const killed = await explainKill(reader, of);
    if (killed?.fix) return { text: killed.sentence, fix: killed.fix };
    const exit = await describeExit(reader, of, end, /* previous */ true);
    return { ...exit, text: `${who} last ${exit.text}` };
  }
  return undefined;
}

export async function specWarnings(reader: ClusterReader, pod: Pod): Promise<Finding[]> {
  const found = [...unitMistakes(pod.spec), ...unmountedVolumes(pod)];
  if (pod.status?.phase !== 'Succeeded') {
    const events = await eventsAbout(reader, pod);
    const hollow = events.find(({ reason }) => reason === 'HollowNodeWaiting')?.message;
    if (hollow) found.push(finding(sentence(hollow), 'To run the program, schedule the pod on a Linux node.'));
  }
  for (const spec of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
    found.push(
      ...commandWarnings(spec),
      ...(await envWarnings(reader, pod, spec)),
      ...(await mountWarnings(reader, pod, spec)),
    );
  }
  return found;
}

function unmountedVolumes({ spec }: Pod): Finding[] {
  const used = [...spec.containers, ...(spec.initContainers ?? [])].flatMap(
    ({ volumeMounts = [], volumeDevices = [] }) => [...volumeMounts, ...volumeDevices],
  );
  return (spec.volumes ?? [])
    .filter(({ name }) => !used.some((mount) => mount.name === name))
    .map(({ name }) =>
      finding(
        `No container mounts the volume ${code(name)}, so nothing is read from it or stored in it.`,
        'Add it to volumeMounts.',
      ),
    );
}

function commandWarnings(spec: Container): Finding[] {
  const commands = {
    // Without `command`, the image's entrypoint may be a shell that interprets the args.
    command: spec.command && argvOf(spec),
    livenessProbe: spec.livenessProbe?.exec?.command,
    readinessProbe: spec.readinessProbe?.exec?.command,
    startupProbe: spec.startupProbe?.exec?.command,
    postStart: spec.lifecycle?.postStart?.exec?.command,
    preStop: spec.lifecycle?.preStop?.exec?.command,
  };
  const found: Finding[] = [];
  for (const [field, argv] of Object.entries(commands)) {
    const mistake = argv && argvMistake(argv);
    if (mistake) found.push({ ...mistake, field: `In the ${field} of ${code(spec.name)}` });
  }
  return found;
}

function hasSubPath(files: readonly string[], subPath: string): boolean {
  const normalized = subPath.replace(/^\.\/|\/$/g, '');
  return files.some((file) => file === normalized || file.startsWith(`${normalized}/`));
}

async function mountWarnings(reader: ClusterReader, pod: Pod, { volumeMounts = [] }: Container): Promise<Finding[]> {
  const found: Finding[] = [];
  for (const mount of volumeMounts) {
    const { name, mountPath, subPath } = mount;
    if (mountPath === '/') {
      found.push(
        finding(
          `The volume ${code(name)} has the mountPath /, but a volume cannot be merged into the root directory.`,
          'Mount it at a subdirectory, or mount single files with subPath.',
        ),
      );
    }
    const files = await filesOf(reader, pod, mount);
    if (files && subPath && !hasSubPath(files, subPath)) {
      found.push(
        finding(
          `The subPath ${code(subPath)} is not in the volume ${code(name)}, which has ${formatList(files.map(code)) || 'no files'}, so an empty directory is mounted.`,
          'Set subPath to the name of a key.',
        ),
      );
    }
    if (subPath || mount.subPathExpr) continue;
    const same = files?.find((file) => file.includes('.') && mountPath.endsWith(`/${file}`));
    if (same) {
      found.push(
        finding(
          `${mountPath} is a directory that contains ${code(same)}, because the mount has no subPath.`,
          `To mount the file itself, add subPath: ${same}.`,
        ),
      );
    }
  }
  return found;
}
