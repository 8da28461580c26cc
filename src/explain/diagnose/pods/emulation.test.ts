import { expect, test } from 'vitest';
import { amd64Only, emulatedCondition, emulationOff, emulatorUnavailable } from '../../../api/emulation.ts';
import type { Pod } from '../../../api/generated/types.ts';
import { diagnose, event, type PodOptions, pod, tcp } from '../../testing/fake-cluster.ts';

const waiting = (reason: string, message: string) =>
  diagnose([pod('web', { state: { waiting: { reason, message } } })]);

test('offers emulation for an amd64 image only', async () => {
  const noMatch = 'no match for platform in manifest: not found';
  const offer = /needs amd64 emulation.* addons enable amd64-emulation$/;
  expect(await waiting('ImagePullBackOff', `${noMatch} (${emulationOff})`)).toMatch(offer);
  expect(await waiting('CreateContainerError', amd64Only)).toMatch(offer);
  expect(await waiting('ErrImagePull', `${noMatch} (it is built for linux/arm64)`)).not.toContain('emulation');
  expect(await waiting('CreateContainerError', `${emulatorUnavailable}: Failed to fetch`)).toMatch(
    /could not download.* retries/,
  );
});

const httpGet = { port: 80 };
const refused = 'dial tcp 10.244.1.5:80: connect: connection refused';

/** The diagnosis of an emulated container that has been running for `seconds`. */
function failing(message: string, container: PodOptions['container'], { seconds = 120, ports = [] as number[] } = {}) {
  const state = { running: { startedAt: new Date(120_000 - seconds * 1000).toISOString() } };
  const web = pod('web', { container, state, listeners: ports.map((port) => tcp(port)) });
  (web as Pod).status?.conditions?.push({ type: emulatedCondition, status: 'True', message: '[main]' });
  return diagnose([web, event('web', 'Unhealthy', message)]);
}

test('a probe that times out needs a longer timeout, or else a Docker host', async () => {
  const timeout = 'Readiness probe failed: context deadline exceeded';
  expect(await failing(timeout, { readinessProbe: { httpGet } })).toMatch(/amd64 emulation.* timeoutSeconds to 10\./);
  const generous = await failing(timeout, { readinessProbe: { httpGet, timeoutSeconds: 10 } });
  expect(generous).toContain('Docker host');
  expect(generous).not.toContain('more time');
});

test('a program that does not listen yet is given two minutes', async () => {
  const [message, container] = [`Readiness probe failed: ${refused}`, { readinessProbe: { httpGet } }];
  expect(await failing(message, container, { seconds: 60 })).toMatch(/^waiting: .* amd64 emulation/);
  expect(await failing(message, container)).toMatch(/^stuck: .* amd64 emulation.* Docker host/);
  expect(await failing(`Startup probe failed: ${refused}`, { startupProbe: { httpGet } })).toContain(
    'allow five minutes with a startupProbe',
  );
});

test('a wrong port or path is not blamed on emulation', async () => {
  const container = { readinessProbe: { httpGet } };
  for (const output of [refused, 'HTTP probe failed with statuscode: 404'])
    expect(await failing(`Readiness probe failed: ${output}`, container, { ports: [8080] })).not.toContain('emulation');
});

test('an amd64 program in a 386 image needs emulation, and then its dynamic loader', async () => {
  const executable = { path: '/app', format: 'elf', architecture: 'amd64' } as const;
  const containers = [{ name: 'main', argv: ['/app'], imageArgv: ['/app'], uid: 0, executable }];
  const state = { terminated: { exitCode: 255, reason: 'Error' } };
  const crashed = (log: string) => diagnose([pod('web', { state, log, containers })]);
  expect(await crashed('exec /app: exec format error')).toMatch(/built for amd64.* addons enable amd64-emulation$/);
  expect(
    await crashed("qemu-x86_64-static: Could not open '/lib64/ld-linux-x86-64.so.2': No such file or directory"),
  ).toContain('no amd64 dynamic loader');
});
