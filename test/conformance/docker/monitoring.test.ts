// What monitoring charts need of Docker nodes: the kubelet's HTTPS port, and an adapter behind an APIService.

import { existsSync } from 'node:fs';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { selfSigned } from '../../../src/kubernetes/controllers/certificates/authority.ts';
import { startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { noImage } from '../../../src/nodes/machine/testing/image.ts';
import { missing, patiently } from './kubectl.ts';
import { busybox, enterPod, runNode, ServeProcess } from './serve-process.ts';

const credentials = '/var/run/secrets/kubernetes.io/serviceaccount';
const job = (path: string) => ({
  job_name: path,
  scheme: 'https',
  metrics_path: path,
  authorization: { credentials_file: `${credentials}/token` },
  // The charts skip verification, which is the easier case.
  tls_config: { ca_file: `${credentials}/ca.crt` },
  kubernetes_sd_configs: [{ role: 'node' }],
});
const paths = ['/metrics', '/metrics/cadvisor', '/metrics/probes', '/metrics/resource'];
const prometheusConfig = { global: { scrape_interval: '5s' }, scrape_configs: paths.map(job) };

const pod = (name: string, spec: object) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { app: name } },
  spec: { nodeName: 'node-1', terminationGracePeriodSeconds: 0, ...spec },
});
const prometheus = pod('prometheus', {
  serviceAccountName: 'prometheus',
  containers: [
    {
      name: 'main',
      image: 'prom/prometheus:v2.53.3',
      args: ['--config.file=/config/prometheus.yml', '--storage.tsdb.path=/data'],
      volumeMounts: ['config', 'data'].map((name) => ({ name, mountPath: `/${name}` })),
    },
  ],
  volumes: [
    { name: 'config', configMap: { name: 'prometheus' } },
    { name: 'data', emptyDir: {} },
  ],
});
const load = `dd if=/dev/zero of=/file bs=1M count=4 oflag=direct; mkdir /www; mv /file /www; httpd -p 8080 -h /www
  while true; do :; done`;
const busy = pod('busy', {
  nodeName: 'node-2',
  containers: [
    busybox(load, {
      resources: { limits: { cpu: '50m' } },
      readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 },
    }),
  ],
});

/** Like a server of k8s.io/apiserver, it believes the X-Remote headers only from the ConfigMap's front proxy. */
const adapter = `const trust = JSON.parse(process.env.TRUST);
  const options = { cert: process.env.CERT, key: process.env.KEY, ca: trust['requestheader-client-ca-file'], requestCert: true };
  require('https').createServer(options, (request, response) => {
    const { CN } = request.socket.getPeerCertificate().subject;
    if (!JSON.parse(trust['requestheader-allowed-names']).includes(CN)) return response.writeHead(401).end();
    const { 'x-remote-user': [user], 'x-remote-group': groups } = request.headersDistinct;
    const resources = [{ name: 'services/waiting', kind: 'MetricValueList', namespaced: true, verbs: ['get'] }];
    const items = [{ describedObject: { kind: 'Service', name: 'adapter' }, metric: { name: 'waiting' }, value: '30' }];
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(request.url.includes('/waiting') ? { items } : { resources, user, groups }));
  }).listen(8443, () => console.log('listening'))`;

