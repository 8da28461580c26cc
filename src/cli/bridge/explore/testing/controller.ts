// Creates a Secret for the ConfigMap web. It uses no client library, so it starts quickly. Its flags give it habits.

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

const { values: flags } = parseArgs({
  options: {
    /** Sleeps for this many ms before its first request. */
    'start-delay': { type: 'string', default: '0' },
    /** Computes for this many ms before each write. */
    compute: { type: 'string', default: '0' },
    /** Retries a failed write after this many ms. Without it, the process exits. */
    backoff: { type: 'string' },
    /** Waits until the Lease of an earlier process has lasted this many seconds. */
    lease: { type: 'string' },
    port: { type: 'string' },
    /** Makes one pass without a watch, and exits. */
    once: { type: 'boolean' },
    /** A bug: exits if the Secret exists. */
    strict: { type: 'boolean' },
  },
});

const kubeconfig = readFileSync(process.env['KUBECONFIG']!, 'utf8');
const setting = (name: string) => new RegExp(`${name}: "?([^\\s"]+)`).exec(kubeconfig)![1]!;
const ca = Buffer.from(setting('certificate-authority-data'), 'base64');
const headers = { authorization: `Bearer ${setting('token')}`, 'content-type': 'application/json' };
const core = '/api/v1/namespaces/default';

async function send(method: string, path: string, body?: object): Promise<IncomingMessage> {
  const sent = request(setting('server') + path, { method, ca, headers }).end(body && JSON.stringify(body));
  const [response] = await once(sent, 'response');
  return response;
}

const statusOf = async (...args: Parameters<typeof send>) => (await send(...args)).resume().statusCode;

async function acquireLease(leaseDurationSeconds: number): Promise<void> {
  const leases = '/apis/coordination.k8s.io/v1/namespaces/default/leases';
  const lease = { metadata: { name: 'leader' }, spec: { holderIdentity: String(process.pid), leaseDurationSeconds } };
  if ((await statusOf('POST', leases, lease)) === 201) return;
  const { metadata } = (await json(await send('GET', `${leases}/leader`))) as typeof lease;
  await sleep(1000 * leaseDurationSeconds);
  await statusOf('PUT', `${leases}/leader`, { ...lease, metadata });
}

async function reconcile(): Promise<void> {
  for (const end = performance.now() + Number(flags.compute); performance.now() < end;);
  const status = await statusOf('POST', `${core}/secrets`, { metadata: { name: 'web' } }).catch((error) => error.code);
  console.log(`create: ${status}`);
  if (status === 201 || (status === 409 && !flags.strict)) return;
  if (!flags.backoff) process.exit(1);
  await sleep(Number(flags.backoff));
  await reconcile();
}

await sleep(Number(flags['start-delay']));
if (flags.port) await once(createServer().listen(Number(flags.port), '127.0.0.1'), 'listening');
if (flags.lease) await acquireLease(Number(flags.lease));
if (flags.once) {
  if ((await statusOf('GET', `${core}/configmaps/web`)) === 200) await reconcile();
  process.exit(0);
}
const input = await send('GET', `${core}/configmaps?watch=true&fieldSelector=metadata.name=web`);
for await (const _event of createInterface({ input })) await reconcile();
