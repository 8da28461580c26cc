// Stores each revision as Helm does: gzipped JSON, base64-encoded, in the Secret sh.helm.release.v1.NAME.vREVISION.

import { gzipSync } from 'fflate';
import { timeoutSignal } from '../../../base/env/clock.ts';
import { base64OfBytes, bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { isGzip, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { isDns1123Subdomain } from '../../../kubernetes/api/names.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { isReason } from '../../kubectl/cli/errors.ts';
import { at, type KubeObject, type ListObject } from '../../kubectl/object.ts';
import { decompress } from '../chart/archive.ts';
import type { Context } from '../context.ts';
import type { Release, Status } from './release.ts';

export const systemLabels = ['name', 'owner', 'status', 'version', 'createdAt', 'modifiedAt'];
export const inProgress = 'another operation (install/upgrade/rollback) is in progress';

const maxNameLength = 53;
/** How long a status update may take after Ctrl-C. */
const gracePeriodMs = 5000;

/** Upstream's records get this manager from its User-Agent. */
const asHelm = { fieldManager: 'Helm' };
const secrets = (namespace: string) =>
  namespace ? apiPath`/api/v1/namespaces/${namespace}/secrets` : '/api/v1/secrets';
const secretName = ({ name, version }: Release) => `sh.helm.release.v1.${name}.v${version}`;
const secretPath = (release: Release) =>
  apiPath`/api/v1/namespaces/${release.namespace}/secrets/${secretName(release)}`;

export function validateName(name: string): void {
  if (name.length > maxNameLength || isDns1123Subdomain(name).length > 0)
    throw new Error(
      `release name "${name}": invalid release name, must be a lowercase DNS subdomain and the length must not be longer than 53`,
    );
}

/** Rejects if the Secret holds no release. */
export async function decodeRelease(io: Parameters<typeof decompress>[0], secret: KubeObject): Promise<Release> {
  const bytes = bytesOfBase64(atob(String(at(secret, 'data', 'release'))));
  const json = isGzip(bytes) ? await decompress(io, bytes) : bytes;
  const stored = JSON.parse(new TextDecoder().decode(json));
  if (!stored.info?.status || !stored.chart?.metadata) throw new Error('not a release');
  return { manifest: '', hooks: [], ...stored, labels: secret.metadata.labels };
}

/** Oldest first. An empty namespace means all. */
export async function listRevisions({ kube, io }: Context, namespace: string, selector = ''): Promise<Release[]> {
  const query = { labelSelector: selector ? `owner=helm,${selector}` : 'owner=helm' };
  const releases: Release[] = [];
  const list = await kube.client.json<ListObject>(secrets(namespace), { query });
  for (const secret of list.items) {
    try {
      releases.push(await decodeRelease(io, secret));
    } catch (error) {
      io.signal?.throwIfAborted();
      io.stderr(`Warning: skipping Secret ${secret.metadata.name}, which cannot be decoded: ${messageOf(error)}\n`);
    }
  }
  return releases.sort((a, b) => a.version - b.version);
}

export function historyOf(context: Context, name: string): Promise<Release[]> {
  validateName(name);
  return listRevisions(context, context.kube.namespace, `name=${name}`);
}

/** The release that the first argument names, at --revision or else the latest. */
export async function namedRelease(context: Context): Promise<Release> {
  const revision = context.flags.int('revision');
  const found = (await historyOf(context, context.args[0]!)).findLast(
    ({ version }) => !revision || version === revision,
  );
  if (!found) throw new Error('release: not found');
  return found;
}

function secretOf({ io }: Context, release: Release, timeLabel: string) {
  const { name, version, info } = release;
  const time = String(Math.floor(io.clock.now() / 1000));
  const labels = {
    ...release.labels,
    name,
    owner: 'helm',
    status: info.status,
    version: String(version),
    [timeLabel]: time,
  };
  const json = JSON.stringify({ ...release, labels: undefined });
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'helm.sh/release.v1',
    metadata: { name: secretName(release), labels },
    data: { release: btoa(base64OfBytes(gzipSync(toBytes(json), { mtime: 0 }))) },
  };
}

/** Creating the Secret is also the lock against concurrent operations. */
export async function createRevision(context: Context, release: Release): Promise<void> {
  try {
    await context.kube.client.json(secrets(release.namespace), {
      query: asHelm,
      method: 'POST',
      body: secretOf(context, release, 'createdAt'),
    });
  } catch (error) {
    throw new Error(isReason(error, 'AlreadyExists') ? inProgress : `create: failed to create: ${messageOf(error)}`);
  }
}

/** Also works after Ctrl-C, because a revision that stays pending blocks all upgrades. */
export async function setStatus(
  context: Context,
  release: Release,
  status: Status,
  description = release.info.description,
): Promise<void> {
  const { io, kube } = context;
  Object.assign(release.info, { status, description });
  const grace = io.signal?.aborted ? timeoutSignal(io.clock, gracePeriodMs) : undefined;
  const body = secretOf(context, release, 'modifiedAt');
  await kube.client
    .json(secretPath(release), { method: 'PUT', query: asHelm, body, signal: grace?.signal })
    .finally(grace?.cancel);
}

export async function deleteRevisions({ kube }: Context, releases: Release[]): Promise<void> {
  for (const release of releases) await kube.client.json(secretPath(release), { method: 'DELETE' });
}
