// Our own tests of the behaviours that Knative's 29 API conformance tests check, under the same names.
// No request is retried: Ready must mean that the first one succeeds. Tests in a group share their objects.

import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { annotationKeys, labelKeys } from '../../../../src/addons/knative-serving/api/names.ts';
import type { KnativeService, Revision } from '../../../../src/addons/knative-serving/api/types.ts';
import { skipIf } from '../../../../src/base/lib/testing/skip.ts';
import type { Pod } from '../../../../src/kubernetes/api/generated/types.ts';
import { needsLinux, tierNodes } from '../../support/tier.ts';
import { apiVersion, greeter, resource, type Serving, startServing, template, urlOf } from './conformance-support.ts';

vi.setConfig({ testTimeout: 300_000, hookTimeout: 600_000 });

let c: Serving;
beforeAll(async () => {
  c = await startServing(tierNodes);
});
afterAll(() => c?.stop());

const metadataOf = async (what: string) => (await c.get<Revision>(what)).metadata;
const cleanUp = () => c.ok('kubectl delete ksvc,dm --all && kubectl delete rt,cfg --all --ignore-not-found');
const pin = (revisionName: string, percent: number, tag?: string) => ({ revisionName, percent, tag });

describe('a Service', () => {
  beforeAll(async () => {
    const metadata = { name: 'shop', labels: { team: 'a' }, annotations: { note: 'first' } };
    await c.create(resource('Service', metadata, template(greeter('one'), {}, { labels: { tier: 'web' } })));
    await c.ready('ksvc shop');
    expect(await c.text(urlOf('shop'))).toBe('Hello one!');
  });
  afterAll(cleanUp);

  test.each([
    ['Configuration', 'shop', 'Service'],
    ['Revision', 'shop-00001', 'Configuration'],
    ['Route', 'shop', 'Service'],
  ])('%sGetAndList', async (kind, name, owner) => {
    expect(await c.names(kind)).toEqual([name]);
    expect((await c.ready(`${kind} ${name}`)).metadata.ownerReferences).toMatchObject([{ kind: owner, name: 'shop' }]);
  });

  test('LabelPropagation', async () => {
    expect((await metadataOf('rev shop-00001')).labels).toMatchObject({
      tier: 'web',
      [labelKeys.service]: 'shop',
      [labelKeys.configuration]: 'shop',
      [labelKeys.configurationGeneration]: '1',
    });
    for (const kind of ['cfg', 'rt'])
      expect(await c.names(`${kind} -l team=a,${labelKeys.service}=shop`)).toEqual(['shop']);
    await c.ok('kubectl label ksvc shop team- stage=test');
    await c.eventually(async () => expect(await c.names("cfg,rt -l 'stage=test,!team'")).toEqual(['shop', 'shop']));
  });

  test('AnnotationPropagation', async () => {
    const creator = (await metadataOf('ksvc shop')).annotations?.[annotationKeys.creator];
    expect(creator).toBe(await c.ok('kubectl auth whoami -o jsonpath={.status.userInfo.username}'));
    const users = { [annotationKeys.creator]: creator, [annotationKeys.lastModifier]: creator };
    for (const kind of ['cfg', 'rt'])
      expect((await metadataOf(`${kind} shop`)).annotations).toMatchObject({ note: 'first', ...users });
    await c.ok('kubectl annotate ksvc shop note- contact=ops');
    for (const kind of ['cfg', 'rt'])
      await c.eventually(async () => {
        const { note, contact } = (await metadataOf(`${kind} shop`)).annotations ?? {};
        expect([note, contact]).toEqual([undefined, 'ops']);
      });
    expect(await c.names('revisions')).toEqual(['shop-00001']);
  });

  test('ServiceCreateAndUpdate', async () => {
    await c.patch('ksvc shop', { spec: template(greeter('two')) });
    expect((await c.ready('ksvc shop')).status).toMatchObject({
      url: urlOf('shop'),
      address: { url: 'http://shop.default.svc.cluster.local' },
      latestCreatedRevisionName: 'shop-00002',
      traffic: [{ revisionName: 'shop-00002', latestRevision: true, percent: 100 }],
    });
    expect(await c.text(urlOf('shop'))).toBe('Hello two!');
    await c.patch('ksvc shop', { spec: { template: { metadata: { annotations: { build: '7' } } } } });
    expect((await c.ready('ksvc shop')).status?.latestReadyRevisionName).toBe('shop-00003');
    expect(await c.ok(`curl -sS ${urlOf('shop')}`)).toBe('Hello two!\n');
  });

  test('ServiceWithTrafficSplit', async () => {
    const latest = { latestRevision: true, tag: 'latest' };
    await c.patch('ksvc shop', { spec: { traffic: [pin('shop-00001', 100, 'current'), latest] } });
    const { status } = await c.ready('ksvc shop');
    expect(status?.traffic?.map(({ url }) => url)).toEqual([urlOf('current-shop'), urlOf('latest-shop')]);
    expect(await c.sample(urlOf('shop'), 10)).toEqual({ 'Hello one!': 10 });
    expect(await c.text(urlOf('latest-shop'))).toBe('Hello two!');
    await c.patch('ksvc shop', { spec: { traffic: [pin('shop-00001', 50), { ...latest, percent: 50 }] } });
    await c.ready('ksvc shop');
    expect(Object.keys(await c.sample(urlOf('shop'), 30)).sort()).toEqual(['Hello one!', 'Hello two!']);
    expect((await c.visit(urlOf('current-shop'))).status).toBe(404);
  });

  test('BlueGreenRoute', async () => {
    await c.create(
      resource('Route', 'both', { traffic: [pin('shop-00001', 50, 'blue'), pin('shop-00003', 50, 'green')] }),
    );
    await c.ready('route both');
    expect(await c.sample(urlOf('blue-both'), 5)).toEqual({ 'Hello one!': 5 });
    expect(await c.sample(urlOf('green-both'), 5)).toEqual({ 'Hello two!': 5 });
    const counts = await c.sample(urlOf('both'), 60);
    for (const body of ['Hello one!', 'Hello two!']) expect(counts[body]).toBeGreaterThan(10);
    await c.ok('kubectl delete route both');
  });

  test('ServiceBYOName', async () => {
    await c.patch('ksvc shop', {
      spec: { ...template(greeter('named'), {}, { name: 'shop-spring' }), traffic: [pin('shop-spring', 100)] },
    });
    expect((await c.ready('ksvc shop')).status?.latestReadyRevisionName).toBe('shop-spring');
    expect(await c.text(urlOf('shop'))).toBe('Hello named!');
    await expect(c.patch('ksvc shop', { spec: template(greeter('other')) })).rejects.toThrow('without a name change');
  });

  test('DomainMapping', async () => {
    const mapping = (namespace: string) =>
      resource(
        'DomainMapping',
        { name: 'shop.example', namespace },
        { ref: { apiVersion, kind: 'Service', name: 'shop' } },
      );
    await c.patch('cm config-network -n knative-serving', { data: { 'autocreate-cluster-domain-claims': 'true' } });
    await c.create(mapping('default'));
    expect(await c.text((await c.ready('dm shop.example')).status?.url)).toBe('Hello named!');

    await c.ok('kubectl create namespace rival');
    await c.create(resource('Service', { name: 'shop', namespace: 'rival' }, template(greeter('rival'))));
    await c.create(mapping('rival'));
    await c.failure('dm shop.example -n rival', 'DomainAlreadyClaimed');
    expect(await c.text('http://shop.example')).toBe('Hello named!');
    await c.ok('kubectl delete dm shop.example');
    await c.ready('dm shop.example -n rival');
    expect(await c.text('http://shop.example')).toBe('Hello rival!');
    await c.ok('kubectl delete namespace rival --wait=false');
  });

  test('ServiceCreateListAndDelete', async () => {
    expect(await c.names('ksvc')).toEqual(['shop']);
    await c.ok('kubectl delete ksvc shop');
    await c.eventually(async () => expect(await c.names('knative,kpa,sks,king,deploy,svc')).toEqual(['kubernetes']));
    await c.eventually(async () => expect((await c.visit(urlOf('shop'))).status).toBe(404));
  });

  test('ServiceGenerateName', async () => {
    const prefix = 'a-name-so-long-that-those-of-its-children-are-shortened-';
    const name = await c.create(resource('Service', { generateName: prefix }, template(greeter('generated'))));
    expect(name).toMatch(new RegExp(`^${prefix}\\w{5}$`));
    expect(await c.text((await c.ready(`ksvc ${name}`)).status?.url)).toBe('Hello generated!');
  });

  test('ServiceAccountValidation', async () => {
    const service = resource('Service', 'account', template(greeter('x'), { serviceAccountName: 'me@example' }));
    await expect(c.create(service)).rejects.toThrow('invalid value: me@example: spec.template.spec.serviceAccountName');
  });
});

