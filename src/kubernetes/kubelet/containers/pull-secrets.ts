// Finds registry credentials in a pod's imagePullSecrets. Upstream: pkg/credentialprovider keyring.go.

import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import type { Pod, Secret } from '../../api/generated/types.ts';
import { parseImageReference } from '../../cri/image-reference.ts';
import type { Credentials } from '../../cri/runtime.ts';

const apiVersionSuffix = /\/v[12]\/?$/;

const dockerHubAlias = /^(?:index|registry-1)\.docker\.io/;

interface AuthEntry {
  username?: string;
  password?: string;
  /** "user:password" in base64. */
  auth?: string;
}

function entriesOf({ data = {} }: Secret): [string, AuthEntry][] {
  try {
    if (data['.dockerconfigjson'])
      return Object.entries(JSON.parse(textOfBase64(data['.dockerconfigjson'])).auths ?? {}) as [string, AuthEntry][];
    return data['.dockercfg']
      ? (Object.entries(JSON.parse(textOfBase64(data['.dockercfg']))) as [string, AuthEntry][])
      : [];
  } catch {
    return []; // Malformed data that passed API validation yields no credentials.
  }
}

function credentialsOf({ username, password, auth }: AuthEntry): Credentials | undefined {
  if (username !== undefined && password !== undefined) return { username, password };
  const pair = auth === undefined ? '' : textOfBase64(auth);
  const colon = pair.indexOf(':');
  return colon < 0 ? undefined : { username: pair.slice(0, colon), password: pair.slice(colon + 1) };
}

/** Matches one label of a host name. "*" stands for any characters. */
function labelMatches(pattern: string, label: string): boolean {
  const escaped = pattern.replace(/[^\w*-]/g, '\\$&');
  return new RegExp(`^${escaped.replaceAll('*', '[^.]*')}$`).test(label);
}

/** Whether a key ("https://index.docker.io/v1/", "*.example.com", "ghcr.io/acme") matches an image name. */
function matches(key: string, image: string): boolean {
  const place = key
    .replace(/^https?:\/\//, '')
    .replace(apiVersionSuffix, '')
    .replace(/\/$/, '');
  const [host = '', ...path] = place.replace(dockerHubAlias, 'docker.io').split('/');
  const [domain = '', ...rest] = image.split('/');
  const parts = host.split('.');
  const names = domain.split('.');
  const hostFits = parts.length === names.length && parts.every((part, i) => labelMatches(part, names[i] ?? ''));
  return hostFits && rest.join('/').startsWith(path.join('/'));
}

/** The credentials to try for an image, most specific key first. */
export function pullCredentials(secrets: readonly Secret[], image: string): Credentials[] {
  const parsed = parseImageReference(image);
  if ('error' in parsed) return [];
  const name = `${parsed.domain}/${parsed.path}`;
  return secrets
    .flatMap(entriesOf)
    .filter(([key]) => matches(key, name))
    .sort(([a], [b]) => b.length - a.length)
    .flatMap(([, entry]) => credentialsOf(entry) ?? []);
}

/** Upstream reads each key only from a Secret of its type, such as kubernetes.io/dockercfg for .dockercfg. */
const requiredType = ({ data }: Secret) =>
  `kubernetes.io/${data?.['.dockerconfigjson'] ? 'dockerconfigjson' : 'dockercfg'}`;

/** Warnings if the only credentials for an image are in Secrets that a real kubelet ignores. */
export function secretTypeWarnings(secrets: readonly Secret[], image: string): string[] {
  const used = secrets.filter((secret) => pullCredentials([secret], image).length > 0);
  if (used.some((secret) => secret.type === requiredType(secret))) return [];
  return used.map(
    (secret) =>
      `The imagePullSecret "${secret.metadata.name}" has the type ${secret.type ?? 'Opaque'}. A real kubelet ignores it, and fails with ErrImagePull if the registry requires credentials. Delete the Secret, and create it again with --type=${requiredType(secret)}.`,
  );
}

/** Fetches a pod's imagePullSecrets. A missing one causes a warning, and the pull proceeds without it. */
export async function pullSecretsOf(
  pod: Pod,
  secret: (name: string) => Promise<Secret | undefined>,
  warn: (reason: string, message: string) => void,
): Promise<Secret[]> {
  const names = (pod.spec?.imagePullSecrets ?? []).flatMap(({ name }) => name ?? []);
  const found = await Promise.all(
    names.map(async (name) => ({ name, secret: await secret(name).catch(() => undefined) })),
  );
  const missing = found.filter((each) => !each.secret).map(({ name }) => name);
  if (missing.length > 0)
    warn(
      'FailedToRetrieveImagePullSecret',
      `Unable to retrieve some image pull secrets (${missing.join(', ')}); attempting to pull the image may not succeed.`,
    );
  return found.flatMap((each) => each.secret ?? []);
}
