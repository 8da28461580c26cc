// Starting, resetting and leaving the bundled lessons.

import { expect, test } from 'vitest';
import { lessonFolders, loadFolder } from '../scripts/lib/lesson-folders.ts';
import { handOverObjects, leaveLesson, resetLesson, startLesson } from '../src/lessons/runner/lifecycle.ts';
import { filesOf, type Player } from '../src/lessons/runner/play.ts';
import { onSimulatedCluster } from '../src/lessons/testing/simulated.ts';

test('all lessons start one after another in the same cluster, and leave no objects behind', { timeout: 600_000 }, () =>
  onSimulatedCluster(7, async (cluster, commands, rest) => {
    for (const id of lessonFolders()) {
      const { lesson } = await loadFolder(id);
      // It gets a cluster of its own.
      if (lesson.cluster) continue;
      const files = filesOf(lesson);
      const player: Player = { cluster, commands, files, rest, passed: async () => true, pass: rest };
      await startLesson(lesson, player);
      // the objects that a learner would create
      for (const { name } of lesson.solution.filter((file) => /\.ya?ml$/.test(file.name)))
        await commands.kubectl(['apply', '-f', name], files);
      await leaveLesson(lesson, player, { since: 0, scripts: true });
    }
    for (let i = 0; i < 120; i++) await rest();
    const { stdout } = await commands.kubectl(['get', 'all,configmaps,secrets,pvc,ingresses', '-o', 'name'], []);
    expect(stdout.trim().split('\n')).toEqual([
      'service/kubernetes',
      'configmap/istio-ca-root-cert',
      'configmap/kube-root-ca.crt',
    ]);
  }),
);

test('a lesson replaces a learner’s object only after confirmation', { timeout: 120_000 }, () =>
  onSimulatedCluster(7, async (cluster, commands, rest) => {
    const { lesson } = await loadFolder('services-and-dns');
    const player: Player = { cluster, commands, files: lesson.start, rest, passed: async () => true, pass: rest };
    const image = async () =>
      (await commands.kubectl(['get', 'pod', 'dns-client', '-o', 'jsonpath={.spec.containers[0].image}'], [])).stdout;
    await commands.kubectl(['run', 'dns-client', '--image=mine'], []);
    await expect(startLesson(lesson, player)).rejects.toThrow(
      'This lesson creates Pod/dns-client, but you already have',
    );
    expect(await image()).toBe('mine');
    await startLesson(lesson, player, true);
    expect(await image()).not.toBe('mine');
    // the lesson's own objects do not conflict
    await startLesson(lesson, player);
  }),
);

test('a conflict with a learner’s namespace says what replacing it means', { timeout: 120_000 }, () =>
  onSimulatedCluster(7, async (cluster, commands, rest) => {
    const { lesson } = await loadFolder('rbac');
    const player: Player = { cluster, commands, files: lesson.start, rest, passed: async () => true, pass: rest };
    await commands.kubectl(['create', 'namespace', 'qa'], []);
    await expect(startLesson(lesson, player)).rejects.toThrow(/Namespace.qa.*deletes everything in it/);
  }),
);

test('leaving a lesson keeps objects that predate it', { timeout: 120_000 }, () =>
  onSimulatedCluster(7, async (cluster, commands, rest) => {
    const { lesson } = await loadFolder('persistent-volumes');
    const files = filesOf(lesson);
    const player: Player = { cluster, commands, files, rest, passed: async () => true, pass: rest };
    await commands.kubectl(['create', 'deployment', 'db', '--image=mine'], []);
    for (let i = 0; i < 4; i++) await rest();
    const since = Math.floor(cluster.clock.now() / 1000) * 1000;
    await startLesson(lesson, player);
    for (const name of ['volumes-pvc.yaml', 'volumes-journal.yaml'])
      expect(await commands.kubectl(['apply', '-f', name], files)).toMatchObject({ exitCode: 0 });
    await leaveLesson(lesson, player, { since, scripts: true });
    for (let i = 0; i < 20; i++) await rest();
    const { stdout } = await commands.kubectl(['get', 'deployments,pvc', '-o', 'name'], []);
    expect(stdout.trim()).toBe('deployment.apps/db');
  }),
);

test('another checkpoint neither replaces nor deletes kept objects unasked', { timeout: 120_000 }, () =>
  onSimulatedCluster(7, async (cluster, commands, rest) => {
    const { lesson } = await loadFolder('checkpoint-storage');
    const player: Player = { cluster, commands, files: lesson.start, rest, passed: async () => true, pass: rest };
    const exists = async () => (await commands.kubectl(['get', 'deployment', 'catalog'], [])).exitCode === 0;
    // the other lessons began earlier, and were left half finished
    const since = Math.floor(cluster.clock.now() / 1000) * 1000;
    await startLesson(lesson, player);
    await handOverObjects(lesson, player);
    const other = (await loadFolder('checkpoint-workloads')).lesson;
    await expect(startLesson(other, player)).rejects.toThrow(/Deployment.storefront/);
    await leaveLesson((await loadFolder('checkpoint-fundamentals')).lesson, player, { since, scripts: false });
    for (let i = 0; i < 20; i++) await rest();
    expect(await exists()).toBe(true);
    await expect(resetLesson(other, player, { since })).rejects.toThrow(/Deployment.storefront/);
    await resetLesson(other, player, { since, replace: true });
    // the objects are now the other lesson's
    await resetLesson(other, player, { since });
  }),
);

test('a reset deletes only the Ingresses and policies for the lesson’s pods', { timeout: 120_000 }, () =>
  onSimulatedCluster(7, async (cluster, commands, rest) => {
    const { lesson } = await loadFolder('ingress-and-network-policies');
    const policy = (name: string, podSelector: object) => ({
      name: `${name}.yaml`,
      text: JSON.stringify({
        apiVersion: 'networking.k8s.io/v1',
        kind: 'NetworkPolicy',
        metadata: { name },
        spec: { podSelector },
      }),
    });
    const files = [
      policy('all', {}),
      policy('restricted', { matchLabels: { app: 'payments' } }),
      policy('own', { matchLabels: { app: 'own' } }),
    ];
    await startLesson(lesson, { cluster, commands, files: lesson.start, rest, passed: async () => true, pass: rest });
    for (const { name } of files) await commands.kubectl(['apply', '-f', name], files);
    for (const rule of ['custom.example/=catalog:80', 'own.example/=own:80'])
      await commands.kubectl(['create', 'ingress', rule.split('.')[0] ?? '', `--rule=${rule}`], []);
    await resetLesson(lesson, { cluster, commands, files: lesson.start, rest, passed: async () => true, pass: rest });
    const { stdout } = await commands.kubectl(['get', 'networkpolicies,ingresses', '-o', 'name'], []);
    expect(stdout.trim().split('\n')).toEqual(['networkpolicy.networking.k8s.io/own', 'ingress.networking.k8s.io/own']);
  }),
);
