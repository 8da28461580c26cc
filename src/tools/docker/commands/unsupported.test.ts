import { expect, test } from 'vitest';
import { rejectUnsupported } from './unsupported.ts';

test.each(['docker ps', 'podman ps', 'docker container ls', 'docker inspect'])('%s refuses to show sizes', (path) => {
  for (const flag of ['-s', '--size']) {
    expect(() => rejectUnsupported(path, flag)).toThrow(`"${path} ${flag}" is not supported here: the sizes`);
  }
});

test('-s is an unknown flag elsewhere', () => {
  expect(() => rejectUnsupported('docker run', '-s')).not.toThrow();
});
