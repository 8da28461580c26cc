// Warns about container settings that work in Drydock but fail on a real cluster.
// The checks here need only the pod and the image's metadata; a runtime adds those that need the container's files.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { cleanPath } from '../../../base/files/path.ts';
import type { Container, Pod } from '../../api/generated/types.ts';
import { portabilityInterval, portabilityReason } from '../../api/portability.ts';
import { officialImage, postgresData, postgresHome } from '../../cri/official-images.ts';
import type { ContainerConfig, ContainerRuntime, Image } from '../../cri/runtime.ts';
import type { ContainerEvents } from './start-error.ts';

interface Subject {
  pod: Pod;
  container: Container;
  config: Pick<ContainerConfig, 'image' | 'command' | 'args' | 'envs'>;
  image: Pick<Image, 'volumes' | 'local' | 'base' | 'native'> | undefined;
}

const clean = (path: string) => cleanPath(`/${path}`);
const contains = (directory: string, path: string) => directory === '/' || `${path}/`.startsWith(`${directory}/`);

/** The official image that the container's image is, or was built from. */
const originOf = ({ config, image }: Subject) => officialImage(image?.base?.name ?? (image?.local ? '' : config.image));

const commandLine = ({ config }: Subject) => [...config.command, ...config.args].join(' ');

/** An entrypoint script or a server program, unless the program's name is the value of a flag, as in `-U postgres`. */
const serverCommand =
  /entrypoint|(^|[\s/;])(?<!(-\w|--\w+) )(postgres|pg_ctl|mysqld|mariadbd|mongod|apache2|php-fpm)([\s;_-]|$)/;
