// Encryption at rest on a kubeadm-style cluster, in simulation: the procedures, and that no data is lost.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Disk } from '../../../src/base/env/disk.ts';
import { toBytes } from '../../../src/base/lib/encoding/bytes.ts';
import { kubeadmConfig } from '../../../src/cluster/config/config.ts';
import type { Secret } from '../../../src/kubernetes/api/generated/types.ts';
import { keyRingBlob } from '../../../src/kubernetes/apiserver/encryption/rules.ts';
import { fetchAt } from '../../../src/kubernetes/client/rest/at-revision.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

let c: AddonCluster;

const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const file = '/etc/kubernetes/enc/enc.yaml';
const pki = '/etc/kubernetes/pki/etcd';
const etcdctl = `ETCDCTL_API=3 etcdctl --cacert=${pki}/ca.crt --cert=${pki}/server.crt --key=${pki}/server.key`;
const replaceAll = 'kubectl get secrets --all-namespaces -o json | kubectl replace -f -';
const identity = '{identity: {}}';
const key = (provider: string, name: string, secret = btoa(name.padEnd(32, '.'))) =>
  `{${provider}: {keys: [{name: ${name}, secret: "${secret}"}]}}`;

const ssh = (script: string, node = 'controlplane') => c.ok(`ssh ${node} <<'END'\nset -e\n${script}\nEND`);
const serverLog = () => ssh('crictl logs $(crictl ps -q --latest --name kube-apiserver) 2>&1');
const failure = async (line: string) => (await c.sh(line)).stderr;
const createSecret = (name: string) => c.ok(`kubectl create secret generic ${name} --from-literal=mykey=${name}`);
const readSecret = async (name: string) => atob((await c.get<Secret>(`secret ${name}`)).data?.['mykey'] ?? '');

async function prefixOf(name: string): Promise<string> {
  const { kvs } = JSON.parse(await ssh(`${etcdctl} get /registry/secrets/default/${name} -w json`));
  return /^k8s:enc:(\w+:){3}/.exec(atob(kvs[0].value))?.[0] ?? 'plain';
}

const writeConfiguration = (providers: string[], resource = 'secrets') =>
  ssh(`mkdir -p /etc/kubernetes/enc; cat > ${file} <<'EOF'
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{resources: ["${resource}"], providers: [${providers}]}]
EOF`);

const addFlags = (more = '') =>
  ssh(`sed -i -e 's#^\\( *\\)- kube-apiserver$#&\\n\\1- --encryption-provider-config=${file}${more && `\\n\\1- ${more}`}#' \\
-e 's#^\\( *\\)volumeMounts:#&\\n\\1- {name: enc, mountPath: /etc/kubernetes/enc, readOnly: true}#' \\
-e 's#^\\( *\\)volumes:#&\\n\\1- {name: enc, hostPath: {path: /etc/kubernetes/enc}}#' ${manifest}`);

const serving = () => c.eventually(() => c.ok('kubectl get --raw /livez'));

async function reboot(changeDisk = async (_: Disk) => {}): Promise<void> {
  const { faults, host } = c.cluster;
  faults.kill('controlplane');
  await c.run(changeDisk(host.up('controlplane', 'node').env.disk));
  host.down('controlplane');
  faults.start('controlplane');
  await c.sleep(5000);
}

async function configure(...providers: string[]): Promise<void> {
  await writeConfiguration(providers);
  await reboot();
  await serving();
}

function useCluster(controlPlanes: number): void {
  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], config: kubeadmConfig({ controlPlanes, workers: 1 }) });
  });
  afterAll(() => c.stop());
}

