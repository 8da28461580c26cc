// Compares encryption at rest with the real kube-apiserver's: stored values, failures and configuration errors.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ScaledClock } from '../../../src/base/env/scaled-clock.ts';
import { systemRandom as random } from '../../../src/base/env/system-random.ts';
import { messageOf } from '../../../src/base/lib/errors.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findApiServer } from '../../../src/kubernetes/api/testing/real-apiserver.ts';
import { encryptingClient } from '../../../src/kubernetes/apiserver/encryption/client.ts';
import { readEncryptionConfiguration } from '../../../src/kubernetes/apiserver/encryption/configuration.ts';
import { decrypt, encrypt } from '../../../src/kubernetes/apiserver/encryption/transformer.ts';
import { type Harness, startHarness } from '../../../src/kubernetes/apiserver/testing/harness.ts';
import { createEtcdClient } from '../../../src/kubernetes/etcd/client/index.ts';
import type { EtcdClient } from '../../../src/kubernetes/etcd/client/types.ts';
import { startStandaloneEtcd } from '../../../src/kubernetes/etcd/standalone.ts';
import { hasRealEtcd, type RealEtcd, startRealEtcd } from '../../support/real-etcd.ts';
import { show, startRealServer } from './pair.ts';

const found = hasRealEtcd() ? findApiServer() : { missing: 'there is no etcd (Debian package etcd-server)' };

const header = 'apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\n';
const key = (provider: string, name: string, secret = name, size = 32) =>
  `{${provider}: {keys: [{name: ${name}, secret: ${btoa(secret.padEnd(size, '.'))}}]}}`;
const identity = '{identity: {}}';
const rule = (resources: string, ...providers: string[]) => `{resources: [${resources}], providers: [${providers}]}`;
const configuration = (...rules: string[]) => `${header}resources: [${rules}]\n`;
const settingsOf = (text: string) => ({ rules: readEncryptionConfiguration(text, ''), retained: [] });

const text = configuration(
  rule('secrets', key('aescbc', 'a'), key('aesgcm', 'a'), key('secretbox', 'a'), key('aescbc', 'old'), identity),
  rule('configmaps', key('aesgcm', 'b', 'b', 16)),
  rule('limitranges', identity, key('aescbc', 'a')),
  rule('"*.apps", events', key('secretbox', 'c')),
  rule('widgets.example.com', key('aesgcm', 'd', 'd', 24)),
  rule('"*.*"', key('aescbc', 'e', 'e', 16)),
);

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'encryption-'));
  return () => rmSync(folder, { recursive: true, force: true });
});

