// `drydock etcd`: runs only etcd, and serves its v3 JSON API on loopback.

import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { Disk } from '../base/env/disk.ts';
import { openFileDisk } from '../base/env/node/file-disk.ts';
import { LocalNetwork } from '../base/env/node/local-network.ts';
import { createNodeEnv } from '../base/env/node/node-env.ts';
import { ScaledClock } from '../base/env/scaled-clock.ts';
import { createMemoryDisks } from '../base/env/simulated/memory-disk.ts';
import { type RunningEtcdMember, startEtcdMember } from '../kubernetes/etcd/index.ts';
import { checkEmpty, restoreBackup } from '../kubernetes/etcd/server/backup.ts';
import { DamagedDataError, type RecoveryOptions, startMembers } from './bridge/headless/etcd-startup.ts';
import { isAllowedHost, isCrossSite } from './bridge/site/hosts.ts';
import type { Call } from './commands.ts';
import { fileError, takeDataDir } from './etcd-data-dir.ts';
import { type EtcdFlags, readFlags, StartError } from './etcd-flags.ts';

export interface HeadlessEtcd {
  members: RunningEtcdMember[];
  endpoints: string[];
  stop(): Promise<void>;
}

/**
 * Starts `count` members on consecutive ports (0: free ports), with data in `directory` or in memory, optionally
 * restored from `backup`. Throws StartError for problems that the user can fix.
 */
export async function startHeadlessEtcd(
  count: number,
  port: number,
  directory?: string,
  backup?: string,
  recovery: RecoveryOptions = {},
): Promise<HeadlessEtcd> {
  const members = Array.from({ length: count }, (_, i) => ({ name: `etcd-${i + 1}`, client: `etcd-${i + 1}:2379` }));
  const names = members.map(({ name }) => name);
  let running: RunningEtcdMember[] = [];
  const servers: Server[] = [];
  const release = directory === undefined ? async () => {} : await takeDataDir(directory, names);
  const stop = async () => {
    for (const server of servers) {
      server.closeAllConnections();
      server.close();
    }
    // Kill all members together: a leadership transfer would have no target.
    for (const member of running) member.faults.kill();
    await release();
  };
  try {
    // Bind the ports first, so that no member starts if one is unavailable.
    let ready: (members: RunningEtcdMember[]) => void = () => {};
    const up = new Promise<RunningEtcdMember[]>((resolve) => {
      ready = resolve;
    });
    for (let i = 0; i < count; i++) {
      const memberPort = port === 0 ? 0 : port + i;
      const member = async () => (await up)[i] as RunningEtcdMember;
      servers.push(await listen(memberPort, member));
    }
    const network = new LocalNetwork();
    const memory = createMemoryDisks();
    const disks = new Map(
      names.map((name) => [name, directory === undefined ? memory.open(name) : openFileDisk(join(directory, name))]),
    );
    if (backup !== undefined) {
      // all are checked first: restoring only the empty ones would mix two clusters
      for (const [name, disk] of disks) await checkEmpty(disk, name).catch(refuseBackup);
      for (const [name, disk] of disks) await restoreBackup(disk, backup, { name, members }).catch(refuseBackup);
    }
    running = await startMembers(
      disks,
      async (name, hooks) => {
        const env = createNodeEnv(name, { network, clock: new ScaledClock(), disk: disks.get(name) as Disk });
        const member = await startEtcdMember(env, { name, members, ...hooks });
        return { member, joined: member.joined, failed: member.failed, halt: member.faults.kill };
      },
      recovery,
    );
    ready(running);
    return { members: running, endpoints: servers.map(addressOf), stop };
  } catch (error) {
    await stop();
    if (error instanceof DamagedDataError) throw new StartError(error.message);
    const isFileError = directory !== undefined && error instanceof Error && 'syscall' in error && 'path' in error;
    throw isFileError ? fileError(`--data-dir=${directory}`, error) : error;
  }
}

function refuseBackup(error: unknown): never {
  throw error instanceof RangeError ? new StartError(`--restore: ${error.message}`) : error;
}

function addressOf(server: Server): string {
  const address = server.address();
  return `http://127.0.0.1:${address && typeof address === 'object' ? address.port : 0}`;
}

function listen(port: number, member: () => Promise<RunningEtcdMember>): Promise<Server> {
  const server = createServer((incoming, outgoing) => {
    member()
      .then((running) => handleRequest(running, incoming, outgoing))
      .catch(() => outgoing.destroy());
  });
  return new Promise((resolve, reject) => {
    server.once('error', (error) => {
      const taken = 'code' in error && error.code === 'EADDRINUSE';
      reject(taken ? new StartError(`listen tcp 127.0.0.1:${port}: bind: address already in use`) : error);
    });
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

async function handleRequest(
  member: RunningEtcdMember,
  incoming: IncomingMessage,
  outgoing: ServerResponse,
): Promise<void> {
  const gone = new AbortController();
  outgoing.once('close', () => gone.abort());
  const body = incoming.method === 'GET' || incoming.method === 'HEAD' ? null : Readable.toWeb(incoming);
  const request = new Request(`http://127.0.0.1${incoming.url}`, {
    method: incoming.method ?? 'GET',
    headers: incoming.headers as Record<string, string>,
    body: body as ReadableStream<Uint8Array> | null,
    signal: gone.signal,
    ...(body ? { duplex: 'half' } : {}),
  } as RequestInit);
  // etcd has no authentication here, and any website can make a browser send a request to the loopback.
  const isFromWebsite = isCrossSite(request.headers) || !isAllowedHost(incoming.headers.host, []);
  const response = isFromWebsite
    ? new Response('requests from websites are not allowed\n', { status: 403 })
    : await member.handler(request);
  outgoing.writeHead(response.status, Object.fromEntries(response.headers));
  outgoing.flushHeaders();
  if (!response.body) {
    outgoing.end();
    return;
  }
  const reader = response.body.getReader();
  outgoing.once('close', () => void reader.cancel().catch(() => {}));
  for (;;) {
    const { done, value } = await reader.read();
    if (done) break;
    if (!outgoing.write(value)) await new Promise((resolve) => outgoing.once('drain', resolve).once('close', resolve));
  }
  outgoing.end();
}

async function main({ members, clientPort, dataDir, restore, recover }: EtcdFlags): Promise<void> {
  const backup =
    restore === undefined
      ? undefined
      : await readFile(restore, 'utf8').catch((error: unknown) => {
          throw fileError(`--restore=${restore}`, error);
        });
  const etcd = await startHeadlessEtcd(members, clientPort, dataDir, backup, { recover });
  let stopping = false;
  const stop = () => {
    // A second signal exits immediately.
    if (stopping) process.exit(1);
    stopping = true;
    void etcd.stop().then(() => process.exit(0));
  };
  process.on('SIGTERM', stop);
  process.on('SIGINT', stop);
  console.log(`serving the etcd v3 JSON API at ${etcd.endpoints.join(', ')}`);
}

/** Runs until a signal arrives. If etcd cannot start, prints the reason and exits. */
export async function runEtcd({ flags }: Call): Promise<void> {
  await main(readFlags(flags)).catch((error: unknown) => {
    console.error(error instanceof StartError ? `etcd: ${error.message}` : error);
    process.exit(1);
  });
}