describe('one control-plane node', () => {
  useCluster(1);
  let first: string;
  let revision: number;

  test('new Secrets are encrypted, and old ones once they are replaced', async () => {
    await createSecret('before');
    first = key('aescbc', 'key1', (await ssh('head -c 32 /dev/urandom | base64')).trim());
    await writeConfiguration([first, identity]);
    await addFlags('--encryption-provider-config-automatic-reload=true');
    await c.sleep(30_000);
    await serving();
    await createSecret('secret1');
    const get = `${etcdctl} get /registry/secrets/default/secret1`;
    const dump = await ssh(`${get} | hexdump -C`);
    expect(dump).toContain('|1.k8s:enc:aescbc|');
    const { kvs } = JSON.parse(await ssh(`${get} -w json`));
    const hex = (await ssh(`${get} | hexdump -v -e '1/1 "%02x"'`)).trim();
    expect(Buffer.from(hex, 'hex').toString('latin1')).toBe(`${atob(kvs[0].key)}\n${atob(kvs[0].value)}\n`);
    expect(await readSecret('secret1')).toBe('secret1');
    expect(await prefixOf('before')).toBe('plain');
    await c.ok(replaceAll);
    expect(await prefixOf('before')).toBe('k8s:enc:aescbc:v1:key1:');
    revision = Number((await c.get<Secret>('secret before')).metadata.resourceVersion);
    await ssh(`${etcdctl} snapshot save /opt/key1.db`);
  });

  test('a key is rotated by reloading, and an invalid change is ignored', async () => {
    await writeConfiguration([key('secretbox', 'key2', 'c2hvcnQ=')]);
    await c.sleep(61_000);
    expect(await serverLog()).toContain('secret is not of the expected length, got 5');
    await writeConfiguration([key('secretbox', 'key2'), first]);
    await c.sleep(61_000);
    await c.ok(replaceAll);
    expect(await prefixOf('secret1')).toBe('k8s:enc:secretbox:v1:key2:');
    expect((await serverLog()).match(/Starting kube-apiserver/g)).toHaveLength(1);
  });

  test('the past is readable after the old key is removed', async () => {
    await configure(key('secretbox', 'key2'));
    const past = fetchAt((path, init) => c.cluster.fetch(path, init), { revision, time: 0 });
    const secret = await c.run(past('/api/v1/namespaces/default/secrets/secret1').then((it) => it.json()));
    expect(secret.data).toEqual({ mykey: btoa('secret1') });
  });

  test('a missing key fails only the requests that need it', async () => {
    await configure(key('aesgcm', 'key3'), identity);
    const message = 'unable to transform key "/registry/secrets/default/before": no matching prefix found';
    expect(await failure('kubectl get secrets')).toContain(message);
    expect(await serverLog()).toContain(message);
    expect(await c.cluster.inspect('kube-apiserver-1')).toEqual({ decryptionFailure: message });
    await c.ok('kubectl create deployment web --image=nginx');
    await c.eventually(async () => expect(await c.ok('kubectl get deployment web')).toContain('1/1'));
    const containers = [{ name: 'app', image: 'nginx', volumeMounts: [{ name: 'a', mountPath: '/a' }] }];
    const spec = { containers, volumes: [{ name: 'a', secret: { secretName: 'secret1' } }] };
    await c.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'app' }, spec });
    await c.eventually(async () => expect(await c.ok('kubectl describe pod app')).toMatch(/FailedMount.*no matching/));
    expect(await c.ok('why pod/app')).toContain('Objects of kind Secret could not be read');
  });

  test('with identity first, a replace or a storage version migration decrypts', async () => {
    await configure(identity, key('secretbox', 'key2'));
    await c.ok('kubectl get secret before -o json | kubectl replace -f -');
    expect(await prefixOf('before')).toBe('plain');
    await c.eventually(async () => expect(await c.ok('kubectl get pod app')).toContain('Running'));
    const spec = { resource: { resource: 'secrets' } };
    const apiVersion = 'storagemigration.k8s.io/v1beta1';
    await c.apply({ apiVersion, kind: 'StorageVersionMigration', metadata: { name: 'secrets' }, spec });
    await c.eventually(async () => expect(await prefixOf('secret1')).toBe('plain'));
  });

  test('Restore control plane decrypts a snapshot whose key is in no file', async () => {
    await ssh(`etcdutl --data-dir /var/lib/etcd-restored snapshot restore /opt/key1.db
sed -i 's#path: /var/lib/etcd$#&-restored#' /etc/kubernetes/manifests/etcd.yaml`);
    await c.eventually(async () => expect(await failure('kubectl get secret secret1')).toContain('no matching prefix'));
    await c.run(c.cluster.restoreControlPlane!());
    expect([await prefixOf('secret1'), await readSecret('secret1')]).toEqual(['plain', 'secret1']);
    expect(await failure('kubectl get deployment web')).toContain('NotFound');
  });

  test('a configuration from a release that ignored it stays ignored until it changes', async () => {
    await writeConfiguration([key('aesgcm', 'key4')]);
    await addFlags();
    await reboot((disk) => disk.delete(keyRingBlob));
    await serving();
    await reboot();
    await serving();
    await createSecret('released');
    expect([await prefixOf('released'), await readSecret('secret1')]).toEqual(['plain', 'secret1']);
    expect(await serverLog()).toContain('was set in a release that ignored it');
    await configure(key('aesgcm', 'key4'), identity);
    await c.ok(replaceAll);
    expect(await prefixOf('released')).toBe('k8s:enc:aesgcm:v1:key4:');
  });

  test('so does an audit policy, which may be invalid', async () => {
    const policy = '/etc/kubernetes/pki/audit.yaml';
    await ssh(
      `echo 'rules: 1' > ${policy}; sed -i '/- kube-apiserver$/{p;s,kube-apiserver,--audit-policy-file=${policy},}' ${manifest}`,
    );
    await c.eventually(async () => expect(await serverLog()).toContain('loading audit policy file'));
    await reboot(async (disk) => {
      const { ignoredAudit: _, ...stored } = JSON.parse(new TextDecoder().decode(await disk.get(keyRingBlob)));
      await disk.put(keyRingBlob, toBytes(JSON.stringify(stored)));
    });
    await serving();
    expect(await serverLog()).toContain('--audit-policy-file was set in a release that ignored it');
  });

  test('without the flag, encrypted Secrets are unreadable', async () => {
    await ssh(`sed -i /encryption-provider/d ${manifest}`);
    await c.eventually(async () =>
      expect(await failure('kubectl get secret released')).toContain(
        'identity transformer tried to read encrypted data',
      ),
    );
  });

  test('a node that has only the retained keys, as in a fork, decrypts the data', async () => {
    await reboot(async (disk) => {
      const { keys } = JSON.parse(new TextDecoder().decode(await disk.get(keyRingBlob)));
      for (const name of await disk.list()) await disk.delete(name);
      await disk.put(keyRingBlob, toBytes(JSON.stringify({ keys, recover: true })));
    });
    await serving();
    expect([await prefixOf('released'), await readSecret('released')]).toEqual(['plain', 'released']);
  });

  test('reloading does not occupy a port that the server could have', async () => {
    await ssh(`sed -i s/6443/6444/ ${manifest}`);
    await c.sleep(30_000);
    expect(await ssh('crictl ps --name kube-apiserver')).toContain('Running');
    await ssh(`sed -i s/6444/6443/ ${manifest}`);
  });

  test.each([
    ['{kms: {name: vault}}', 'the kms provider is not supported in Drydock'],
    [key('aescbc', 'key5'), 'no matching prefix found'],
  ])('the server exits if everything has the provider %s', async (provider, message) => {
    await writeConfiguration([provider], '*.*');
    if (!(await ssh(`cat ${manifest}`)).includes(file)) await addFlags();
    await c.eventually(async () => expect(await serverLog()).toContain(message));
  });
});

