import { expect, vi } from 'vitest';
import { loadTaskFolder } from '../../../scripts/lib/lesson-folders.ts';
import { fullOnly, releaseOnly, skipIf } from '../../base/lib/testing/skip.ts';
import { type Mark, markTask } from './marking.ts';
import { createPaper } from './paper.ts';
import { giveUp, isRepair, markWithRepairs, type Repair } from './repair.ts';
import { type ExamHost, setUpPaper } from './set-up.ts';
import type { ExamTask } from './task.ts';
import { simulateExam } from './testing/simulated.ts';
import { runScript } from './verify.ts';

vi.setConfig({ testTimeout: 600_000 });

const solution = 'solution/steps.txt';
const failed = (marks: Mark[]) => marks.filter(({ passed }) => !passed).map(({ id }) => id);

async function sit(seed: string, ids: string[], work: (host: ExamHost, tasks: ExamTask[]) => Promise<void>) {
  const tasks = createPaper(await Promise.all(ids.map((id) => loadTaskFolder(id))), 'cka', seed);
  await simulateExam('cka', 1, (host) => setUpPaper(tasks, host).then(() => work(host, tasks)));
}

async function shell(host: ExamHost, line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await host.commandsIn(host.home).shell(line, []);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

skipIf(fullOnly).test('tasks solved without a controller manager earn full marks, also when marked again', () =>
  sit('1', ['control-plane-failure', 'node-not-ready', 'priority-and-spread', 'etcd-snapshot'], async (host, tasks) => {
    expect(tasks[0]!.values['fault.component']).toBe('kube-controller-manager');
    for (const task of tasks.slice(2)) await runScript(task, solution, host);
    // The broken node still looks Ready, so it attracts pods.
    await shell(host, 'kubectl uncordon node02');
    await host.pass(60);
    expect(failed(await markTask(tasks[2]!, host))).toEqual(['priority']);
    const repairs = new Map<string, Repair>();
    const marks = await markWithRepairs(tasks, host, 8000, repairs);
    expect(marks.map(failed)).toEqual([['named', 'repaired', 'scaled'], ['ready', 'enabled', 'schedulable'], [], []]);
    const reloaded = new Map<string, Repair>(JSON.parse(JSON.stringify([...repairs])));
    expect([...reloaded.values()].map(isRepair)).toEqual([true, true]);
    expect(await markWithRepairs(tasks, host, 8000, reloaded)).toEqual(marks);
    expect((await markTask(tasks[0]!, host))[1]?.found).toContain('repaired by Restore control plane');
  }),
);

skipIf(releaseOnly).test(
  'a node that was fixed under a wrecked control plane earns its marks, after an interrupted repair',
  () =>
    sit('2', ['control-plane-failure', 'node-not-ready'], async (host, tasks) => {
      const [controlPlane, node] = tasks as [ExamTask, ExamTask];
      await runScript(controlPlane, 'wrong/removed-manifest.txt', host);
      await host.home.write(`${controlPlane.namespace}/component.txt`, 'API server');
      await expect(runScript(node, solution, host)).rejects.toThrow('steps.txt:3');
      const repairs = new Map<string, Repair>();
      vi.spyOn(host.cluster, 'restoreControlPlane').mockRejectedValueOnce(new Error('interrupted'));
      await expect(markWithRepairs(tasks, host, 8000, repairs)).rejects.toThrow('not responding');
      const marks = await markWithRepairs(tasks, host, 8000, repairs);
      expect(marks.map(failed)).toEqual([['repaired', 'scaled'], ['schedulable']]);
    }),
);

skipIf(releaseOnly).test('failed attempts at DNS and at a node that has pods are repaired', () =>
  sit('1', ['cluster-dns-failure', 'node-not-ready', 'priority-and-spread'], async (host, tasks) => {
    const [dns, node, other] = tasks as [ExamTask, ExamTask, ExamTask];
    const { ns, app } = dns.values;
    const ip = await shell(host, `kubectl get service ${app} -n ${ns} -o jsonpath='{.spec.clusterIP}'`);
    await host.home.write(`${ns}/lookup.txt`, `Name:\t${app}.${ns}.svc.cluster.local\nAddress: ${ip}\n`);
    await host.pass(10);
    expect(failed(await markTask(dns, host))).toEqual(['service', 'zone']);
    await runScript(dns, 'wrong/workarounds.txt', host);
    const repairs = new Map<string, Repair>();
    await giveUp(dns, host, repairs);
    await runScript(node, solution, host);
    await host.pass(20);
    expect(failed(await markTask(dns, host))).toEqual(['lookup']);

    await runScript(other, solution, host);
    await host.pass(20);
    await shell(host, 'ssh node02 "rm /etc/kubernetes/kubelet.conf; systemctl mask kubelet"');
    host.cluster.faults.kill('node02');
    await host.pass(70);
    expect(failed(await markTask(other, host))).toEqual(['priority']);
    const marks = await markWithRepairs(tasks, host, 8000, repairs);
    expect(marks.map(failed)).toEqual([['service', 'zone', 'lookup'], ['ready', 'enabled', 'schedulable'], []]);
  }),
);

skipIf(releaseOnly).test('a token that expired before the paper was marked keeps its marks', () =>
  sit('1', ['broken-kubeconfig'], async (host, [task]) => {
    const { ns, account } = task!.values;
    await runScript(task!, solution, host);
    // The audience makes the API server reject it, without three hours of simulation.
    const token = await shell(host, `kubectl create token ${account} -n ${ns} --duration=3h --audience=other`);
    await shell(
      host,
      `ssh controlplane kubectl --kubeconfig=/opt/${ns}/kubeconfig config set-credentials ci --token=${token}`,
    );
    expect(failed(await markTask(task!, host))).toEqual(['identity']);
    const later = host.cluster.clock.now() + 4 * 3_600_000;
    vi.spyOn(host.cluster.clock, 'now').mockReturnValue(later);
    expect(failed(await markTask(task!, host))).toEqual([]);
  }),
);

skipIf(releaseOnly).test('a bootstrap token that has expired is still marked by its lifetime', () =>
  sit('1', ['join-worker'], async (host, [task]) => {
    const values = { ...task!.values, hours: '0' };
    await shell(host, `ssh controlplane kubeadm token create --description ${task!.namespace} --ttl 5s`);
    await host.pass(20);
    expect(failed(await markTask({ ...task!, values }, host))).not.toContain('token');
  }),
);
