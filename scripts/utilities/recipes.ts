// How each Debian source package is built, and which commands it provides.

import { cpSync } from 'node:fs';
import { withChanges } from '../build-node-image/busybox.mjs';
import { makeOnly } from './autotools.ts';
import { compiler, glue } from './toolchain.ts';
import type { Workspace } from './workspace.ts';

export interface Recipe {
  /** The default is trixie. */
  suite?: string;
  /** `after` names the package whose test results are reused. */
  configure?: { after?: string; script?: string; options?(source: Workspace): string[] };
  /** `built` waits for another package. */
  compile(source: Workspace, built: (name: string) => Promise<Workspace>): Promise<void>;
  /** The commands of each linked program, by its path. Its file name becomes the module's name. */
  programs: Record<string, string[]>;
}

const words = (text: string) => text.trim().split(/\s+/);

const coreutils = words(`
  arch base32 base64 basename cat chmod chown cksum comm cp csplit cut date dd dirname du expand expr fmt fold head id install join
  ln ls md5sum mkdir mktemp mv nl nproc numfmt od paste printenv readlink realpath rm rmdir seq sha1sum sha256sum sha512sum
  shuf sort split stat tac tail tee touch tr truncate uname unexpand uniq wc whoami yes`);

const busyboxApplets = words('bc hostname strings');
const busyboxFeatures = words('LFS DESKTOP LONG_OPTS SHOW_USAGE FEATURE_VERBOSE_USAGE FEATURE_BC_LONG_OPTIONS');
const busyboxFolders = words('libbb miscutils networking');

/** The files of magic/Magdir that `file` embeds. It recognizes text encodings, JSON, CSV and tar without them. */
const magicFiles = words(
  'archive c-lang commands compress diff elf images jpeg pdf python sgml ssh ssl varied.script zip',
);

const pcreFlags = words('-c -Os -DHAVE_CONFIG_H -DHAVE_MEMMOVE -DPCRE2_CODE_UNIT_WIDTH=8 -DSUPPORT_UNICODE');

const stackGrowsDown = ['sv_cv_stack_direction=-1', 'sv_cv_stack_direction_msg=down'];

/** Builds gnulib and other libraries in their folders, and then programs in `src`. */
const librariesThen =
  (libraries: string[], ...targets: string[]) =>
  async (source: Workspace) => {
    for (const folder of libraries) await source.make('-C', folder);
    await makeOnly(source, 'src', ...targets);
  };

