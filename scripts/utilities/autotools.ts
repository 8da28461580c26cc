// Cross-compiles packages that use Autoconf and Automake.

import { compiler, libcContents } from './toolchain.ts';
import type { Workspace } from './workspace.ts';

const commonOptions = [
  // from this triplet, gnulib guesses the results of the tests that it cannot run
  ...['--host=wasm32-unknown-linux-musl', '--build=x86_64-linux-gnu', '--prefix=/usr', '--cache-file=config.cache'],
  ...['--disable-option-checking', '--disable-dependency-tracking', '--disable-shared', '--no-recursion'],
  ...['--disable-nls', '--disable-threads', '--disable-acl', '--disable-xattr', '--without-selinux'],
  ...['--with-included-regex', 'AR=llvm-ar', 'RANLIB=true', 'NM=llvm-nm', 'PKG_CONFIG=false', 'CFLAGS=-Os'],
  // files cannot be mapped, and there are no signal handlers or inotify
  ...['ac_cv_func_mmap_fixed_mapped=no', 'ac_cv_func_sigaltstack=no', 'ac_cv_func_inotify_init=no'],
];

/** Results that mean the same in every package. */
const sharedResult =
  /^(ac_cv_(func|header|have_decl|type|member|sizeof)|gl_cv_(func|header|next|onwards))_\w+=\$\{.*\}$/gm;

/** Cache entries for what the C library is known to have, which saves a third of the tests. */
function knownResults(script: string): string[] {
  const { functions, headers } = libcContents();
  const mentioned = new Set(script.match(/\w+/g));
  return [
    ...functions.filter((name) => mentioned.has(name)).flatMap((name) => [`func_${name}`, `have_decl_${name}`]),
    ...headers.map((name) => `header_${name.replace(/\W/g, '_')}`),
  ].map((name) => `ac_cv_${name}=\${ac_cv_${name}=yes}`);
}

/** Runs configure, without repeating the tests that it ran in `earlier`. */
export function configure(
  source: Workspace,
  options: string[],
  earlier?: Workspace,
  script = './configure',
): Promise<void> {
  const args = [...commonOptions, `CC=${compiler().join(' ')}`, ...options];
  return source.step('configure', args, async () => {
    await source.outdateObjects();
    const shared = earlier?.read('config.cache').match(sharedResult) ?? [];
    source.write('config.cache', [...shared, ...knownResults(source.read(script)), ''].join('\n'));
    return source.run(script, ...args);
  });
}

/** Makes single targets. Automake generates their headers only as a part of `all`, which includes manuals and tests. */
export async function makeOnly(source: Workspace, folder: string, ...args: string[]): Promise<void> {
  source.write(`${folder}/headers.mk`, 'include Makefile\ngenerated-headers: $(BUILT_SOURCES)\n');
  await source.make('-C', folder, '-f', 'headers.mk', 'generated-headers');
  await source.make('-C', folder, ...args);
}
