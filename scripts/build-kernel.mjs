// The kernel of a worker node, made anew: Debian's linux-source with images/kernel/config, as images/kernel/bzImage.
//
//   node scripts/build-kernel.mjs        on Debian 12 as root
//
// The result is under version control, so that nobody who only wants to run a node compiles a kernel. A test notices when the configuration and the kernel
// part ways: then run this and commit what it leaves.

import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { program, say } from './build-node-image/context.mjs';
import { install, kernelTools } from './build-node-image/debian.mjs';
import { kernel, kernelHashes } from './build-node-image/kernel.mjs';

const sourcePackage = 'linux-source-6.1';
const expectedLines = 1520;

// Sources of hardware that our configuration cannot build; leaving them packed saves half the time and space of unpacking.
const notUnpacked = [
  'drivers/gpu',
  'drivers/media',
  'drivers/staging',
  'drivers/infiniband',
  'drivers/net/wireless',
  'drivers/net/ethernet',
  'drivers/scsi',
  'drivers/usb',
  'sound',
  'tools/testing',
  'tools/perf',
  'arch/arm',
  'arch/arm64',
  'arch/powerpc',
  'arch/mips',
  'arch/s390',
  'arch/m68k',
  'arch/sparc',
  'arch/riscv',
];

/** Compiles the kernel into images/kernel: bzImage and kernel.json. */
async function compileKernel() {
  await install(kernelTools);
  const work = mkdtempSync(join(tmpdir(), 'drydock-kernel-'));
  try {
    say('kernel', 'unpacking the sources');
    const exclude = [...notUnpacked.map((path) => `*/${path}/*.[chS]`), '*.dts', '*.dtsi'].map((p) => `--exclude=${p}`);
    await program(
      'tar',
      ['-xJf', join('/usr/src', `${sourcePackage}.tar.xz`), '--strip-components=1', '--wildcards', ...exclude],
      {
        cwd: work,
      },
    );
    const config = join(kernel, 'config');
    await program('make', ['ARCH=i386', 'allnoconfig', `KCONFIG_ALLCONFIG=${config}`], { cwd: work });
    const chosen = new Set(readFileSync(join(work, '.config'), 'utf8').split('\n'));
    const lost = readFileSync(config, 'utf8')
      .split('\n')
      .filter((line) => line.startsWith('CONFIG_') && !chosen.has(line));
    if (lost.length > 0) throw new Error(`kernel options that did not take: ${lost.join(' ')}`);
    // the same bytes on every machine and day
    const env = {
      ...process.env,
      KBUILD_BUILD_TIMESTAMP: '2026-01-01',
      KBUILD_BUILD_USER: 'drydock',
      KBUILD_BUILD_HOST: 'drydock',
    };
    let lines = 0;
    let shown = 0;
    say('kernel', 'compiling: about six minutes on two cores');
    await program('make', [`-j${cpus().length}`, 'ARCH=i386', 'bzImage'], {
      cwd: work,
      env,
      line: () => {
        const percent = Math.min(99, Math.floor((++lines * 100) / expectedLines));
        if (percent < shown + 5) return;
        shown = percent;
        say('kernel', `compiling ${percent} %`);
      },
    });
    copyFileSync(join(work, 'arch/x86/boot/bzImage'), join(kernel, 'bzImage'));
    copyFileSync(`/usr/share/doc/${sourcePackage}/copyright`, join(kernel, 'copyright'));
    const version = readFileSync(join(work, 'include/config/kernel.release'), 'utf8').trim();
    const source = (await program('dpkg-query', ['-W', '-f', `\${Version}`, sourcePackage])).trim();
    const facts = { version, package: sourcePackage, source, ...kernelHashes() };
    writeFileSync(join(kernel, 'kernel.json'), `${JSON.stringify(facts, null, 2)}\n`);
    say('kernel', `${version} from ${sourcePackage} ${source} is in images/kernel`);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

await compileKernel();
