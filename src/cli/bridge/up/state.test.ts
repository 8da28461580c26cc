import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { defaultSettings } from './settings/settings.ts';
import { UpFiles } from './state.ts';

function withClusterFile(text: string): UpFiles {
  const state = mkdtempSync(join(tmpdir(), 'up-state-'));
  onTestFinished(() => rmSync(state, { recursive: true }));
  mkdirSync(join(state, 'up'));
  writeFileSync(join(state, 'up', 'cluster.json'), text);
  return new UpFiles(state);
}

test('a cluster.json of format 1, as 0.7 writes it, stays readable', () => {
  const files = withClusterFile(`{
  "format": 1,
  "port": 4173,
  "id": "3fa9c107be52",
  "socketPath": "/home/ada/.docker/run/docker.sock",
  "nodes": 3,
  "userKubeconfig": "/home/ada/.kube/config",
  "sandbox": "sandbox-5d1e8a40c2f7"
}
`);
  expect(files.readCluster()).toEqual({
    id: '3fa9c107be52',
    socketPath: '/home/ada/.docker/run/docker.sock',
    port: 4173,
    settings: defaultSettings(3),
    sandbox: 'sandbox-5d1e8a40c2f7',
    userKubeconfig: '/home/ada/.kube/config',
  });
});

test('format 1 stays readable without its optional fields', () => {
  const files = withClusterFile('{"format":1,"port":4173,"id":"3fa9c107be52","socketPath":"/docker.sock"}');
  expect(files.readCluster()).toEqual({ id: '3fa9c107be52', socketPath: '/docker.sock', port: 4173 });
});

test('an invalid number of nodes is ignored', () => {
  const files = withClusterFile('{"format":1,"port":4173,"id":"3fa9c107be52","socketPath":"/s","nodes":900}');
  expect(files.readCluster()?.settings).toBeUndefined();
});

test("a cluster's objects are in its sandbox until the data directory exists", () => {
  const files = withClusterFile('{"format":1,"port":4173,"id":"3fa9c107be52","socketPath":"/s","sandbox":"mine"}');
  expect(files.awaitedSandbox(files.readCluster())).toBe('mine');
  mkdirSync(files.data);
  expect(files.awaitedSandbox(files.readCluster())).toBeUndefined();
});

test('a later format is refused rather than treated as damaged', () => {
  const files = withClusterFile('{"format":3}');
  expect(() => files.readCluster()).toThrow(
    `${files.cluster} has format 3, from a newer release of Drydock: use that release`,
  );
});
