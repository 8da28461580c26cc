import { decode, encode, type Packet } from '@dnsquery/dns-packet';
import { describe, expect, it } from 'vitest';
import type { EndpointSlice, Namespace, Service } from '../../kubernetes/api/generated/types.ts';
import { Indexer } from '../../kubernetes/client/index.ts';
import { CorefileError, parseCorefile, type ServerBlock } from './corefile.ts';
import { answer, corefileOf } from './index.ts';
import { readQuery, writeAnswer } from './message.ts';
import { serverOf } from './plugins.ts';
import { serveTcp } from './tcp.ts';

function lister<T extends { metadata: object }>(...objects: T[]) {
  const indexer = new Indexer<never>();
  for (const object of objects) indexer.set(object as never);
  return indexer as never;
}

const service = (name: string, spec: Service['spec']) => ({ metadata: { name, namespace: 'shop' }, spec }) as Service;
const slice = (of: string, ...endpoints: object[]) =>
  ({
    metadata: { name: `${of}-1`, namespace: 'shop', labels: { 'kubernetes.io/service-name': of } },
    addressType: 'IPv4',
    endpoints,
    ports: [{ name: 'client', port: 5432, protocol: 'TCP' }],
  }) as unknown as EndpointSlice;

const objects = {
  namespaces: lister({ metadata: { name: 'shop' } } as Namespace),
  services: lister(
    service('web', { clusterIP: '10.96.4.2', ports: [{ name: 'http', port: 80, protocol: 'TCP' }] }),
    service('db', { clusterIP: 'None', ports: [{ name: 'client', port: 5432 }] }),
    service('old', { type: 'ExternalName', externalName: 'web.shop.svc.cluster.local' }),
    service('far', { type: 'ExternalName', externalName: 'db.example.com' }),
  ),
  slices: lister(
    slice(
      'db',
      { addresses: ['10.244.1.5'], hostname: 'db-0', conditions: { ready: true } },
      { addresses: ['10.244.2.7'], hostname: 'db-1', conditions: { ready: true } },
      { addresses: ['10.244.2.8'], hostname: 'db-2', conditions: { ready: false } },
    ),
  ),
};

const standard =
  '.:53 {\n  kubernetes cluster.local in-addr.arpa {\n    pods insecure\n    ttl 30\n    short\n  }\n  forward . /etc/resolv.conf\n}\n';

const namespaceAt = async (address: string) => (address === '10.244.1.9' ? 'shop' : 'other');

/** Sends an encoded query through the server and resolves with the response. */
async function lookup(name: string, type = 'A', corefile = standard, log: string[] = [], from = '10.244.1.9') {
  const around = { objects, log: (line: string) => log.push(line), exchange: async () => undefined, namespaceAt };
  const servers = parseCorefile(corefile).map((block) => ({ zones: block.zones, answer: serverOf(block, around) }));
  const question = { name, type: type as 'A' };
  const additionals = [{ type: 'OPT' as const, name: '.', udpPayloadSize: 1232, flags: 0, options: [] }];
  const query = readQuery(encode({ type: 'query', id: 7, questions: [question], additionals: additionals as never }));
  if (!query) throw new Error('not a query');
  const packet = decode(writeAnswer(query, await answer(servers, { ...query.question, from }))) as Packet;
  expect(packet.id).toBe(7);
  return { code: String(packet.rcode), data: (packet.answers ?? []).map(({ data }) => data), packet };
}

