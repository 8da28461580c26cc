// Runs the node's tools on a container's files, whether or not it is running: for `docker cp`, and to fill volumes.
// Invariant: a container's symbolic links never lead to the node's files. `resolve` interprets them below the
// container's root, and the kernel is told not to follow any.

import type { Mount } from '../../kubernetes/cri/runtime.ts';
import type { ExecRequest } from '../machine/agent.ts';
import type { Container } from '../v86/containers/container.ts';
import type { CopyOptions } from './api.ts';

/** `resolve PATH` sets $found to the path on the node. `attach SOURCE TARGET MODE` adds a mount. */
const functions = `fail() { echo "$1" >&2; exit 1; }
resolve() {
  found= rest=$1 links=0
  while [ -n "$rest" ]; do
    name=\${rest%%/*}
    case $rest in */*) rest=\${rest#*/} ;; *) rest= ;; esac
    case $name in '' | .) continue ;; ..) found=\${found%/*}; continue ;; esac
    if [ ! -L "$root$found/$name" ]; then found=$found/$name; continue; fi
    [ $((links += 1)) -le 40 ] || fail "$1: too many levels of symbolic links"
    rest=$(readlink "$root$found/$name")/$rest
    case $rest in /*) found= ;; esac
  done
  found=$root$found
}
attach() {
  resolve "$2"
  if [ -d "$1" ]; then mkdir -p "$found"; elif [ ! -e "$found" ]; then mkdir -p "\${found%/*}"; : > "$found"; fi
  mount -o bind "$1" "$found"
  mount -o "remount,bind,nosymfollow,$3" none "$found"
}`;

/** Takes pairs of a volume's directory and its target. An empty volume gets the image's files and ownership. */
const fill = `while [ $# -gt 0 ]; do
  resolve "$2"
  if [ -d "$found" ] && [ -z "$(ls -A "$1")" ]; then
    cp -aT "$found" "$1" || { find "$1" -mindepth 1 -delete; exit 1; }
  fi
  shift 2
done`;

/**
 * Takes the root and path of the source and of the destination, whether to follow a link, and the error for a missing
 * source. The copy is staged, because with a bind mount both may be the same file.
 */
const copy = `root=$1 base=\${2##*/}
case $5/$base in / | /. | /.. | follow/*) resolve "$2" ;; *) resolve "\${2%/*}"; found=$found/$base ;; esac
[ -e "$found" ] || [ -L "$found" ] || fail "$6"
mount -t tmpfs none /dev/pts; umask 0; cp -aT "$found" /dev/pts/copy
base=$(basename "$2") root=$3; resolve "$4"
if [ -d "$found" ]; then case $base in / | ..) ;; *) found=$found/$base ;; esac
elif [ -d /dev/pts/copy ] && [ ! -L /dev/pts/copy ]; then [ ! -e "$found" ] || fail 'cannot copy a directory to a file'
else case $4 in */) fail "no such directory: $4" ;; esac; fi
[ -d "\${found%/*}/" ] || fail "invalid output path: the directory of $4 does not exist"
cp -dRT /dev/pts/copy "$found"`;

const quote = (word: string) => `'${word.replaceAll("'", "'\\''")}'`;
const noLinks = (path: string, mode = 'rw') => `mount -o remount,bind,nosymfollow,${mode} none ${path}`;

/** Runs in a mount namespace of its own. */
function command({ bundle }: Container, lines: string[], args: string[]): ExecRequest {
  const script = [`root=${bundle}/rootfs`, functions, noLinks('"$root"'), ...lines].join('\n');
  return {
    command: ['/bin/busybox', 'unshare', '-m', '--propagation', 'slave', 'sh', '-ec', script, 'sh', ...args],
    env: ['PATH=/usr/sbin:/usr/bin:/sbin:/bin'],
  };
}

export function fillCommand(container: Container, volumes: Mount[]): ExecRequest {
  const pairs = volumes.flatMap(({ hostPath, containerPath }) => [hostPath, containerPath]);
  return command(container, [fill], pairs);
}

/** `terminal` is where the terminal's files are mounted, unless they are the node's. */
export function copyCommand(container: Container, mounts: Mount[], terminal: string | undefined, options: CopyOptions) {
  const { containerName, from, to, inward, follow } = options;
  const lines = mounts
    .toSorted((a, b) => a.containerPath.length - b.containerPath.length)
    .map((each) => `attach ${quote(each.hostPath)} ${quote(each.containerPath)} ${each.readonly ? 'ro' : 'rw'}`);
  if (terminal) lines.push(noLinks(terminal));
  if (container.config.securityContext.readonlyRootfs) lines.push(noLinks('"$root"', 'ro'));

  const local = terminal ? `${terminal}/source` : '';
  const inside = `${container.bundle}/rootfs`;
  const paths = inward ? [local, from, inside, to] : [inside, from, local, to];
  const missing = inward
    ? `lstat ${from}: no such file or directory`
    : `Error response from daemon: Could not find the file ${from} in container ${containerName}`;
  return command(container, [...lines, copy], [...paths, follow ? 'follow' : '', missing]);
}
