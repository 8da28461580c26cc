// Explains why the engine could not start a command in a running container.

import { messageOf } from '../../../base/lib/errors.ts';
import { isWithin } from '../../../kubernetes/cri/node-files.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { DockerHost } from '../host/host.ts';
import { findInVolumes } from '../storage/volume-files.ts';
import type { Inspected } from './containers.ts';

/** runc takes a deleted working directory for an attack if it is a mount point, and otherwise cannot change to it. */
const deletedDirectory = /possible container breakout detected|chdir to cwd .* no such file or directory/;

/** Always rejects: with the cause if the working directory went with the source of its mount, and else with `error`. */
export async function explainExecError(host: DockerHost, container: Inspected, error: unknown): Promise<never> {
  if (!deletedDirectory.test(messageOf(error))) throw error;
  const directory = container.Config.WorkingDir;
  const [mount] = container.Mounts.filter(({ Destination }) => isWithin(directory, Destination)).toSorted(
    (a, b) => b.Destination.length - a.Destination.length,
  );
  if (!mount) throw error;
  const lostVolume = await findInVolumes(host, mount.Source).then(
    () => undefined,
    (cause) => (cause instanceof RuntimeError && cause.reason === 'NotFound' ? cause.message : undefined),
  );
  const cause = lostVolume ?? `it or the volume that is mounted at ${mount.Destination} was removed`;
  throw new RuntimeError(
    'FailedPrecondition',
    `failed to exec in container: its working directory ${directory} is gone, because ${cause}`,
  );
}
