// `trace` on the racks preset, judged by its pcap and by the nodes' conntrack tables. `client` and `near` are on node-1
// in rack-a, and `far` is on node-3 in rack-b.

import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { racksConfig } from '../../../src/cluster/config/config.ts';
import { connectNode } from '../../../src/cluster/node-client.ts';
import type { Hop, PacketHeader, PacketPath } from '../../../src/explain/packet-path/model.ts';
import { noImage } from '../../../src/nodes/machine/testing/image.ts';
import { runOn } from '../addons/flannel/support.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

type Captured = Omit<PacketHeader, 'flags'> & { outer?: Omit<PacketHeader, 'flags'> & { vni: number } };

/** Written apart from the product's decoder. The test's packets have no IP options. */
function readPcap(file: Uint8Array): Captured[] {
  const bytes = Buffer.from(file);
  expect([bytes.readUInt32LE(0), bytes.readUInt32LE(20)]).toEqual([0xa1b2c3d4, 1]);
  const header = (ip: number) => ({
    protocol: { 6: 'TCP', 17: 'UDP' }[bytes.readUInt8(ip + 9)] ?? 'other',
    source: `${bytes.subarray(ip + 12, ip + 16).join('.')}:${bytes.readUInt16BE(ip + 20)}`,
    destination: `${bytes.subarray(ip + 16, ip + 20).join('.')}:${bytes.readUInt16BE(ip + 22)}`,
    length: bytes.readUInt16BE(ip + 2),
  });
  const packets: Captured[] = [];
  for (let at = 24; at < bytes.length; at += 16 + bytes.readUInt32LE(at + 8)) {
    const first = header(at + 30);
    const isVxlan = first.destination.endsWith(':8472');
    packets.push(isVxlan ? { ...header(at + 80), outer: { ...first, vni: bytes.readUIntBE(at + 62, 3) } } : first);
  }
  return packets;
}

const tuple = ({ source, destination }: PacketHeader) => {
  const [[src, sport], [dst, dport]] = [source.split(':'), destination.split(':')];
  return `src=${src} dst=${dst} sport=${sport} dport=${dport} `;
};
const reverse = (packet: PacketHeader) => ({ ...packet, source: packet.destination, destination: packet.source });
const route = ({ hops }: PacketPath, phase: Hop['phase'] = 'request') =>
  hops.flatMap((hop) => (hop.phase === phase ? hop.kind + (hop.failure ? `:${hop.failure}` : '') : [])).join(' ');
const hopOf = ({ hops }: PacketPath, kind: Hop['kind']) =>
  hops.find((hop) => hop.kind === kind && hop.phase === 'request') as Required<Hop>;

const tunnel = 'route encapsulate switch router switch decapsulate route';
const toFar = `pod veth bridge ${tunnel} bridge veth pod`;

