import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { needsPosix } from '../base/lib/testing/posix.ts';

// The first test may have to bundle the command.
vi.setConfig({ testTimeout: 180_000 });

/** `leftovers` are the temporary files that remain after the exit. */
function serve(args: string[], env: NodeJS.ProcessEnv = {}) {
  const temporary = mkdtempSync(join(tmpdir(), 'drydock-command-'));
  const child = spawn(process.execPath, [resolve('scripts/drydock.mjs'), 'serve', ...args], {
    env: { ...process.env, TMPDIR: temporary, TEMP: temporary, ...env },
  });
  onTestFinished(() => {
    child.kill('SIGKILL');
    rmSync(temporary, { recursive: true });
  });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) child[name].on('data', (chunk) => (output[name] += chunk));
  const result = once(child, 'close').then(([code]) => ({ code, ...output, leftovers: readdirSync(temporary) }));
  return { child, output, result };
}

/** A script that has `api`, a client of the cluster in KUBECONFIG. */
const client = (script: string) => [
  process.execPath,
  '--input-type=module',
  '--eval',
  `import { CoreV1Api, KubeConfig } from '@kubernetes/client-node';
  const config = new KubeConfig();
  config.loadFromDefault();
  const api = config.makeApiClient(CoreV1Api);
  ${script}`,
];

test('two commands at once each get a cluster that accepts pods, and their own stdout and exit code', async () => {
  const script = `
    const { items } = await api.listNode();
    const body = { metadata: { name: 'web' }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
    await api.createNamespacedPod({ namespace: 'default', body });
    console.log(items.map(({ status }) => status.conditions.find(({ type }) => type === 'Ready').status).join());
    process.exitCode = items.length;`;
  const runs = [serve(['--', ...client(script)]), serve(['--hollow-nodes=3', '--', ...client(script)])];
  expect(await Promise.all(runs.map(({ result }) => result))).toEqual([
    { code: 2, stdout: 'True,True\n', stderr: '', leftovers: [] },
    { code: 3, stdout: 'True,True,True\n', stderr: '', leftovers: [] },
  ]);
});

needsPosix('signals').test(
  'the command gets its arguments, stdin, a private kubeconfig and no other cluster',
  async () => {
    const script =
      'cat; printf "[%s]" "$@" "$KUBERNETES_SERVICE_HOST"; ls -l "$KUBECONFIG" | cut -c1-10; kill -KILL $$';
    const { child, result } = serve(['--no-controllers', '--', 'sh', '-c', script, 'sh', '', '--help'], {
      KUBERNETES_SERVICE_HOST: 'kubernetes.invalid',
    });
    child.stdin.end('input');
    expect(await result).toEqual({ code: 137, stdout: 'input[][--help][]-rw-------\n', stderr: '', leftovers: [] });
  },
);

test('the file of --kubeconfig-out is used and kept', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'drydock-kubeconfig-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'config');
  const { result } = serve([`--kubeconfig-out=${file}`, '--', process.execPath, '--print', 'process.env.KUBECONFIG']);
  expect(await result).toMatchObject({ code: 0, stdout: `${file}\n` });
  expect(existsSync(file)).toBe(true);
});

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  needsPosix('signals').test(`${signal} reaches the command, whose cleanup still has the cluster`, async () => {
    const script = `
      process.on('${signal}', async () => {
        await api.listNamespace();
        process.exit(7);
      });
      setTimeout(() => {}, 60_000);
      console.log('running');`;
    const { child, output, result } = serve(['--no-controllers', '--', ...client(script)]);
    await expect.poll(() => output.stdout).toBe('running\n');
    child.kill(signal);
    expect(await result).toMatchObject({ code: 7, stderr: '', leftovers: [] });
  });

needsPosix('POSIX error codes').test('a command that cannot start has the exit code of a shell', async () => {
  expect(await serve(['--no-controllers', '--', 'no-such-command']).result).toEqual({
    code: 127,
    stdout: '',
    stderr: 'drydock serve: no-such-command: command not found\n',
    leftovers: [],
  });
  expect(await serve(['--no-controllers', '--', './README.md']).result).toMatchObject({
    code: 126,
    stderr: expect.stringContaining('./README.md: cannot run it'),
  });
});
