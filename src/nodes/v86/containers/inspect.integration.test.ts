import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import type { BufferedPython } from '../../../kubernetes/cri/inspection.ts';
import { plainContainer } from '../../../kubernetes/cri/plain-config.ts';
import type { ContainerConfig } from '../../../kubernetes/cri/runtime.ts';
import { noImage } from '../../machine/testing/image.ts';
import type { V86Node } from '../index.ts';
import type { V86Runtime } from '../runtime.ts';
import { startTestNodes } from '../testing/node.ts';
import { sandboxConfig } from '../testing/pods.ts';
import { inspectFiles } from './inspect-files.ts';

skipIf(noImage).describe('pod inspection on a Linux node', () => {
  let node: V86Node;
  let runtime: V86Runtime;

  beforeAll(async () => {
    node = (await startTestNodes(1))[0]!;
    runtime = node.runtime as V86Runtime;
    await runtime.pullImage('busybox');
  });
  afterAll(() => node.machine.stop());

  async function start(command: string[], config: Partial<ContainerConfig> = {}) {
    const pod = await runtime.runPodSandbox(sandboxConfig('app'));
    const container = await runtime.createContainer(pod, plainContainer('busybox', command, config));
    await runtime.startContainer(container).catch(() => {});
    return { pod, container, shell: (script: string) => runtime.execSync(container, ['sh', '-c', script], 30) };
  }

  test('reports listening sockets with their addresses, and the current resolv.conf', async () => {
    const { pod, container, shell } = await start([
      'sh',
      '-c',
      'httpd -p 127.0.0.1:8080; httpd -p 81; httpd -f -p 0.0.0.0:82',
    ]);
    const sockets = async () =>
      (await runtime.inspectPod(pod)).listeners?.map(({ address, port }) => `${address} ${port}`).sort();
    await expect.poll(sockets).toEqual(['0.0.0.0 82', '127.0.0.1 8080', ':: 81']);
    expect(await runtime.inspectPod(pod)).toMatchObject({
      nameservers: ['10.96.0.10'],
      searches: ['default.svc.cluster.local'],
    });
    await shell('echo nameserver 10.96.0.99 > /etc/resolv.conf');
    expect(await runtime.inspectPod(pod)).toMatchObject({ nameservers: ['10.96.0.99'], searches: [] });
    await runtime.stopContainer(container, 0);
    const next = await runtime.createContainer(
      pod,
      plainContainer('busybox', ['sleep', '9'], { metadata: { name: 'main', attempt: 1 } }),
    );
    await runtime.startContainer(next);
    await runtime.stopContainer(next, 0);
    expect((await runtime.inspectPod(pod)).listenersAtStop).toHaveLength(3);
  });

  test("lists an exited container's files, and reports a shell that ignores SIGTERM", async () => {
    const { pod, container, shell } = await start(['sh', '-c', 'sleep 999; true']);
    await shell('mkdir -p /app/node_modules/a/lib; printf "1\\nprocess.env.A\\n" > /app/main.js');
    expect((await runtime.inspectPod(pod)).containers[0]?.ignoresStop).toEqual(['sh', 'sleep']);
    await runtime.stopContainer(container, 0);
    const exited = runtime.containers.list().find(({ status }) => status.id === container)!;
    const { paths, ...rest } = await inspectFiles(node.machine.agent, exited);
    expect(paths.filter((path) => /^\/(?:app|bin)\//.test(path)).sort()).toEqual([
      '/app/main.js',
      '/app/node_modules',
      '/app/node_modules/a',
    ]);
    expect(rest).toMatchObject({ complete: true, lines: [{ path: '/app/main.js', number: 2, text: 'process.env.A' }] });
  });

  test('records refused and unanswered connections for the pod that made them', async () => {
    const [client, idle] = [await start(['sleep', '999']), await start(['sleep', '999'])];
    const ip = (await runtime.listPodSandboxes()).find(({ id }) => id === idle.pod)?.ip;
    await client.shell(`nc -w1 10.96.7.7 5432; nc -w1 ${ip} 81`);
    expect(await runtime.connectionAttempts(client.pod)).toMatchObject([
      { protocol: 'TCP', address: ip, port: 81 },
      { protocol: 'TCP', address: '10.96.7.7', port: 5432 },
    ]);
    expect(await runtime.connectionAttempts(idle.pod)).toEqual([]);
  });

  test('reports written and open files, and empty mounts', async () => {
    await node.machine.agent.batch(['mkdir', '/tmp/used', '755', 'mkdir', '/tmp/unused/lost+found', '755']);
    const script =
      'mkdir /data; cd /data; echo | tee "/data/a b" /tmp/scratch; exec sleep 999 3>/used/db 4</etc/passwd 5>/data/wal';
    const { pod } = await start(['sh', '-c', script], {
      mounts: ['/used', '/unused'].map((path) => ({ containerPath: path, hostPath: `/tmp${path}`, readonly: false })),
    });
    await expect
      .poll(() => runtime.inspectStorage(pod), { timeout: 20_000 })
      .toEqual([
        {
          name: 'main',
          written: [{ path: '/data/a b', afterMs: expect.toSatisfy(Number.isFinite) }],
          open: ['/used/db', '/data/wal'],
          workingDirectory: '/data',
          emptyMounts: ['/unused'],
        },
      ]);
  });

  test('reports the modes along a path up to a symbolic link, and the users of the processes', async () => {
    await node.machine.agent.batch(['mkdir', '/tmp/pages', '750']);
    const script =
      'touch /srv/pages/a; chown 7:8 /srv/pages/a; ln -s /etc /srv/pages/link; su nobody -s /bin/sh -c "sleep 999"; true';
    const { pod } = await start(['sh', '-c', script], {
      mounts: [{ containerPath: '/srv/pages', hostPath: '/tmp/pages', readonly: false }],
    });
    await expect
      .poll(() => runtime.inspectAccess(pod, 'main', '/srv/pages/a'), { timeout: 20_000 })
      .toEqual({
        files: [
          expect.objectContaining({ path: '/srv' }),
          { path: '/srv/pages', mode: 'drwxr-x---', uid: 0, gid: 0 },
          { path: '/srv/pages/a', mode: '-rw-r--r--', uid: 7, gid: 8 },
        ],
        processes: expect.arrayContaining([
          expect.objectContaining({ name: 'sh', uid: 0, ignoresModes: true }),
          { name: 'sleep', uid: 65534, gids: [65534], ignoresModes: false },
        ]),
      });
    expect((await runtime.inspectAccess(pod, 'main', '/srv/pages/link/passwd'))?.files).toHaveLength(2);
  });

  test('finds Python processes whose output is stuck in a buffer', { timeout: 300_000 }, async () => {
    await runtime.pullImage('python');
    const script = (text: string) =>
      `#!/usr/local/bin/python\nimport sys, time\n${text}\nopen('/done', 'w')\ntime.sleep(999)\n`;
    const stuck = { isLogEmpty: false, print: 'app.py:3' };
    const banner = 'print(" * Debug mode: off", flush=True)';
    const cases: [string, string, BufferedPython | undefined][] = [
      ['python app.py', 'print(1)', { isLogEmpty: true, print: 'app.py:3' }],
      ['echo starting; ./app.py; true', 'print(1)', { ...stuck, print: './app.py:3' }],
      ['python app.py', 'print(1)\nsys.stderr.write("ready\\n")', stuck],
      ['python app.py', `print(f"Starting {1}")\n${banner}`, undefined],
      ['python app.py', `print("Starting")\n${banner}\nprint("Hit")`, { ...stuck, print: 'app.py:5' }],
      ['python app.py', 'pass', { isLogEmpty: true }],
      ['python app.py', 'print(1, file=sys.stderr)', undefined],
      ['python -Bu app.py', 'pass', undefined],
      ['PYTHONUNBUFFERED=1 python app.py', 'pass', undefined],
      ['python app.py > /tmp/log', 'print(1)', undefined],
    ];
    for (const [command, text, expected] of cases) {
      const pod = await runtime.runPodSandbox(sandboxConfig('app'));
      const write = 'cd /srv; printf %s "$0" > app.py; chmod +x app.py';
      const config = plainContainer('python', ['sh', '-c', `${write}; ${command}`, script(text)]);
      const container = await runtime.createContainer(pod, config);
      await runtime.startContainer(container);
      await runtime.execSync(container, ['sh', '-c', 'until [ -e /done ]; do sleep 1; done'], 120);
      expect((await runtime.inspectPod(pod)).containers[0]?.bufferedPython, `${command}: ${text}`).toEqual(expected);
      await runtime.stopContainer(container, 0);
    }
  });

  test.each([
    ['#!/bin/sh\r\n', { format: 'script', interpreter: '/bin/sh', crlf: true }],
    ['#!/bin/bash\n', { format: 'script', interpreter: '/bin/bash', crlf: false }],
    ['echo hello\n', { format: 'text', bom: false }],
    ['\ufeff#!/bin/sh\n', { format: 'text', bom: true }],
    [`${'\x7fELF'.padEnd(18, '\x01')}>`, { format: 'elf', architecture: 'amd64' }],
  ])('classifies the executable %j', async (content, expected) => {
    await node.machine.agent.batch(['mkdir', '/tmp/app', '755', 'file', '/tmp/app/run', '755', content]);
    const { pod } = await start(['./run'], {
      workingDir: '/app',
      mounts: [{ containerPath: '/app', hostPath: '/tmp/app', readonly: true }],
    });
    await expect
      .poll(async () => (await runtime.inspectPod(pod)).containers[0]?.executable)
      .toEqual({ path: '/app/run', ...expected });
    expect((await runtime.inspectPod(pod)).listeners).toBeUndefined();
  });
});
