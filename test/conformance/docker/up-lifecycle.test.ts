// The cluster of `drydock up` without a browser: what survives a crash, a restart of Docker, a reboot and `down`.

import { rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { siteWithoutPage } from '../../../src/cli/bridge/up/testing/up-command.ts';
import { startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { missing } from './kubectl.ts';
import { busybox } from './serve-process.ts';
import { UpUser } from './up-process.ts';

const claim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
};
const script = 'trap exit TERM; echo started >> /data/log; sleep 9999 & wait';
const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'db' },
  spec: {
    nodeSelector: { 'kubernetes.io/hostname': 'node-1' },
    containers: [busybox(script, { volumeMounts: [{ name: 'data', mountPath: '/data' }] })],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
  },
};

skipIf(missing).describe('the cluster of drydock up', { timeout: 300_000 }, () => {
  let site: string;
  let engine: TestEngine;
  let student: UpUser;

  async function expectStarts(count: number): Promise<void> {
    await student.eventually('exec db -- grep -c started /data/log', RegExp(`^${count}\n$`));
    await student.eventually('exec db -- nslookup kubernetes.default.svc.cluster.local', /10\.96\.0\.1\n/);
  }

  beforeAll(async () => {
    site = siteWithoutPage();
    engine = await startTestEngine();
    student = new UpUser(engine.socketPath, site);
    await student.up();
    await student.apply(claim, pod);
    await expectStarts(1);
  }, 300_000);
  afterAll(async () => {
    student?.user.close();
    await engine?.stop();
    rmSync(site, { recursive: true, force: true });
  }, 60_000);

  test('keeps an acknowledged write, its pods and its leaders across kill -9', async () => {
    const transitions = () => student.ok('get lease -n kube-system -o jsonpath={..leaseTransitions}');
    const before = await transitions();
    await student.ok('create configmap last-write');
    student.killControlPlane();
    await student.up();
    expect(await student.ok('get configmap last-write -o name')).toBe('configmap/last-write\n');
    await expectStarts(1);
    await student.ok('create job after --image=busybox:1.37 -- true');
    await student.ok('wait job/after --for=condition=Complete --timeout=120s');
    expect(await transitions()).toBe(before);
  });

  test('recovers from a restart of Docker by itself', async () => {
    await engine.restart();
    await expectStarts(2);
    expect(await student.up()).toContain('already running');
  });

  test('resumes after a reboot', async () => {
    student.killControlPlane();
    await engine.restart();
    await student.up();
    await expectStarts(3);
  });

  test('keeps its objects and data across down, and drops a node that is no longer wanted', async () => {
    await student.down();
    await student.up('--nodes=1');
    expect(await student.ok('get nodes -o name')).toBe('node/node-1\n');
    await expectStarts(4);
  });

  test('is empty after down --volumes', async () => {
    await student.down('--volumes');
    expect(await student.up()).toContain('2 nodes are Ready');
    // The self-test's PersistentVolume is removed a moment later.
    await student.eventually('get pods,pvc,pv -o name', /^$/);
  });
});
