// One controller, written with each of two official client libraries, on a cluster of the library. It has only the
// permissions of its ClusterRole.

import { join } from 'node:path';
import { expect } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findPython, startProgram, startTestCluster } from './harness.ts';

const website = (path: string) => join(import.meta.dirname, 'website', path);

const python = findPython();
const clients = [
  { name: '@kubernetes/client-node', command: [process.execPath, website('controller.ts')] },
  { name: "Python's client", command: [python.path ?? '', website('controller.py')], missing: python.missing },
];

const blog = { apiVersion: 'example.com/v1', kind: 'Website', metadata: { name: 'blog' }, spec: { image: 'nginx' } };

for (const { name, command, missing } of clients)
  skipIf(missing).test(`a controller written with ${name} runs a Website`, { timeout: 180_000 }, async () => {
    const { cluster, kubectl } = await startTestCluster({ manifests: [website('config')] });
    const { kubeconfig } = cluster.addUser('website-controller', []);
    startProgram(command, kubeconfig);
    const readyReplicas = () => kubectl("get website blog -o jsonpath='{.status.readyReplicas}'");
    const directory = () => kubectl("get configmap websites -n kube-public -o jsonpath='{.data}'");
    const deploymentUid = () => kubectl("get deployments -o jsonpath='{.items[*].metadata.uid}'");

    const created = await cluster.fetch('/apis/example.com/v1/namespaces/default/websites', {
      method: 'POST',
      body: JSON.stringify(blog),
    });
    expect(created.status).toBe(201);
    await expect.poll(readyReplicas).toBe('1');
    expect(await directory()).toBe('{"default.blog":"nginx"}');

    const firstUid = await deploymentUid();
    await kubectl('delete deployment blog');
    await expect.poll(deploymentUid).toSatisfy((uid) => uid !== '' && uid !== firstUid);

    // Its watches break, and must resume.
    cluster.faults.kill('kube-apiserver-1');
    cluster.faults.start('kube-apiserver-1');
    await expect.poll(() => kubectl('scale website blog --replicas=3')).toContain('scaled');
    await expect.poll(readyReplicas).toBe('3');

    // The controller's finalizer removes the entry, and the garbage collector everything else.
    await kubectl('delete website blog --timeout=30s');
    expect(await directory()).toBe('');
    await expect.poll(() => kubectl('get deployments,replicasets,pods -o name')).toBe('');
  });