describe('three control-plane nodes', () => {
  useCluster(3);

  test('Restore control plane decrypts everything with a key that only one node had', async () => {
    await createSecret('before');
    await writeConfiguration([key('aesgcm', 'key1'), identity], '*.*');
    await addFlags();
    await c.sleep(20_000);
    for (const node of ['controlplane02', 'controlplane03']) await ssh(`mv ${manifest} /root/`, node);
    await c.sleep(10_000);
    await c.ok(replaceAll);
    expect(await prefixOf('before')).toBe('k8s:enc:aesgcm:v1:key1:');
    await c.run(c.cluster.restoreControlPlane!());
    expect(await readSecret('before')).toBe('before');
    expect(await ssh(`${etcdctl} get /registry/ --prefix | grep -c k8s:enc: || true`)).toBe('0\n');
  });

  test.each([
    ['was reset', 'kubeadm reset --force'],
    [
      'restored a snapshot alone',
      `${etcdctl} snapshot save /opt/alone.db; etcdutl --data-dir /var/lib/etcd-alone snapshot restore /opt/alone.db
sed -i 's#path: /var/lib/etcd$#&-alone#' /etc/kubernetes/manifests/etcd.yaml`,
    ],
  ])('Restore control plane decrypts everything after the node with the key %s', async (_, script) => {
    await addFlags();
    for (const node of ['controlplane02', 'controlplane03']) await ssh(`mv ${manifest} /root/`, node);
    await c.sleep(30_000);
    await serving();
    await c.ok(replaceAll);
    expect(await prefixOf('before')).toBe('k8s:enc:aesgcm:v1:key1:');
    await ssh(script);
    await c.sleep(20_000);
    await c.run(c.cluster.restoreControlPlane!());
    expect([await readSecret('before'), await prefixOf('before')]).toEqual(['before', 'plain']);
  });
});
