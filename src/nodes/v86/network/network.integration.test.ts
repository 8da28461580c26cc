// The pod network on two emulated machines: cross-node traffic, Services through nftables, probes and partitions.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { poll } from '../../../base/lib/testing/poll.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { openAuthority } from '../../../kubernetes/controllers/certificates/authority.ts';
import { plainContainer } from '../../../kubernetes/cri/plain-config.ts';
import { noImage } from '../../machine/testing/image.ts';
import { startTestNodes } from '../testing/node.ts';
import { sandboxConfig } from '../testing/pods.ts';

type TestNode = Awaited<ReturnType<typeof startTestNodes>>[number];

skipIf(noImage).describe('pod network of v86 nodes', { timeout: 120_000 }, () => {
  let nodes: TestNode[];
  let one: TestNode;
  let two: TestNode;
  let client: string;
  let serverIp: string;
  const decoder = new TextDecoder();

  const shell = async (node: TestNode, container: string, script: string) => {
    const { stdout, stderr, exitCode } = await node.runtime.execSync(container, ['sh', '-c', script], 60);
    return { text: decoder.decode(stdout) + decoder.decode(stderr), exitCode };
  };

  beforeAll(async () => {
    nodes = await startTestNodes(2);
    [one, two] = nodes as [TestNode, TestNode];
    await Promise.all([one.runtime.pullImage('busybox'), two.runtime.pullImage('nginx:1.22')]);
    const clientPod = await one.runtime.runPodSandbox(sandboxConfig('client'));
    client = await one.runtime.createContainer(clientPod, plainContainer('busybox', ['sleep', '100000']));
    await one.runtime.startContainer(client);
    const serverPod = await two.runtime.runPodSandbox(sandboxConfig('web'));
    const server = await two.runtime.createContainer(serverPod, plainContainer('nginx:1.22', []));
    await two.runtime.startContainer(server);
    serverIp = (await two.runtime.listPodSandboxes())[0]?.ip ?? '';
    const probe = () =>
      two.os.probeHttp({ scheme: 'http', host: serverIp, port: 80, path: '/', headers: [], timeoutSeconds: 5 });
    await poll(async () => expect(await probe()).toMatchObject({ success: true }), { timeout: 120_000, interval: 200 });
    const { stdout } = await two.runtime.execSync(server, ['cat', '/proc/1/cmdline'], 10);
    expect(decoder.decode(stdout)).toContain('nginx: master process');
  }, 180_000);
  afterAll(() => Promise.all((nodes ?? []).map(({ machine }) => machine.stop())));

  test('a pod keeps its connectivity while other pods are added and removed', async () => {
    const neighbours: string[] = [];
    for (let i = 0; i < 8; i++) neighbours.push(await one.runtime.runPodSandbox(sandboxConfig(`neighbour-${i}`)));
    const ping = `ping -c 1 -W 5 ${serverIp}`;
    expect((await shell(one, client, ping)).exitCode).toBe(0);
    for (const each of neighbours) await one.runtime.removePodSandbox(each);
    const links = async () => decoder.decode((await one.os.run(['ls', '/sys/class/net/cni0/brif'])).stdout);
    await expect.poll(links, { timeout: 30_000 }).toMatch(/^veth\w+\n$/);
    expect((await shell(one, client, ping)).exitCode).toBe(0);
  });

  test('a pod gets the page of a web server on another node', async () => {
    const { text } = await shell(one, client, `wget -q -O - http://${serverIp}/`);
    expect(text).toContain('Welcome to nginx!');
    expect(text).toContain('1.22.1');
    expect(text).toContain('<code>web</code>');
  });

  test('a Service address is rewritten by the rules of the client node', async () => {
    await one.os.applyNftables(`table ip kube-proxy
      delete table ip kube-proxy
      table ip kube-proxy {
        map service-ips { type ipv4_addr . inet_proto . inet_service : verdict; elements = { 10.96.0.10 . tcp . 80 : goto endpoint } }
        chain endpoint {
          meta l4proto tcp dnat to ${serverIp}:80
        }
        chain services {
          ip daddr . meta l4proto . th dport vmap @service-ips
        }
        chain nat-prerouting {
          type nat hook prerouting priority dstnat; policy accept;
          jump services
        }
        chain nat-output {
          type nat hook output priority -100; policy accept;
          jump services
        }
      }`);
    expect((await shell(one, client, 'wget -q -O - http://10.96.0.10/')).text).toContain('Welcome to nginx!');
    const connection = await one.os.dial('10.96.0.10', 80);
    const writer = connection.writable.getWriter();
    await writer.write(new TextEncoder().encode('GET / HTTP/1.0\r\n\r\n'));
    expect(await new Response(connection.readable).text()).toMatch(/^HTTP\/1\.1 200 OK/);
  });

  test("a hostPort is reachable on the node's loopback and from its own pod", async () => {
    const mapping = { protocol: 'TCP', containerPort: 80 } as const;
    const portMappings = [
      { ...mapping, hostPort: 9000 },
      { ...mapping, hostPort: 9001, hostIp: '127.0.0.1' },
    ];
    const pod = await one.runtime.runPodSandbox({ ...sandboxConfig('published'), portMappings });
    const serve = ['sh', '-c', 'echo published >/tmp/index.html; httpd -f -h /tmp'];
    const server = await one.runtime.createContainer(pod, plainContainer('busybox', serve));
    await one.runtime.startContainer(server);
    const probe = (host: string, port: number) =>
      one.os.probeHttp({ scheme: 'http', host, port, path: '/', headers: [], timeoutSeconds: 5 });
    await expect.poll(() => probe('127.0.0.1', 9001), { timeout: 60_000 }).toMatchObject({ success: true });
    expect(await probe('127.0.0.1', 9000)).toMatchObject({ success: true });
    const gateway = (await shell(one, server, "ip route | awk '/default/ { print $3 }'")).text.trim();
    expect(await probe(gateway, 9001)).toMatchObject({ success: false });
    expect((await shell(one, server, `wget -q -T 10 -O - http://${gateway}:9000/`)).text).toBe('published\n');

    await one.runtime.removePodSandbox(pod);
    const setting = await one.os.run(['cat', '/proc/sys/net/ipv4/conf/cni0/route_localnet']);
    expect(decoder.decode(setting.stdout)).toBe('0\n');
  });

  test("invalid rules are rejected with nft's error", async () => {
    await expect(one.os.applyNftables('table ip x { chain }')).rejects.toThrow(/syntax error/);
  });

  test('probes distinguish success, refusal, error status and timeout', async () => {
    const get = (port: number, path: string) =>
      one.os.probeHttp({ scheme: 'http', host: serverIp, port, path, headers: [], timeoutSeconds: 2 });
    expect(await get(80, '/')).toEqual({ success: true, message: '' });
    expect((await get(80, '/nothing')).message).toBe('HTTP probe failed with statuscode: 404');
    expect((await get(81, '/')).message).toBe(
      `Get "http://${serverIp}:81/": dial tcp ${serverIp}:81: connect: connection refused`,
    );
    expect(await one.os.probeTcp(serverIp, 80, 2)).toEqual({ success: true, message: '' });
    expect((await one.os.probeTcp(serverIp, 81, 2)).message).toContain('connection refused');
  });

  test('an HTTPS probe uses TLS and accepts any certificate', async () => {
    const { certificate, key } = await (await openAuthority(Date.now())).issueServer(['web'], []);
    const file = (path: string, text: string) => ({ path, content: new TextEncoder().encode(text), mode: 0o644 });
    const pod = sandboxConfig('secure');
    const volume = await two.os.volumePath(pod.metadata.uid, 'tls');
    await two.os.writeVolume(volume, [
      file('cert.pem', certificate),
      file('key.pem', key),
      file(
        'nginx.conf',
        `daemon off; events {}
          http { server {
            listen 443 ssl; ssl_certificate /tls/cert.pem; ssl_certificate_key /tls/key.pem;
            location / { return 200; } location /no { return 500; } location /away { return 302 https://example.com/; }
          } }`,
      ),
    ]);
    const id = await two.runtime.runPodSandbox(pod);
    const mounts = [{ hostPath: volume, containerPath: '/tls', readonly: true }];
    const command = ['nginx', '-c', '/tls/nginx.conf'];
    await two.runtime.startContainer(
      await two.runtime.createContainer(id, plainContainer('nginx:1.22', command, { mounts })),
    );
    const host = (await two.runtime.listPodSandboxes()).find((each) => each.id === id)?.ip ?? '';
    const get = (path: string, port = 443) =>
      two.os.probeHttp({ scheme: 'https', host, port, path, headers: [], timeoutSeconds: 10 });
    await expect.poll(() => get('/'), { timeout: 90_000, interval: 200 }).toEqual({ success: true, message: '' });
    expect((await get('/no')).message).toBe('HTTP probe failed with statuscode: 500');
    expect((await get('/away')).success).toBe(true);
    expect((await get('/', 444)).message).toContain('connect: connection refused');
    await two.runtime.removePodSandbox(id);
  });

  test('port-forward reaches the pod on its own loopback', async () => {
    const pod = (await two.runtime.listPodSandboxes())[0]?.id ?? '';
    const connection = await two.runtime.portForward(pod, 80);
    const writer = connection.writable.getWriter();
    await writer.write(new TextEncoder().encode('GET /nothing HTTP/1.0\r\n\r\n'));
    expect(await new Response(connection.readable).text()).toMatch(/^HTTP\/1\.1 404/);
    await expect(two.runtime.portForward(pod, 9)).rejects.toThrow(/connection refused/);
  });

  test('a partition blocks traffic until it is healed', async () => {
    one.ethernet.cut('node-2');
    const silent = await one.os.probeHttp({
      scheme: 'http',
      host: serverIp,
      port: 80,
      path: '/',
      headers: [],
      timeoutSeconds: 1,
    });
    expect(silent.success).toBe(false);
    one.ethernet.heal('node-2');
    expect((await shell(one, client, `wget -q -O - http://${serverIp}/`)).text).toContain('Welcome to nginx!');
  });
});
