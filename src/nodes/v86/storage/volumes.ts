// Updates a volume atomically, like upstream's AtomicWriter. Files are written to a new hidden directory, one rename
// points the `..data` symlink at it, and every top-level name links through `..data`.

import { getOrInsert } from '../../../base/lib/maps.ts';
import { subPathEscapes } from '../../../kubernetes/api/node-messages.ts';
import type { VolumeFile } from '../../../kubernetes/cri/node-os.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { Agent } from '../../machine/agent.ts';

interface Written {
  directory: string;
  names: string[];
}

const written = new WeakMap<Agent, Map<string, Written>>();

/** Upstream's rules for paths: relative, not empty, no "..", none that begins with "..". */
function checkPath(path: string): void {
  const parts = path.split('/');
  if (path === '' || path.startsWith('/') || parts.includes('..') || parts.includes(''))
    throw new RuntimeError('InvalidArgument', `invalid path: ${path || '(empty)'}`);
  if (path.startsWith('..'))
    throw new RuntimeError('InvalidArgument', `invalid path: must not start with '..': ${path}`);
}

/** Replaces the files of the volume at `path`. `now` names the hidden directory. */
export async function atomicWrite(agent: Agent, path: string, files: VolumeFile[], now: number): Promise<void> {
  for (const file of files) checkPath(file.path);
  const volumes = getOrInsert(written, agent, () => new Map());
  const old = volumes.get(path);
  const serial = Number(old?.directory.split('.').at(-1) ?? 0) + 1;
  const isoSeconds = new Date(now).toISOString().slice(0, 'YYYY-MM-DDThh:mm:ss'.length);
  const stamp = isoSeconds.replace(/[-T:]/g, '_');
  const directory = `..${stamp}.${serial}`;
  const steps: (string | Uint8Array)[] = ['mkdir', `${path}/${directory}`, '755'];
  for (const file of files) {
    const target = `${path}/${directory}/${file.path}`;
    if (file.path.includes('/')) steps.push('mkdir', target.slice(0, target.lastIndexOf('/')), '755');
    steps.push('file', target, (file.mode & 0o7777).toString(8), file.content);
    const { uid = 0, gid = 0 } = file;
    if (uid !== 0 || gid !== 0) steps.push('chown', target, String(uid), String(gid));
  }
  steps.push('symlink', directory, `${path}/..data_tmp`, 'rename', `${path}/..data_tmp`, `${path}/..data`);
  const names = [...new Set(files.map((file) => file.path.split('/')[0] as string))];
  for (const name of names.filter((each) => !old?.names.includes(each))) {
    // A subPath mounted before the file existed has created a directory here.
    if (old) steps.push('remove', `${path}/${name}`);
    steps.push('symlink', `..data/${name}`, `${path}/${name}`);
  }
  for (const name of old?.names ?? []) if (!names.includes(name)) steps.push('remove', `${path}/${name}`);
  if (old) steps.push('remove', `${path}/${old.directory}`);
  await agent.batch(steps);
  volumes.set(path, { directory, names });
}

/**
 * Discards the state of removed volumes below `directory`, so that a recreated one, as for a static pod, starts empty.
 */
export function clearWriteCache(agent: Agent, directory: string): void {
  const volumes = written.get(agent);
  for (const path of volumes?.keys() ?? []) if (path.startsWith(`${directory}/`)) volumes?.delete(path);
}

/** The command that applies fsGroup to a volume. */
export function groupCommand(path: string, gid: number, onlyIfNeeded: boolean): string[] {
  const script =
    '[ -n "$3" ] && [ "$(stat -c %g "$1")" = "$2" ] || { chgrp -R "$2" "$1" && chmod -R ug+rwX "$1" && find "$1" -type d -exec chmod g+s {} +; }';
  return ['/bin/sh', '-c', script, 'sh', path, String(gid), onlyIfNeeded ? 'yes' : ''];
}

/**
 * The command that rejects a subPath that escapes its volume, and creates missing directories with the volume's mode.
 */
export function subPathCommand(path: string, subPath: string): string[] {
  const script = `root=$(realpath "$1") || exit
there="$root/$2"
while [ ! -e "$there" ] && [ ! -L "$there" ]; do missing=$there; there=\${there%/*}; done
case "$(realpath "$there")/" in
  "\${root%/}"/*) ;;
  *) echo "${subPathEscapes}" >&2; exit 1 ;;
esac
[ -z "$missing" ] || { mkdir -p "$root/$2" && chmod -R "$(stat -c %a "$root")" "$missing"; }`;
  return ['/bin/sh', '-c', script, 'sh', path, subPath];
}
