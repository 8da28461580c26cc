import axe from 'axe-core';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { lockNameOf } from '../../cluster/browser/page-lock.ts';
import { currentSandbox } from '../../cluster/storage/sandboxes/list.ts';
import { kindList } from '../../kubernetes/api/support/list.ts';
import { FakeCluster } from '../testing/fake-cluster.ts';
import { choose, openPage, openReady, webDeployment } from '../testing/open-page.ts';

/** Serious axe violations on the current page. */
async function seriousProblems(): Promise<string[]> {
  const result = await axe.run(document.body, { resultTypes: ['violations'] });
  return result.violations
    .filter((violation) => violation.impact === 'serious' || violation.impact === 'critical')
    .map((violation) => `${violation.id}: ${violation.nodes.map((node) => node.html.slice(0, 160)).join(' | ')}`);
}

beforeEach(() => page.viewport(1440, 900));
afterEach(() => {
  delete document.documentElement.dataset['theme'];
});

describe('the page', () => {
  test('shows the control plane with its leader, and the nodes with their types', async () => {
    const { screen } = await openPage();
    await expect.element(screen.getByRole('button', { name: /etcd-1 leader · term 2/ })).toBeVisible();
    await expect.element(screen.getByRole('button', { name: /^manager-2 standby/ })).toBeVisible();
    await expect.element(screen.getByRole('button', { name: /^manager-1/ }).getByTitle('Leader')).toBeVisible();
    await expect.element(screen.getByRole('button', { name: /node-1 Ready Linux/ })).toBeVisible();
    await expect.element(screen.getByText('Hollow node: containers')).toBeVisible();
    await expect.element(screen.getByRole('banner').first().getByText('2 nodes ready', { exact: true })).toBeVisible();
  });

  test("applies the open file by button, shows kubectl's output, and keeps the text", async () => {
    const calls: unknown[] = [];
    const { screen, workspace } = await openPage({
      kubectl: async (args, io) => {
        calls.push([args, new TextDecoder().decode((await io.files.read('web.yaml')) as Uint8Array)]);
        io.stdout('deployment.apps/web created\n');
        return 0;
      },
    });
    workspace.files.typed('web.yaml', 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n');
    await screen.getByRole('button', { name: /^Apply/ }).click();
    await expect.element(screen.getByRole('main').getByText('deployment.apps/web created')).toBeVisible();
    expect(calls).toEqual([[['apply', '-f', 'web.yaml'], 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n']]);
  });

  test('shows pods as they change, and the first steps follow', async () => {
    const { screen, cluster, workspace } = await openPage();
    await expect.element(screen.getByText(/press Apply below/)).toBeVisible();
    const deployment = cluster.put('deployments', webDeployment(2));
    await cluster.roll(deployment);
    await expect.element(screen.getByRole('button', { name: 'Pod web x7k2p Running 1/1' })).toBeVisible();
    await expect.element(screen.getByText(/2 of 2 pods are ready/)).toBeVisible();
    await screen.getByRole('button', { name: 'Pod web x7k2p Running 1/1' }).click();
    await expect.element(screen.getByRole('heading', { name: 'web-7d4b9c6f5-x7k2p' })).toBeVisible();
    await screen.getByRole('tab', { name: 'Why?' }).click();
    await expect.element(screen.getByText(/^No problem found: It runs on node-\d and is ready/)).toBeVisible();
    await screen.getByText(/^All \d+ trace events/).click();
    await expect
      .element(screen.getByText(/so the Deployment controller created ReplicaSet web-7d4b9c6f5/).last())
      .toBeVisible();
    expect(workspace.lists.pods.all.length).toBe(2);
  });

  test('Help finds supported and unsupported features', async () => {
    const missing = kindList()
      .flatMap(({ rows }) => rows)
      .find(({ actedOn }) => !actedOn)!;
    const { screen } = await openPage();
    await choose('Menu', 'Help');
    await screen.getByText('Supported resource kinds').click();
    await expect.element(screen.getByText('Deployment', { exact: true })).toBeVisible();
    await screen.getByRole('searchbox', { name: 'Search kinds and fields' }).fill(missing.kind);
    await expect.element(screen.getByText(missing.text).first()).toBeVisible();
    await expect.element(screen.getByText('Deployment', { exact: true })).not.toBeInTheDocument();
  });

  test('pauses, lists pending steps and single-steps', async () => {
    const { screen, cluster } = await openPage();
    await screen.getByRole('button', { name: 'Pause the cluster' }).click();
    const deployment = cluster.put('deployments', webDeployment(1));
    void cluster.roll(deployment);
    const step = screen.getByRole('button', { name: 'Step: manager-1 reconcile' });
    await expect.element(step).toBeVisible();
    await step.click();
    await expect.element(screen.getByText(/1 completed/)).toBeVisible();
    await screen.getByRole('button', { name: 'Resume the cluster' }).click();
    await expect.element(screen.getByRole('button', { name: /Pod web x7k2p Running/ })).toBeVisible();
  });

  test('kills a process from the inspector and starts it again', async () => {
    const { screen } = await openPage();
    await screen.getByRole('button', { name: /^etcd-1/ }).click();
    await screen.getByRole('button', { name: 'Kill' }).click();
    await expect.element(screen.getByText('etcd-1 is down')).toBeVisible();
    await expect.element(screen.getByRole('button', { name: /etcd-2 leader/ })).toBeVisible();
    await screen.getByRole('button', { name: 'Start', exact: true }).click();
    await expect.element(screen.getByRole('banner').first().getByText('2 nodes ready', { exact: true })).toBeVisible();
  });

  test('shows a lasting slowdown without moving a control, and ignores a brief one', async () => {
    const { screen, cluster, workspace } = await openReady();
    const slowDown = (factor: number) => {
      cluster.slowdown = factor;
      workspace.clock.read(cluster);
    };
    const pause = screen.getByRole('button', { name: 'Pause the cluster' }).element();
    const before = pause.getBoundingClientRect();
    slowDown(2.5);
    expect(workspace.clock.slowdown).toBe(1);
    const link = screen.getByRole('link', { name: 'Slowed 2.5×' });
    await expect.element(link).toHaveAttribute('href', expect.stringContaining('time?id=a-busy-computer'));
    expect(pause.getBoundingClientRect()).toEqual(before);
    expect(await seriousProblems()).toEqual([]);
    slowDown(1);
    expect(workspace.clock.slowdown).toBe(2.5);
    await expect.element(link).not.toBeInTheDocument();
  });

  test('after a reload, says that the nodes are restarting until their containers run again', async () => {
    const { screen, workspace } = await openReady();
    const cluster = new FakeCluster(5);
    const creationTimestamp = '2020-01-01T00:00:00Z';
    const node = cluster.objects.get('nodes//node-1');
    cluster.put('nodes', { ...node, metadata: { ...node.metadata, creationTimestamp } });
    const report = (name: string, state: object, lastState = {}) =>
      cluster.put('pods', {
        metadata: { name, namespace: 'default', creationTimestamp },
        spec: { nodeName: 'node-1', containers: [{ name: 'main', image: 'nginx' }] },
        status: { phase: 'Running', containerStatuses: [{ name: 'main', state, lastState }] },
      });
    const lost = { terminated: { reason: 'ContainerStatusUnknown' } };
    report('web', { running: { startedAt: creationTimestamp } });
    report('broken', { waiting: { reason: 'CrashLoopBackOff' } }, lost);
    workspace.lists.nodes.loaded = false;
    workspace.lists.pods.loaded = false;
    workspace.adopt(cluster);
    const status = screen.getByRole('banner').first().getByText('Nodes are restarting');
    await expect.element(status).toBeVisible();
    await expect.element(screen.getByText(/Pods show ContainerStatusUnknown/).first()).toBeVisible();
    for (const [state, word] of [
      [lost, 'ContainerStatusUnknown'],
      [{ waiting: { reason: 'ContainerCreating' } }, 'Running 0/1'],
    ] as const) {
      report('web', state, lost);
      await expect.element(screen.getByRole('button', { name: `Pod web ${word}` })).toBeVisible();
      await expect.element(status).toBeVisible();
    }
    report('web', { running: { startedAt: new Date().toISOString() } }, lost);
    await expect.element(screen.getByRole('banner').first().getByText('2 nodes ready', { exact: true })).toBeVisible();
    report('web', lost);
    await expect.element(screen.getByRole('button', { name: 'Pod web ContainerStatusUnknown' })).toBeVisible();
    expect(workspace.nodeRestart.inProgress).toBe(false);
  });

  test('reports clock, storage and failure states, each with a remedy', async () => {
    const { screen, cluster, workspace } = await openPage();
    const done: string[] = [];
    cluster.behind = 754_000;
    cluster.storage = {
      save: () => Promise.reject(new Error('no member of the store runs')),
      saveAt: () => Promise.reject(new Error('the store has forgotten it')),
      open: async () => {},
      setAside: async () => undefined,
      move: async () => {},
      forsake: async () => {},
    };
    workspace.connection.persisted = false;
    cluster.takeOver = async () => void done.push('taken over');
    workspace.adopt(cluster);
    await screen.getByRole('button', { name: 'Cluster clock' }).click();
    await expect.element(screen.getByRole('menuitem', { name: 'Catch up 12 min behind' })).toBeEnabled();

    await choose('Menu', 'Sandboxes');
    await expect.element(screen.getByText(/Browser storage: .* used/)).toBeVisible();
    await expect.element(screen.getByText(/has not granted persistent storage/)).toBeVisible();
    await navigator.locks.request(lockNameOf(currentSandbox.id), async () => {
      await screen.getByRole('button', { name: `Back up to a file: ${currentSandbox.title}` }).click();
      await expect.element(screen.getByText(/is open in another tab: close that tab first/)).toBeVisible();
    });
    expect(await seriousProblems()).toEqual([]);
    await screen.getByRole('button', { name: 'Close' }).click();

    const storageIsFull = screen.getByText('Storage is full for etcd-3: no space left on device');
    cluster.report('etcd-3', 'no space left on device');
    await expect.element(storageIsFull).toBeVisible();
    cluster.report('etcd-3', '');
    await expect.element(storageIsFull).not.toBeInTheDocument();

    cluster.fail('etcd-1', 'input/output error');
    cluster.fail('etcd-2', 'input/output error');
    await expect.element(screen.getByText('etcd-1, etcd-2 failed. input/output error')).toBeVisible();
    expect(await seriousProblems()).toEqual([]);
    await screen.getByRole('alert').getByRole('button', { name: 'Start', exact: true }).click();
    await expect.element(screen.getByRole('banner').first().getByText('2 nodes ready', { exact: true })).toBeVisible();

    cluster.readOnly = true;
    workspace.adopt(cluster);
    await screen.getByRole('button', { name: 'Use this tab' }).click();
    expect(done).toEqual(['taken over']);
  });

  test("the timeline shows a decision's outcome as soon as it is known", async () => {
    const { screen, cluster } = await openPage();
    await screen.getByRole('tab', { name: 'Timeline' }).click();
    const at = { time: Date.now(), traceId: '1'.repeat(32) };
    const decision = { ...at, gate: 'reconcile', component: 'kube-controller-manager-1', spanId: 'a' } as const;
    const subject = { kind: 'ReplicaSet', namespace: 'default', name: 'web' };
    cluster.trace.append([{ ...decision, intents: [{ type: 'createPods', count: 1 }], subject }]);
    await expect
      .element(screen.getByText('The ReplicaSet controller plans to create 1 pod for ReplicaSet web.'))
      .toBeVisible();
    const commit = { ...at, gate: 'committed', component: 'kube-apiserver-1', spanId: 'b', parentSpanId: 'a' } as const;
    const pod = { kind: 'Pod', namespace: 'default', name: 'web-1' };
    const detail = { user: 'system:kube-controller-manager', verb: 'create' };
    cluster.trace.append([{ ...commit, intents: [{ type: 'write', verb: 'create' }], subject: pod, detail }]);
    await expect.element(screen.getByText('The ReplicaSet controller created 1 pod for ReplicaSet web.')).toBeVisible();
  });

  test('creates, renames and deletes files', async () => {
    const { screen, workspace } = await openPage();
    await choose('Files', 'New file');
    await screen.getByRole('textbox', { name: 'File name' }).fill('mine.yaml.yaml');
    (document.activeElement as HTMLElement).blur();
    await expect.element(screen.getByRole('tab', { name: 'mine.yaml' })).toBeVisible();
    expect(workspace.files.list.map((file) => file.name)).toEqual(['web.yaml', 'client.yaml', 'mine.yaml']);
    await screen.getByRole('button', { name: 'Files', exact: true }).click();
    await screen.getByRole('menuitem', { name: /Delete this file/ }).click();
    await expect.element(screen.getByRole('tab', { name: 'mine.yaml' })).not.toBeInTheDocument();
  });

  test.each(['light', 'dark'])('axe finds nothing serious, %s', async (theme) => {
    document.documentElement.dataset['theme'] = theme;
    const { screen, cluster } = await openPage();
    const deployment = cluster.put('deployments', webDeployment(2));
    await cluster.roll(deployment);
    await screen.getByRole('button', { name: 'Pod web x7k2p Running 1/1' }).click();
    await screen.getByRole('tab', { name: 'Timeline' }).click();
    expect(await seriousProblems()).toEqual([]);
  });

  test('a phone sees one pane at a time, and can step', async () => {
    await page.viewport(390, 844);
    const { screen, cluster } = await openPage();
    await expect.element(screen.getByRole('navigation', { name: 'Panes' })).toBeVisible();
    await screen.getByRole('button', { name: 'Pause the cluster' }).click();
    void cluster.roll(cluster.put('deployments', webDeployment(1)));
    await screen.getByRole('button', { name: /^Timeline/ }).click();
    await screen.getByRole('button', { name: 'Step: manager-1 reconcile' }).click();
    await expect.element(screen.getByText(/1 completed/)).toBeVisible();
    expect(document.documentElement.scrollWidth).toBeLessThanOrEqual(390);
    expect(await seriousProblems()).toEqual([]);
  });
});
