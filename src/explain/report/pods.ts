// A pod's logs for a report, and what its node knows about its processes and images.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import type { ContainerStatus, Pod } from '../../kubernetes/api/generated/types.ts';
import type { ContainerInspection, ImageFiles } from '../../kubernetes/cri/inspection.ts';
import { argsOf, type ClusterReader, keyOf } from '../cluster-reader.ts';
import { listening, logged } from '../observation.ts';
import { commandFor, describeObservation, netstatCommand } from '../observation-text.ts';
import { type Part, type Source, shortListing } from './part.ts';

export const maxLogLines = 1000;
/** Every image has these. */
const standardDirectory =
  /^\/(?:boot|home|media(?:\/(?:cdrom|floppy|usb))?|mnt|opt|root|run|srv|tmp|usr(?:\/local)?|var(?:\/(?:run|tmp))?)?$/;

interface Log {
  container: string;
  previous: boolean;
  text: string;
}

async function logsOfContainer(reader: ClusterReader, pod: Pod, status: ContainerStatus): Promise<Log[]> {
  const { namespace, name } = pod.metadata;
  const { name: container, state, lastState } = status;
  const logs: Log[] = [];
  // While a container waits for its restart, both logs are that of its last instance.
  const hasOlderInstance = lastState?.terminated && !state?.waiting;
  for (const previous of hasOlderInstance ? [false, true] : [false]) {
    const query = `container=${container}&tailLines=${maxLogLines}${previous ? '&previous=true' : ''}`;
    const text = await reader.readProxied(`/api/v1/namespaces/${namespace}/pods/${name}/log?${query}`, pod);
    if (text !== undefined && text !== logs[0]?.text) logs.push({ container, previous, text });
  }
  return logs;
}

/** The logs that can be read, with their lines in full, so that secrets are removed before any is truncated. */
export async function logsOf(reader: ClusterReader, pod: Pod): Promise<Log[]> {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const started = [...initContainerStatuses, ...containerStatuses].filter(
    ({ state, lastState }) => !state?.waiting || lastState?.terminated,
  );
  return (await Promise.all(started.map((status) => logsOfContainer(reader, pod, status)))).flat();
}

export async function logParts(reader: ClusterReader, pod: Pod, rank: number): Promise<Part[]> {
  return (await logsOf(reader, pod)).map(({ container, previous, text }) => {
    const extent = text.split('\n').length > maxLogLines ? `, last ${maxLogLines} lines` : '';
    return {
      section: 'Logs',
      rank,
      title: `Pod ${pod.metadata.name}, container ${container}${previous ? ', previous instance' : ''}${extent}`,
      command: commandFor(logged(pod, container, [], previous)),
      content: text,
    };
  });
}

function imagePart(image: string, container: ContainerInspection, files: ImageFiles | undefined, rank: number): Part {
  const { imageArgv, entrypoint, workingDirectory, imageEnv } = container;
  // Files are reported only for users' own images. Any other has been pulled only by the node.
  const pull = files ? '' : `docker pull -q ${shellQuote(image)} && `;
  return {
    section: 'Processes and files',
    rank,
    title: `Image ${image} of the container ${container.name}, which runs as user ${container.uid}`,
    command: `${pull}docker image inspect ${shellQuote(image)}`,
    isSummary: true,
    content: {
      Entrypoint: entrypoint?.length ? entrypoint : undefined,
      Cmd: imageArgv.slice(entrypoint?.length),
      WorkingDir: workingDirectory,
      // The variables of other images are documented.
      Env: files && imageEnv,
    },
  };
}

/** The files of an image, and some of their lines. Each is left out if there are none. */
export function imageSources(image: string, { paths, complete, lines }: ImageFiles): Source[] {
  const own = paths.filter((path) => !standardDirectory.test(path));
  const files = {
    title: `Files of the image ${image} outside system directories`,
    command: `docker run --rm --entrypoint find ${shellQuote(image)} / -xdev`,
    isSummary: true,
    content: own.length > 0 ? shortListing(own, complete) : '',
  };
  const source = {
    title: `Source lines of the image ${image} that use settings, files or addresses`,
    content: lines.map(({ path, number, text }) => `${path}:${number}: ${text}`).join('\n'),
  };
  return [files, source].filter(({ content }) => content);
}

export async function inspectionParts(reader: ClusterReader, pod: Pod, rank: number): Promise<Part[]> {
  const inspection = await reader.inspect(pod);
  if (!inspection) return [];
  const parts: Part[] = [];
  const section = 'Processes and files';
  if (inspection.listeners) {
    const sockets = listening(keyOf(pod), inspection.listeners);
    parts.push({
      section,
      rank,
      command: commandFor(sockets),
      isSummary: true,
      content: describeObservation(sockets, reader.now).title,
    });
  }
  const attempts = (await reader.connections(pod)) ?? [];
  if (attempts.length > 0) {
    const destinations = new Set(attempts.map(({ protocol, address, port }) => `${protocol} ${address}:${port}`));
    const command = netstatCommand(argsOf(pod), '-antu');
    const title = `Destinations that the pod ${pod.metadata.name} dialled, successfully or not`;
    parts.push({ section, rank: rank + 1, title, command, isSummary: true, content: [...destinations].join('\n') });
  }

  const allFiles = await reader.files(pod);
  for (const { name, image = '' } of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
    const container = inspection.containers.find((each) => each.name === name);
    const files = allFiles?.find((each) => each.name === name);
    if (container) parts.push(imagePart(image, container, files, rank + 1));
    for (const source of files ? imageSources(image, files) : []) parts.push({ ...source, section, rank: rank + 1 });
  }
  return parts;
}
