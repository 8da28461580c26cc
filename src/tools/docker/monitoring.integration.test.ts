// Observing and limiting containers on a Linux node: stats, top, attach, logs, init, capabilities and resources.

import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../test/integration/support/index.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { noImage } from '../../nodes/machine/testing/image.ts';
import { Shell } from '../../shell/shell.ts';

const pollOptions = { timeout: 60_000, interval: 200 };

skipIf(noImage).describe('docker', { timeout: 180_000 }, () => {
  let cluster: AddonCluster;
  const ok = (line: string) => cluster.ok(line);
  const failure = async (line: string) => {
    const { code, stdout, stderr } = await cluster.sh(line);
    expect(code, line).not.toBe(0);
    return stdout + stderr;
  };
  const until = (line: string, pattern: RegExp) =>
    expect.poll(async () => (await cluster.sh(line)).stdout, pollOptions).toMatch(pattern);
  const inspect = async (name: string, template: string) =>
    (await ok(`docker inspect -f '${template}' ${name}`)).trim();

  /** Runs a line on a terminal at which the test types. */
  function interact(line: string) {
    const keys = new TransformStream<Uint8Array, Uint8Array>();
    const keyboard = keys.writable.getWriter();
    const ctrlC = new AbortController();
    let screen = '';
    const print = (data: string | Uint8Array) => {
      screen += new TextDecoder().decode(toBytes(data));
    };
    const tty = { columns: 100, rows: 30, onResize: () => () => {} };
    const io = { ...cluster.io, tty, stdin: keys.readable, stdout: print, stderr: print, signal: ctrlC.signal };
    return {
      exited: new Shell().run(line, io),
      type: (text: string) => void keyboard.write(toBytes(text)),
      interrupt: () => ctrlC.abort(),
      shows: (pattern: RegExp) => expect.poll(() => screen, pollOptions).toMatch(pattern),
    };
  }

  beforeAll(async () => {
    cluster = await startAddonCluster({ addons: [], nodes: 'linux', workers: 1 });
  }, 400_000);
  afterEach(() => cluster.sh('docker rm -f $(docker ps -aq)'));
  afterAll(() => cluster?.stop());

  test('stats shows the usage and the limits', async () => {
    const work = 'dd if=/dev/zero of=/dev/shm/a bs=1M count=8; ping -c 1 -s 5000 172.17.0.1; while :; do :; done';
    await ok(`docker run -d --name busy --cpus 0.2 -m 32m busybox sh -c '${work}'`);
    await ok('docker run -d --name idle busybox sleep 600; docker create --name new busybox');
    await until('docker logs busy', /1 packets received/);
    await until('docker exec busy cat /sys/fs/cgroup/cpu.max', /^20000 100000/);
    await until('docker exec busy cat /sys/fs/cgroup/cpu.stat', /nr_throttled [1-9]/);
    await until('docker stats --no-stream --format {{.CPUPerc}} busy', /^(1\d|2[0-5])\.\d\d%/);
    expect(JSON.parse(await ok('docker container stats --no-stream --format json busy'))).toMatchObject({
      Container: 'busy',
      MemUsage: expect.stringMatching(/^[89](\.\d+)?MiB \/ 32MiB$/),
      NetIO: expect.stringMatching(/^[5-9][.\d]*kB \/ [5-9][.\d]*kB$/),
      PIDs: '1',
    });
    expect(await ok('docker stats --no-stream --format {{.Name}}')).toBe('idle\nbusy\n');
    expect(await ok('docker stats --no-stream -a')).toMatch(
      /^CONTAINER ID +NAME +CPU % +MEM USAGE \/ LIMIT +MEM % +NET I\/O +BLOCK I\/O +PIDS\n\w{12} +new +0.00% +0B \/ 0B .*\n\w{12} +idle +0.00% .*GiB/,
    );

    const stream = interact('docker stats --format {{.Name}}');
    await stream.shows(/idle\nbusy\n/);
    await ok('docker rm -f busy');
    await stream.shows(/\[Jidle\n$/);
    stream.interrupt();
    expect(await stream.exited).toBe(130);
  });

  test('an OOM kill ends the largest process, and is forgotten at the next start', async () => {
    const hog = 'dd if=/dev/zero of=/dev/null bs=64M count=1';
    const once = `[ -e /ran ] && exec sleep 600; touch /ran; exec ${hog}`;
    expect((await cluster.sh(`docker run --name app -m 16m busybox sh -c '${once}'`)).code).toBe(137);
    expect(await inspect('app', '{{.State.OOMKilled}} {{.State.ExitCode}}')).toBe('true 137');
    await ok('docker start app; docker kill app');
    expect(await inspect('app', '{{.State.OOMKilled}} {{.State.ExitCode}}')).toBe('false 137');

    await ok('docker start app');
    expect((await cluster.sh(`docker exec app ${hog}`)).code).toBe(137);
    expect(await inspect('app', '{{.State.Status}}')).toBe('running');
    await ok(`docker run --name parent -m 16m busybox sh -c '${hog}; true'`);
    expect(await inspect('parent', '{{.State.OOMKilled}} {{.State.ExitCode}}')).toBe('true 0');
  });

  test('CPU shares, quotas and the process limit apply', async () => {
    const spin = "busybox sh -c 'while :; do :; done'";
    await ok(`docker run -d --name low -c 256 --cpuset-cpus 0 ${spin}; docker run -d --name high ${spin}`);
    const ratio = async () => {
      const output = await ok('docker stats --no-stream --format {{.CPUPerc}} high low');
      const [high = 0, low = 1] = output.split('\n').map(Number.parseFloat);
      return Math.round(high / low);
    };
    await expect.poll(ratio, pollOptions).toBe(4);
    await ok('docker rm -f low high');

    const quota = 'docker run --cpu-period 50000 --cpu-quota 25000 busybox cat /sys/fs/cgroup/cpu.max';
    expect(await ok(quota)).toBe('25000 50000\n');
    const forks = "docker run --pids-limit 4 busybox sh -c 'for i in 1 2 3 4; do sleep 9 & done'";
    expect(await failure(forks)).toContain("can't fork");
    await ok('docker run --pids-limit 100000 -c 2 busybox true && docker run -c 262144 busybox true');
    expect((await cluster.sh('docker run -m 5m busybox true')).stderr).toContain('Minimum memory limit allowed is 6MB');
  });

  test('an init reaps zombies and forwards signals', async () => {
    const orphan = "sh -c 'true & exec true'";
    await ok('docker run -d --name plain busybox sleep 600; docker run -d --name app --init -u 7 busybox sleep 600');
    await ok(`docker exec plain ${orphan}; docker exec app ${orphan}`);
    await until('docker exec plain ps -o stat', /Z/);
    await until(
      'docker exec app ps -o pid,args',
      /^PID.*\n +1 \/sbin\/docker-init -- sleep 600\n.*sleep 600\n.*args\n$/,
    );
    expect(await ok('docker top app')).toMatch(
      /^UID {17}PID +PPID +C +STIME +TTY +TIME +CMD\n7 +(\d+) .* \/sbin\/docker-init -- sleep 600\n7 +\d+ +\1 .* \? +00:00:0\d +sleep 600\n$/,
    );
    expect(await ok('docker container top plain -o pid,user,comm')).toMatch(/^PID +USER +COMMAND\n\d+ +root +sleep\n$/);
    expect(await ok('docker stop app; docker wait app')).toBe('app\n143\n');
    expect(await inspect('app', '{{.HostConfig.Init}} {{.Path}}')).toBe('true sleep');
    expect(await failure('docker top app')).toContain('is not running');
    expect(await cluster.ok('docker run -i --init --read-only debian cat', 'input')).toBe('input');
    expect((await cluster.sh('docker run --init busybox missing')).code).toBe(127);
  });

  test('capabilities are added and dropped', async () => {
    const effective = async (flags: string) =>
      (await ok(`docker run --rm ${flags} busybox grep CapEff /proc/1/status`)).trim().slice(-16);
    expect(await effective('--cap-drop ALL --cap-add chown')).toBe('0000000000000001');
    expect(await effective('-t --cap-add CAP_NET_ADMIN')).toBe('00000000a80435fb');
    expect(await effective('--cap-add all --cap-add chown --cap-drop CHOWN')).toBe('000001fffffffffe');
    // Unlike in a pod, a capability that is in both lists is kept.
    expect(await effective('--cap-add NET_ADMIN --cap-drop net_admin')).toBe('00000000a80435fb');
    expect(await effective('--cap-add ALL --cap-drop ALL')).toBe('000001ffffffffff');

    expect(await failure('docker run busybox ip link set eth0 down')).toContain('Operation not permitted');
    await ok('docker run -d --name app --cap-add net_admin --cap-drop chown busybox sleep 600');
    await ok('docker exec app ip link set eth0 down');
    expect(await failure('docker exec app chown 1 /tmp')).toContain('Operation not permitted');
    expect(await inspect('app', '{{.HostConfig.CapAdd}} {{.HostConfig.CapDrop}}')).toBe('[CAP_NET_ADMIN] [CAP_CHOWN]');
  });

  test('the detach keys leave a container with a TTY running', async () => {
    const run = interact('docker run -it --init --name shell busybox');
    await run.shows(/# /);
    run.type('greeting=hello; echo $((6 * 7))\r');
    await run.shows(/42/);
    run.type('\x10');
    run.type('\x11');
    expect(await run.exited).toBe(0);

    const attached = interact('docker attach --detach-keys ctrl-x,x shell');
    attached.type('echo $greeting; stty size; sleep 600\r');
    await attached.shows(/hello\s+30 100/);
    await until('docker top shell', /sleep 600/);
    attached.type('\x03');
    await attached.shows(/\^C.*# /s);
    attached.type('\x18x');
    expect(await attached.exited).toBe(1);
    await attached.shows(/read escape sequence/);

    expect(await failure('echo | docker attach shell')).toContain('the input device is not a TTY');
    const last = interact('docker container attach shell');
    last.type('exit 5\r');
    expect(await last.exited).toBe(5);
    expect(await failure('docker attach shell')).toContain('You cannot attach to a stopped container');
  });

  test('attach passes input and Ctrl-C to a container without a TTY', async () => {
    await ok(`docker run -di --init --name app busybox sh -c 'while read line; do echo got $line; done'`);
    const quiet = interact('docker attach --sig-proxy=false app');
    quiet.type('one\n');
    await quiet.shows(/got one/);
    quiet.interrupt();
    await quiet.exited;

    const attached = interact('docker attach app');
    attached.type('two\n');
    await attached.shows(/^got two\n$/);
    attached.interrupt();
    await attached.exited;
    expect(await ok('docker wait app')).toBe('130\n');
  });

  test('logs are selected by time', async () => {
    await ok("docker run --name app busybox sh -c 'echo one; echo two; echo three'");
    const [, second] = (await ok('docker logs -t app')).match(/^\S+/gm) ?? [];
    expect(await ok(`docker logs --since ${second} app`)).toBe('two\nthree\n');
    expect(await ok(`docker logs --since 1h --until ${second} app`)).toBe('one\ntwo\n');
    expect(await ok('docker logs --since -1h app')).toBe('');
    await ok('docker run -d --name quiet busybox sleep 600');
    expect(await ok('docker logs -f --until 1m quiet')).toBe('');
  });

  test('Tab completes containers and capabilities', async () => {
    await ok('docker create --name app busybox');
    for (const line of ['stats', 'top', 'container attach', 'rename', 'run --link']) {
      expect(await cluster.complete(`docker ${line} a`), line).toEqual(['app']);
    }
    expect(await cluster.complete('docker run --cap-add NET_A')).toEqual(['NET_ADMIN']);
  });

  test.each([
    ['run --cap-add foo busybox', 'invalid CapAdd: unknown capability: "CAP_FOO"'],
    ['run --cpus 0.001 busybox', 'range of CPUs is from 0.01'],
    ['run -c 1 busybox', 'invalid CPU shares (1): the range is from 2 to 262144'],
    ['run -c 262145 busybox', 'invalid CPU shares (262145)'],
    ['run -m lots busybox', `invalid argument "lots" for "-m, --memory" flag: invalid size: 'lots'`],
    ['run --memory-swap 10m busybox', 'You should always set the Memory limit'],
    ['run --cpuset-cpus 0,1 busybox', 'Requested CPUs are not available'],
    ['run --memory-reservation 10m busybox', 'the only memory setting is the hard limit'],
    ['stats --no-stream missing', 'No such container: missing'],
  ])('docker %s is refused', async (line, message) => {
    expect(await failure(`docker ${line}`)).toContain(message);
  });
});
