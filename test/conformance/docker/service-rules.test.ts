// Real connections through the rules that a Docker node loads instead of those with `numgen` and `fib`.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { missing, patiently } from './kubectl.ts';
import { busybox, ServeProcess } from './serve-process.ts';

/** Responds with its name and the client's address. */
const script = `mkdir -p /www/cgi-bin && cd /www/cgi-bin && printf '#!/bin/sh\\necho; echo $HOSTNAME $REMOTE_ADDR' >who && chmod +x who && exec httpd -f -p 0.0.0.0:8080 -h /www`;
const pod = (name: string, nodeName: string, app: string, more = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { app } },
  spec: { nodeName, terminationGracePeriodSeconds: 0, containers: [busybox(script, more)] },
});
const service = (name: string, app: string, spec: object) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app }, ports: [{ port: 80, targetPort: 8080 }], ...spec },
});
const requests = (address: string, count: number) =>
  `for i in $(seq ${count}); do timeout 10 wget -Y off -qO- http://${address}/cgi-bin/who || break; done 2>/dev/null`;

skipIf(missing).describe('the rules of Docker nodes', { timeout: 240_000 }, () => {
  let engine: TestEngine;
  let server: ServeProcess;
  const field = (object: string, path: string) => server.ok(`get ${object} -o jsonpath={${path}}`);

  /** The responses to requests from a pod on node-1. */
  async function responses(address: string, count = 1): Promise<string[]> {
    return (await server.ok(['exec', 'client', '--', 'sh', '-c', requests(address, count)]))
      .split('\n')
      .filter(Boolean);
  }
  const backends = async (address: string, count = 1) => [
    ...new Set((await responses(address, count)).map((line) => line.split(' ')[0]).sort()),
  ];

  beforeAll(async () => {
    engine = await startTestEngine();
    server = new ServeProcess();
    await server.start('--nodes=2', `--docker=${engine.socketPath}`);
    const ports = [{ port: 80, targetPort: 8080, nodePort: 30080 }];
    await server.apply(
      pod('client', 'node-1', 'client'),
      pod('a', 'node-1', 'web', { ports: [{ containerPort: 8080, hostPort: 8080 }] }),
      pod('b', 'node-2', 'web'),
      pod('c', 'node-2', 'web'),
      service('web', 'web', {}),
      service('sticky', 'web', { sessionAffinity: 'ClientIP' }),
      service('local', 'web', { type: 'NodePort', externalTrafficPolicy: 'Local', ports }),
    );
    await server.ok('wait --for=condition=Ready pod --all --timeout=140s');
  }, 300_000);
  afterAll(async () => {
    await server?.dispose();
    await engine?.stop();
  }, 120_000);

  test('connections are spread over all endpoints, unless they have session affinity', async () => {
    const [web = '', sticky = ''] = await Promise.all(
      ['web', 'sticky'].map((name) => field(`service/${name}`, '.spec.clusterIP')),
    );
    await expect.poll(() => backends(web, 30), patiently).toEqual(['a', 'b', 'c']);
    expect(await backends(sticky, 30)).toHaveLength(1);
  });

  test("a hostPort is at the node's address, and does not capture other traffic to its port", async () => {
    expect(await backends(`${await field('pod/a', '.status.hostIP')}:8080`)).toEqual(['a']);
    expect(await backends(`${await field('pod/b', '.status.podIP')}:8080`)).toEqual(['b']);
  });

  test('externalTrafficPolicy: Local applies to other machines, but not to the node itself', async () => {
    const nodeIp = await field('pod/a', '.status.hostIP');
    const from = async (node: string) => {
      const { State } = await engine.docker.json<{ State: { Pid: number } }>('GET', `/containers/drydock-${node}/json`);
      const command = [`--net=/proc/${State.Pid}/ns/net`, 'busybox', 'sh', '-c', requests(`${nodeIp}:30080`, 60)];
      const { stdout: output } = await promisify(execFile)('nsenter', command);
      return [...new Set(output.split('\n').filter(Boolean))].sort();
    };
    expect(await from('node-2')).toEqual([`a ${await field('pod/b', '.status.hostIP')}`]);
    expect((await from('node-1')).map((line) => line.split(' ')[0])).toEqual(['a', 'b', 'c']);
  });
});
