// Conformance tests for container processes: command, environment, logs, exec, network and limits.

import { expect, test } from 'vitest';
import { skipIf } from '../../../../base/lib/testing/skip.ts';
import { decoder, type Kit } from './kit.ts';

export function testProcesses({
  subject,
  capabilities,
  processes,
  real,
  sandboxConfig,
  containerConfig,
  withPod,
  start,
  exited,
  logText,
  reasonOf,
}: Kit): void {
  test('command and args are joined; logs keep order, streams and timestamps', async () => {
    await withPod(async (pod) => {
      const id = await start(pod, ['sh', '-c'], { args: ['echo one; echo two >&2; echo three'] });
      await exited(id);
      expect(await logText(id, {}, 'stdout')).toBe('one\nthree\n');
      expect(await logText(id, {}, 'stderr')).toBe('two\n');
      expect((await logText(id, { tailLines: 1 })).split('\n')).toHaveLength(2);
      for await (const line of subject.runtime.logs(id, {}))
        expect(line.timestamp).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z$/);
    });
  });

  test('an unfinished line is logged when the container exits, without a newline', async () => {
    await withPod(async (pod) => {
      const id = await start(pod, ['sh', '-c', 'echo -n "Name: "; echo -n x; echo asked >&2; sleep 1000']);
      for await (const { stream } of subject.runtime.logs(id, { follow: true })) if (stream === 'stderr') break;
      expect(await logText(id)).toBe('asked\n');
      const followed = logText(id, { follow: true });
      await subject.runtime.stopContainer(id, 0);
      await exited(id);
      expect(await followed).toBe('asked\nName: x');
      expect(await logText(id, { tailLines: 1 })).toBe('Name: x');
    });
  });

  test('a long line is logged in parts of 16 KiB', async () => {
    await withPod(async (pod) => {
      const id = await start(pod, ['sh', '-c', `echo ${'x'.repeat(2 * 16384 + 5)}`]);
      await exited(id);
      const sizes = [];
      for await (const { content } of subject.runtime.logs(id, {})) sizes.push(content.length);
      expect(sizes).toEqual([16384, 16384, 6]);
    });
  });

  test('logs can be followed until exit and read afterwards', async () => {
    await withPod(async (pod) => {
      const id = await start(pod, ['sh', '-c', 'echo begin; sleep 1; echo end']);
      const followed = logText(id, { follow: true });
      await exited(id);
      expect(await followed).toBe('begin\nend\n');
      expect(await logText(id)).toBe('begin\nend\n');
    });
  });

  test('following a log stops when the signal aborts', async () => {
    await withPod(async (pod) => {
      const id = await start(pod, ['sleep', '1000']);
      const controller = new AbortController();
      const followed = logText(id, { follow: true, signal: controller.signal });
      await subject.pass(50);
      controller.abort();
      expect(await followed).toBe('');
      await subject.runtime.stopContainer(id, 0);
    });
  });

  test('environment reaches the container, its hostname is the pod', async () => {
    const config = sandboxConfig({ hostname: 'web-0' });
    await withPod(async (pod) => {
      const id = await start(pod, ['sh', '-c', 'echo "$GREETING from $(hostname)"'], {
        envs: [{ key: 'GREETING', value: 'hello world' }],
      });
      await exited(id);
      expect(await logText(id)).toBe('hello world from web-0\n');
    }, config);
  });

  test('exec runs a command to completion', async () => {
    await withPod(async (pod) => {
      const id = await start(pod, ['sleep', '1000']);
      const result = await subject.runtime.execSync(id, ['sh', '-c', 'echo out; echo err >&2; exit 7'], 30);
      expect(decoder.decode(result.stdout)).toBe('out\n');
      expect(decoder.decode(result.stderr)).toBe('err\n');
      expect(result.exitCode).toBe(7);
      expect(await reasonOf(subject.runtime.execSync(id, ['sleep', '100'], 1))).toBe('DeadlineExceeded');
      await subject.runtime.stopContainer(id, 0);
      expect(await reasonOf(subject.runtime.execSync(id, ['true'], 1))).toBe('FailedPrecondition');
    });
  });

  real('exec streams: stdin, stdout, stderr, exit code, kill', async () => {
    await withPod(async (pod) => {
      const id = await start(pod, ['sleep', '1000']);
      const process = await subject.runtime.exec(id, {
        command: ['sh', '-c', 'cat; echo done >&2; exit 9'],
        tty: false,
        stdin: true,
      });
      const writer = process.stdin.getWriter();
      await writer.write(new TextEncoder().encode('typed\n'));
      await writer.close();
      expect(await new Response(process.stdout).text()).toBe('typed\n');
      expect(await new Response(process.stderr).text()).toBe('done\n');
      expect(await process.exited).toBe(9);
      const endless = await subject.runtime.exec(id, { command: ['sleep', '1000'], tty: false, stdin: false });
      endless.kill();
      expect(await endless.exited).toBeGreaterThan(128);
    });
  });

  real('a terminal has a size', async () => {
    await withPod(async (pod) => {
      const id = await start(pod, ['sleep', '1000']);
      const process = await subject.runtime.exec(id, {
        command: ['sh', '-c', 'sleep 1; stty size'],
        tty: true,
        stdin: true,
      });
      process.resize(132, 43);
      expect(await new Response(process.stdout).text()).toContain('43 132');
      expect(await process.exited).toBe(0);
    });
  });

  real('a working directory, PID 1, the pod address and DNS settings are those of the container', async () => {
    await withPod(async (pod) => {
      const ip = (await subject.runtime.listPodSandboxes()).find((sandbox) => sandbox.id === pod)?.ip ?? '?';
      const id = await start(pod, ['sh', '-c', 'pwd; echo $$; cat /etc/resolv.conf /etc/hosts; ip addr'], {
        workingDir: '/tmp',
      });
      await exited(id);
      const text = await logText(id);
      expect(text.startsWith('/tmp\n1\n')).toBe(true);
      expect(text).toContain('nameserver 10.96.0.10');
      expect(text).toContain('search default.svc.cluster.local');
      expect(text).toContain('options ndots:5');
      expect(text).toContain(`inet ${ip}`);
    });
  });

  real("a host-network pod's /etc/hosts is a copy of the node's, with the aliases", async () => {
    const config = sandboxConfig({ hostNetwork: true, hostAliases: [{ ip: '10.1.2.3', hostnames: ['db'] }] });
    const node = decoder.decode((await subject.os.run(['cat', '/etc/hosts'])).stdout);
    await withPod(async (pod) => {
      const id = await start(pod, ['cat', '/etc/hosts']);
      await exited(id);
      const [header, ...rest] = (await logText(id)).split('\n');
      expect(header).toBe('# Kubernetes-managed hosts file (host network).');
      expect(rest.join('\n').split('\n# Entries added by HostAliases.\n')).toEqual([
        capabilities.nodeHosts ? expect.stringMatching(capabilities.nodeHosts) : node,
        '10.1.2.3\tdb\n',
      ]);
    }, config);
  });

  real('a missing command cannot be started', async () => {
    await withPod(async (pod) => {
      const id = await subject.runtime.createContainer(pod, containerConfig(['/no/such/command']));
      const reason = await reasonOf(subject.runtime.startContainer(id));
      const status = await subject.runtime.containerStatus(id);
      expect(reason).not.toBe('resolved');
      expect(status.state === 'exited' ? status.exitCode : 128).toBeGreaterThan(125);
    });
  });

  real('shared memory has 64 MiB', async () => {
    await withPod(async (pod) => {
      const id = await start(pod, ['sh', '-c', "df -m /dev/shm | awk 'END {print $2}'"]);
      await exited(id);
      expect(await logText(id)).toBe('64\n');
    });
  });

  real('containers of one pod share its network', async () => {
    await withPod(async (pod) => {
      const server = await start(pod, ['sh', '-c', 'echo shared | nc -l -p 7000']);
      await subject.pass(1000);
      const client = await start(pod, ['sh', '-c', 'nc 127.0.0.1 7000 < /dev/null'], {
        metadata: { name: 'client', attempt: 0 },
      });
      await exited(client);
      expect(await logText(client)).toBe('shared\n');
      await exited(server);
    });
  });

  skipIf(!(capabilities.memoryLimits ?? processes) && 'not applicable: the runtime lacks this capability').test(
    'a container that exceeds its memory limit is OOM-killed',
    async () => {
      await withPod(async (pod) => {
        const id = await start(pod, ['sh', '-c', 'x=0123456789abcdef; while true; do x=$x$x; done'], {
          resources: { memoryLimitInBytes: 8 * 2 ** 20 },
        });
        expect(await exited(id)).toMatchObject({ exitCode: 137, reason: 'OOMKilled' });
      });
    },
  );
}
