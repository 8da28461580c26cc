// Translates the package names that Dockerfiles use into those of Debian 13, and relates them to what the images have.

const table = (entries: Record<string, string>) => new Map(Object.entries(entries));

/** Names of older releases and of Ubuntu, whose tags all run Debian 13. */
const formerNames = table({
  dnsutils: 'bind9-dnsutils',
  'libgl1-mesa-glx': 'libgl1',
  'mysql-client': 'mariadb-client',
  netcat: 'netcat-openbsd',
  python: 'python-is-python3',
  'python-dev': 'python3-dev',
  'python-pip': 'python3-pip',
});

const alpineNames = table({
  'bind-tools': 'bind9-dnsutils',
  'build-base': 'build-essential',
  'busybox-extras': 'busybox',
  gcompat: 'libc6',
  iputils: 'iputils-ping',
  'jpeg-dev': 'libjpeg-dev',
  'libc-dev': 'libc6-dev',
  'libc6-compat': 'libc6',
  libpq: 'libpq5',
  'libstdc++': 'libstdc++6',
  'linux-headers': 'linux-libc-dev',
  'mariadb-dev': 'libmariadb-dev',
  'musl-dev': 'libc6-dev',
  openssh: 'openssh-client',
  'openssl-dev': 'libssl-dev',
  'postgresql-dev': 'libpq-dev',
  'postgresql-libs': 'libpq5',
  'procps-ng': 'procps',
  redis: 'redis-server',
  shadow: 'passwd',
  sqlite: 'sqlite3',
  xz: 'xz-utils',
  'zlib-dev': 'zlib1g-dev',
});

export function debianName(name: string, isAlpine: boolean): string {
  if (!isAlpine) return formerNames.get(name) ?? name;
  const translated = name.replace(/^py3?-/, 'python3-').replace(/^postgresql\d+-/, 'postgresql-');
  return alpineNames.get(translated) ?? formerNames.get(translated) ?? translated;
}

const markers = table({
  busybox: 'bin/busybox',
  'gettext-base': 'usr/bin/envsubst',
  libc6: 'lib/libc.so.6',
  'python-is-python3': 'usr/bin/python',
  'python3-pip': 'usr/local/bin/pip',
  'python3-venv': 'usr/local/bin/pip',
});

/** The images have no dpkg database. One of these files shows that an image includes the package. */
export const markersOf = (name: string): string[] => [markers.get(name) ?? `usr/bin/${name}`, `usr/sbin/${name}`];

/** Packages that are parts of a program. */
const programParts = table({
  'libpython3.13-minimal': 'python3.13',
  'libpython3.13-stdlib': 'python3.13',
  'perl-base': 'perl',
  'perl-modules-5.40': 'perl',
  'python3.13-minimal': 'python3.13',
});

const sharedLibrary = /^lib\/(?<stem>lib[^/]+)\.so\.(?<version>[\d.]+)$/;

/** libssl.so.3 is in libssl3, and libsqlite3.so.0 in libsqlite3-0 (Debian Policy 8.1). */
function libraryPackage(path: string): string | undefined {
  const { stem, version } = sharedLibrary.exec(path)?.groups ?? {};
  if (!stem || stubbedLibrary.test(stem)) return undefined;
  const separator = /\d$/.test(stem) ? '-' : '';
  return `${stem}${separator}${version}`.replaceAll('_', '-').toLowerCase();
}

/**
 * Whether an image with these paths has a package's program or library. As a dependency, such a package is unpacked
 * all the same, but adds only the few files that the image lacks.
 */
export function imagePackages(existing: ReadonlySet<string>): (name: string) => boolean {
  const libraries = new Set([...existing].map(libraryPackage));
  const hasProgram = (name: string) => markersOf(programParts.get(name) ?? name).some((path) => existing.has(path));
  // The suffix marks the libraries that changed to a 64-bit time_t.
  return (name) => libraries.has(name.replace(/t64$/, '')) || hasProgram(name);
}

const substitutes = table({
  'apt-transport-https': 'sh',
  gettext: 'envsubst',
  gnupg: 'sh',
  gnupg2: 'sh',
  'inetutils-ping': 'ping',
  'lsb-release': 'sh',
  ncat: 'nc',
  'net-tools': 'netstat',
  'netcat-traditional': 'nc',
  tzdata: 'sh',
  vim: 'vi',
  'vim-nox': 'vi',
});

/** Without Debian's archive, a package is skipped if the image has this program, since most Dockerfiles then work. */
export const substituteFor = (name: string): string =>
  substitutes.get(name) ?? (name.startsWith('python3-') ? 'python3' : name);

/** Dependencies that are left out: they serve maintainer scripts, an init system, packaging or sanitizers. */
export const omitted = new Set(
  `adduser base-files debconf dpkg dpkg-dev init-system-helpers libasan8 libgprofng0 libubsan1 login logind mount passwd systemd
  systemd-sysv sysvinit-utils ucf util-linux`.split(/\s+/),
);

/** Undeclared dependencies: the C headers, which apt installs as recommended, and every system's terminal descriptions. */
export const implied = table({
  gcc: 'libc6-dev',
  libtinfo6: 'ncurses-base',
});

/** The images have stubs of these libraries (`standIns` in their recipes), which a package's real ones must override. */
export const stubbedLibrary =
  /^lib(bpf|db|dbus|gssapi_krb5|icu\w+|lber|ldap|numa|pam|rtmp|sasl2|semanage|ssh2|systemd)\b/;
