import { expect, test } from 'vitest';
import { nullDisk } from '../../../env/null-disk.ts';
import { FileStore } from '../../file-store.ts';
import type { ContainerConfig } from '../../runtime.ts';
import { HollowFiles } from '../files.ts';
import { ContainerFiles } from './container-files.ts';

const volume = '/var/lib/kubelet/pods/uid/volumes/data';

function filesIn(workingDir: string): ContainerFiles {
  const files = new HollowFiles(new FileStore({ disk: nullDisk(), clock: { now: () => 0, after: () => () => {} } }));
  files.replace(volume, [{ path: 'logs/app.log', content: new Uint8Array(), mode: 0o644 }]);
  const mounts = [{ containerPath: '/data', hostPath: volume, readonly: false }];
  return new ContainerFiles(files, { workingDir, mounts } as ContainerConfig, 'busybox');
}

test.each([
  { workingDir: '', pattern: '*', matches: true },
  { workingDir: '', pattern: 'you?', matches: false },
  { workingDir: '/app', pattern: '[INFO]', matches: false },
  { workingDir: '/app', pattern: '/d*', matches: true },
  { workingDir: '/data', pattern: 'you?', matches: false },
  { workingDir: '/data', pattern: 'log?/*', matches: true },
  { workingDir: '/usr', pattern: 'b*', matches: true },
])('in "$workingDir", $pattern may match: $matches', ({ workingDir, pattern, matches }) => {
  expect(filesIn(workingDir).mayMatch(pattern)).toBe(matches);
});
