// A C compiler for Linux programs on WebAssembly: clang, with musl and our glue as its sysroot.

import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { recipeHash } from '../build-node-image/context.mjs';
import { buildRoot, Workspace } from './workspace.ts';

const maxMemory = 512 * 2 ** 20;
const stackSize = 2 ** 20;

/** The WASI target only selects the sysroot's layout and Debian's compiler-rt. */
const targetFlags = [
  ...['--target=wasm32-wasi', '-U__wasi__', '-D__linux__', '-D__unix__'],
  ...['-mcpu=mvp', '-msign-ext', '-mmutable-globals', '-mnontrapping-fptoint'],
];
const linkerFlags = [
  ...['--stack-first', `-z,stack-size=${stackSize}`, `--max-memory=${maxMemory}`, '--threads=1'],
  ...['--export=__stack_pointer', '--wrap=strerror', '--wrap=__getopt_msg', '--wrap=read', '--wrap=__stdio_read'],
];
const libcFlags = ['CFLAGS_AUTO=-Os -w -fno-strict-aliasing', 'OPTIMIZE_GLOBS=string/*.c'];
const unusedLibcFolders = ['aio', 'complex', 'crypt', 'ipc', 'ldso', 'mq'];
const runtimeFiles = ['process', 'memory', 'messages', 'iconv', 'streaming'];

export const glue = (file: string) => join(import.meta.dirname, 'glue', file);

/** Changes when all objects must be recompiled. */
export const compilerHash = () => recipeHash(['scripts/utilities/arch'], ...targetFlags, ...unusedLibcFolders);

const sysroot = () => join(buildRoot, `sysroot-${compilerHash()}`);

/** The compiler's command line. */
export const compiler = () => ['clang', `--config=${sysroot()}/clang.cfg`] as const;

/** The public functions and the headers of the C library. */
export function libcContents() {
  const symbols = execFileSync('llvm-nm-19', ['--quiet', `${sysroot()}/lib/wasm32-wasi/libc.a`], { encoding: 'utf8' });
  const files = readdirSync(`${sysroot()}/include`, { recursive: true, encoding: 'utf8' });
  return {
    functions: symbols.match(/(?<= [TW] )[a-z]\w+$/gm) ?? [],
    headers: files.filter((file) => file.endsWith('.h')),
  };
}

/** musl has no wasm32 port, but riscv32 has the same data model. */
async function compileMusl(musl: Workspace): Promise<void> {
  for (const folder of [musl.path('arch/riscv32'), join(import.meta.dirname, 'arch')])
    cpSync(folder, musl.path('arch/wasm32'), { recursive: true, preserveTimestamps: true });
  rmSync(musl.path('arch/wasm32/bits/fenv.h')); // WebAssembly has no rounding modes
  musl.write('arch/wasm32/reloc.h', '#define CRTJMP(pc, sp) __builtin_trap()\n'); // only threads switch stacks
  const types = 'arch/wasm32/bits/alltypes.h.in';
  musl.write(types, musl.read(types).replace('_Addr int', '_Addr long')); // clang's size_t
  const folders = readdirSync(musl.path('src')).filter((name) => !unusedLibcFolders.includes(name));
  await musl.make(
    ...['ARCH=wasm32', `CC=clang ${targetFlags.join(' ')}`, 'AR=llvm-ar', 'RANLIB=true', `prefix=${sysroot()}`],
    ...libcFlags,
    // the older allocator is faster, and maps memory in larger pieces
    `SRC_DIRS=${[...folders, 'malloc/oldmalloc'].map((name) => `./src/${name}`).join(' ')}`,
    ...['lib/libc.a', 'install-headers'],
  );
}

export async function buildToolchain(): Promise<Workspace> {
  const musl = await Workspace.open('musl', [compilerHash()]);
  await musl.step('compile', libcFlags, () => compileMusl(musl));

  const libraries = join(sysroot(), 'lib/wasm32-wasi');
  mkdirSync(libraries, { recursive: true });
  const flags = [
    ...[...targetFlags, `--sysroot=${sysroot()}`, '-nostdlibinc', `-isystem ${sysroot()}/include`],
    ...['-idirafter /usr/riscv64-linux-gnu/include', `-B${sysroot()}`, `-Wl,${linkerFlags.join(',')}`],
  ];
  const runtimeHash = recipeHash(runtimeFiles.map((name) => `scripts/utilities/glue/${name}.c`));
  await musl.step('install', [runtimeHash, ...libcFlags, ...flags], async () => {
    writeFileSync(join(sysroot(), 'clang.cfg'), flags.join('\n'));
    // clang runs wasm-opt after every link, and in version 19 --no-wasm-opt skips the link too
    cpSync('/bin/true', join(sysroot(), 'wasm-opt'));
    cpSync(musl.path('lib/libc.a'), join(libraries, 'libc.a'));
    for (const name of ['m', 'pthread', 'rt']) await musl.run('llvm-ar', 'rc', join(libraries, `lib${name}.a`));
    // one translation unit, because `wasm-ld -r` loses export names
    await musl.run(
      ...compiler(),
      ...[
        '-c',
        '-Os',
        '-Wall',
        `-DMAX_MEMORY=${maxMemory}`,
        '-Dhidden=',
        '-iquote',
        'src/internal',
        '-iquote',
        'arch/wasm32',
      ],
      ...runtimeFiles.flatMap((name) => ['-include', glue(`${name}.c`)]),
      ...['-xc', '/dev/null', '-o', join(libraries, 'crt1-command.o')],
    );
  });
  return musl;
}