skipIf(found.missing).describe('a running server', () => {
  const clock = new ScaledClock();
  let realEtcd: RealEtcd;
  let real: Awaited<ReturnType<typeof startRealServer>>;
  let ours: Harness;
  /** Ours and the real one's, without decryption. */
  let etcds: EtcdClient[];

  /** Stores an object in both etcds, encrypted by our code. */
  async function store(kind: string, name: string, provider: string, namespace = 'default') {
    const etcdKey = `/registry/${kind.toLowerCase()}s/${namespace}/${name}`;
    const metadata = { name, namespace, uid: crypto.randomUUID(), creationTimestamp: '2026-01-01T00:00:00Z' };
    const object = { kind, apiVersion: 'v1', metadata, ...(kind === 'Secret' && { type: 'Opaque' }) };
    const value = encrypt(settingsOf(configuration(rule('"*.*"', provider))), etcdKey, JSON.stringify(object), random);
    for (const etcd of etcds) await etcd.put(etcdKey, value);
  }

  async function ask(method: string, path: string, body?: object) {
    const init = body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
    const responses = await Promise.all([ours.raw(method, path, init), real.send({ method, path, body })]);
    return Promise.all(responses.map(show));
  }

  const stored = (etcdKey: string) =>
    Promise.all(etcds.map(async (etcd) => (await etcd.range({ key: etcdKey })).kvs[0]!));
  const prefixes = async (etcdKey: string) =>
    (await stored(etcdKey)).map(({ value }) => /^k8s:enc:(\w+:){3}/.exec(value)?.[0] ?? 'plain');

  beforeAll(async () => {
    realEtcd = await startRealEtcd();
    etcds = [startStandaloneEtcd({ clock, random }).client, createEtcdClient({ ...realEtcd, fetch, clock, random })];
    await store('Secret', 'lost', key('aescbc', 'removed'), 'kube-public');
    await store('Secret', 'readable', identity, 'kube-public');
    writeFileSync(join(folder, 'running.yaml'), text);
    const flags = {
      'etcd-servers': realEtcd.endpoints.join(),
      'encryption-provider-config': join(folder, 'running.yaml'),
      'storage-media-type': 'application/json',
    };
    real = await startRealServer(found.path!, folder, flags, '/readyz?exclude=informer-sync');
    ours = await startHarness({ etcd: encryptingClient(etcds[0]!, settingsOf(text), random) });
  }, 120_000);

  afterAll(async () => {
    await Promise.all([real?.stop(), ours?.server.stop()]);
    await realEtcd?.stop();
    clock.close();
  });

  const metadata = { name: 'a', annotations: { note: 'größe' } };
  const version = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } };
  const definition = (plural: string, kind: string) => ({
    metadata: { name: `${plural}.example.com` },
    spec: { group: 'example.com', scope: 'Namespaced', names: { plural, kind }, versions: [version] },
  });
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  const custom = (kind: string) => ({ apiVersion: 'example.com/v1', kind, metadata });
  const core = (plural: string) => `/api/v1/namespaces/default/${plural}`;

  test.each<[string, string, object]>([
    ['secrets/default/a', core('secrets'), { metadata }],
    ['configmaps/default/a', core('configmaps'), { metadata }],
    ['limitranges/default/a', core('limitranges'), { metadata }],
    ['events/default/a', core('events'), { metadata, involvedObject: { namespace: 'default' } }],
    ['services/specs/default/a', core('services'), { metadata, spec: { clusterIP: 'None' } }],
    ['minions/a', '/api/v1/nodes', { metadata }],
    ['controllerrevisions/default/a', '/apis/apps/v1/namespaces/default/controllerrevisions', { metadata, data: {} }],
    [
      'apiextensions.k8s.io/customresourcedefinitions/widgets.example.com',
      definitions,
      definition('widgets', 'Widget'),
    ],
    [
      'apiextensions.k8s.io/customresourcedefinitions/gadgets.example.com',
      definitions,
      definition('gadgets', 'Gadget'),
    ],
    ['example.com/widgets/default/a', '/apis/example.com/v1/namespaces/default/widgets', custom('Widget')],
    ['example.com/gadgets/default/a', '/apis/example.com/v1/namespaces/default/gadgets', custom('Gadget')],
  ])('%s has the same prefix, and our code decrypts the real value', async (name, path, body) => {
    await expect
      .poll(async () => (await ask('GET', `${path}?limit=1`)).map(({ status }) => status))
      .toEqual([200, 200]);
    expect((await ask('POST', path, body)).map(({ status }) => status)).toEqual([201, 201]);
    const [our, their] = await prefixes(`/registry/${name}`);
    expect(our).toBe(their);
    const { value } = decrypt(settingsOf(text), (await stored(`/registry/${name}`))[1]!);
    expect(JSON.parse(value)).toMatchObject({ metadata: (body as { metadata: object }).metadata });
  });

  test.each([
    ['current', key('aescbc', 'a')],
    ['gcm', key('aesgcm', 'a')],
    ['box', key('secretbox', 'a')],
    ['old', key('aescbc', 'old')],
    ['plain', identity],
  ])('both read our value "%s", and a no-op update rewrites it only if it is stale', async (name, provider) => {
    await store('Secret', name, provider);
    const before = await stored(`/registry/secrets/default/${name}`);
    const [our, their] = await ask('PUT', `${core('secrets')}/${name}`, { metadata: { name }, type: 'Opaque' });
    expect(our).toEqual(their);
    expect(await prefixes(`/registry/secrets/default/${name}`)).toEqual(Array(2).fill('k8s:enc:aescbc:v1:a:'));
    const after = await stored(`/registry/secrets/default/${name}`);
    expect(after[0]!.modRevision > before[0]!.modRevision).toBe(name !== 'current');
  });

  const secrets = '/api/v1/namespaces/kube-public/secrets';
  test.each([
    `GET ${secrets}/lost`,
    `GET ${secrets}/readable`,
    `GET ${secrets}`,
    `GET ${secrets}?limit=500`,
    `GET ${secrets}?resourceVersion=0`,
    `GET ${secrets}?resourceVersion=0&limit=500`,
    `GET ${secrets}?fieldSelector=metadata.name=lost`,
    `GET ${secrets}?fieldSelector=metadata.name=readable`,
    `GET ${secrets}?fieldSelector=metadata.name=readable&resourceVersion=0&limit=500`,
    `GET ${secrets}?watch=1`,
    'GET /api/v1/secrets',
    'GET /api/v1/namespaces/kube-system/secrets',
    'GET /api/v1/namespaces/kube-system/secrets?watch=1',
    `POST ${secrets}`,
    `PUT ${secrets}/lost`,
    `DELETE ${secrets}/lost`,
    `DELETE ${secrets}`,
    'GET /livez',
  ])('with a missing key, %s has the same response', async (request) => {
    const [method = '', path = ''] = request.split(' ');
    const [our, their] = await ask(method, path, method.startsWith('P') ? { metadata: { name: 'lost' } } : undefined);
    // Upstream's delay grows with the time for which its cache has been unavailable.
    expect(our).toEqual(JSON.parse(JSON.stringify(their).replace(/(?<="retryAfterSeconds":)\d+/, '1')));
  });

  test('with a missing key, neither is ready', async () => {
    for (const { status, body } of await ask('GET', '/readyz')) {
      expect(status).toBe(500);
      expect(String(body).match(/^\[-\].*/gm)).toEqual(['[-]informer-sync failed: reason withheld']);
    }
  });

  test.each([
    ['Secret', 'wrong-gcm', key('aesgcm', 'a', 'wrong')],
    ['Secret', 'wrong-box', key('secretbox', 'a', 'wrong')],
    ['Secret', 'unknown-box', key('secretbox', 'unknown')],
    ['ConfigMap', 'plain', identity],
    ['ConfigMap', 'other-provider', key('aescbc', 'b')],
  ])('the %s "%s" is unreadable for the same reason', async (kind, name, provider) => {
    await store(kind, name, provider);
    const [our, their] = await ask('GET', `${core(`${kind.toLowerCase()}s`)}/${name}`);
    expect(our).toEqual(their);
    expect(our?.status).toBe(500);
  });
});