const dataDirectoryFlag = /--(?:datadir|dbpath)[= ](?<path>\/[^\s;'"]*)/;

/** Backup jobs and init containers use a database's image for its tools, and leave its VOLUME empty. */
function runsServer(subject: Subject): boolean {
  const { command, args } = subject.config;
  const argsNameProgram = args[0] !== undefined && !args[0].startsWith('-');
  if (command.length === 0 && !argsNameProgram) return true;
  return serverCommand.test(commandLine(subject));
}

function volumesOf(subject: Subject): string[] {
  const official = originOf(subject)?.volume;
  const all = new Set(subject.image?.volumes?.map(clean));
  if (official) all.add(official);
  // An idle container waits for kubectl exec, which may write anywhere.
  const mayWrite = !official || runsServer(subject) || /^(sleep|tail) /.test(commandLine(subject));
  return [...all].filter((volume) => mayWrite || commandLine(subject).includes(volume));
}

/** The data directory of a database, if the pod or its Dockerfile overrides it. */
function dataDirectory(subject: Subject): string | undefined {
  const { config, image } = subject;
  const fromFlag = dataDirectoryFlag.exec(commandLine(subject))?.groups?.['path'];
  const fromPod = config.envs.findLast(({ key }) => key === 'PGDATA')?.value;
  const imageSetting = image?.base?.env.find((each) => each.startsWith('PGDATA=') && each !== `PGDATA=${postgresData}`);
  const path = fromFlag ?? fromPod ?? imageSetting?.split('=')[1];
  return path && clean(path);
}

/** The innermost mount that contains a path. */
const mountAt = ({ container }: Subject, path: string) =>
  (container.volumeMounts ?? [])
    .map(({ name, mountPath }) => ({ name, path: clean(mountPath) }))
    .filter((mount) => contains(mount.path, path))
    .sort((a, b) => b.path.length - a.path.length)[0];

function* hiddenVolumes(subject: Subject): Generator<string> {
  const data = dataDirectory(subject);
  for (const volume of volumesOf(subject)) {
    if (data && !contains(volume, data)) continue;
    const mount = mountAt(subject, data ?? volume);
    if (!mount || contains(volume, mount.path)) continue;
    const source = subject.pod.spec.volumes?.find(({ name }) => name === mount.name);
    if (!source?.persistentVolumeClaim && !source?.hostPath) continue;
    const cause = `Volume "${mount.name}" is mounted at ${mount.path}, above ${volume}, which image "${subject.config.image}" declares as a VOLUME.`;
    const loss = 'so the data is lost with the container, without an error.';
    yield subject.image?.native
      ? `${cause} On this node too, Docker mounts an anonymous volume there, as containerd does, ${loss} Set mountPath to ${volume}.`
      : `${cause} On a real cluster, containerd mounts a temporary directory there, ${loss} Set mountPath to ${volume}, and move any existing data up to the volume's root.`;
  }
}

function* oldPostgresLayout(subject: Subject): Generator<string> {
  const { name, major = 0 } = originOf(subject) ?? {};
  const hasNewLayout = name === 'postgres' && major >= 18;
  if (!hasNewLayout || dataDirectory(subject) || subject.config.command.length > 0) return;
  if (!runsServer(subject)) return;
  if (mountAt(subject, postgresData)?.path === postgresData)
    yield `Image "${subject.config.image}" is PostgreSQL 18 or later on a real cluster, which keeps its data elsewhere and exits if a volume is mounted at ${postgresData} ("unused mount/volume"). Use postgres:17, or set mountPath to ${postgresHome}.`;
}

/**
 * By image, the variables whose trailing newline only the bundled entrypoint drops. initdb drops that of a password
 * too.
 */
const trimmedVariables: Record<string, RegExp> = {
  postgres: /^POSTGRES_(?:USER|DB)$/,
  mysql: /^MYSQL_(?:USER|DATABASE|(?:ROOT_)?PASSWORD)$/,
  mariadb: /^(?:MYSQL|MARIADB)_(?:USER|DATABASE|(?:ROOT_)?PASSWORD)$/,
};

function* trailingNewlines(subject: Subject): Generator<string> {
  const trimmed = trimmedVariables[originOf(subject)?.name ?? ''];
  const names = subject.config.envs
    .filter(({ key, value }) => trimmed?.test(key) && value.endsWith('\n'))
    .map(({ key }) => key);
  if (names.length > 0 && runsServer(subject))
    yield `The newline at the end of ${names.join(' and ')} is ignored here. On a real cluster, image "${subject.config.image}" keeps it when it creates the database, so that step or later logins fail. Remove the newline: in a Secret, encode the value with "echo -n", or use stringData.`;
}

/** The warnings for a container's spec. */
export function specWarnings(subject: Subject): string[] {
  const { container, config, image } = subject;
  const messages = [...hiddenVolumes(subject)];
  // Only a bundled image's entrypoint tolerates these.
  if (!image?.native) messages.push(...oldPostgresLayout(subject), ...trailingNewlines(subject));
  const root = mountAt(subject, '/');
  if (root) {
    messages.push(
      `Volume "${root.name}" is mounted at /. On a real cluster the container does not start, because runc refuses a mount over the root file system. Set mountPath to a directory such as /data.`,
    );
  }
  if (image?.local && container.imagePullPolicy === 'Always') {
    messages.push(
      `Image "${config.image}" was built or loaded here, and its imagePullPolicy is Always, the default for the tag latest. A real kubelet then pulls it even if the node has it, and fails with ErrImagePull unless a registry has it. Set imagePullPolicy to IfNotPresent, or push the image.`,
    );
  }
  return messages;
}

/** Call it before the container starts, which creates its mount points. Never rejects. */
export async function findPortabilityWarnings(
  runtime: ContainerRuntime,
  id: string,
  subject: Subject,
): Promise<string[]> {
  const { startupProbe, readinessProbe, livenessProbe, lifecycle } = subject.container;
  const handlers = [startupProbe, readinessProbe, livenessProbe, lifecycle?.postStart, lifecycle?.preStop];
  const programs = handlers.map((handler) => handler?.exec?.command?.[0]).filter((program) => program !== undefined);
  const fromSpec = specWarnings(subject);
  const fromRuntime = await runtime.portabilityWarnings?.(id, programs).catch(() => []);
  return fromSpec.concat(fromRuntime ?? []);
}

/** Records the warnings now, and again for as long as the container runs. */
export async function reportPortabilityWarnings(
  { runtime, clock, events }: { runtime: ContainerRuntime; clock: Clock; events: ContainerEvents },
  id: string,
  messages: string[],
  ending: AbortSignal,
): Promise<void> {
  do {
    for (const message of messages) events('Warning', portabilityReason, message);
    await sleep(heartbeatClock(clock), portabilityInterval, ending);
  } while (!ending.aborted && (await runtime.containerStatus(id)).state === 'running');
}