export const recipes: Record<string, Recipe> = {
  sed: {
    configure: {},
    compile: (source) => makeOnly(source, '.', 'sed/sed'),
    programs: { 'sed/sed': ['sed'] },
  },

  coreutils: {
    configure: {
      options(source) {
        const all = source.read('m4/cu-progs.m4').match(/(?<=optional_bin_progs\], \[)\w+/g) ?? [];
        const unused = all.filter((name) => !coreutils.includes(name.replace('ginstall', 'install')));
        return [
          ...words('--enable-single-binary=symlinks --enable-install-program=arch --without-openssl --without-libgmp'),
          `--enable-no-install-program=${unused},chroot,df,hostid,nice,pinky,stdbuf,stty,timeout,users,who`,
        ];
      },
    },
    compile: (source) => makeOnly(source, '.', 'src/coreutils', `CPPFLAGS=-I${glue('include')}`),
    programs: { 'src/coreutils': coreutils },
  },

  pcre2: {
    compile: (source) =>
      source.step('compile', pcreFlags, async () => {
        for (const name of ['config.h.generic', 'pcre2.h.generic', 'pcre2_chartables.c.dist'])
          cpSync(source.path(`src/${name}`), source.path(`src/${name.replace(/\.\w+$/, '')}`));
        const sources = /^COMMON_SOURCES =(.*\\\n)*.*/m.exec(source.read('Makefile.am'))?.[0] ?? '';
        const names = ['pcre2_chartables', ...(sources.match(/\w+(?=\.c\b)/g) ?? [])];
        await source.run(...compiler(), ...pcreFlags, ...names.map((name) => `src/${name}.c`));
        await source.run('llvm-ar', 'rc', 'libpcre2.a', ...names.map((name) => `${name}.o`));
      }),
    programs: {},
  },

  grep: {
    configure: {
      after: 'sed',
      options: () => [...stackGrowsDown, 'pcre_cv_have_pcre2_compile=yes', 'PCRE_CFLAGS=-I.', 'PCRE_LIBS=-L.'],
    },
    async compile(source, built) {
      const pcre = await built('pcre2');
      const libraries = `${pcre.path('libpcre2.a')} ${glue('egrep.c')} -Wl,--wrap=__main_argc_argv`;
      await librariesThen(['lib'], 'grep', `PCRE_CFLAGS=-I${pcre.path('src')}`, `PCRE_LIBS=${libraries}`)(source);
    },
    programs: { 'src/grep': ['grep', 'egrep', 'fgrep'] },
  },

  gawk: {
    configure: { options: () => words('--disable-extensions --disable-mpfr --disable-pma --without-readline') },
    async compile(source) {
      await source.make('-C', 'support');
      // configure cannot test these when it cross-compiles
      await source.make('gawk', 'CPPFLAGS=-DHAVE_MKTIME -DPRINTF_HAS_A_FORMAT -DPRINTF_HAS_F_FORMAT');
    },
    programs: { gawk: ['awk', 'gawk'] },
  },

  findutils: {
    configure: { after: 'coreutils' },
    async compile(source) {
      for (const folder of ['gl/lib', 'lib']) await source.make('-C', folder);
      for (const name of ['find', 'xargs']) await source.make('-C', name, name);
    },
    programs: { 'find/find': ['find'], 'xargs/xargs': ['xargs'] },
  },

  diffutils: {
    suite: 'bookworm',
    configure: { after: 'grep', options: () => stackGrowsDown },
    async compile(source) {
      await librariesThen(['lib'], 'diff')(source);
      await source.make('-C', 'src', 'cmp', `LDFLAGS=${glue('cmp.c')} -Wl,--wrap=printf`);
    },
    programs: { 'src/diff': ['diff'], 'src/cmp': ['cmp'] },
  },

  tar: {
    configure: { after: 'coreutils', options: () => ['--without-posix-acls', '--without-xattrs', '--with-rsh=ssh'] },
    compile: librariesThen(['gnu', 'lib'], 'tar'),
    programs: { 'src/tar': ['tar'] },
  },

  gzip: {
    // without GNU_STANDARD, the program's name selects its mode
    configure: { after: 'grep', options: () => ['CPPFLAGS=-DGNU_STANDARD=0', 'DEFS=NO_ASM'] },
    async compile(source) {
      await source.make('-C', 'lib');
      await makeOnly(source, '.', 'gzip');
    },
    programs: { gzip: ['gzip', 'gunzip', 'zcat'] },
  },

  gettext: {
    suite: 'bookworm',
    configure: {
      after: 'diffutils',
      script: 'gettext-runtime/configure',
      options: () => words('--disable-java --disable-csharp --disable-libasprintf'),
    },
    compile: librariesThen(['gnulib-lib'], 'envsubst'),
    programs: { 'src/envsubst': ['envsubst'] },
  },

  'util-linux': {
    configure: {
      after: 'gawk',
      options: () =>
        words(`--disable-liblastlog2 --disable-uuidd --disable-tls --disable-asciidoc --disable-poman --without-python
          --without-systemd --without-udev --without-ncursesw --without-ncurses --without-tinfo`),
    },
    compile: (source) => makeOnly(source, '.', 'column', 'getopt', 'hexdump', 'rev', 'uuidgen'),
    programs: { column: ['column'], getopt: ['getopt'], hexdump: ['hexdump'], rev: ['rev'], uuidgen: ['uuidgen'] },
  },

  file: {
    configure: { after: 'gawk', options: () => ['--disable-libseccomp'] },
    async compile(source) {
      source.write(
        'patterns',
        magicFiles
          .map((name) => source.read(`magic/Magdir/${name}`))
          .join('\n')
          .replace(/^(#.*)?\n/gm, ''),
      );
      await source.run(...compiler(), '-c', '-std=gnu23', '--embed-dir=.', glue('magic.c'), '-o', 'src/patterns.o');
      await makeOnly(source, 'src', 'file', 'MAGIC=', 'file_LDADD=libmagic.la patterns.o -Wl,--wrap=fopen');
    },
    programs: { 'src/file': ['file'] },
  },

  tree: {
    compile: (source) => source.make('tree', `CC=${compiler().join(' ')}`, 'CFLAGS=-Os', 'LDFLAGS='),
    programs: { tree: ['tree'] },
  },

  vim: {
    compile: (source) => source.run(...compiler(), '-Os', '-DUNIX', 'src/xxd/xxd.c', '-o', 'xxd'),
    programs: { xxd: ['xxd'] },
  },

  unzip: {
    compile(source) {
      const features = words(
        'linux UNIX WILD_STOP_AT_DIR NO_WORKING_ISPRINT UNICODE_SUPPORT UNICODE_WCHAR UTF8_MAYBE_NATIVE LARGE_FILE_SUPPORT NO_LCHMOD DATE_FORMAT=DF_YMD',
      );
      const flags = `-Os -w -I. ${features.map((name) => `-D${name}`).join(' ')}`;
      return source.make('-f', 'unix/Makefile', 'unzip', `CC=${compiler().join(' ')}`, `CF=${flags}`, 'LF2=');
    },
    programs: { unzip: ['unzip'] },
  },

  busybox: {
    async compile(source) {
      // clang would otherwise assume that the pointer to an applet's globals is never assigned
      const settings = [
        `CC=${compiler().join(' ')}`,
        'EXTRA_CFLAGS=-w -DBB_GLOBAL_CONST=',
        'ARCH=wasm',
        'AR=llvm-ar',
        'LD=true',
      ];
      const changes = [...busyboxApplets, ...busyboxFeatures, 'SH_IS_NONE'].map(
        (name) => `CONFIG_${name.toUpperCase()}=y`,
      );
      changes.push('# CONFIG_SH_IS_ASH is not set', '# CONFIG_SHELL_ASH is not set');
      await source.step('configure', changes, async () => {
        await source.make(...settings, 'allnoconfig');
        source.write('.config', withChanges(source.read('.config'), changes.join('\n')));
        await source.make(...settings, 'oldconfig');
      });
      // BusyBox's own link script needs an ELF linker
      await source.make(...settings, 'applets', ...busyboxFolders);
      await source.run(
        ...compiler(),
        'applets/applets.o',
        ...busyboxFolders.map((folder) => `${folder}/lib.a`),
        '-o',
        'busybox',
      );
    },
    programs: { busybox: busyboxApplets },
  },
};
