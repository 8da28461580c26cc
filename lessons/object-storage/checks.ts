import { sha256 } from '@noble/hashes/sha2.js';
import { textOfBase64 } from '../../src/base/lib/encoding/base64.ts';
import { hexOf, toBytes } from '../../src/base/lib/encoding/bytes.ts';
import type { ConfigMap, Namespace, Node, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { goal } from '../_helpers/checkpoint.ts';
import { all, must, read, referenceOf, rolledOut, templateOf } from '../_helpers/criteria.ts';
import { count, podsOf, running } from '../_helpers/queries.ts';

const receipts = [1001, 1002, 1003, 1004, 1005, 1006].map((order) => `receipt-${order}.txt`);
const shopNodes = ['node-1', 'node-2'];
const shopService = '/api/v1/namespaces/production/services/uploads:80/proxy';
const storeService = '/api/v1/namespaces/provider/services/objects:80/proxy';

interface Reply {
  ok: boolean;
  status: number;
  text: string;
}

async function send(look: Look, path: string, init?: RequestInit): Promise<Reply> {
  const response = await look.fetch(path, init);
  return { ok: response.ok, status: response.status, text: await response.text() };
}

const toPod = (look: Look, { metadata }: Pod, path: string, init?: RequestInit) =>
  send(look, `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}:8080/proxy${path}`, init);

const inProvider = (look: Look) => ({ ...look, values: { ns: 'provider' } });

async function toStore(look: Look, path: string): Promise<Reply> {
  const { data } = await read(inProvider(look), 'Secret', 'access');
  const headers = { 'x-auth-token': textOfBase64(data?.token ?? '') };
  const reply = await send(look, `${storeService}${path}`, { headers });
  must(reply.ok || reply.status === 404, `The object store is not available: it returns ${reply.status}.`);
  return reply;
}

const quoted = ({ text }: Reply) => `"${text.trim().slice(0, 120)}"`;
const namesIn = ({ text }: Reply) => text.split('\n').filter(Boolean);
const namespace = (look: Look, name: string) => look.get<Namespace>(`/api/v1/namespaces/${name}`);

/** A UID that start/steps.txt recorded. */
const originalUid = async (look: Look, annotation: string) =>
  (await namespace(look, 'provider'))?.metadata.annotations?.[annotation];

async function filesOf(look: Look, pod: Pod): Promise<string[]> {
  const reply = await toPod(look, pod, '/files/');
  must(reply.ok, `${pod.metadata.name} cannot list its files: ${quoted(reply)}.`);
  return namesIn(reply);
}

async function isIntact(look: Look, name: string, { text }: Reply): Promise<boolean> {
  const checksums = await look.get<ConfigMap>('/api/v1/namespaces/default/configmaps/receipts');
  must(checksums, 'The ConfigMap receipts, which has the checksums, is missing from the namespace default.');
  return hexOf(sha256(toBytes(text))) === checksums.data?.[name];
}

async function bucketHasReceipts(look: Look): Promise<void> {
  const keys = namesIn(await toStore(look, '/uploads/'));
  const missing = receipts.filter((name) => !keys.includes(name));
  if (missing.length > 0) await noneIsLost(look, missing);
  must(
    missing.length === 0,
    `The bucket uploads lacks ${missing.length} of the ${receipts.length} receipts, such as ${missing[0]}.`,
  );
  const objects = await Promise.all(receipts.map((name) => toStore(look, `/uploads/${name}`)));
  for (const [index, name] of receipts.entries()) {
    const object = objects[index]!;
    const found = JSON.stringify(object.text.slice(0, 80));
    must(await isIntact(look, name, object), `The object ${name} has the wrong checksum. It contains ${found}.`);
  }
}

async function noneIsLost(look: Look, names: string[]): Promise<void> {
  const pods = await podsOf(look, 'uploads', 'production');
  // A pod that is not ready may still have files.
  if (!pods.every(isReady)) return;
  const listings = await Promise.all(pods.map((pod) => toPod(look, pod, '/files/')));
  const lost = names.find((name) => !listings.flatMap(namesIn).includes(name));
  must(
    !lost,
    `${lost} is neither in the bucket uploads nor in a production pod. Unless you saved a copy, it has been lost. Step 4 says how to start over.`,
  );
}

async function servesReceipt(look: Look, server: string, download: (name: string) => Promise<Reply>): Promise<void> {
  const name = receipts[0]!;
  const reply = await download(name);
  must(reply.ok && (await isIntact(look, name, reply)), `${server} returns ${quoted(reply)} for ${name}.`);
}

/** Distinguishes the test files of checks that run at the same time. */
let testUploads = 0;

/** Uploads a file through one pod, and downloads it from the bucket and through another. Then deletes it. */
async function sharesUploads(look: Look, writer: Pod, reader: Pod): Promise<void> {
  const name = `lesson-check-${++testUploads}.txt`;
  const body = `Uploaded through ${writer.metadata.name}\n`;
  const upload = await toPod(look, writer, `/files/${name}`, { method: 'PUT', body });
  must(upload.ok, `An upload to ${writer.metadata.name} fails with ${quoted(upload)}.`);
  try {
    const object = await toStore(look, `/uploads/${name}`);
    must(
      object.text === body,
      `An upload to ${writer.metadata.name} does not arrive in the provider's bucket uploads.`,
    );
    const download = await toPod(look, reader, `/files/${name}`);
    must(download.text === body, `${reader.metadata.name} returns ${quoted(download)} for a new upload.`);
  } finally {
    await toPod(look, writer, `/files/${name}`, { method: 'DELETE' });
  }
}

/** Asserts that production is rolled out and keeps its files in the bucket. Returns its pods. */
async function isStateless(look: Look, minReplicas: number): Promise<Pod[]> {
  const pods = await rolledOut(look, 'uploads');
  must(
    pods.length >= minReplicas,
    `Production has ${count(pods.length, 'replica')}; expected at least ${minReplicas}.`,
  );
  for (const pod of pods) {
    const { text } = await toPod(look, pod, '/');
    must(!text.trim().endsWith(' /data'), `${pod.metadata.name} stores its files in /data, not in the bucket.`);
  }
  const { container } = await templateOf(look, 'uploads');
  const token = await referenceOf(look, container, 'STORE_TOKEN');
  must(token, 'The production pods have no variable STORE_TOKEN.');
  must(token.kind === 'Secret', 'The value of STORE_TOKEN does not come from a Secret.');
  await bucketHasReceipts(look);
  await Promise.all(
    pods.map((pod) => servesReceipt(look, pod.metadata.name!, (name) => toPod(look, pod, `/files/${name}`))),
  );
  await read(look, 'Service', 'uploads');
  await servesReceipt(look, 'Port 80 of the Service uploads', (name) => send(look, `${shopService}/files/${name}`));
  await sharesUploads(look, pods[0]!, pods.at(-1)!);
  return pods;
}

function isOutOfService(node: Node): boolean {
  const isTainted = node.spec?.taints?.some(({ effect }) => effect !== 'PreferNoSchedule');
  return node.spec?.unschedulable || isTainted || !isReady(node);
}

async function isStoreDown(look: Look): Promise<boolean> {
  const isCut = look.cluster.faults.cuts.some(({ a, b }) => [a, b].some((end) => end === 'rack-b' || end === 'node-3'));
  if (isCut || !running(look, 'node').includes('node-3')) return true;
  return !(await podsOf(look, 'objects', 'provider')).some(isReady);
}

/** Whether the store's Service leads nowhere, or a NetworkPolicy may block the way to it. */
async function mayBeBlocked(look: Look): Promise<boolean> {
  const policies = [...(await all(look, 'NetworkPolicy')), ...(await all(inProvider(look), 'NetworkPolicy'))];
  return policies.length > 0 || !(await send(look, `${storeService}/healthz`)).ok;
}

export const checks: Record<string, Check> = {
  split: goal(async (look) => {
    const pods = (await podsOf(look, 'uploads', 'staging')).filter(isReady);
    must(pods.length >= 2, `Staging has ${count(pods.length, 'ready replica')}.`);
    const listings = await Promise.all(pods.map((pod) => filesOf(look, pod)));
    const names = listings.flat();
    must(names.length > 0, 'No staging pod has a file.');
    const isMissingSomewhere = (name: string) => listings.some((files) => !files.includes(name));
    must(names.some(isMissingSomewhere), 'Every staging pod has every file, so no download fails.');
  }, 'staging'),

  lost: goal(async (look) => {
    const original = await originalUid(look, 'staging-pod-uid');
    const pods = await rolledOut(look, 'uploads');
    for (const pod of pods) {
      const [file] = await filesOf(look, pod);
      must(!file, `${pod.metadata.name} still has ${file}.`);
    }
    const survivor = pods.find(({ metadata }) => metadata.uid === original);
    must(!survivor, `Staging has no files, but its first pod, ${survivor?.metadata.name}, still has its volume.`);
  }, 'staging'),

  object: goal(async (look) => {
    const keys = namesIn(await toStore(look, '/scratch/'));
    must(keys.length > 0, 'The bucket scratch is empty.');
    must(keys.includes('notes/todo.txt'), `The bucket scratch has no key notes/todo.txt. Found: ${keys.join(', ')}.`);
    must((await toStore(look, '/scratch/notes/todo.txt')).text, 'The object notes/todo.txt is empty.');
  }),

  copied: goal(bucketHasReceipts),

  switched: goal((look) => isStateless(look, 2), 'production'),

  rebuilt: goal(async (look) => {
    const metadata = (await namespace(look, 'production'))?.metadata;
    must(metadata, 'There is no namespace production.');
    must(!metadata.deletionTimestamp, 'The namespace production is being deleted.');
    const original = await originalUid(look, 'production-uid');
    must(metadata.uid !== original, 'The namespace production is still the original one.');
    await isStateless(look, 2);
  }, 'production'),

  drained: goal(async (look) => {
    const nodes = await look.list<Node>('/api/v1/nodes');
    const inService = nodes.filter((node) => !isOutOfService(node)).map(({ metadata }) => metadata.name);
    const retired = shopNodes.find((name) => !inService.includes(name));
    const remaining = shopNodes.find((name) => inService.includes(name));
    must(retired, 'node-1 and node-2 are both Ready and accept pods.');
    must(remaining, 'node-1 and node-2 are both out of service.');
    const left = (await podsOf(look, 'uploads', 'production')).filter(({ spec }) => spec.nodeName === retired);
    must(left.length === 0, `${retired} still has ${count(left.length, 'production pod')}.`);
    for (const { metadata, spec } of await isStateless(look, 3))
      must(spec.nodeName === remaining, `${metadata.name} runs on ${spec.nodeName}, not on ${remaining}.`);
  }, 'production'),

  outage: goal(async (look) => {
    // A 503 alone could also come from a wrong URL or token.
    must((await isStoreDown(look)) || (await mayBeBlocked(look)), 'The object store is running and connected.');
    const pod = (await podsOf(look, 'uploads', 'production')).find(isReady);
    must(pod, 'No production pod is ready.');
    const reply = await toPod(look, pod, `/files/${receipts[0]}`);
    const isStoreError = reply.text.startsWith('503 object store');
    must(isStoreError, `${pod.metadata.name} returns ${quoted(reply)}, which is no error of the object store.`);
  }, 'production'),

  restored: goal(async (look) => {
    must(!(await isStoreDown(look)), 'The object store is cut off, or its pod is not ready.');
    await isStateless(look, 2);
  }, 'production'),
};
