// Warning headers for requests that are valid but probably mistaken.

import { expect, test } from 'vitest';
import { startHarness } from './testing/harness.ts';

const container = { name: 'c', image: 'i' };

test('deprecated and surprising pod fields produce warnings', async () => {
  const { call, server } = await startHarness();
  const { code, headers, body } = await call('POST', '/api/v1/namespaces/default/pods', {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'a.b' },
    spec: {
      nodeSelector: { 'beta.kubernetes.io/os': 'linux' },
      terminationGracePeriodSeconds: -1,
      containers: [
        {
          ...container,
          env: [
            { name: 'A', value: '1' },
            { name: 'A', value: '2' },
            { name: 'B', value: '1' },
            { name: 'B', value: '$(B)2' },
          ],
          ports: [{ containerPort: 80 }, { containerPort: 80 }],
          resources: { requests: { memory: '100m' }, limits: { memory: '0.1Gi' } },
        },
      ],
    },
  });
  expect(code, JSON.stringify(body)).toBe(201);
  const warning = headers.get('warning') ?? '';
  expect(warning).toContain("metadata.name: this is used in the Pod's hostname");
  expect(warning).toContain('spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14');
  expect(warning).toContain('spec.containers[0].env[1]: hides previous definition of \\"A\\"');
  expect(warning).toContain('limits[memory]: fractional byte value \\"107374182400m\\" is invalid');
  expect(warning).not.toContain('env[3]');
  expect(warning).toContain('spec.containers[0].ports[1]: duplicate port definition with spec.containers[0].ports[0]');
  expect(warning).toContain(
    'spec.containers[0].resources.requests[memory]: fractional byte value \\"100m\\" is invalid',
  );

  await server.stop();
});

test('pod template warnings include the field path, and appear on create and on change', async () => {
  const { call, server } = await startHarness();
  const path = '/apis/apps/v1/namespaces/default/deployments';
  const template = (env: object[]) => ({
    metadata: { labels: { a: 'b' } },
    spec: { containers: [{ ...container, env }] },
  });
  const twice = [
    { name: 'A', value: '1' },
    { name: 'A', value: '2' },
  ];
  const created = await call('POST', path, {
    metadata: { name: 'd' },
    spec: { selector: { matchLabels: { a: 'b' } }, template: template(twice) },
  });
  expect(created.code).toBe(201);
  expect(created.headers.get('warning')).toContain(
    'spec.template.spec.containers[0].env[1]: hides previous definition',
  );
  const labelled = await call(
    'PATCH',
    `${path}/d`,
    { metadata: { labels: { x: 'y' } } },
    {
      'content-type': 'application/merge-patch+json',
    },
  );
  expect(labelled.headers.get('warning')).toBeNull();
  await server.stop();
});

test('deprecated kinds produce a warning on every request', async () => {
  const { call, server } = await startHarness();
  const { headers } = await call('GET', '/api/v1/namespaces/default/endpoints');
  expect(headers.get('warning')).toContain(
    'v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice',
  );
  await server.stop();
});

test('unimplemented kinds and fields produce a warning only on first use', async () => {
  const { call, server } = await startHarness();
  const only = 'stored and not acted on in this cluster';
  const gold = { metadata: { name: 'gold' }, driverName: 'd', parameters: { iops: '9' } };
  const path = '/apis/storage.k8s.io/v1/volumeattributesclasses';
  expect((await call('POST', path, gold)).headers.get('warning')).toContain(`VolumeAttributesClass is ${only}: `);
  const labelled = await call(
    'PATCH',
    `${path}/gold`,
    { metadata: { labels: { a: 'b' } } },
    { 'content-type': 'application/merge-patch+json' },
  );
  expect([labelled.code, labelled.headers.get('warning')]).toEqual([200, null]);

  const jobs = '/apis/batch/v1/namespaces/default/cronjobs';
  const spec = { hostUsers: false, restartPolicy: 'Never', initContainers: [{ ...container, name: 'i' }] };
  const job = (more: object) => ({
    metadata: { name: 'c' },
    spec: {
      schedule: '* * * * *',
      jobTemplate: { spec: { template: { spec: { ...spec, ...more, containers: [container] } } } },
    },
  });
  const created = await call('POST', jobs, job({}));
  expect(created.headers.get('warning')).toContain(`spec.jobTemplate.spec.template.spec.hostUsers: ${only}: `);
  const aliens = [{ ...container, name: 'i', securityContext: { procMount: 'Unmasked' } }];
  const changed = await call('PUT', `${jobs}/c`, job({ initContainers: aliens }));
  expect(changed.code, JSON.stringify(changed.body)).toBe(200);
  expect(changed.headers.get('warning')).toContain(`spec.initContainers[0].securityContext.procMount: ${only}`);
  expect(changed.headers.get('warning')).not.toContain('hostUsers');
  await server.stop();
});

test('a warning is sent in UTF-8', async () => {
  const { call, server } = await startHarness();
  const { code, headers } = await call('POST', '/api/v1/namespaces/default/configmaps', {
    metadata: { name: 'a' },
    'größe‘名😀': 1,
  });
  expect(code).toBe(201);
  const bytes = Buffer.from(headers.get('warning') ?? '', 'latin1');
  expect(bytes.toString()).toBe(String.raw`299 - "unknown field \"größe‘名😀\""`);
  await server.stop();
});

test('oversized warnings are truncated', async () => {
  const { call, server } = await startHarness();
  const fields = Object.fromEntries(
    Array.from({ length: 40 }, (_, i) => [`${i}`.padEnd(i === 0 ? 300_000 : 300, '‘'), 1]),
  );
  const { code, headers } = await call('POST', '/api/v1/namespaces/default/configmaps', {
    metadata: { name: 'a' },
    ...fields,
  });
  expect(code).toBe(201);
  const texts = Buffer.from(headers.get('warning') ?? '', 'latin1')
    .toString()
    .split(', ');
  expect(texts).toHaveLength(16);
  expect(texts[0]).toBe(String.raw`299 - "unknown field \"0${'‘'.repeat(240)}"`);
  await server.stop();
});

test('unsupported or invalid Ingress annotations produce one warning', async () => {
  const { call, server } = await startHarness();
  const path = '/apis/networking.k8s.io/v1/namespaces/default/ingresses';
  const annotated = (name: string, value: string) => ({
    annotations: { [`nginx.ingress.kubernetes.io/${name}`]: value },
  });
  const spec = { defaultBackend: { service: { name: 'web', port: { number: 80 } } } };
  const created = await call('POST', path, { metadata: { name: 'a', ...annotated('server-snippet', 'x') }, spec });
  expect(created.headers.get('warning')).toMatch(
    /annotations\[nginx\.ingress\.kubernetes\.io\/server-snippet\]: stored and .* does not support it/,
  );
  const warned = async (name: string, value: string) =>
    (
      await call(
        'PATCH',
        `${path}/a`,
        { metadata: annotated(name, value) },
        { 'content-type': 'application/merge-patch+json' },
      )
    ).headers.get('warning');
  expect(await warned('canary-weight', '20')).toBeNull();
  expect(await warned('canary-weight', '20%')).toMatch(/canary-weight.* does not support this value"$/);
  expect(await warned('whitelist-source-range', '10.0.0.0/33')).toMatch(/, and denies all requests"$/);
  await server.stop();
});
