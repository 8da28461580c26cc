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
  const says = (...down: string[]) => explainControlPlane(plane(...down))?.sentence;
  expect(says()).toBeUndefined();
  expect(says('etcd-1', 'kube-scheduler-1')).toBeUndefined();
  expect(says('etcd-1', 'etcd-3', 'kube-apiserver-1')).toMatch(
    /^Quorum is lost, with 1 of 3 etcd members available: writes and linearizable reads fail/,
  );
  expect(says('kube-apiserver-1')).toMatch(/^No API server is running/);
  expect(says('kube-controller-manager-1')).toMatch(/no controller reconciles them/);
  expect(says('kube-scheduler-1', 'kube-scheduler-2')).toMatch(/new pods stay Pending/);
  expect(explainControlPlane(plane('etcd-2', 'etcd-3'))?.fix?.start).toBe('etcd-2');
});
