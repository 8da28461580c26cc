import type { Check, Look } from '../../../src/lessons/check.ts';
import { DaemonClient } from '../../../src/tools/docker/client.ts';
import { criterion, must, same, saved } from '../../_helpers/criteria.ts';

/** Whether `findImage` resolves names as Podman does. */
const asPodman = true;
/** Where a tar header has the text "ustar". */
const tarMagicOffset = 257;
const shortIdLength = 12;

async function built({ cluster, values }: Look) {
  const name = `${values.ns}/${values.app}:${values.version}`;
  const image = await new DaemonClient({ cluster }).call('findImage', name, asPodman);
  must(image, `There is no image ${name}.`);
  return image;
}

export const checks: Record<string, Check> = {
  version: criterion(async (look, { version }) => {
    const { Env: variables, Cmd: command } = (await built(look)).document.config ?? {};
    must(
      command?.join(' ').includes('cat /banner.txt'),
      'The image does not have the command of the given Dockerfile.',
    );
    same('APP_VERSION', variables?.findLast((each) => each.startsWith('APP_VERSION='))?.split('=')[1], version);
  }),
  user: criterion(async (look, { user }) => {
    same("The image's user", (await built(look)).document.config?.User?.split(':')[0], user);
    must(/^\s*USER\s/im.test(await saved(look, 'image/Dockerfile')), 'The Dockerfile has no USER instruction.');
  }),
  archive: criterion(async (look, { app }) => {
    const digest = (await built(look)).id.replace('sha256:', '');
    const archive = await saved(look, `${app}.tar`);
    must(archive.startsWith('ustar', tarMagicOffset), `${app}.tar is not an uncompressed tar archive.`);
    must(
      archive.includes(digest),
      `${app}.tar is not an archive of the image with the ID ${digest.slice(0, shortIdLength)}.`,
    );
  }),
};
