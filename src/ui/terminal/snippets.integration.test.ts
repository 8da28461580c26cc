// Pastes the snippets of test/fixtures/corpus/snippets at the page's prompt, against a cluster with hollow nodes.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { readSnippets, snippetFiles, unseen } from '../../../test/fixtures/corpus/snippets.ts';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { FileTree } from '../../base/files/file-tree.ts';
import { memoryFiles } from '../../base/files/memory-files.ts';
import { poll } from '../../base/lib/testing/poll.ts';
import { defaultClusterConfig } from '../../cluster/config/config.ts';
import { type InProcessCluster, startInProcessCluster } from '../../cluster/in-process/in-process-cluster.ts';
import { nodeHost } from '../../cluster/in-process/node-host.ts';
import { textOf, userObjects } from '../../tools/kubectl/export/objects.ts';
import * as kubectl from '../../tools/kubectl/index.ts';
import type { Features } from '../state/features.ts';
import { kubectlSession } from './prompt.ts';

let cluster: InProcessCluster;
const clock = {
  now: Date.now,
  after: (milliseconds: number, callback: () => void) => {
    const timer = setTimeout(callback, milliseconds);
    return () => clearTimeout(timer);
  },
};

beforeAll(async () => {
  const disks = createMemoryDisks();
  cluster = startInProcessCluster({
    config: {
      ...defaultClusterConfig,
      nodes: [{ role: 'control-plane' }, { role: 'worker', runtime: 'hollow' }, { role: 'worker', runtime: 'hollow' }],
      controlPlane: { etcd: 1, apiServers: 1, controllerManagers: 1, schedulers: 1 },
    },
    host: nodeHost({ openDisk: disks.open }),
  });
  const ready = async () => {
    const response = await cluster.fetch('/api/v1/nodes').catch(() => undefined);
    const nodes = response?.ok
      ? ((await response.json()) as { items: { status?: { conditions?: { type: string; status: string }[] } }[] }).items
      : [];
    return (
      nodes.filter((node) => node.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True'))
        .length === 2
    );
  };
  await poll(ready, { timeout: 120_000 });
}, 120_000);
const counted = { right: 0, all: 0 };
afterAll(async () => {
  await cluster.stop();
  console.log(`${counted.right} of ${counted.all} pasted snippets show what they must`);
});

test('a fresh cluster has nothing to export', async () => {
  const io = {
    fetch: cluster.fetch,
    files: memoryFiles(),
    config: kubectl.createKubeconfig(),
    clock,
    stdout() {},
    stderr() {},
  };
  expect(textOf(await userObjects(io, true))).toBe('');
});

test('modified built-in objects are exported in full', async () => {
  const path = '/api/v1/namespaces/kube-system/configmaps';
  const send = (method: string, to: string, type: string, body: object) =>
    cluster.fetch(to, { method, headers: { 'content-type': type }, body: JSON.stringify(body) });
  // Hollow nodes have no DNS, so create it as the add-on manager would.
  await send('POST', `${path}?fieldManager=addon-manager`, 'application/json', {
    metadata: { name: 'coredns' },
    data: { Corefile: '.:53 {}' },
  });
  const io = {
    fetch: cluster.fetch,
    files: memoryFiles(),
    config: kubectl.createKubeconfig(),
    clock,
    stdout() {},
    stderr() {},
  };
  expect(textOf(await userObjects(io, true))).toBe('');
  await send('PATCH', `${path}/coredns?fieldManager=kubectl-edit`, 'application/merge-patch+json', {
    data: { mine: 'yes' },
  });
  const text = textOf(await userObjects(io, true));
  expect(text).toMatch(/^ {2}mine: "yes"$/m);
  expect(text).toMatch(/^ {2}Corefile:/m);
  expect(text.match(/^kind: .*/gm)).toEqual(['kind: ConfigMap']);
  // another cluster has its own
  expect((await kubectl.exportManifests(io, [])).text).not.toContain('coredns');
});

/** A prompt in a namespace of its own; `paste` resolves with what commands printed. */
async function openSession(namespace: string) {
  await cluster.fetch('/api/v1/namespaces', {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ metadata: { name: namespace } }),
  });
  const io = {
    fetch: cluster.fetch,
    files: memoryFiles(),
    config: kubectl.createKubeconfig({ namespace }),
    ports: new Map(),
    clock,
  };
  const page = {
    layout: { window: false, shows: () => false },
    connection: { cluster },
    editorState: {},
    stepping: { conductor: cluster.conductor.state },
    lists: { events: { loaded: false, subscribe: () => () => {} } },
    files: { tree: new FileTree() },
    commands: {
      loadKubectl: () => import('../../shell/index.ts'),
      kubectlIo: () => io,
      terminalIo: () => io,
      internet: () => ({}),
    },
  } as unknown as Features;
  let seen = '';
  let idle = true;
  let onOutput = () => {};
  const session = kubectlSession(page, {
    columns: () => 200,
    rows: () => 50,
    write: (data) => {
      const text = typeof data === 'string' ? data : new TextDecoder().decode(data);
      // The input line is redrawn on each key.
      if (/^(\x1b\[\d+A)?\r\x1b\[J/.test(text)) return;
      // Bracketed paste is enabled only at the prompt.
      if (text.includes('\x1b[?2004')) idle = text.includes('\x1b[?2004h');
      seen += text.replace(/\x1b\[[0-9;?]*[A-Za-z]/g, '').replaceAll('\r\n', '\n');
      onOutput();
    },
  });
  let counter = 0;
  return async (text: string) => {
    seen = '';
    const end = `end-of-snippet-${++counter}`;
    const over = new Promise<void>((resolve) => {
      onOutput = () => {
        if (idle && seen.includes(end)) setTimeout(resolve, 0);
      };
    });
    const limit = setTimeout(() => session.input('\x03\x03'), 150_000);
    session.input(`\x1b[200~${text.replace(/\r?\n/g, '\r')}\x1b[201~`);
    session.input(`echo ${end.slice(0, 3)}''${end.slice(3)}\r`);
    await over;
    clearTimeout(limit);
    return seen.slice(0, seen.indexOf(end));
  };
}

test.each(snippetFiles())(
  '%s',
  async (file) => {
    const paste = await openSession(`sitting-${file.slice(0, 2)}`);
    const wrong: string[] = [];
    for (const snippet of readSnippets(file)) {
      const screen = await paste(snippet.text);
      const missing = unseen(snippet, screen);
      counted.all++;
      if (missing === undefined) counted.right++;
      else wrong.push(`${snippet.title}\n  wanted: ${missing}\n  seen:\n${screen.replace(/^/gm, '    ')}`);
    }
    expect(wrong.join('\n'), file).toBe('');
  },
  600_000,
);
