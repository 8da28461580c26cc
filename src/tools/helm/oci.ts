// Pulls charts from OCI registries anonymously, with Helm's rules for tags, versions and digests.

import { messageOf } from '../../base/lib/errors.ts';
import type { Manifest } from '../../nodes/image-store/bundled-registry.ts';
import type { OutboundFetch } from '../../nodes/image-store/outbound-fetch.ts';
import { PullError, pullSecretAdvice } from '../../nodes/image-store/pull-error.ts';
import { RegistryClient } from '../../nodes/image-store/registry-client.ts';
import { maxChartBytes } from './chart/archive.ts';
import type { HelmIo } from './context.ts';
import { matchingVersions, parseVersion } from './semver.ts';

const repositoryPath = /^[a-z\d]+(([./]|__?|-+)[a-z\d]+)*$/;
const sha256Digest = /^sha256:[\da-f]{64}$/;

const chartTypes = ['application/vnd.cncf.helm.chart.content.v1.tar+gzip', 'application/tar+gzip'];

/** A tag cannot contain the + of build metadata. */
const toTag = (version: string) => version.replaceAll('+', '_');
const toVersion = (tag: string) => tag.replaceAll('_', '+');

const referencePattern = /^oci:\/\/(?<host>[\w.-]+(?::\d+)?)\/(?<path>[^:@]+)(?::(?<tag>[^@]*))?(?:@(?<digest>.*))?$/;

function parseReference(url: string) {
  const { host, path = '', tag = '', digest } = referencePattern.exec(url)?.groups ?? {};
  const invalid = (problem: string) => new Error(`invalid reference: ${problem}`);
  if (!host) throw invalid('missing registry or repository');
  if (!repositoryPath.test(path)) throw invalid(`invalid repository "${path}"`);
  if (digest !== undefined && !sha256Digest.test(digest)) throw invalid(`invalid digest "${digest}"`);
  return { repository: `${host}/${path}`, tag, digest };
}

function registryFetch({ web, fetchRegistry, signal }: HelmIo): OutboundFetch {
  if (fetchRegistry) return (url, headers) => fetchRegistry(url, headers, { signal });
  if (!web) throw new Error('only the cluster can be reached from here');
  return (url, headers) => web(url, { headers, signal });
}

/** Replaces the client's advice about credentials, which is meant for pods. */
const failure =
  (context: string) =>
  (error: unknown): never => {
    const reason = messageOf(error).replace(pullSecretAdvice, '');
    const advice = reason.includes('access denied') ? ". Drydock's helm pulls only public charts" : '';
    throw new Error(`${context}: ${reason}${advice}`);
  };

async function resolveTag(client: RegistryClient, repository: string, constraint: string): Promise<string> {
  if (parseVersion(constraint)) return toTag(constraint);
  const tags = await client.tags().catch(failure(`failed to list the tags of ${repository}`));
  const versions = tags.filter((tag) => /^\d+\.\d+\.\d+/.test(tag)).map((tag) => ({ version: toVersion(tag) }));
  if (versions.length === 0) throw new Error(`unable to locate any tags in provided repository: oci://${repository}`);
  const [newest] = matchingVersions(versions, constraint);
  if (!newest) throw new Error(`could not locate a version matching provided version string ${constraint}`);
  return toTag(newest.version);
}

/** As in Helm, a tag beside a digest need not exist, but must not point to another manifest. */
async function verifyTag(client: RegistryClient, tag: string, digest: string): Promise<void> {
  const found = await client.document(encodeURIComponent(tag)).catch((error: unknown) => {
    if (error instanceof PullError) return undefined;
    throw error;
  });
  if (found && found.descriptor.digest !== digest)
    throw new Error(`chart reference digest mismatch: ${found.descriptor.digest} is not ${digest}`);
}

/** `version` may be a constraint. `latest` is the constraint to use if neither it nor the URL selects a version. */
export async function pullChart(io: HelmIo, url: string, version = '', latest = '*'): Promise<Uint8Array> {
  const { repository, tag, digest } = parseReference(url);
  if (tag && version && toTag(tag) !== toTag(version))
    throw new Error(`chart reference and version mismatch: ${version} is not ${tag}`);
  const client = new RegistryClient(registryFetch(io), repository);
  const wanted = version || toVersion(tag);
  if (digest && wanted) await verifyTag(client, toTag(wanted), digest);
  const reference = digest ?? (await resolveTag(client, repository, wanted || latest));
  const name = digest ? `${repository}@${reference}` : `${repository}:${reference}`;
  const { descriptor, content } = await client
    .document(reference)
    .catch(failure(`failed to perform "FetchReference" on source: ${name}`));
  const { layers } = content as Partial<Manifest>;
  const layer = Array.isArray(layers) ? layers.find((each) => chartTypes.includes(each?.mediaType)) : undefined;
  if (!layer) throw new Error(`manifest does not contain a layer with mediatype ${chartTypes[0]}`);
  // The negation also rejects a size that is missing.
  if (!(layer.size <= maxChartBytes)) throw new Error(`${name} is larger than the maximum size ${maxChartBytes}`);
  const archive = await client.blob(layer).catch(failure(`failed to perform "Fetch" on source: ${name}`));
  io.stderr(`Pulled: ${name}\nDigest: ${descriptor.digest}\n`);
  return archive;
}
