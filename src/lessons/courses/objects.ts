// Creates the objects of a course's `manifests` in a cluster.
//
// Invariants: each object is created once, and nothing that the learner has written is overwritten. The record of what
// was created is itself an object, so it stays true in copies, links, forks and restored etcd snapshots.

import { monotonic } from '../../base/lib/async/date-steps.ts';
import type { ConfigMap } from '../../kubernetes/api/generated/types.ts';
import { isUserModified } from '../../tools/kubectl/export/objects.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import { waitForNodes } from '../runner/lifecycle.ts';
import type { Output, Player } from '../runner/play.ts';
import { type CourseObject, objectId } from './published.ts';

export type ObjectHost = Pick<Player, 'cluster' | 'commands' | 'rest'>;

export interface ObjectOutcome extends CourseObject {
  isCreated: boolean;
  /** kubectl's error, or the API server's warnings about a created object. */
  output: string;
}

const record = { name: 'drydock-course', namespace: 'kube-system' };
const fieldManager = '--field-manager=course';
// In cluster ms.
const nodeTimeout = 120_000;
/** An object may need a CRD to be established, a ServiceAccount to be created, or a webhook's pod to start. */
const dependencyTimeout = 20_000;
const retryInterval = 1000;
/** The record is also written during a slow pass, because a reload may interrupt it after a learner's deletion. */
const recordInterval = 1000;

function kubectl(
  { commands }: ObjectHost,
  args: string[],
  { file, object }: Omit<CourseObject, 'line'>,
): Promise<Output> {
  // kubectl's errors quote this name. A comma would separate two names.
  const name = file.replaceAll(',', '');
  return commands.kubectl([...args, `--filename=${name}`], [{ name, text: JSON.stringify(object) }]);
}

/** The IDs of the objects that were created. Waits until the API server responds. */
async function readRecord({ cluster, rest }: ObjectHost): Promise<Set<string>> {
  const path = `/api/v1/namespaces/${record.namespace}/configmaps/${record.name}`;
  while (true) {
    const response = await cluster.fetch(path).catch(() => undefined);
    const body: ConfigMap | undefined = await response?.json().catch(() => undefined);
    if (response?.status === 404) return new Set();
    if (response?.ok && body) return new Set(body.data?.['created']?.match(/.+/g));
    await rest(retryInterval);
  }
}

async function writeRecord(host: ObjectHost, created: ReadonlySet<string>): Promise<void> {
  const data = { created: [...created].map((id) => `${id}\n`).join('') };
  const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: record, data };
  const apply = () => kubectl(host, ['apply', fieldManager], { file: record.name, object: configMap });
  if ((await apply()).exitCode === 0) return;
  // The API server may be down.
  await readRecord(host);
  const { exitCode, stderr } = await apply();
  if (exitCode !== 0) throw new Error(stderr.trim());
}

/** An existing object is changed only if nobody but the cluster's components has written it. */
async function create(host: ObjectHost, entry: CourseObject): Promise<ObjectOutcome> {
  const get = ['get', '--ignore-not-found', '--show-managed-fields', '--output=json'];
  const found = await kubectl(host, get, entry);
  if (found.exitCode !== 0) return { ...entry, isCreated: false, output: found.stderr.trim() };
  const existing: KubeObject | undefined = found.stdout ? JSON.parse(found.stdout) : undefined;
  if (existing && isUserModified(existing)) return { ...entry, isCreated: true, output: '' };
  // For an existing object, a client-side apply warns that it lacks the last applied configuration.
  const flags = existing ? ['--server-side', '--force-conflicts'] : [];
  const { exitCode, stderr } = await kubectl(host, ['apply', fieldManager, ...flags], entry);
  return { ...entry, isCreated: exitCode === 0, output: stderr.trim() };
}

/**
 * Creates those of `objects` that the cluster has never had, in their order, and returns an outcome for each of them.
 * `onStart` is called if there are any. A failed object is tried again by the next call.
 */
export async function createCourseObjects(
  objects: readonly CourseObject[],
  host: ObjectHost,
  onStart?: () => void,
): Promise<ObjectOutcome[]> {
  const { clock, config } = host.cluster;
  // Bare machines have no API server.
  if (objects.length === 0 || config.kubeadm?.bare) return [];
  const created = await readRecord(host);
  let pending = objects.filter(({ object }) => !created.has(objectId(object)));
  if (pending.length === 0) return [];
  onStart?.();
  await waitForNodes(host, nodeTimeout);

  const outcomes = new Map<string, ObjectOutcome>();
  let recorded = { size: created.size, time: monotonic(clock) };
  async function updateRecord(): Promise<void> {
    if (created.size === recorded.size) return;
    await writeRecord(host, created);
    recorded = { size: created.size, time: monotonic(clock) };
  }
  let deadline = monotonic(clock) + dependencyTimeout;
  while (true) {
    const before = created.size;
    for (const entry of pending) {
      const outcome = await create(host, entry);
      outcomes.set(objectId(entry.object), outcome);
      if (outcome.isCreated) created.add(objectId(entry.object));
      if (monotonic(clock) - recorded.time >= recordInterval) await updateRecord();
    }
    await updateRecord();
    if (created.size > before) deadline = monotonic(clock) + dependencyTimeout;
    pending = pending.filter(({ object }) => !created.has(objectId(object)));
    if (pending.length === 0 || monotonic(clock) >= deadline) return [...outcomes.values()];
    await host.rest(retryInterval);
  }
}
