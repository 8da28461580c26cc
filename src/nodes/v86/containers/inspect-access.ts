// Reads the owners and modes along a path in a container, and the users of its processes. It runs on the node, so it
// works with any image, and reads no file contents.

import { cleanPath } from '../../../base/files/path.ts';
import type { FileMode, PathAccess, ProcessUser } from '../../../kubernetes/cri/inspection.ts';
import type { Agent } from '../../machine/agent.ts';
import type { Container } from './container.ts';
import { nodePathOf } from './hosted-containers.ts';

const decoder = new TextDecoder();
const maxDepth = 32;
const timeoutMs = 5000;
/** CAP_DAC_OVERRIDE and CAP_DAC_READ_SEARCH. */
const overridingCapabilities = 0b110n;

const script = 'for path; do [ ! -L "$path" ] && stat -c "%A %u %g" "$path" || exit; done';

async function readModes(agent: Agent, container: Container, path: string): Promise<FileMode[]> {
  const names = cleanPath(`/${path}`).split('/').filter(Boolean).slice(0, maxDepth);
  const paths = names.map((_, i) => `/${names.slice(0, i + 1).join('/')}`);
  const { stdout } = await agent.run({
    command: ['/bin/sh', '-c', script, 'sh', ...paths.map((each) => nodePathOf(container, each))],
    timeout: timeoutMs,
  });
  const lines = decoder.decode(stdout).split('\n').filter(Boolean);
  return lines.map((line, i) => {
    const [mode = '', uid, gid] = line.split(' ');
    return { path: paths[i]!, mode, uid: Number(uid), gid: Number(gid) };
  });
}

/** `status`: the text of /proc/PID/status. */
function userIn(status: string): ProcessUser {
  const value = (key: string) => new RegExp(`^${key}:(.*)`, 'm').exec(status)?.[1]?.trim() ?? '';
  const ids = (key: string) => (value(key).match(/\d+/g) ?? []).map(Number);
  // The last of the four IDs is the one for file access.
  return {
    name: value('Name'),
    uid: ids('Uid').at(-1) ?? 0,
    gids: [...new Set([...ids('Gid').slice(-1), ...ids('Groups')])],
    ignoresModes: (BigInt(`0x0${value('CapEff')}`) & overridingCapabilities) !== 0n,
  };
}

async function readUsers(agent: Agent, { cgroup }: Container): Promise<ProcessUser[]> {
  const [members] = await agent.read([`/sys/fs/cgroup${cgroup}/cgroup.procs`]);
  const pids = decoder.decode(members).match(/\d+/g) ?? [];
  const statuses = await agent.read(pids.map((pid) => `/proc/${pid}/status`));
  return statuses.flatMap((status) => (status?.length ? userIn(decoder.decode(status)) : []));
}

export async function inspectAccess(agent: Agent, container: Container, path: string): Promise<PathAccess> {
  const files = await readModes(agent, container, path);
  return { files, processes: container.stream ? await readUsers(agent, container) : [] };
}