skipIf(found.missing).describe('configuration errors', () => {
  /** We leave out the provider's Go value, which includes its keys, and a path in upstream's source. */
  const comparable = (message: string) =>
    message.replace(/value: [[{].*: (?=provider does not|more than one)/, '').replace(/ in scheme .*/, '');

  test.each([
    '',
    'kind: EncryptionConfiguration',
    'apiVersion: v1\nkind: EncryptionConfiguration',
    'apiVersion: v1\nkind: EncryptionConfig',
    `${header}resources: [{resources: secrets}]`,
    `${header}resources: [{providers: {identity: {}}}]`,
    `${header}resources: [{providers: [{aescbc: {key: []}}], extra: 1}]`,
    configuration('{}'),
    configuration(rule('secrets', key('aescbc', '1'))),
    configuration(rule('secrets', '{identity: null}')),
    configuration(rule('secrets', `{identity: {}, ${key('aescbc', 'a').slice(1)}`)),
    configuration(rule('secrets', '{aescbc: {}}', '{aesgcm: {keys: [{}, {name: a, secret: <KEY>}]}}')),
    configuration(rule('secrets', key('aescbc', 'a', 'a', 33), key('secretbox', 'a', 'a', 16))),
    configuration(rule('Secrets, apiserveripinfo, events.events.k8s.io, a.extensions, "a.*"', identity)),
    configuration(rule('"*"', identity), rule('secrets, secrets', identity), rule('secrets, "*."', identity)),
    configuration(rule('"*.*"', identity), rule('secrets', identity)),
    configuration(rule('"*.apps"', identity), rule('deployments.apps', identity)),
  ])(
    '%j',
    async (content) => {
      const file = join(folder, 'invalid.yaml');
      writeFileSync(file, content);
      const log = await startRealServer(found.path!, folder, { 'encryption-provider-config': file }).then(
        (server) => server.stop().then(() => 'started'),
        messageOf,
      );
      const their = JSON.parse(/"command failed" err=(".*")/.exec(log)?.[1] ?? JSON.stringify(log));
      let our = 'accepted';
      try {
        readEncryptionConfiguration(content, file);
      } catch (error) {
        our = messageOf(error);
      }
      expect(comparable(our)).toBe(comparable(their));
    },
    60_000,
  );
});
