import { expect, test } from 'vitest';
import { defaultClusterConfig, withDockerHosts, withoutExternalHosts, workerNodes } from './config.ts';

test('Docker hosts come after the other nodes, and only those that the user named', () => {
  const config = withDockerHosts(defaultClusterConfig, ['/run/docker.sock']);
  expect(workerNodes(config)).toMatchObject([
    { name: 'node-1' },
    { name: 'node-2' },
    { name: 'node-3', ip: '172.18.0.4', runtime: 'docker', engine: '/run/docker.sock' },
  ]);
  expect(withDockerHosts(config, [])).toEqual(defaultClusterConfig);
  expect(withoutExternalHosts(config)).toEqual(defaultClusterConfig);
});
