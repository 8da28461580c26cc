// Runs etcdctl or etcdutl for `kubectl exec` in etcd's static pod, with the container's files and variables.

import { onAbort } from '../../base/lib/async/on-abort.ts';
import { attempt } from '../../base/lib/errors.ts';
import { shellSplit } from '../../base/lib/shell-commands.ts';
import type { ContainerHost } from '../cri/hosted-container.ts';
import { executableName } from '../cri/hosted-exec.ts';
import type { NodeFiles } from '../cri/node-files.ts';
import { badFeature } from './errors.ts';
import type { EtcdctlIo } from './io.ts';
import { runEtcdctl, versionText } from './run.ts';

const unsupported = () =>
  badFeature("in Drydock, etcd's container runs only a single etcdctl or etcdutl command: use ssh on its node");

const assignment = /^\w+=/;
const trailingSlashExceptRoot = /(?<=.)\/$/;

/** Unwraps `sh -c "NAME=VALUE etcdctl ..."` and `env NAME=VALUE etcdctl ...`. */
function parseCommand({ command, env: inherited }: ContainerHost) {
  const env = { ...inherited };
  const isShellScript = command[1] === '-c' && executableName(command).endsWith('sh');
  const words = isShellScript ? attempt(() => shellSplit(command[2] ?? '', env)) : [...command];
  if (!words) throw unsupported();
  if (executableName(words) === 'env') words.shift();
  while (assignment.test(words[0] ?? '')) {
    const [name = '', ...value] = words.shift()!.split('=');
    env[name] = value.join('=');
  }
  const program = executableName(words);
  if (program === 'etcd' && /^--?version$/.test(words[1] ?? '')) return { program, args: [], env } as const;
  if (program !== 'etcdctl' && program !== 'etcdutl') throw unsupported();
  return { program, args: words.slice(1), env } as const;
}

function containerFiles(host: ContainerHost, node: NodeFiles): EtcdctlIo['files'] {
  const resolve = (name: string) => {
    const parts: string[] = [];
    for (const part of name.split('/'))
      if (part === '..') parts.pop();
      else if (part && part !== '.') parts.push(part);
    const path = `/${parts.join('/')}`;
    return { path, onNode: host.nodePath?.(path)?.replace(trailingSlashExceptRoot, '') };
  };
  return {
    async read(name) {
      const { path, onNode } = resolve(name);
      if (!onNode) return host.read(path);
      const bytes = await node.read(onNode);
      return bytes && new TextDecoder().decode(bytes);
    },
    write(name, content) {
      const { path, onNode } = resolve(name);
      return onNode ? node.write(onNode, content, 0o600) : host.write(path, content);
    },
    async list(name) {
      const { path, onNode } = resolve(name);
      // On hollow nodes, a container has no directories outside its volumes.
      if (!onNode) return ['/', '/tmp'].includes(path) ? [] : undefined;
      if ((await node.stat(onNode))?.type !== 'directory') return undefined;
      return (await node.list(onNode)).map((entry) => entry.path);
    },
  };
}

export async function runInContainer(
  host: ContainerHost,
  files: NodeFiles,
  io: Pick<EtcdctlIo, 'clock' | 'dial' | 'image' | 'membership'>,
): Promise<void> {
  const { program, args, env } = parseCommand(host);
  if (program === 'etcd') {
    await host.print?.('stdout', `${versionText('etcd Version', io.image)}\n`);
    return host.exit(0);
  }
  const interrupted = new AbortController();
  onAbort(host.signal, () => interrupted.abort());
  const exited = runEtcdctl(program, args, {
    ...io,
    env,
    signal: interrupted.signal,
    stdin: host.stdin ?? new ReadableStream({ start: (controller) => controller.close() }),
    stdout: (data) => host.print?.('stdout', data),
    stderr: (text) => void host.print?.('stderr', text),
    files: containerFiles(host, files),
    exec: () => Promise.reject(unsupported()),
  });
  host.onTerminate(async () => {
    interrupted.abort();
    await exited;
  });
  host.exit(await exited);
}
