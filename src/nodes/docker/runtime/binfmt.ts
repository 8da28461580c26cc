// Checks that an engine can run the bundled images, which are built for linux/386. An amd64 kernel runs them natively.
// Any other needs an emulator in binfmt_misc, without which a container starts and exits with "exec format error".

import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { DockerClient } from '../client/client.ts';
import { succeedsInContainer } from './trial-run.ts';

const remedy =
  'In Docker Desktop, Rancher Desktop or Colima, run "docker run --privileged --rm tonistiigi/binfmt --install 386" ' +
  'after each start of the engine. On Linux, install the package qemu-user-static';

/**
 * Runs a program, because binfmt_misc need not be mounted where the engine sees it. `shellImage` provides a 386 image
 * that has `true`, if there is one.
 */
export async function checkRuns386(
  docker: DockerClient,
  nodeName: string,
  shellImage: () => Promise<string | undefined>,
): Promise<void> {
  const { Arch } = await docker.json<{ Arch: string }>('GET', '/version');
  const Image = Arch !== 'amd64' && (await shellImage());
  if (!Image) return;
  if (await succeedsInContainer(docker, nodeName, { Image, Cmd: ['true'], platform: 'linux/386' })) return;
  throw new RuntimeError(
    'FailedPrecondition',
    `the bundled image's programs are built for linux/386, and this ${Arch} engine has no emulator for that. ${remedy}`,
  );
}
