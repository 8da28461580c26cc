// Finds where a running container's data goes. It runs on the node, so it works with any image, and reads no file
// contents.

import type { ContainerStorage } from '../../../kubernetes/cri/inspection.ts';
import type { Agent } from '../../machine/agent.ts';
import type { Container } from './container.ts';

const maxFiles = 300;
const timeoutMs = 5000;

/** Skipped so that installed packages and caches do not use up `maxFiles`. */
const skipped = [
  ...['tmp', 'etc', 'usr/lib', 'usr/local/lib', 'var/cache'].map((path) => `-path ./${path}`),
  ...['node_modules', '__pycache__', '.cache', '.git'].map((name) => `-name ${name}`),
].join(' -o ');

// Arguments: the bundle, cgroup, main PID and mounts' paths on the node. Volumes come last, since a shared one can
// hang.
const script = `cd "$1/upper" || exit
find ../config.json . \\( ${skipped} \\) -prune -o -type f -size +0 -print | head -n ${maxFiles} | tr '\\n' '\\0' |
  xargs -0 stat -c 'file %Y %n'
while read -r pid; do fds="$fds /proc/$pid/fd"; done < "/sys/fs/cgroup$2/cgroup.procs"
ls -ln "/proc/$3/cwd" $fds
shift 3
for volume; do
  [ -d "$volume" ] && found=$(find "$volume/" ! -type d -print -quit) && [ -z "$found" ] && echo "empty $volume"
done`;

const bundleConfigLine = /^file (?<modified>\d+) \.\.\/config\.json$/m;
const writtenFileLine = /^file (?<modified>\d+) \.(?<path>\/.*)$/gm;
const workingDirectoryLine = / \/proc\/\d+\/cwd -> (?<path>.*)/;
/** The mode of a link in /proc/PID/fd is the descriptor's access mode. */
const writableDescriptorLine = /^l.w.*? \d+ -> (?<path>\/(?!dev\/|proc\/|sys\/).*)(?<! \(deleted\))$/gm;

export async function inspectStorage(
  agent: Agent,
  { bundle, cgroup, config, status }: Container,
): Promise<ContainerStorage> {
  const mounts = config.mounts.filter(({ readonly, device, image }) => !readonly && !device && !image);
  const { stdout } = await agent.run({
    command: [
      '/bin/sh',
      '-c',
      script,
      'sh',
      bundle,
      cgroup,
      String(status.pid),
      ...mounts.map(({ hostPath }) => hostPath),
    ],
    timeout: timeoutMs,
  });
  const output = new TextDecoder().decode(stdout);
  const created = Number(bundleConfigLine.exec(output)?.groups?.modified);
  const written = [...output.matchAll(writtenFileLine)].map((match) => {
    const { modified, path = '' } = match.groups ?? {};
    return { path, afterMs: (Number(modified) - created) * 1000 };
  });
  const openPaths = [...output.matchAll(writableDescriptorLine)].map((match) => match.groups?.path ?? '');
  return {
    name: config.metadata.name,
    written,
    open: [...new Set(openPaths)].slice(0, maxFiles),
    workingDirectory: workingDirectoryLine.exec(output)?.groups?.path,
    emptyMounts: mounts
      .filter(({ hostPath }) => output.includes(`empty ${hostPath}\n`))
      .map((each) => each.containerPath),
  };
}