skipIf(missing).describe('monitoring on Docker nodes', { timeout: 300_000 }, () => {
  let engine: TestEngine;
  const server = new ServeProcess();
  const { ok, apply, eventually } = server;

  beforeAll(async () => {
    engine = await startTestEngine();
    await server.start('--nodes=2', `--docker=${engine.socketPath}`);
    await ok('create serviceaccount prometheus');
    await ok('create clusterrole prometheus --verb=get,list,watch --resource=nodes,nodes/metrics');
    await ok('create clusterrolebinding prometheus --clusterrole=prometheus --serviceaccount=default:prometheus');
    await apply(busy, pod('client', { containers: [busybox('sleep 9999')] }));
    await ok('wait pod/busy pod/client --for=condition=Ready --timeout=140s');
  }, 400_000);
  afterAll(async () => {
    await server.dispose();
    await engine?.stop();
  }, 120_000);

  /** The status and body of a request from a pod on node-1 to the kubelet of node-2. */
  async function fromPod(method: string, path: string, token?: string): Promise<string> {
    const headers = token ? { authorization: `Bearer ${token}` } : {};
    const options = { host: '172.18.0.3', port: 10250, method, path, headers, rejectUnauthorized: false };
    const program = `require('https').request(JSON.parse(process.env.OPTIONS), async (response) =>
      console.log(response.statusCode, await require('stream/consumers').text(response))).end()`;
    return runNode(await enterPod(engine, 'client'), program, { OPTIONS: JSON.stringify(options) }).output;
  }

  test("the kubelet's port needs a token, and the permission for each path", async () => {
    const [plain, metrics] = [await ok('create token default'), await ok('create token prometheus')];
    const [logs, run] = ['/containerLogs/default/busy/main', '/run/default/busy/main?cmd=hostname'];
    expect(await fromPod('GET', '/metrics')).toBe('401 Unauthorized');
    expect(await fromPod('GET', '/metrics', 'wrong')).toBe('401 Unauthorized');
    expect(await fromPod('GET', '/metrics', plain.trim())).toMatch(/^403 .*default:default.*\[metrics]/);
    expect(await fromPod('GET', '/metrics', metrics.trim())).toMatch(/^200 .*kubelet_running_pods/s);
    for (const path of [logs, run, '/exec/default/busy/main?command=id'])
      expect(await fromPod('POST', path, metrics.trim())).toMatch(/^403 /);

    await ok(
      'create clusterrolebinding kubelet --clusterrole=system:kubelet-api-admin --serviceaccount=default:default',
    );
    expect(await fromPod('GET', logs, plain.trim())).toMatch(/^200 4\+0 records in/);
    expect(await fromPod('POST', run, plain.trim())).toBe('200 busy');
    expect(await fromPod('GET', run, plain.trim())).toMatch(/^405 /);
  });

  skipIf(noImage).test('Prometheus discovers the nodes, and scrapes what a pod really uses', async () => {
    await ok([
      'create',
      'configmap',
      'prometheus',
      `--from-literal=prometheus.yml=${JSON.stringify(prometheusConfig)}`,
    ]);
    await apply(prometheus);
    const busyIp = await ok('get pod busy -o jsonpath={.status.podIP}');
    await ok([
      'exec',
      'client',
      '--',
      'sh',
      '-c',
      `printf 'GET /file HTTP/1.0\\r\\n\\r\\n' | nc ${busyIp} 8080 | wc -c`,
    ]);
    const query = async (expression: string): Promise<number> => {
      const path = `/api/v1/namespaces/default/pods/prometheus:9090/proxy/api/v1/query?query=${encodeURIComponent(expression)}`;
      return Number(JSON.parse(await ok(['get', '--raw', path])).data.result[0]?.value[1]);
    };
    await expect.poll(() => query('sum(up)'), patiently).toBe(2 * paths.length);
    const ofBusy = (name: string, labels = 'container="main"') => query(`max(${name}{pod="busy",${labels}})`);
    const fileBytes = 4 * 2 ** 20;
    const eth0 = 'interface="eth0"';
    await expect
      .poll(() => ofBusy('container_network_transmit_bytes_total', eth0), patiently)
      .toBeGreaterThan(fileBytes);
    expect(await ofBusy('container_network_receive_bytes_total', eth0)).toBeLessThan(fileBytes);
    // With cgroup v1, recent kernels count a device's I/O only once a limit has been set for it.
    if (existsSync('/sys/fs/cgroup/cgroup.controllers'))
      expect(await ofBusy('container_fs_writes_bytes_total', 'device=~"/dev/.+"')).toBeGreaterThanOrEqual(fileBytes);
    expect(await ofBusy('container_cpu_cfs_throttled_periods_total')).toBeGreaterThan(0);
    expect(await ofBusy('container_memory_usage_bytes', 'id=~"/.+"')).toBeGreaterThan(0);
    expect(await ofBusy('prober_probe_total', 'probe_type="Readiness",result="successful"')).toBeGreaterThan(0);
  });

  test('an autoscaler follows an adapter that has a self-signed certificate', async () => {
    const trust = await ok('get configmap extension-apiserver-authentication -n kube-system -o jsonpath={.data}');
    const { certificate, key } = await selfSigned(Date.now(), 'localhost', ['localhost'], []);
    const running = runNode(await enterPod(engine, 'client'), adapter, { TRUST: trust, CERT: certificate, KEY: key });
    onTestFinished(running.stop);
    await running.output;
    await ok('expose pod client --name=adapter --port=443 --target-port=8443');
    await ok('create deployment clerks --image=busybox:latest -- sleep 9999');
    const api = { group: 'custom.metrics.k8s.io', version: 'v1beta2', groupPriorityMinimum: 100, versionPriority: 100 };
    const object = {
      describedObject: { apiVersion: 'v1', kind: 'Service', name: 'adapter' },
      metric: { name: 'waiting' },
      target: { type: 'AverageValue', averageValue: '10' },
    };
    await apply(
      {
        apiVersion: 'apiregistration.k8s.io/v1',
        kind: 'APIService',
        metadata: { name: `${api.version}.${api.group}` },
        spec: { ...api, insecureSkipTLSVerify: true, service: { namespace: 'default', name: 'adapter' } },
      },
      {
        apiVersion: 'autoscaling/v2',
        kind: 'HorizontalPodAutoscaler',
        metadata: { name: 'clerks' },
        spec: {
          scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'clerks' },
          maxReplicas: 5,
          metrics: [{ type: 'Object', object }],
        },
      },
    );
    await eventually(
      `get --raw /apis/${api.group}/${api.version} --as=ada --as-group=tutors`,
      /"user":"ada","groups":\["tutors","system:authenticated"]/,
    );
    await eventually('get deployment clerks -o jsonpath={.spec.replicas}', /^3$/);
  });
});
