import { expect, test } from 'vitest';
import { amd64Only, emulationOff, emulatorUnavailable } from '../../../kubernetes/api/emulation.ts';
import { diagnose, pod } from '../../testing/fake-cluster.ts';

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