describe('cluster DNS names', () => {
  it('a Service resolves to its ClusterIP, case-insensitively', async () => {
    expect(await lookup('Web.shop.svc.cluster.local')).toMatchObject({ code: 'NOERROR', data: ['10.96.4.2'] });
  });

  it('sslip.io and nip.io names resolve to the address in them', async () => {
    for (const name of ['app.v2.172.18.255.1.sslip.io', 'app-172-18-255-1.nip.io'])
      expect((await lookup(name)).data).toEqual(['172.18.255.1']);
    expect(await lookup('10.0.0.1.nip.io', 'AAAA')).toMatchObject({ code: 'NOERROR', data: [] });
    expect((await lookup('10.0.0.256.nip.io')).code).toBe('SERVFAIL');
  });

  it('a Service is found by its short name too', async () => {
    expect((await lookup('web.shop')).packet.answers?.[0]).toMatchObject({ name: 'web.shop', data: '10.96.4.2' });
    expect((await lookup('web.shop', 'AAAA')).code).toBe('NOERROR');
    expect((await lookup('web.elsewhere')).code).toBe('SERVFAIL');
  });

  it("a headless Service's pod is found by short name, by default in the client's namespace", async () => {
    const { data } = await lookup('db-0.db.shop.svc.cluster.local');
    expect(data).toHaveLength(1);
    for (const name of ['db-0.db', 'db-0.db.shop', 'db-0.db.shop.svc']) expect((await lookup(name)).data).toEqual(data);
    expect((await lookup('db-0.db', 'A', standard, [], '10.244.2.2')).code).toBe('SERVFAIL');
    expect((await lookup('db-9.db')).code).toBe('SERVFAIL');
  });

  it('hosts runs before forward, regardless of their order in the Corefile', async () => {
    const hosts = '  hosts {\n    10.0.0.9 printer.example.com\n    fallthrough\n  }\n}\n';
    const corefile = standard.replace(/\}\n$/, hosts);
    expect((await lookup('printer.example.com', 'A', corefile)).data).toEqual(['10.0.0.9']);
    expect((await lookup('web.shop.svc.cluster.local', 'A', corefile)).data).toEqual(['10.96.4.2']);
  });

  it('hosts ignores names outside its zone', async () => {
    const corefile = standard.replace(
      /\}\n$/,
      '  hosts /etc/h example.com {\n    10.0.0.9 printer.example.com\n  }\n}\n',
    );
    expect((await lookup('printer.example.com', 'A', corefile)).data).toEqual(['10.0.0.9']);
    expect((await lookup('web.shop.svc.cluster.local', 'A', corefile)).data).toEqual(['10.96.4.2']);
    expect((await lookup('other.example.com', 'A', corefile)).code).toBe('NXDOMAIN');
  });

  it('returns NODATA for other record types, and NXDOMAIN with the SOA for unknown names', async () => {
    expect(await lookup('web.shop.svc.cluster.local', 'AAAA')).toMatchObject({ code: 'NOERROR', data: [] });
    const missing = await lookup('nothing.shop.svc.cluster.local');
    expect(missing).toMatchObject({ code: 'NXDOMAIN', data: [] });
    expect(missing.packet.authorities?.[0]).toMatchObject({ type: 'SOA', name: 'cluster.local' });
    expect((await lookup('web.nowhere.svc.cluster.local')).code).toBe('NXDOMAIN');
    expect((await lookup('web.shop.svc.cluster.local.shop.svc.cluster.local')).code).toBe('NXDOMAIN');
  });

  it('a headless Service resolves to its ready pods, each with its own name', async () => {
    expect((await lookup('db.shop.svc.cluster.local')).data).toEqual(['10.244.1.5', '10.244.2.7']);
    expect((await lookup('db-1.db.shop.svc.cluster.local')).data).toEqual(['10.244.2.7']);
    expect((await lookup('db-2.db.shop.svc.cluster.local')).code).toBe('NXDOMAIN');
  });

  it('ports are SRV records', async () => {
    expect((await lookup('_http._tcp.web.shop.svc.cluster.local', 'SRV')).data).toEqual([
      { priority: 0, weight: 100, port: 80, target: 'web.shop.svc.cluster.local' },
    ]);
    expect((await lookup('_client._tcp.db.shop.svc.cluster.local', 'SRV')).data).toMatchObject([
      { port: 5432, target: 'db-0.db.shop.svc.cluster.local' },
      { port: 5432, target: 'db-1.db.shop.svc.cluster.local' },
    ]);
    expect((await lookup('_http._udp.web.shop.svc.cluster.local', 'SRV')).code).toBe('NXDOMAIN');
  });

  it('an ExternalName is followed to a cluster address, or else returns only the CNAME', async () => {
    expect((await lookup('old.shop.svc.cluster.local')).data).toEqual(['web.shop.svc.cluster.local', '10.96.4.2']);
    expect((await lookup('far.shop.svc.cluster.local')).data).toEqual(['db.example.com']);
  });

  it('resolves PTR records and pod names', async () => {
    expect((await lookup('2.4.96.10.in-addr.arpa', 'PTR')).data).toEqual(['web.shop.svc.cluster.local']);
    expect((await lookup('5.1.244.10.in-addr.arpa', 'PTR')).data).toEqual(['db-0.db.shop.svc.cluster.local']);
    expect((await lookup('10-244-9-9.shop.pod.cluster.local')).data).toEqual(['10.244.9.9']);
    expect((await lookup('10-244-9-999.shop.pod.cluster.local')).code).toBe('NXDOMAIN');
  });

  it.each(['backend', 'backend.shop.svc'])('%s does not exist, as on a cluster with internet access', async (name) => {
    expect((await lookup(name)).code).toBe('NXDOMAIN');
  });

  it('external names fail with a reason', async () => {
    const { code, packet } = await lookup('example.com');
    expect(code).toBe('SERVFAIL');
    expect(packet.additionals?.[0]).toMatchObject({ type: 'TXT', name: 'example.com' });
    const [words] = (packet.additionals?.[0]?.data ?? []) as Uint8Array[];
    expect(new TextDecoder().decode(words)).toMatch(/no internet access/);
  });
});

