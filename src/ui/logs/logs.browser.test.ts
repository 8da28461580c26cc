import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { openReady, webDeployment } from '../testing/open-page.ts';

test('a link to a log opens the object that covers its pod, or else the pod, with the filter set', async () => {
  await page.viewport(1440, 900);
  const { screen, cluster, workspace } = await openReady();
  const { lists, selection } = workspace;
  const { metadata, spec } = webDeployment(1).spec.template;
  cluster.put('pods', { metadata: { ...metadata, name: 'web-0', namespace: 'default' }, spec });
  cluster.put('services', { metadata: { name: 'web', namespace: 'default' }, spec: { selector: metadata.labels } });
  await expect.poll(() => lists.pods.get('default', 'web-0') && lists.services.get('default', 'web')).toBeDefined();
  const log = { namespace: 'default', pod: 'web-0', container: 'nginx', filter: 'refused' };

  selection.showLogs(log, { kind: 'Service', namespace: 'default', name: 'web' });
  await expect.element(screen.getByRole('searchbox', { name: 'Filter lines' })).toHaveValue('refused');
  await expect.element(screen.getByRole('combobox', { name: 'Pod', exact: true })).toHaveValue(log.pod);
  expect(selection.isSelected('Service', 'default', 'web')).toBe(true);

  selection.showLogs({ ...log, filter: 'timeout' }, { kind: 'Namespace', name: 'kube-system' });
  await expect.element(screen.getByRole('searchbox', { name: 'Filter lines' })).toHaveValue('timeout');
  expect(selection.isSelected('Pod', 'default', log.pod)).toBe(true);
});

test('choosing a pod and a container narrows the command', async () => {
  await page.viewport(1440, 900);
  const { screen, cluster, workspace } = await openReady();
  const { lists, selection } = workspace;
  const labels = { app: 'web' };
  const containers = ['nginx', 'sidecar'].map((name) => ({ name, image: 'nginx' }));
  for (const name of ['web-0', 'web-1'])
    cluster.put('pods', { metadata: { name, namespace: 'default', labels }, spec: { containers } });
  cluster.put('services', { metadata: { name: 'web', namespace: 'default' }, spec: { selector: labels } });
  await expect.poll(() => lists.pods.get('default', 'web-1') && lists.services.get('default', 'web')).toBeDefined();
  selection.showLogs(
    { namespace: 'default', pod: 'web-0', container: 'nginx' },
    { kind: 'Service', namespace: 'default', name: 'web' },
  );

  await screen.getByRole('combobox', { name: 'Pod', exact: true }).selectOptions('web-1');
  await screen.getByRole('combobox', { name: 'Container' }).selectOptions('sidecar');
  await expect.element(screen.getByTitle('Prints these logs')).toMatchTextContent(/web-1.*sidecar/);
});
