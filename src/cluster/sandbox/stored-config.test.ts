import { expect, test } from 'vitest';
import { defaultClusterConfig, withDockerHosts } from '../config/config.ts';
import { storedConfig } from './stored-config.ts';

test("a file's configuration chooses no disks, Docker hosts or external etcd", () => {
  const etcd = { external: { endpoints: ['http://etcd.test:2379'] }, holder: 'author' };
  const inFile = { ...withDockerHosts(defaultClusterConfig, ['/author.sock']), name: 'sandbox-other', etcd };
  expect(storedConfig(() => JSON.stringify(inFile))).toEqual(defaultClusterConfig);
});
