import type { ConfigMap, Pod, Secret } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { fileAt, keyIn, must, read, rolledOut, same, sourceOf } from '../_helpers/criteria.ts';
import { logOf, podNamed, podsOf } from '../_helpers/queries.ts';
import { asserting } from '../_helpers/troubleshooting.ts';

const bannerConfig = (look: Look) => look.get<ConfigMap>('/api/v1/namespaces/default/configmaps/banner-config');
const noConfigMap = 'There is no ConfigMap named banner-config. Apply banner-config.yaml.';
const noLog = 'No ready banner pod has logged its message yet.';

/** The latest message that the pod logged from each source. */
async function loggedMessages(look: Look): Promise<{ env: string; file: string } | undefined> {
  const pod = (await podsOf(look, 'banner')).find(isReady);
  if (!pod) return undefined;
  const lines = (await logOf(look, pod.metadata.name ?? '')).trim().split('\n');
  const last = (prefix: string) => lines.findLast((line) => line.startsWith(prefix))?.slice(prefix.length);
  const env = last('env: ');
  const file = last('file: ');
  return env !== undefined && file !== undefined ? { env, file } : undefined;
}

/** The keys of the Secret that a pod mounts, by file path, or 'all' if it mounts the whole Secret. */
function mountedKeys(pod: Pod): Record<string, string> | 'all' {
  const keys: Record<string, string> = {};
  for (const { name, mountPath, subPath } of pod.spec.containers.flatMap((each) => each.volumeMounts ?? [])) {
    const secret = pod.spec.volumes?.find((volume) => volume.name === name)?.secret;
    if (secret?.secretName !== 'smtp-credentials') continue;
    const target = mountPath.replace(/\/$/, '');
    if (subPath === undefined) {
      if (!secret.items) return 'all';
      for (const { key, path } of secret.items) keys[`${target}/${path}`] = key;
      continue;
    }
    // Without items, each key is a file of the same name.
    const items = secret.items ?? [{ key: subPath, path: subPath }];
    for (const { key, path } of items) {
      if (path === subPath) keys[target] = key;
    }
  }
  return keys;
}

export const checks: Record<string, Check> = {
  hung: async (look) => {
    const config = await bannerConfig(look);
    if (!config) return noConfigMap;
    if (config.data?.['message'] === undefined)
      return `banner-config has no key named message. Its keys: ${Object.keys(config.data ?? {}).join(', ') || 'none'}.`;
    return (await podsOf(look, 'banner')).some(isReady) || 'The ConfigMap is correct. Wait for the kubelet to retry.';
  },

  'half-told': async (look) => {
    const logged = await loggedMessages(look);
    if (!logged) return noLog;
    return (
      logged.env !== logged.file ||
      `The variable and the file both contain "${logged.file}". Change the ConfigMap and wait, without replacing the pod.`
    );
  },

  'all-told': async (look) => {
    const config = await bannerConfig(look);
    if (!config) return noConfigMap;
    const logged = await loggedMessages(look);
    if (!logged) return noLog;
    const message = config.data?.['message']?.trim();
    if (logged.env !== message)
      return `The message is "${message}", but the environment variable is still "${logged.env}".`;
    return logged.file === message || 'The kubelet has not updated the file yet.';
  },

  read: async ({ get, answer = '' }) => {
    const encoded = (await get<Secret>('/api/v1/namespaces/default/secrets/smtp-credentials'))?.data?.['password'];
    if (!encoded) return 'The Secret smtp-credentials or its password is missing. Reset recreates it.';
    if (answer === atob(encoded)) return true;
    return encoded.startsWith(answer)
      ? 'That value is still base64-encoded. Decode it with base64 -d.'
      : 'That is not the password.';
  },

  watchman: async (look) => {
    const pod = await podNamed(look, 'smtp-relay');
    if (!pod) return 'There is no pod named smtp-relay.';
    const keys = mountedKeys(pod);
    if (keys === 'all') return 'The pod mounts every key of the Secret. Recreate it with only password.';
    const mounts = Object.entries(keys).map(([path, key]) => `${key} at ${path}`);
    if (mounts.length === 0) return 'The pod does not mount the Secret smtp-credentials.';
    if (mounts.length > 1 || keys['/secrets/smtp-password'] !== 'password')
      return `The pod mounts ${mounts.join(' and ')}; expected only password at /secrets/smtp-password.`;
    return isReady(pod) || 'smtp-relay is not ready yet.';
  },

  versioned: asserting(async (look) => {
    const name = 'banner-config-v2';
    const { immutable, data } = await read(look, 'ConfigMap', name);
    must(immutable, `${name} can still be edited. Mark it as immutable.`);
    must(
      data?.['message'],
      `${name} has no text under the key message. It is immutable, so delete it and create it again.`,
    );
    must(await bannerConfig(look), 'A rollback needs the ConfigMap banner-config. Apply banner-config.yaml.');
    const pod = (await read(look, 'Deployment', 'banner')).spec.template.spec!;
    const container = pod.containers[0]!;
    const wanted = keyIn('ConfigMap', name, 'message');
    same('The source of the variable MESSAGE', await sourceOf(look, container, 'MESSAGE'), wanted);
    same('The source of /config/message', fileAt(pod, container, '/config', 'message', name).source, wanted);
    await rolledOut(look, 'banner');
  }),
};
