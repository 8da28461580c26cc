// A private Docker Engine for tests: Debian's dockerd with its own network namespace, mount namespace and socket. It
// needs root but no registry or network, and does not affect other software on the machine. engine-kinds.ts chooses the version.

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packTar } from 'modern-tar';
import { DockerClient } from '../client/client.ts';
import { followProgress } from '../client/progress.ts';
import { chosenEngine, prepareEngine } from './engine-kinds.ts';

/** The reason to skip, or undefined if an engine can be started. */
export const noEngine: string | undefined =
  process.env['DRYDOCK_TEST_DOCKER'] === '0'
    ? 'Docker tests: not part of this tier'
    : process.platform !== 'linux' || process.getuid?.() !== 0
      ? 'Docker tests: needs root on Linux'
      : !existsSync('/usr/sbin/dockerd')
        ? 'Docker tests: docker.io is not installed'
        : !existsSync('/bin/busybox')
          ? 'Docker tests: busybox-static is not installed'
          : undefined;

// A machine without an init system may have no cgroups mounted. Uses v2 if the memory controller is not bound to v1.
const prepare = `
if ! grep -q ' /sys/fs/cgroup' /proc/self/mounts; then
  if [ "$(awk '$1 == "memory" { print $2 }' /proc/cgroups)" = 0 ]; then mount -t cgroup2 cgroup2 /sys/fs/cgroup
  else mount -t tmpfs cgroup /sys/fs/cgroup; fi
fi
for each in $(awk -F: '$1 > 0 { print $2 }' /proc/self/cgroup); do
  name=\${each#name=}; options=$each; [ "$name" = "$each" ] || options=none,$each
  grep -q " /sys/fs/cgroup/$name cgroup" /proc/self/mounts && continue
  mkdir -p "/sys/fs/cgroup/$name"; mount -t cgroup -o "$options" cgroup "/sys/fs/cgroup/$name"
done
# a containerd of the machine is none of ours
mkdir -p /run/containerd; mount -t tmpfs tmpfs /run/containerd
ip link set lo up
# a Docker host need not have these, so they are hidden in this mount namespace
for tool in nft ip nsenter; do
  for path in /bin/$tool /sbin/$tool /usr/bin/$tool /usr/sbin/$tool; do [ ! -f $path ] || mount --bind /dev/null $path; done
done
echo ready; exec sleep infinity`;

export interface TestEngine {
  socketPath: string;
  docker: DockerClient;
  /** nsenter arguments for the engine's namespaces. */
  enter: readonly string[];
  /** Kills the engine to simulate a crash. */
  kill(): Promise<void>;
  start(): Promise<void>;
  /** Stops the engine and its containers, as a reboot does, and starts it again. */
  restart(): Promise<void>;
  stop(): Promise<void>;
}

const wait = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));

/** With `diskMebibytes`, the engine's data is on a tmpfs of that size. */
export async function startTestEngine({ diskMebibytes = 0 } = {}): Promise<TestEngine> {
  const { path, settings } = prepareEngine(chosenEngine());
  const directory = mkdtempSync(join(tmpdir(), 'drydock-engine-'));
  const socketPath = join(directory, 'docker.sock');
  const docker = new DockerClient(socketPath);
  const space = spawn('unshare', ['--mount', '--net', 'sh', '-c', prepare], { stdio: ['ignore', 'pipe', 'inherit'] });
  await new Promise((resolve) => space.stdout.once('data', resolve));
  const enter = ['--target', String(space.pid), '--mount', '--net'];
  const dataRoot = join(directory, 'data');
  let daemon: ChildProcess | undefined;
  const log = join(directory, 'log');

  async function start(): Promise<void> {
    const folders = ['--data-root', dataRoot, '--exec-root', join(directory, 'exec')];
    const files = ['--pidfile', join(directory, 'docker.pid'), '--host', `unix://${socketPath}`];
    const output = openSync(log, 'a');
    // Ignore the machine's daemon.json.
    const configuration = join(directory, 'daemon.json');
    writeFileSync(configuration, JSON.stringify(settings));
    const options = ['dockerd', '--config-file', configuration, ...folders, ...files];
    // dockerd exits if containerd takes more than 15 s to start, as on a busy machine.
    for (let launches = 0; launches < 4; launches++) {
      daemon = spawn('nsenter', [...enter, ...options], {
        stdio: ['ignore', output, output],
        env: { ...process.env, PATH: path },
      });
      while (daemon.exitCode === null) {
        const up = await docker.json('GET', '/info').then(
          () => true,
          () => false,
        );
        if (up) return;
        await wait(100);
      }
    }
    throw new Error(`the engine does not start:\n${readFileSync(log, 'utf8').slice(-2000)}`);
  }

  async function end(signal: NodeJS.Signals): Promise<void> {
    const ended = new Promise((resolve) => daemon?.once('exit', resolve));
    if (daemon?.exitCode !== null || !daemon.kill(signal)) return;
    await ended;
  }

  async function stop(): Promise<void> {
    await end('SIGTERM');
    space.kill('SIGKILL');
    rmSync(directory, { recursive: true, force: true });
  }

  try {
    if (diskMebibytes > 0)
      execFileSync('nsenter', [
        ...enter,
        'mount',
        '--mkdir',
        '-t',
        'tmpfs',
        '-o',
        `size=${diskMebibytes}m`,
        'tmpfs',
        dataRoot,
      ]);
    await start();
    await loadBusybox(docker);
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    socketPath,
    docker,
    enter,
    kill: () => end('SIGKILL'),
    start,
    restart: () => end('SIGTERM').then(start),
    stop,
  };
}

/** Debian's static busybox as the image busybox:latest. */
async function loadBusybox(docker: DockerClient): Promise<void> {
  const program = readFileSync('/bin/busybox');
  const applets = execFileSync('/bin/busybox', ['--list'], { encoding: 'utf8' }).trim().split('\n');
  const body = await packTar([
    ...['bin', 'etc', 'proc', 'root', 'sys', 'dev', 'tmp'].map((name) => ({
      header: { name: `${name}/`, type: 'directory' as const, mode: name === 'tmp' ? 0o1777 : 0o755, size: 0 },
    })),
    { header: { name: 'bin/busybox', mode: 0o755, size: program.length }, body: program },
    ...applets
      .filter((name) => name !== 'busybox')
      .map((name) => ({ header: { name: `bin/${name}`, type: 'symlink' as const, linkname: 'busybox', size: 0 } })),
  ]);
  const query = { fromSrc: '-', repo: 'busybox', tag: 'latest', changes: ['ENV PATH=/bin'].join('\n') };
  await followProgress(await docker.open('POST', '/images/create', { query, body }));
}
