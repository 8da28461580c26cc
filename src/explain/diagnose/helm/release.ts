// Reads the Helm release that an object comes from, out of the Secrets in which Helm stores its revisions.

import { bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { gunzip } from '../../../base/lib/encoding/bytes.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import type { Secret } from '../../../kubernetes/api/generated/types.ts';
import { type ClusterReader, type KubeObject, ownersOf } from '../../cluster-reader.ts';
import { namespaceFlag } from '../../explanation.ts';

export interface Release {
  name: string;
  namespace?: string;
  chart: {
    metadata: { dependencies?: { name: string; alias?: string }[] };
    values?: object;
    templates?: { data: string }[];
    files?: { data: string }[];
  };
  /** The user's values. */
  config?: object;
  manifest?: string;
  hooks?: { kind: string; name: string; events: string[]; weight?: number }[];
}

/** The `helm get` command that shows a part of a release. */
export const releaseCommand = (part: string, { name, namespace }: Release): string =>
  `helm get ${part} ${shellQuote(name)}${namespaceFlag(namespace)}`;

/** Helm encodes the gzipped JSON in base64, and the Secret encodes that again. */
async function decode(data: string): Promise<Release> {
  const json = await gunzip(bytesOfBase64(atob(data)));
  return JSON.parse(new TextDecoder().decode(json));
}

/** The latest revision of each release in a namespace, or of the named one. */
export async function releasesIn(reader: ClusterReader, namespace: string | undefined, name?: string) {
  const revision = ({ metadata }: Secret) => Number(metadata.labels?.['version']);
  const secrets = (await reader.list<Secret>('Secret', namespace))
    .filter(({ type, metadata }) => type === 'helm.sh/release.v1' && (!name || metadata.labels?.['name'] === name))
    .sort((a, b) => revision(a) - revision(b));
  const latest = new Map(secrets.map(({ metadata, data }) => [metadata.labels?.['name'], data?.['release'] ?? '']));
  const decoded = await Promise.all([...latest.values()].map((data) => decode(data).catch(() => undefined)));
  return decoded.filter((release): release is Release => Boolean(release?.chart?.metadata));
}

export async function releaseOf(reader: ClusterReader, object: KubeObject): Promise<Release | undefined> {
  const outermost = (await ownersOf(reader, object)).at(-1) ?? object;
  const { annotations, namespace } = outermost.metadata;
  const name = annotations?.['meta.helm.sh/release-name'];
  if (!name) return undefined;
  const [release] = await releasesIn(reader, annotations?.['meta.helm.sh/release-namespace'] ?? namespace, name);
  return release;
}
