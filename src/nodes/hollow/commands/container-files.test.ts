import { expect, test } from 'vitest';
import { nullDisk } from '../../../base/env/null-disk.ts';
import { FileStore } from '../../../kubernetes/cri/file-store.ts';
import type { ContainerConfig } from '../../../kubernetes/cri/runtime.ts';
import { HollowFiles } from '../files.ts';
import { ContainerFiles } from './container-files.ts';

const volume = '/var/lib/kubelet/pods/uid/volumes/data';

async function filesIn(workingDir: string): Promise<ContainerFiles> {
  const host = new FileStore({ disk: nullDisk(), clock: { now: () => 0, after: () => () => {} } });
  await host.load();
  await host.put('/srv/a.txt', new Uint8Array());
  const files = new HollowFiles(host);
  files.replace(volume, [{ path: 'logs/app.log', content: new Uint8Array(), mode: 0o644 }]);
  const mounts = [
    { containerPath: '/data', hostPath: volume, readonly: false },
    { containerPath: '/host', hostPath: '/srv', readonly: false },
    { containerPath: '/etc/localtime', hostPath: '/etc/localtime', readonly: true },
  ];
  return new ContainerFiles(files, { workingDir, mounts } as ContainerConfig, 'busybox');
}

test.each([
  { workingDir: '', pattern: '*', matches: true },
  { workingDir: '', pattern: 'you?', matches: false },
  { workingDir: '/app', pattern: '[INFO]', matches: false },
  { workingDir: '/app', pattern: '/d*', matches: true },
  { workingDir: '/data', pattern: 'you?', matches: false },
  { workingDir: '/data', pattern: 'log?/*', matches: true },
  { workingDir: '/host', pattern: '*.txt', matches: true },
  { workingDir: '', pattern: '...ready?', matches: false },
  { workingDir: '', pattern: '.*', matches: true },
  { workingDir: '/usr', pattern: 'b*', matches: true },
])('in "$workingDir", $pattern may match: $matches', async ({ workingDir, pattern, matches }) => {
  const files = await filesIn(workingDir);
  expect(files.mayMatch(pattern)).toBe(matches);
});

test('the mount point of an unknown hostPath may be a file', async () => {
  const files = await filesIn('');
  expect(['/data', '/host', '/etc/localtime'].filter((path) => files.isKnownDirectory(path))).toEqual([
    '/data',
    '/host',
  ]);
});
