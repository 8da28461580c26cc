// A mock Docker engine for the checks that only read. Its responses have the fields of Docker 28.5.

import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { clusterLabel, labelsOf } from '../../../../../nodes/docker/client/labels.ts';

export interface MockEngine {
  version?: object;
  info?: object;
  containers?: object[];
  networks?: object[];
}

const docker28 = {
  Version: '28.5.2',
  ApiVersion: '1.51',
  Os: 'linux',
  Arch: 'amd64',
  Components: [{ Name: 'Engine' }],
};
export const seccomp = 'name=seccomp,profile=builtin';
const ordinaryInfo = {
  Name: 'docker-desktop',
  DockerRootDir: '/var/lib/docker',
  OperatingSystem: 'Ubuntu 24.04',
  NCPU: 4,
  MemTotal: 8 * 2 ** 30,
  SecurityOptions: [seccomp],
};

/** A path in a new directory, which is removed after the test. */
export function newSocketPath(): string {
  const directory = mkdtempSync(join(tmpdir(), 'engine-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return join(directory, 'socket');
}

/** Returns the engine's socket. It fails any request that is not a GET. The container "connected" runs an agent. */
export function startMockEngine({ version, info, containers = [], networks = [] }: MockEngine): string {
  const responses: Record<string, unknown> = {
    '/version': { ...docker28, ...version },
    '/info': { ...ordinaryInfo, ...info },
    '/containers/json': containers,
    '/containers/idle/json': { ExecIDs: null },
    '/containers/connected/json': { ExecIDs: ['agent'] },
    '/exec/agent/json': { Running: true },
    '/networks': networks,
    '/volumes': { Volumes: null },
  };
  const socketPath = newSocketPath();
  const server = createServer(({ method, url = '' }, response) => {
    const body = responses[url.replace(/^\/v[\d.]+|\?.*/g, '')];
    if (method !== 'GET') response.writeHead(500).end();
    else response.writeHead(body ? 200 : 404).end(JSON.stringify(body ?? { message: 'not found' }));
  }).listen(socketPath);
  onTestFinished(() => void server.close());
  return socketPath;
}

/** A node's container, as the engine lists it. */
export const nodeOf = (cluster: string, name: string) => ({
  Id: 'idle',
  Labels: { ...labelsOf(name, 'node'), [clusterLabel]: cluster },
});
