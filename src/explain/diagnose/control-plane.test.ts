import { expect, it } from 'vitest';
import { explainControlPlane } from './control-plane.ts';

const plane = (...down: string[]) =>
  [
    'etcd-1',
    'etcd-2',
    'etcd-3',
    'kube-apiserver-1',
    'kube-controller-manager-1',
    'kube-scheduler-1',
    'kube-scheduler-2',
  ].map((name) => ({ name, role: name.replace(/-\d$/, ''), state: down.includes(name) ? 'killed' : 'running' }));

it('explains the impact of lost processes, most severe first', () => {
  const diagnose = (...down: string[]) => explainControlPlane(plane(...down))?.sentence;
  expect(diagnose()).toBeUndefined();
  expect(diagnose('etcd-1', 'kube-scheduler-1')).toBeUndefined();
  expect(diagnose('etcd-1', 'etcd-3', 'kube-apiserver-1')).toMatch(
    /^Quorum is lost, with 1 of 3 etcd members available: writes and linearizable reads fail/,
  );
  expect(diagnose('kube-apiserver-1')).toMatch(/^No API server is running/);
  expect(diagnose('kube-controller-manager-1')).toMatch(/no controller reconciles them/);
  expect(diagnose('kube-scheduler-1', 'kube-scheduler-2')).toMatch(/new pods stay Pending/);
  expect(explainControlPlane(plane('etcd-2', 'etcd-3'))?.fix?.start).toBe('etcd-2');
});