describe('the Corefile', () => {
  it('hosts, rewrites and custom zones', async () => {
    const corefile = `example.org {
      hosts {
        10.0.0.7 api.example.org
      }
    }
    . {
      log
      nonsense here
      rewrite name shop.test web.shop.svc.cluster.local
      kubernetes cluster.local
    }`;
    const log: string[] = [];
    expect((await lookup('api.example.org', 'A', corefile)).data).toEqual(['10.0.0.7']);
    expect((await lookup('other.example.org', 'A', corefile)).code).toBe('NXDOMAIN');
    const renamed = await lookup('shop.test', 'A', corefile, log);
    expect(renamed.packet.answers?.[0]).toMatchObject({ name: 'shop.test', data: '10.96.4.2' });
    expect(log).toEqual(['[WARNING] plugin/nonsense: not supported, ignored', '[INFO] "A IN shop.test." NOERROR']);
    expect((await lookup('elsewhere.test', 'A', corefile)).code).toBe('REFUSED');
  });

  it('reports the invalid line', () => {
    expect(() => parseCorefile('.:53\n')).toThrow(new CorefileError("Corefile:1 - expected '{' after the zones"));
    expect(() => parseCorefile('. {\n  log\n')).toThrow(/Unexpected end of file/);
    expect(() => parseCorefile('}\n')).toThrow(/Corefile:1 - Unexpected '}'/);
  });
});

it('ignores invalid queries and truncates oversized responses', async () => {
  expect(readQuery(Uint8Array.of(1, 2, 3))).toBeUndefined();
  const query = readQuery(encode({ type: 'query', id: 1, questions: [{ type: 'A', name: 'a.b' }] }))!;
  const answers = Array.from({ length: 60 }, (_, i) => ({
    type: 'A' as const,
    name: 'a.b',
    ttl: 5,
    data: `10.0.0.${i}`,
  }));
  const packet = decode(writeAnswer(query, { code: 'NOERROR', answers }));
  expect(packet).toMatchObject({ flag_tc: true, answers: [] });
});

it('TCP queries are length-prefixed in any chunking, and long responses are not truncated', async () => {
  const answers = Array.from({ length: 60 }, (_, i) => ({
    type: 'A' as const,
    name: 'a.b',
    ttl: 5,
    data: `10.0.0.${i}`,
  }));
  const framed = (id: number) => {
    const message = encode({ type: 'query', id, questions: [{ type: 'A', name: 'a.b' }] });
    return [message.length >> 8, message.length & 255, ...message];
  };
  const sent = Uint8Array.from([...framed(1), ...framed(2)]);
  const readable = new ReadableStream<Uint8Array>({
    start(controller) {
      for (let at = 0; at < sent.length; at += 5) controller.enqueue(sent.subarray(at, at + 5));
      controller.close();
    },
  });
  const received: Packet[] = [];
  const writable = new WritableStream<Uint8Array>({
    write(bytes) {
      expect(((bytes[0] ?? 0) << 8) | (bytes[1] ?? 0)).toBe(bytes.length - 2);
      received.push(decode(bytes.slice(2)));
    },
  });
  await serveTcp({ readable, writable }, async (message) => {
    const query = readQuery(message, 'tcp');
    return query && writeAnswer(query, { code: 'NOERROR', answers });
  });
  expect(received.map(({ id, answers }) => [id, answers?.length])).toEqual([
    [1, 60],
    [2, 60],
  ]);
});

it('reads the Corefile that -conf names', () => {
  const commands = [['/coredns'], ['/coredns', '-conf', '/c/file'], ['/coredns', '--conf=c/file']];
  expect(commands.map(corefileOf)).toEqual(['/Corefile', '/c/file', '/c/file']);
});

it('a query that loops back is not forwarded again', async () => {
  const [log, passedOn]: [string[], string[]] = [[], []];
  const [block] = parseCorefile('.:53 {\n  forward . 10.96.0.10\n}\n');
  const server = serverOf(block as ServerBlock, {
    objects,
    namespaceAt,
    log: (line) => log.push(line),
    async exchange(_, question) {
      passedOn.push(question.name);
      await Promise.resolve();
      void server(question);
      return undefined;
    },
  });
  expect((await server({ name: 'example.test', type: 'A' })).code).toBe('SERVFAIL');
  expect([passedOn, log]).toEqual([['example.test'], [expect.stringContaining('possible forwarding loop')]]);
});

it("forwards to the nameservers of the pod's resolv.conf, and copes if they have no internet access", async () => {
  const [block] = parseCorefile('.:53 {\n  forward . /etc/resolv.conf\n}\n');
  const server = serverOf(block as ServerBlock, {
    objects,
    namespaceAt,
    log() {},
    nameservers: ['10.244.1.2'],
    exchange: async (data, { name }) =>
      name === 'db' ? { code: 'NOERROR', answers: [{ name, type: 'A', data }] } : { code: 'SERVFAIL', answers: [] },
  });
  const resolve = (name: string) => server({ name, type: 'A' });
  expect((await resolve('db')).answers).toMatchObject([{ data: '10.244.1.2' }]);
  expect((await resolve('app.10.0.0.1.sslip.io')).answers).toMatchObject([{ data: '10.0.0.1' }]);
  expect((await resolve('mistyped')).code).toBe('NXDOMAIN');
  expect((await resolve('example.test')).code).toBe('SERVFAIL');
});
