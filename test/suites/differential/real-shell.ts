// Runs a script with real bash and tools. Scripts may delete files, so bubblewrap confines them to a temporary folder.

import { execFile } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { home } from '../../../src/base/files/path.ts';
import { condaProgram, type Found } from '../../../src/kubernetes/api/testing/conda.ts';
import { findKubectl134 } from '../../../src/kubernetes/api/testing/real-kubectl.ts';
import { findHelm } from '../../../src/tools/helm/testing/terminal.ts';
import { exitLogPath } from './exit-codes.ts';
import { describeFile, type Outcome, scriptPath, timeout } from './outcome.ts';

const bubblewrap = condaProgram('bwrap', 'bubblewrap', '0.11.1');
const tools: Found[] = [
  findKubectl134(),
  findHelm(),
  condaProgram('kustomize', 'kustomize', '5.8.1'),
  condaProgram('yq', 'go-yq', '4.53.2'),
  condaProgram('jq', 'jq', '1.8.2'),
];

/** Why scripts cannot be compared on this machine. */
export const missingTool = [bubblewrap, ...tools].find(({ missing }) => missing)?.missing;

function filesBelow(root: string, prefix = ''): string[] {
  return fs.readdirSync(join(root, prefix)).flatMap((entry) => {
    const [name, path] = [prefix + entry, join(root, prefix, entry)];
    const stats = fs.lstatSync(path);
    if (stats.isSymbolicLink()) return describeFile(name, 0, fs.readlinkSync(path));
    // Not for every file, because a hard link to it would then report the changed mode.
    if (stats.isDirectory() || !(stats.mode & 0o400)) fs.chmodSync(path, 0o700);
    if (stats.isDirectory()) return [describeFile(name, stats.mode), ...filesBelow(root, `${name}/`)];
    return describeFile(name, stats.mode, stats.isFile() ? fs.readFileSync(path) : new Uint8Array());
  });
}

/** Without a kubeconfig, the script has no network. */
export async function runReal(script: string, kubeconfig?: string): Promise<Outcome> {
  const root = fs.mkdtempSync(join(tmpdir(), 'drydock-differential-'));
  for (const folder of [home, 'tmp', 'opt', 'etc']) fs.mkdirSync(join(root, folder), { recursive: true });
  const files = {
    [scriptPath]: script,
    [exitLogPath]: '',
    '/opt/kubeconfig': kubeconfig ?? '',
    '/etc/passwd': `you:x:1000:1000::${home}:/bin/bash\n`,
    '/etc/group': 'you:x:1000:\n',
  };
  for (const [path, text] of Object.entries(files)) fs.writeFileSync(join(root, path), text, { mode: 0o600 });
  const bins = tools.map(({ path = '' }) => dirname(path));
  const libraries = bins.map((bin) => join(bin, '../lib'));
  const shared = ['/usr', '/bin', '/lib', '/lib64', '/etc/alternatives', '/etc/ssl', ...bins, ...libraries];
  const args = [
    ...['--unshare-all', ...(kubeconfig ? ['--share-net'] : []), '--die-with-parent', '--uid', '1000', '--gid', '1000'],
    ...['--bind', root, '/', '--dev', '/dev', '--proc', '/proc', '--chdir', home],
    ...shared.flatMap((path) => ['--ro-bind-try', path, path]),
    // Node's pipes are sockets, which cannot be opened as /dev/stdout.
    ...[
      'bash',
      '-c',
      `umask 022; set -o pipefail; { bash ${scriptPath} < /dev/null 2>&1 >&3 3>&- | cat >&2; } 3>&1 | cat`,
    ],
  ];
  const env = {
    ...{ HOME: home, USER: 'you', PATH: [...bins, '/usr/bin', '/bin'].join(':'), LANG: 'C.UTF-8', TZ: 'UTC' },
    ...{ KUBECONFIG: '/opt/kubeconfig', KUBECACHEDIR: '/opt/cache', XDG_CACHE_HOME: '/opt/cache' },
  };
  try {
    const result = await new Promise<Omit<Outcome, 'files' | 'exitLog'>>((resolve) => {
      const child = execFile(bubblewrap.path ?? '', args, { env, timeout, maxBuffer: 2 ** 26 }, (_, stdout, stderr) =>
        resolve({ code: child.exitCode, stdout, stderr }),
      );
    });
    return {
      ...result,
      exitLog: fs.readFileSync(join(root, exitLogPath), 'utf8'),
      files: filesBelow(join(root, home)),
    };
  } finally {
    fs.rmSync(root, { recursive: true, force: true });
  }
}
