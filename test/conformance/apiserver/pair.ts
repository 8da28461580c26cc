// Sends each request to our API server and the real kube-apiserver, and normalizes the responses for comparison. UIDs,
// timestamps, revisions and generated names become placeholders.

import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../../../src/base/lib/testing/free-port.ts';
import { startHeadless } from '../../../src/cli/bridge/headless/headless.ts';
import { startRealEtcd } from '../../support/real-etcd.ts';
import { httpsFetch } from '../support/https-fetch.ts';
import { plainCluster } from '../support/plain-cluster.ts';

export interface Call {
  method: string;
  path: string;
  /** Text is sent as it is. */
  body?: unknown;
  headers?: Record<string, string>;
}

export interface Shown {
  status: number;
  type: string | null;
  warnings: string[];
  body: unknown;
}

type Send = (call: Call) => Promise<Response>;

const placeholders = new Set([
  'uid',
  'resourceVersion',
  'creationTimestamp',
  'deletionTimestamp',
  'lastTransitionTime',
  'serverAddress',
  'continue',
]);

/** Normalizes messages that changed in 1.35 and 1.36, and our own warnings about unimplemented fields. */
const newer = (text: string) =>
  text
    .replace(/(must be no more than \d+) characters/g, '$1 bytes')
    .replace(/kube-api-access-\w{5}/g, 'kube-api-access');
const ownWarning = /stored and not acted on in this cluster|spec\.externalIPs is deprecated/;

const generation = 'deprecated.daemonset.template.generation';
const onlyGeneration = (annotations: unknown) =>
  Object.keys(annotations as object).every((name) => name === generation);

/**
 * Field managers are ordered by last write, which may or may not fall in the same second. An error may be repeated by
 * each validator that found it.
 */
function inOrder(list: unknown[], key: string): unknown[] {
  if (key !== 'managedFields' && key !== 'causes') return list;
  const texts = new Set(list.map((item) => JSON.stringify(item, Object.keys(item as object).sort())));
  return key === 'causes'
    ? [...texts]
    : list.toSorted((a, b) => (JSON.stringify(normalize(a)) < JSON.stringify(normalize(b)) ? -1 : 1));
}

export function normalize(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) return inOrder(value, key).map((item) => normalize(item));
  if (value && typeof value === 'object')
    return Object.fromEntries(
      Object.entries(value)
        // Our column descriptions differ, Scale managers have no timestamp, and Table rows lack fields computed when
        // whole objects are read.
        .filter(([name]) => !['description', 'time', generation].includes(name))
        .filter(([name, inner]) => name !== 'annotations' || !onlyGeneration(inner))
        .map(([name, inner]) => [name, normalize(inner, name)]),
    );
  if (value !== null && placeholders.has(key)) return `<${key}>`;
  if (typeof value !== 'string') return value;
  return newer(value)
    .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, '<uid>')
    .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, '<time>')
    .replace(/^\d+s$/, '<age>')
    .replace(/(record|current:?) \(?\d+\)?/g, '$1 <revision>');
}

export const warningsOf = ({ headers }: Response): string[] =>
  (headers.get('warning') ?? '')
    .split(/, (?=299 )/)
    .filter((each) => each !== '' && !ownWarning.test(each))
    .map(newer);

export async function show(response: Response): Promise<Shown> {
  const text = await response.text();
  let body: unknown = text;
  try {
    body = JSON.parse(text);
  } catch {}
  return {
    status: response.status,
    type: response.headers.get('content-type'),
    warnings: warningsOf(response),
    body: normalize(body),
  };
}

interface RealServer {
  send: Send;
  port: number;
  token: string;
  child: ChildProcess;
  etcd: Awaited<ReturnType<typeof startRealEtcd>>;
  stop(): Promise<void>;
}

const token = 'pair';
const typeOf = ({ body, headers }: Call) => ({
  ...(body !== undefined && { 'content-type': 'application/json' }),
  authorization: `Bearer ${token}`,
  ...headers,
});
const textOf = ({ body }: Call) => (body === undefined || typeof body === 'string' ? body : JSON.stringify(body));

/** `extraFlags` add to or replace the usual ones. If the server exits, rejects with the end of its log. */
export async function startRealServer(
  binary: string,
  folder: string,
  extraFlags = {},
  readyPath = '/readyz',
): Promise<RealServer> {
  const etcd = await startRealEtcd();
  const port = await freePort();
  const keys = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const file = (name: string, text: string) => {
    writeFileSync(join(folder, name), text, { mode: 0o600 });
    return join(folder, name);
  };
  const flags = {
    'etcd-servers': etcd.endpoints.join(),
    'secure-port': port,
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'cert-dir': folder,
    'service-account-key-file': file('sa.pub', keys.publicKey),
    'service-account-signing-key-file': file('sa.key', keys.privateKey),
    'service-account-issuer': 'https://kubernetes.default.svc.cluster.local',
    'service-cluster-ip-range': '10.96.0.0/16',
    'authorization-mode': 'Node,RBAC',
    'token-auth-file': file('tokens.csv', `${token},kubernetes-admin,,"system:masters"\n`),
    'allow-privileged': true,
    'endpoint-reconciler-type': 'none',
    ...extraFlags,
  };
  const server: ChildProcess = spawn(
    binary,
    Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
    { stdio: ['ignore', 'ignore', 'pipe'] },
  );
  let log = '';
  server.stderr?.on('data', (chunk) => {
    log = (log + chunk).slice(-4096);
  });
  const ended = new Promise<void>((resolve) => server.once('close', () => resolve()));
  const stop = async () => {
    server.kill('SIGKILL');
    await ended;
    await etcd.stop();
  };
  // The server's certificate is self-signed for this address.
  const fetched = httpsFetch(port, () => readFileSync(join(folder, 'apiserver.crt')));
  const send: Send = (call) => {
    const body = textOf(call);
    return fetched(call.path, { method: call.method, headers: typeOf(call), ...(body !== undefined && { body }) });
  };
  for (;;) {
    const ready = await send({ method: 'GET', path: readyPath }).catch(() => undefined);
    if (ready?.ok) return { send, port, token, child: server, etcd, stop };
    if (server.exitCode !== null) {
      await stop();
      throw new Error(`kube-apiserver ended with ${server.exitCode}:\n${log}`);
    }
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

export interface ApiServerPair {
  /** Ours and the real one, for responses that are not normalized. */
  servers: [Send, Send];
  /** Sends a request to both; [ours, the real one's]. */
  ask(call: Call): Promise<[Shown, Shown]>;
  stop(): Promise<void>;
}

/** Both without controllers, so that objects stay as they were written. */
export async function startApiServerPair(binary: string): Promise<ApiServerPair> {
  const folder = mkdtempSync(join(tmpdir(), 'apiserver-pair-'));
  const [real, ours] = await Promise.all([
    startRealServer(binary, folder),
    startHeadless({ ...plainCluster, hollowNodes: 0, controllers: false }),
  ]);
  const stop = async () => {
    await Promise.all([real.stop(), ours.stop()]);
    rmSync(folder, { recursive: true, force: true });
  };
  const send: Send = (call) => {
    const headers = { ...typeOf(call), authorization: `Bearer ${ours.adminToken}` };
    const body = textOf(call);
    return ours.handle(
      new Request(`http://kube-apiserver${call.path}`, {
        method: call.method,
        headers,
        ...(body !== undefined && { body }),
      }),
    );
  };
  return {
    servers: [send, real.send],
    ask: async (call) => Promise.all([send(call).then(show), real.send(call).then(show)]),
    stop,
  };
}
