// Runs amd64 programs with QEMU's user-mode emulator, which is downloaded and registered with binfmt_misc on first use.
// The handler stays until the node restarts, because running containers need it for every exec.

import { messageOf } from '../../../base/lib/errors.ts';
import { amd64Only, emulatorImage, emulatorUnavailable } from '../../../kubernetes/api/emulation.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { ImageStore, StoredImage } from '../../image-store/image-store.ts';
import type { Agent } from '../../machine/agent.ts';
import type { Container } from './container.ts';
import { findExecutable } from './inspect.ts';

/** The ELF header of a 64-bit executable or shared object for x86-64, with any OS ABI. */
const magic = String.raw`\x7fELF\x02\x01\x01${'\\x00'.repeat(9)}\x02\x00\x3e\x00`;
const mask = String.raw`${'\\xff'.repeat(7)}\x00\x00${'\\xff'.repeat(7)}\xfe\xff\xff\xff`;

/** F opens the interpreter now, so containers need no copy of it. P preserves argv[0]; O and C honour setuid bits. */
const flags = 'POCF';

const registerScript = `cd /proc/sys/fs && { [ -e binfmt_misc/register ] || mount -t binfmt_misc binfmt_misc binfmt_misc; } &&
  { [ -e binfmt_misc/qemu-x86_64 ] || printf %s "$1" > binfmt_misc/register; }`;

export class Amd64Emulation {
  private readonly agent: Agent;
  private readonly images: ImageStore;
  private registered: Promise<void> | undefined;

  constructor(agent: Agent, images: ImageStore) {
    this.agent = agent;
    this.images = images;
  }

  /** Whether the image needs the emulator, which is then ready. Rejects if it cannot be used. */
  async prepareImage({ architecture }: StoredImage): Promise<boolean> {
    if (architecture !== 'amd64') return false;
    if (!(await this.images.locator.canEmulate())) throw new RuntimeError('FailedPrecondition', amd64Only);
    await this.register();
    return true;
  }

  /**
   * Whether the command is an amd64 program in a 386 image and the emulator is ready for it. Without emulation, the
   * program fails as on a real node.
   */
  async prepareCommand(container: Container): Promise<boolean> {
    // Bundled images are spared the lookup until a start has failed, as it does for an amd64 program on a volume.
    if (container.image.bundled && container.config.metadata.attempt === 0) return false;
    const file = await findExecutable(this.agent, container).catch(() => undefined); // the start reports a bad command
    if (file?.format !== 'elf' || file.architecture !== 'amd64' || !(await this.images.locator.canEmulate()))
      return false;
    await this.register();
    return true;
  }

  private register(): Promise<void> {
    this.registered ??= (async () => {
      const { layers, config } = await this.images.pull(emulatorImage);
      this.images.pin(layers);
      const rule = `:qemu-x86_64:M::${magic}:${mask}:${layers[0]}${config.Entrypoint?.[0]}:${flags}`;
      const { exitCode, stderr } = await this.agent.run({ command: ['/bin/sh', '-c', registerScript, 'sh', rule] });
      if (exitCode !== 0) throw new Error(new TextDecoder().decode(stderr).trim());
    })().catch((error) => {
      this.registered = undefined;
      throw new RuntimeError('Unavailable', `${emulatorUnavailable}: ${messageOf(error)}`);
    });
    return this.registered;
  }
}
