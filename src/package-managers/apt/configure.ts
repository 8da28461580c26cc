// Maintainer scripts do not run. This creates the files that the common ones would, mainly their alternatives.

import { concat, toBytes } from '../../base/lib/encoding/bytes.ts';
import { directoryEntry, type Entry, fileEntry } from '../../nodes/image-store/file-tree.ts';
import type { Unpacked } from './unpack.ts';

export const linkEntry = (name: string, linkname: string): Entry => ({
  header: { name, type: 'symlink', size: 0, mode: 0o777, linkname },
});

/** The package mirror, as in the python image. */
const pipSettings = `[global]
index-url = http://192.0.2.100:10300/_pypi/simple/
trusted-host = 192.0.2.100
timeout = 300
prefer-binary = true
`;

const editors = (program: string, names: string[]) => names.map((name) => linkEntry(`usr/bin/${name}`, program));

/** Writes only the bundle, which is all that programs need. Debian's script would take a minute to add hash links. */
const updateCertificates = `#!/bin/sh
rm -f /etc/ssl/certs/ca-certificates.crt
find /usr/share/ca-certificates /usr/local/share/ca-certificates -name '*.crt' -exec awk 1 {} + > /etc/ssl/certs/ca-certificates.crt
`;

function certificates(entries: Entry[]): Entry[] {
  const files = entries.filter(({ header }) => header.name.endsWith('.crt'));
  return [
    fileEntry('etc/ssl/certs/ca-certificates.crt', concat(files.flatMap(({ data }) => data ?? []))),
    fileEntry('usr/sbin/update-ca-certificates', toBytes(updateCertificates), 0o755),
    directoryEntry('usr/local/share/ca-certificates'),
  ];
}

/** For scripts that do more than call update-alternatives with literal paths. */
const generated = new Map<string, (entries: Entry[]) => Entry[]>([
  ['ca-certificates', certificates],
  ['python3-pip', () => [fileEntry('etc/pip.conf', toBytes(pipSettings))]],
  ['vim', () => editors('vim.basic', ['vim', 'vi', 'view', 'vimdiff', 'editor'])],
  ['vim-nox', () => editors('vim.nox', ['vim', 'vi', 'view', 'vimdiff', 'editor'])],
  ['vim-tiny', () => editors('vim.tiny', ['vi', 'view', 'editor'])],
  [
    'nginx-common',
    () => [
      linkEntry('etc/nginx/sites-enabled/default', '/etc/nginx/sites-available/default'),
      linkEntry('var/www/html/index.nginx-debian.html', '/usr/share/nginx/html/index.html'),
    ],
  ],
]);

/** Some scripts name their programs in /bin, which on Debian is /usr/bin. */
const merged = (path: string) => path.replace(/^(s?bin|lib)\//, 'usr/$1/');

/** The operands LINK NAME TARGET of update-alternatives. */
const alternative = /--(?:install|slave)\s+\/(?<link>[\w./+-]{1,255})\s+\S+\s+\/(?<target>[\w./+-]{1,255})\s/g;
const javaProgram = /^usr\/lib\/jvm\/[^/]+\/bin\/(?<program>\w+)$/;

/** The links that a postinst script registers. They are yielded one by one, so that the caller can stop at a limit. */
export function* alternativeLinks(postinst: string): Generator<Entry> {
  const script = postinst.replaceAll('\\\n', ' ');
  for (const match of script.matchAll(alternative)) {
    const { link = '', target = '' } = match.groups ?? {};
    yield linkEntry(merged(link), `/${merged(target)}`);
  }
}

export function configure({ name, entries, postinst }: Unpacked): Entry[] {
  const links = [...alternativeLinks(postinst)];
  for (const { header } of entries) {
    const program = javaProgram.exec(header.name)?.groups?.program;
    if (program) links.push(linkEntry(`usr/bin/${program}`, `/${header.name}`));
  }

  const generate = generated.get(name);
  return generate ? [...links, ...generate(entries)] : links;
}

/** Whether the package relies on a script that creates a user or starts a service. */
export const needsScript = ({ name, postinst }: Unpacked): boolean =>
  !/^(lib|nginx)/.test(name) && /\b(adduser|useradd|systemd-sysusers|invoke-rc\.d)\b/.test(postinst);