describe('a Configuration and a Route', () => {
  let configuration: string;
  let route: string;
  beforeAll(async () => {
    configuration = await c.create(resource('Configuration', { generateName: 'code-' }, template(greeter('one'))));
    route = await c.create(
      resource('Route', { generateName: 'site-' }, { traffic: [{ configurationName: configuration, percent: 100 }] }),
    );
    await c.ready(`route ${route}`);
  });
  afterAll(cleanUp);

  test('RouteAndConfigGenerateName', async () => {
    expect(`${configuration} ${route}`).toMatch(/^code-\w{5} site-\w{5}$/);
    expect(await c.text(urlOf(route))).toBe('Hello one!');
  });

  test('UpdateConfigurationMetadata', async () => {
    await c.patch(`cfg ${configuration}`, { metadata: { labels: { team: 'b' }, annotations: { note: 'x' } } });
    expect((await c.ready(`cfg ${configuration}`)).status?.latestCreatedRevisionName).toBe(`${configuration}-00001`);
    const { labels, annotations } = await metadataOf(`rev ${configuration}-00001`);
    expect([labels?.team, annotations?.note]).toEqual([undefined, undefined]);
  });

  test('RouteCreation', async () => {
    const revisionName = `${configuration}-00002`;
    await c.patch(`cfg ${configuration}`, { spec: template(greeter('two')) });
    await c.eventually(async () =>
      expect((await c.ready(`route ${route}`)).status?.traffic).toMatchObject([{ revisionName }]),
    );
    expect(await c.text(urlOf(route))).toBe('Hello two!');
    await c.eventually(async () =>
      expect(await c.names(`rev -l ${labelKeys.routingState}=active`)).toEqual([revisionName]),
    );
  });
});

