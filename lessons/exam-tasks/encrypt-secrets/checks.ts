import { cleanPath } from '../../../src/base/files/path.ts';
import { attempt } from '../../../src/base/lib/errors.ts';
import { etcdApi, prefixRangeEnd } from '../../../src/cluster/etcd-api.ts';
import { CommandLine } from '../../../src/cluster/static-control-plane/flags/command-line.ts';
import type { Pod, Secret } from '../../../src/kubernetes/api/generated/types.ts';
import { parseYamlValue } from '../../../src/kubernetes/api/serializer/yaml-parser.ts';
import { readEncryptionConfiguration } from '../../../src/kubernetes/apiserver/encryption/configuration.ts';
import type { Look } from '../../../src/lessons/check.ts';
import { componentsRun, nodeFile } from '../../_helpers/control-plane.ts';
import { criterion, locate, must, same } from '../../_helpers/criteria.ts';

const file = '/etc/kubernetes/enc/enc.yaml';
const secrets = '/registry/secrets/';

/** Rules name resources as RESOURCE.GROUP, and the core group is empty. */
const secretsResource = 'secrets.';
const withoutCoreGroup = (resource: string) => resource.replace(/^(\w+)\.$/, '$1');

/** The keys for Secrets in the file that the API server's manifest names. */
async function configuredKeys(look: Look) {
  const manifest = await nodeFile(look, 'controlplane', '/etc/kubernetes/manifests/kube-apiserver.yaml');
  const { spec } = parseYamlValue(manifest) as Pod;
  const container = spec.containers[0]!;
  const args = [...(container.command ?? []), ...(container.args ?? [])].slice(1);
  const path = new CommandLine('kube-apiserver', args).string('encryption-provider-config');
  must(path, 'The API server has no --encryption-provider-config.');
  const { volume, inVolume } = locate(spec, container, path);
  same("The node's file for that flag", volume.hostPath && cleanPath(`${volume.hostPath.path}/${inVolume}`), file);
  const text = await nodeFile(look, 'controlplane', file);
  const rules = attempt(() => readEncryptionConfiguration(text, file));
  must(rules, `${file} is not a valid EncryptionConfiguration.`);
  const other = rules.find(({ resource, keys }) => resource !== secretsResource && keys[0] !== 'identity');
  must(!other, `The configuration also encrypts ${other && withoutCoreGroup(other.resource)}.`);
  const keys = rules.flatMap(({ resource, keys }) => (resource === secretsResource ? keys : []));
  must(keys.length > 0, 'The configuration has no providers for Secrets.');
  return keys;
}

export const checks = {
  configured: criterion(async (look, { provider, key }) => {
    const [first] = await configuredKeys(look);
    must(typeof first === 'object', 'The first provider is identity, which does not encrypt.');
    same('The first provider', first.provider, provider);
    same("The first key's name", first.name, key);
    same("The key's length in bytes", String(atob(first.secret).length), '32');
    componentsRun(look);
  }),
  encrypted: criterion(async (look, { ns, provider, key, secret }) => {
    const range = { key: secrets, rangeEnd: prefixRangeEnd(secrets) };
    const { kvs = [] } = await etcdApi(look.cluster, 'etcd-1').range(range);
    const stale = kvs.find(({ value }) => !value?.startsWith(`k8s:enc:${provider}:v1:${key}:`));
    must(!stale, `The Secret ${stale?.key.slice(secrets.length)} is not encrypted with the required key.`);
    for (const [namespace, name, value] of [
      [ns, secret, 'correct-horse'],
      ['kube-system', `${ns}-backup`, 'battery-staple'],
    ] as const) {
      const found = await look.get<Secret>(`/api/v1/namespaces/${namespace}/secrets/${name}`);
      must(found?.data?.value === btoa(value), `The Secret ${namespace}/${name} is missing or has other data.`);
    }
  }),
  strict: criterion(async (look) => {
    must(!(await configuredKeys(look)).includes('identity'), 'Secrets still have the identity provider.');
    const response = await look.cluster.fetch('/api/v1/secrets');
    await response.body?.cancel();
    must(response.ok, 'The API server cannot list the Secrets.');
  }),
};
