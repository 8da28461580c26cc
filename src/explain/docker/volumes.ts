// Mistakes with named volumes.

import { type ContainerRecord, usesVolume } from '../../nodes/dockerd/api.ts';
import type { Cause } from '../causes/cause.ts';
import { locatedAt } from '../observation.ts';
import { peersOf } from './connections.ts';
import { dockerCauses } from './container-causes.ts';
import type { DockerReader, DockerRule } from './reader.ts';
import { inspected, isComposed, mountField, paths, shownIn, variablesIn } from './records.ts';

/** A volume that has the name of something in the working directory. */
export async function volumeForPath(reader: DockerReader, container: ContainerRecord): Promise<Cause | undefined> {
  if (isComposed(container)) return undefined;
  for (const mount of container.options.mounts ?? []) {
    const { type, source = '', target } = mount;
    if (type !== 'volume' || !(await reader.fileExists(source))) continue;
    return dockerCauses.volumeNamedLikePath({
      ...locatedAt(mountField(container, mount)),
      basis: 'inferred',
      source,
      target,
    });
  }
  return undefined;
}

/** The errors of a database, and the variables whose earlier values can cause each. */
const rejections = [
  { error: /password authentication failed|Access denied for user/, variable: /_(?:USER|PASSWORD)$/ },
  { error: /role "[^"]*" does not exist/, variable: /_USER$/ },
  // PostgreSQL names the database after the user by default.
  {
    error: /database "[^"]*" does not exist|Unknown database|Access denied .* to database/,
    variable: /_(?:USER|DB|DATABASE)$/,
  },
];
const initialSetting = /^(?:POSTGRES_(?:USER|PASSWORD|DB)|(?:MYSQL|MARIADB)_(?:USER|PASSWORD|ROOT_PASSWORD|DATABASE))$/;
const dataDirectory = /^\/var\/lib\/(?:postgresql|mysql)/;

/** One that failed by itself, as for lack of a password, may have left the volume empty. */
const hasServed = ({ status, wasStopped, previousExit }: ContainerRecord) =>
  status.startedAt > 0 && !previousExit && (status.state === 'running' || wasStopped);

async function outdatedDatabase(
  reader: DockerReader,
  server: ContainerRecord,
  variable: RegExp,
): Promise<Cause | undefined> {
  const mount = server.options.mounts?.find(({ type, target }) => type === 'volume' && dataDirectory.test(target));
  const volume = mount && (await reader.volumes())?.find(({ name }) => name === mount.source);
  const settings = [...variablesIn(server.options.env)].filter(
    ([name]) => initialSetting.test(name) && variable.test(name),
  );
  if (!volume || settings.length === 0) return undefined;

  const users = [...reader.removed, ...reader.containers].filter(
    (each) => usesVolume(each, volume.name) && hasServed(each) && each.status.createdAt >= volume.createdAt,
  );
  const [first] = users.sort((a, b) => a.status.createdAt - b.status.createdAt);
  if (!first || first === server) return undefined;
  const earlier = variablesIn(first.options.env);
  const changed = settings.filter(([name, value]) => earlier.get(name) !== value);
  if (changed.length === 0) return undefined;
  const fields = changed.map(([name, value]) => inspected(server, paths.variable(name), value));
  const place = shownIn(server, mountField(server, mount), ...fields);
  return dockerCauses.volumeInitializedEarlier({ ...place, variables: changed.map(([name]) => name) });
}

/** For a login that a database rejected, in the log of the database or of its client. */
export const initializedEarlier: DockerRule<'dockerError'> = async (reader, { container, line }) => {
  const rejection = rejections.findLast(({ error }) => error.test(line));
  if (!rejection) return undefined;
  for (const server of [container, ...(await peersOf(reader, container))]) {
    const found = await outdatedDatabase(reader, server, rejection.variable);
    if (found) return found;
  }
  return undefined;
};