skipIf(needsLinux).describe('guest processes', () => {
  /** Serves the container's files, and runs the body of each script for /cgi-bin/NAME. */
  function server(scripts: Record<string, string>, port = '$PORT') {
    const install = Object.entries(scripts).map(
      ([name, body]) =>
        `cat > /cgi-bin/${name} <<'END'\n#!/bin/sh\nout=\`${body}\`\nprintf 'Content-Type: text/plain\\r\\n\\r\\n%s' "$out"\nEND`,
    );
    const lines = [
      'mkdir /cgi-bin',
      ...install,
      'chmod +x /cgi-bin/*',
      'trap exit TERM',
      `httpd -f -h / -p ${port} & wait`,
    ];
    return { image: 'busybox', command: ['sh', '-c', lines.join('\n')] };
  }
  const read = (path: string) => c.text(`${urlOf('files')}/${path}`);

  beforeAll(async () => {
    await c.ok('kubectl create configmap settings --from-literal=colour=blue --from-literal=shared=public');
    await c.ok('kubectl create secret generic login --from-literal=user=ada --from-literal=shared=private');
    const [configMap, secret] = [{ name: 'settings' }, { name: 'login' }];
    const volumes = [
      { name: 'config', configMap },
      { name: 'secret', secret: { secretName: 'login' } },
      { name: 'projected-config', projected: { sources: [{ configMap }] } },
      { name: 'projected-secret', projected: { sources: [{ secret }] } },
      { name: 'projected-both', projected: { sources: [{ configMap }, { secret }] } },
      { name: 'identity', projected: { sources: [{ serviceAccountToken: { path: 'token', audience: 'shop' } }] } },
      { name: 'scratch', emptyDir: {} },
    ];
    const main = {
      ...server({
        write: 'echo saved > /scratch/note',
        relay: 'wget -qO- http://127.0.0.1:8882/cgi-bin/name',
        call: 'wget -qO- http://$QUERY_STRING/config/colour',
        allocate: 'dd if=/dev/zero of=/dev/null count=1 bs=$QUERY_STRING 2>/dev/null && echo allocated',
      }),
      ports: [{ containerPort: 8881 }],
      volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })),
      resources: { limits: { memory: '16Mi' } },
    };
    const sidecar = server({ name: 'echo sidecar of $K_REVISION' }, '8882');
    await c.create(resource('Service', 'files', template(main, { containers: [sidecar, main], volumes })));
    await c.ready('ksvc files');
  });

  test.each([
    ['ConfigMapVolume', { 'config/colour': 'blue' }],
    ['SecretVolume', { 'secret/user': 'ada' }],
    ['ProjectedConfigMapVolume', { 'projected-config/colour': 'blue' }],
    ['ProjectedSecretVolume', { 'projected-secret/user': 'ada' }],
    [
      'ProjectedComplex',
      { 'projected-both/colour': 'blue', 'projected-both/user': 'ada', 'projected-both/shared': 'private' },
    ],
  ])('%s', async (_, files) => {
    for (const [path, content] of Object.entries(files)) expect(await read(path)).toBe(content);
  });

  test('ProjectedServiceAccountToken', async () => {
    const [, claims = ''] = (await read('identity/token')).split('.');
    expect(JSON.parse(Buffer.from(claims, 'base64url').toString())).toMatchObject({
      sub: 'system:serviceaccount:default:default',
      aud: ['shop'],
    });
  });

  test('ServiceCreateWithEmptyDir', async () => {
    await read('cgi-bin/write');
    expect(await read('scratch/note')).toBe('saved');
  });

  test('ServiceCreateWithMultipleContainers', async () => {
    expect(await read('cgi-bin/relay')).toBe('sidecar of files-00001');
  });

  test('pods reach a Service by its cluster-local names', async () => {
    for (const host of ['files.default', 'files.default.svc.cluster.local'])
      expect(await read(`cgi-bin/call?${host}`)).toBe('blue');
  });

  test('CustomResourcesLimits', async () => {
    expect(await read('cgi-bin/allocate?4M')).toBe('allocated');
    expect((await c.visit(`${urlOf('files')}/cgi-bin/allocate?24M`)).body).not.toContain('allocated');
    await c.eventually(async () => {
      const { items } = await c.get<{ items: Pod[] }>(`pods -l ${labelKeys.service}=files`);
      expect(JSON.stringify(items[0]?.status)).toContain('OOMKilled');
    });
    await cleanUp();
  });

  test('SingleConcurrency', async () => {
    const exclusive = server({ work: 'mkdir /lock && sleep 0.2 && rmdir /lock && echo alone' });
    const annotations = {
      'autoscaling.knative.dev/max-scale': '1',
      'autoscaling.knative.dev/target-burst-capacity': '0',
    };
    await c.create(resource('Service', 'single', template(exclusive, { containerConcurrency: 1 }, { annotations })));
    await c.ready('ksvc single');
    const bodies = await Promise.all(Array.from({ length: 6 }, () => c.text(`${urlOf('single')}/cgi-bin/work`)));
    expect(bodies).toEqual(Array(6).fill('alone'));
  });

  test('RevisionTimeout', async () => {
    await c.create(
      resource('Service', 'slow', template(server({ wait: 'sleep $QUERY_STRING; echo done' }), { timeoutSeconds: 8 })),
    );
    await c.ready('ksvc slow');
    expect(await c.text(`${urlOf('slow')}/cgi-bin/wait?0`)).toBe('done');
    expect((await c.visit(`${urlOf('slow')}/cgi-bin/wait?600`)).status).toBe(504);
  });

  test('ContainerErrorMsg', async () => {
    await c.create(resource('Service', 'absent', template({ image: 'busybox:no-such-tag' })));
    expect(await c.failure('rev absent-00001', 'ContainerMissing')).toContain(
      'Unable to fetch image "busybox:no-such-tag"',
    );
    expect(await c.failure('cfg absent', 'RevisionFailed')).toContain('Unable to fetch image');
    await c.failure('route absent', 'RevisionMissing');
    expect((await c.visit(urlOf('absent'))).status).toBe(404);
  });

  test('ContainerExitingMsg', async () => {
    await c.patch('ksvc single', {
      spec: template({ image: 'busybox', command: ['sh', '-c', 'echo no database; exit 5'] }),
    });
    expect(await c.failure('rev single-00002', 'ExitCode5')).toContain('Container failed with: no database');
    expect(await c.failure('ksvc single', 'RevisionFailed')).toContain('no database');
    expect((await c.get<KnativeService>('ksvc single')).status?.traffic).toMatchObject([
      { revisionName: 'single-00001' },
    ]);
    expect(await c.text(`${urlOf('single')}/cgi-bin/work`)).toBe('alone');
  });
});