skipIf(noImage).describe('trace', { timeout: 400_000 }, () => {
  let c: AddonCluster;
  const ips = { client: '', near: '', far: '', service: '' };

  async function onNode(node: string, script: string): Promise<string> {
    const { stdout } = await connectNode(c.cluster, node).exec({
      command: ['sh', '-c', script],
      stdin: false,
      tty: false,
    });
    return new Response(stdout).text();
  }
  const conntrack = (node: string) => onNode(node, 'cat /proc/net/nf_conntrack');

  /** Retries until the hops are as expected, because rules take time to apply and a busy machine causes timeouts. */
  async function trace(destination: string, expected: string | RegExp, phase?: Hop['phase']) {
    const path = await c.eventually(async () => {
      const { code, stdout, stderr } = await c.sh(`trace client ${destination} -o json --pcap trace.pcap`);
      expect(stderr).toBe('');
      const result: PacketPath = JSON.parse(stdout);
      expect(route(result, phase), result.summary).toMatch(
        typeof expected === 'string' ? new RegExp(`^${expected}$`) : expected,
      );
      expect(code).toBe(result.hops.at(-1)?.failure ? 1 : 0);
      return result;
    }, 300_000);
    const captured = readPcap(await c.io.files.readFile('trace.pcap'));
    for (const { kind, packet, outer } of path.hops) {
      const { flags: _, ...sent } = packet ?? {};
      if (kind === 'switch' && outer) expect(captured).toContainEqual({ ...sent, outer });
    }
    return { ...path, captured };
  }

  /** One conntrack entry has the packet before the rewrite as its original, and the one after it as its reply. */
  async function expectNat({ node, before, packet }: Required<Hop>) {
    const entry = (await conntrack(node)).split('\n').find((line) => line.includes(tuple(before)));
    expect(entry).toContain(tuple(reverse(packet)));
  }

  const setMode = (mode: string) =>
    c.ok(`kubectl get cm kube-proxy -n kube-system -o yaml | sed 's/mode: .*/mode: ${mode}/' | kubectl replace -f -`);
  const policy = (name: string, pod: string, spec: object) => ({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name },
    spec: { podSelector: { matchLabels: { run: pod } }, ...spec },
  });

  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], nodes: 'linux', config: racksConfig() });
    // The entry of a connection that was reset would expire after ten seconds, before a busy machine reads it.
    for (const node of ['node-1', 'node-3'])
      expect(await onNode(node, 'sysctl -w net.netfilter.nf_conntrack_tcp_timeout_close=120')).toContain('= 120');
    const server = `sh -c 'mkdir /www; hostname > /www/index.html; seq 5000 > /www/large; exec httpd -f -h /www'`;
    for (const [name, node] of Object.entries({ client: 'node-1', near: 'node-1', far: 'node-3' }))
      await c.ok(`${runOn(node, name, 'busybox')} -- ${server}`);
    await c.ok('kubectl expose pod far --port 80 && kubectl create service clusterip empty --tcp=80');
    await c.ok('kubectl wait --for=condition=Ready pods --all --timeout=4m');
    for (const pod of ['client', 'near', 'far'] as const)
      ips[pod] = await c.ok(`kubectl get pod ${pod} -o jsonpath={.status.podIP}`);
    ips.service = await c.ok('kubectl get service far -o jsonpath={.spec.clusterIP}');
  }, 600_000);
  afterEach(() => c.cluster.faults.setRouter({}));
  afterAll(() => c?.stop());

  test('follows a request through DNS, a Service and the overlay, and back', async () => {
    const path = await trace('http://far.default', `pod veth bridge ${tunnel} nat bridge veth pod`, 'reply');
    expect(route(path)).toBe(`pod veth bridge service ${tunnel} bridge veth pod`);
    expect(path).toMatchObject({ succeeded: true, summary: '200 OK from pod far on node-3.', notes: [] });
    expect(path.hops.flatMap(({ lookup }) => lookup ?? [])).toEqual([
      { host: 'far.default', searchDomain: 'default.svc.cluster.local', response: 'NXDOMAIN' },
      { host: 'far.default', searchDomain: 'svc.cluster.local', response: ips.service },
    ]);
    const service = hopOf(path, 'service');
    expect([service.before.destination, service.packet.destination]).toEqual([`${ips.service}:80`, `${ips.far}:80`]);
    expect(service.objects.map(({ kind }) => kind)).toEqual(['Service', 'EndpointSlice']);
    expect(service.rules.join()).toContain('vmap @service-ips');
    await expectNat(service);
    expect(await conntrack('node-3')).toContain(tuple(service.packet));
    expect(hopOf(path, 'encapsulate').outer).toMatchObject({ destination: '172.18.2.2:8472', length: 110, vni: 1 });
    expect(path.hops.at(-1)?.packet).toMatchObject({ source: `${ips.service}:80`, destination: service.packet.source });
  });

  test('captures a connection that stays on its node', async () => {
    const path = await trace(`${ips.near}:80`, 'pod veth bridge veth pod');
    const { flags: _, ...syn } = hopOf(path, 'pod').packet;
    expect(path.captured[0]).toEqual(syn);
    expect(await conntrack('node-1')).toContain(tuple(syn));
  });

  test('ends at a name that does not exist, a Service without endpoints and a closed port', async () => {
    const missing = await trace('nothing.default.svc.cluster.local.', 'lookup:not-found', 'dns');
    expect(missing.summary).toContain('NXDOMAIN');

    const empty = await trace('empty', 'pod veth bridge service:refused');
    expect(hopOf(empty, 'service')).toMatchObject({ label: 'No endpoints', objects: [{ name: 'empty' }, {}] });
    expect(await conntrack('node-1')).not.toContain(tuple(hopOf(empty, 'service').packet));
    expect(empty.captured.filter(({ protocol, outer }) => protocol === 'TCP' && outer)).toEqual([]);

    const closed = await trace(`${ips.far}:81`, `${toFar}:refused`);
    expect(closed.captured.at(-1)).toMatchObject({ source: `${ips.far}:81`, length: 40 });
  });

  test('ends at the NetworkPolicy that denies, also for DNS', async () => {
    await c.apply([
      policy('deny', 'far', {}),
      policy('web', 'client', { egress: [{ ports: [{ port: 80 }] }], policyTypes: ['Egress'] }),
    ]);
    const ingress = await trace(`${ips.far}:80`, 'pod veth bridge route policy encapsulate .* route policy:dropped');
    expect(ingress.hops.filter(({ kind }) => kind === 'policy')).toMatchObject([
      { node: 'node-1', label: 'Egress allowed', objects: [{ name: 'web' }] },
      { node: 'node-3', label: 'Ingress denied', objects: [{ name: 'deny' }] },
    ]);
    const syn = tuple(hopOf(ingress, 'pod').packet);
    expect(await conntrack('node-1')).toContain(`${syn}[UNREPLIED]`);
    expect(await conntrack('node-3')).not.toContain(syn);

    const egress = await trace('far', /^lookup pod veth bridge service (route )?policy:dropped$/, 'dns');
    expect(egress.hops.at(-1)).toMatchObject({ node: 'node-1', label: 'Egress denied' });
    expect(egress.captured).toEqual([]);
    await c.ok('kubectl delete networkpolicy --all');
    await trace(`${ips.far}:80`, toFar);
  });

  test('ends at the router that has no route, or blocks the overlay', async () => {
    const unrouted = await trace('10.250.0.1:80', 'pod veth bridge route nat switch router:dropped');
    expect(hopOf(unrouted, 'router')).toMatchObject({
      label: 'No route',
      packet: { source: expect.stringContaining('172.18.1.2:') },
    });
    expect(unrouted.captured[0]).toMatchObject({ source: hopOf(unrouted, 'nat').packet.source });

    c.cluster.faults.setRouter({ blockedUdpPorts: [8472] });
    const blocked = await trace(`${ips.far}:80`, 'pod veth bridge route encapsulate switch router:dropped');
    expect(hopOf(blocked, 'router').label).toBe('UDP 8472 blocked');
    expect(await conntrack('node-3')).not.toContain(tuple(hopOf(blocked, 'pod').packet));
  });

  test('shows the large packet that exceeds the MTU after a successful handshake', async () => {
    c.cluster.faults.setRouter({ mtu: 1400 });
    const path = await trace(`${ips.far}/large`, 'pod veth bridge route encapsulate switch router:dropped', 'reply');
    expect(route(path)).toBe(toFar);
    expect(path.hops.at(-1)).toMatchObject({
      label: 'MTU 1400 exceeded',
      packet: { length: 1450 },
      outer: { length: 1500 },
    });
    expect(await conntrack('node-3')).toMatch(new RegExp(`${tuple(hopOf(path, 'pod').packet)}.*ASSURED`));
  });

  test('waits for a server that computes, and does not call a silent one a drop', async () => {
    const scripts = {
      computes: 'timeout 14 sh -c "while :; do :; done"',
      sleeps: 'sleep 600',
    };
    for (const [name, work] of Object.entries(scripts)) {
      const script = `#!/bin/sh\n${work}\necho Content-Type: text/plain; echo; echo done`;
      const file = `/www/cgi-bin/${name}`;
      await c.ok(
        `echo '${script}' | kubectl exec -i far -- sh -c 'mkdir -p /www/cgi-bin; cat > ${file}; chmod +x ${file}'`,
      );
    }
    const once = async (name: string): Promise<PacketPath> =>
      JSON.parse((await c.sh(`trace client ${ips.far}/cgi-bin/${name} -o json`)).stdout);
    expect((await once('computes')).summary).toBe('200 OK from pod far on node-3.');
    const silent = await once('sleeps');
    expect(route(silent), silent.summary).toBe(`${toFar}:timed-out`);
  });

  test('confirms a drop that nothing records', async () => {
    const table = 'nft add table ip block; nft add chain ip block in { type filter hook input priority 0 \\; }';
    await onNode('node-3', `${table}; nft add rule ip block in udp dport 8472 drop`);
    const blocked = await trace(`${ips.far}:80`, /switch decapsulate:dropped$/).finally(() =>
      onNode('node-3', 'nft delete table ip block'),
    );
    expect(blocked.hops.at(-1)).toMatchObject({ label: 'Not accepted', inferred: true });
    await trace('10.244.3.200:80', /route bridge:dropped$/);
  });

  test('tells the proxy modes apart, amid other requests to the same Service', async () => {
    const url = `http://${ips.service}/`;
    await c.ok(
      `kubectl exec client -- sh -c '(while sleep 0.5; do wget -qO- ${url}; done) >/dev/null 2>&1 & echo $! >/pid'`,
    );
    await setMode('iptables');
    const iptables = await c.eventually(async () => {
      const path = await trace(url, `pod veth bridge service ${tunnel} bridge veth pod`);
      expect(hopOf(path, 'service').rules.join()).toMatch(/KUBE-SERVICES.*KUBE-SVC.*KUBE-SEP/);
      return path;
    });
    await expectNat(hopOf(iptables, 'service'));

    await setMode('userspace');
    const userspace = await trace(url, `pod veth bridge service proxy ${tunnel} bridge veth pod`);
    await expectNat(hopOf(userspace, 'service'));
    const second = hopOf(userspace, 'proxy').packet;
    expect(second.source).toMatch(/^10\.244\.1\.0:/);
    expect(await conntrack('node-3')).toContain(tuple(second));
    const requests = userspace.captured.filter(({ destination, outer }) => outer && destination === `${ips.far}:80`);
    expect(new Set(requests.map(({ source }) => source))).toEqual(new Set([second.source]));
    const pcap = Buffer.from(await c.io.files.readFile('trace.pcap')).toString('latin1');
    // A busy machine causes retransmissions.
    expect([...new Set(pcap.match(/user-agent: .*/gi))]).toEqual(['user-agent: drydock-trace']);
    await c.ok(`kubectl exec client -- sh -c 'kill $(cat /pid)'`);
  });

  test("starts amid the node's own connections, such as probes", async () => {
    const requests = `while usleep 20000; do wget -qO- ${ips.near}; done`;
    await onNode('node-1', `(${requests}) >/dev/null 2>&1 & echo $! >/run/requests.pid`);
    const { stderr } = await c.sh(`trace client ${ips.near}:80`);
    await onNode('node-1', 'kill $(cat /run/requests.pid)');
    expect(stderr).toBe('');
  });

  test('leaves nothing behind after Ctrl-C', async () => {
    const leftovers = () => onNode('node-1', "nft list tables | grep trace; ps | grep -E '[n]ft monitor|[n]c -n'");
    const interrupt = new AbortController();
    const tracing = c.sh('trace client 10.244.3.200:80', undefined, interrupt.signal);
    await c.eventually(async () => expect(await leftovers()).toContain('drydock-trace'));
    interrupt.abort();
    expect((await tracing).code).toBe(130);
    await c.eventually(async () => expect(await leftovers()).toBe(''));
  });

  test('rejects bad arguments, and completes good ones', async () => {
    expect(await c.sh('trace ghost far')).toMatchObject({ code: 2, stderr: 'trace: pods "ghost" not found\n' });
    expect(await c.sh('trace client')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('expected POD and URL'),
    });
    expect(await c.complete('trace cl')).toEqual(['client']);
    expect(await c.complete('trace client em')).toEqual(['empty']);
  });

  test('ends before a node that is cut off or powered off', async () => {
    const expected = 'pod veth bridge route encapsulate switch router switch:dropped';
    c.cluster.faults.cut('node-3', '*');
    const cut = await trace(`${ips.far}:80`, expected);
    expect(cut.summary).toContain('its link is cut');
    expect(await conntrack('node-1')).toContain(`${tuple(hopOf(cut, 'pod').packet)}[UNREPLIED]`);
    c.cluster.faults.heal('node-3', '*');
    c.cluster.faults.kill('node-3');
    const dead = await trace(`${ips.far}:80`, 'pod veth bridge route encapsulate switch router:dropped');
    expect(hopOf(dead, 'router').label).toBe('Host unreachable');
    expect(dead.notes).toEqual([expect.stringContaining('node-3 is powered off')]);
  });
});
