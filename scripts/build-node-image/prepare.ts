// Runs a layer's prepare.sh on the built node, in v86. It creates once what every container would otherwise create at its first start, such as a database's system tables.

import { readFileSync } from 'node:fs';
import { unpackBytes } from '../../src/nodes/image-store/decompress.ts';
import { Machine } from '../../src/nodes/machine/machine.ts';
import { builtImage } from '../../src/nodes/machine/testing/image.ts';
import { Tree, tar } from './archive.ts';

const timeoutMinutes = 45;

// $1: layers, $2: script. Databases refuse to run as root
const inImage = `
  mkdir -p /tmp/prepare && cd /tmp/prepare && mkdir root upper work out
  mount -t overlay -o "lowerdir=$1,upperdir=upper,workdir=work" overlay root
  mkdir root/out && chown nobody out
  mount --bind out root/out
  mount --rbind /dev root/dev
  mount -t proc proc root/proc
  hostname localhost
  chroot root su -p -s /bin/sh nobody -c "set -e; $2" >&2
  tar -c -C out .`;

/** Runs `script` as nobody in `top`, overlaid on the layer files `below` (uppermost first). Resolves with what it wrote to the directory $OUT. */
export async function prepare(script: string, top: Tree, below: string[]): Promise<Tree> {
  const archives = [await tar(top), ...below.map((file) => readFileSync(file))];
  const machine = await Machine.boot({ image: await builtImage() });
  const deadline = AbortSignal.timeout(timeoutMinutes * 60_000);
  deadline.onabort = () => machine.stop();
  try {
    const layers = [];
    for (const [i, archive] of archives.entries())
      layers.push(await machine.files.unpack(`layer-${i}`, await unpackBytes(new Uint8Array(archive))));
    const { exitCode, stdout, stderr } = await machine.agent.run({
      command: ['sh', '-ec', inImage, 'sh', layers.join(':'), script],
      env: ['PATH=/usr/sbin:/usr/bin:/sbin:/bin', 'LC_ALL=C', 'TZ=GMT', 'HOME=/tmp', 'OUT=/out'],
    });
    if (exitCode !== 0) throw new Error(`prepare.sh exited with ${exitCode}:\n${Buffer.from(stderr.slice(-2000))}`);
    return await new Tree().extract(stdout);
  } catch (error) {
    throw deadline.aborted ? new Error(`prepare.sh did not finish in ${timeoutMinutes} minutes`) : error;
  } finally {
    await machine.stop();
  }
}
