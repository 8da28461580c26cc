// What the report of `why` shows about a container outside Kubernetes. The report redacts and truncates it.

import { dirname, joinPath } from '../../../base/files/path.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import { peersOf } from '../../../explain/docker/connections.ts';
import { findContainer, findRemoved } from '../../../explain/docker/find.ts';
import type { ComposeService, DockerReader } from '../../../explain/docker/reader.ts';
import { composeLabel, dockerCommand, formatPorts, networksOf } from '../../../explain/docker/records.ts';
import type { ObjectKey } from '../../../explain/explanation.ts';
import { isSecretMount } from '../../../explain/masking/settings.ts';
import { type Source, shortListing } from '../../../explain/report/part.ts';
import { imageSources } from '../../../explain/report/pods.ts';
import { type ContainerRecord, isTerminalMount, stateOf } from '../../../nodes/dockerd/api.ts';
import { pollingEnvironment } from '../../../nodes/dockerd/container-config.ts';
import { describeContainer } from '../../../tools/docker/commands/inspect.ts';
import { dockerfileOf } from '../../../tools/docker/dockerfiles.ts';
import type { CommandContext } from '../../command.ts';
import { liveDockerReader } from './docker-reader.ts';

const maxRelated = 3;
const maxDependencyFiles = 3;
const defaultValues: unknown[] = [undefined, null, '', 0, false, '0001-01-01T00:00:00Z'];
/** These repeat other fields, or say nothing about a failure. */
const omittedFields = [
  'Id',
  'Path',
  'Args',
  'Pid',
  'Running',
  'Restarting',
  'Labels',
  'Hostname',
  'MemorySwap',
  'Ports',
];
const meaningfulWhenZero = ['ExitCode', 'RW'];

function trimmed(value: unknown): unknown {
  if (Array.isArray(value)) return value.length > 0 ? value.map((item) => trimmed(item) ?? item) : undefined;
  if (typeof value !== 'object' || value === null) return defaultValues.includes(value) ? undefined : value;
  const entries = Object.entries(value)
    .filter(([name]) => !omittedFields.includes(name))
    .map(([name, item]) => {
      // The keys of these maps are their content.
      if (name === 'ExposedPorts' || name === 'Volumes') return [name, trimmed(Object.keys(item ?? {}))];
      if (name === 'Networks') return [name, item];
      return [name, meaningfulWhenZero.includes(name) ? item : trimmed(item)];
    })
    .filter(([, item]) => item !== undefined);
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}

async function ownSources(reader: DockerReader, container: ContainerRecord): Promise<Source[]> {
  const { name, removedAt } = container;
  const log = await reader.log(container);
  const title = `Container ${name}${removedAt ? ' (removed)' : ''}`;
  // No command shows a container that has been removed.
  const commandFor = (subcommand: string) => (removedAt ? undefined : dockerCommand(subcommand, container));
  const Env = container.config.Env?.filter((entry) => !pollingEnvironment.includes(entry)) ?? [];
  const data = trimmed(describeContainer({ ...container, config: { ...container.config, Env } })) ?? {};
  const sources: Source[] = [{ title, command: commandFor('inspect'), isSummary: true, content: data }];
  if (log && container.status.startedAt) {
    const text = log.map((line) => line.text).join('\n');
    sources.push({ section: 'Logs', title: `Log of ${name}`, command: commandFor('logs'), content: text });
  }
  return sources;
}

/** Those of the files that exist, as they are now. */
async function fileSources(reader: DockerReader, paths: readonly string[]): Promise<Source[]> {
  const sources: Source[] = [];
  for (const path of paths) {
    const text = await reader.readFile(path);
    if (text !== undefined) sources.push({ title: path, command: `cat ${shellQuote(path)}`, content: text });
  }
  return sources;
}

/** Empty unless the path is a directory. */
async function listingSource(reader: DockerReader, title: string, source: string | undefined): Promise<Source[]> {
  const files = source && (await reader.mountFiles({ type: 'bind', source, target: '/' }));
  return files ? [{ title, command: `find ${shellQuote(source)}`, isSummary: true, content: shortListing(files) }] : [];
}

/** The Dockerfile, the files of the program and the mounts that may hide them. */
async function programSources(reader: DockerReader, container: ContainerRecord): Promise<Source[]> {
  const { name, options, imageId } = container;
  const sources: Source[] = [];
  const dockerfile = dockerfileOf(imageId);
  if (dockerfile) {
    const { text, directory, dependencyFiles } = dockerfile;
    const paths = directory
      ? dependencyFiles.slice(0, maxDependencyFiles).map((file) => joinPath(directory, file))
      : [];
    const files = await reader.imageFiles(container);
    sources.push({ title: `The Dockerfile that ${options.image} was built from`, content: text });
    sources.push(...(await fileSources(reader, paths)), ...(files ? imageSources(options.image, files) : []));
  }
  for (const mount of (options.mounts ?? []).filter((each) => isTerminalMount(each) && !each.cached)) {
    const source = mount.source ?? '';
    const title = `${source}, mounted at ${mount.target} in ${name}`;
    const listing = await listingSource(reader, title, source);
    const file = listing.length > 0 || isSecretMount(mount) ? [] : await fileSources(reader, [source]);
    sources.push(...listing, ...file.map((each) => ({ ...each, title })));
  }
  return sources;
}

/** The Compose files, and a listing of the project's folder, or else of the build context. */
async function projectSources(reader: DockerReader, service: ComposeService | undefined, buildContext?: string) {
  const files = service?.files ?? [];
  const folder = files[0] && dirname(files[0]);
  return [
    ...(await fileSources(reader, folder ? [...files, joinPath(folder, '.env')] : [])),
    ...(await listingSource(reader, `Files in ${folder ?? buildContext}`, folder ?? buildContext)),
  ];
}

function containerList({ containers }: DockerReader): Source {
  const rows = containers.map((each) => {
    const ports = formatPorts(each.options) ?? 'none';
    return `${each.name}: ${stateOf(each)}, image ${each.options.image}, published ports ${ports}, networks ${networksOf(each).join(', ')}`;
  });
  return { title: 'All containers', command: 'docker ps -a', isSummary: true, content: rows.join('\n') || '(none)' };
}

/** Most relevant first. `key` may name the container that a Compose service lacks. */
export async function dockerSources(key: ObjectKey, run: CommandContext): Promise<Source[]> {
  const reader = await liveDockerReader(run);
  if (!reader) return [];
  const container = findContainer(reader, key.name) ?? findRemoved(reader, key.name);
  if (!container) {
    const service = (await reader.services()).find(({ options }) => options.name === key.name);
    return [...(await projectSources(reader, service)), containerList(reader)];
  }

  const project = composeLabel(container, 'project');
  const siblings = reader.containers.filter((each) => project && composeLabel(each, 'project') === project);
  const related = [...new Set([...(await peersOf(reader, container)), ...siblings])].filter(
    (each) => each !== container,
  );
  const sources = [
    ...(await ownSources(reader, container)),
    ...(await projectSources(reader, await reader.serviceOf(container), dockerfileOf(container.imageId)?.directory)),
    ...(await programSources(reader, container)),
    containerList(reader),
  ];
  for (const other of related.slice(0, maxRelated)) {
    sources.push(...(await ownSources(reader, other)), ...(await programSources(reader, other)));
  }
  return sources;
}
