import { expect, test } from 'vitest';
import { unwrap, visitorHeader, wrap } from '../../../kubernetes/api/endpoints/visitor.ts';
import { openTerminal } from '../../../tools/helm/testing/terminal.ts';
import { runKubectl } from '../../../tools/kubectl/index.ts';
import { podsTerminal } from '../../../tools/kubectl/testing/pods-server.ts';
import { openShell } from '../../index.ts';
import { runShell } from '../../run-shell.ts';

const service = {
  metadata: { name: 'blog', namespace: 'default' },
  spec: { clusterIP: '10.96.0.9', ports: [{ port: 80 }] },
};

/** A shell beside one Service, whose server sends visitors of "/" to /login and its form back to "/done". */
async function blog() {
  const requests: string[] = [];
  const { io, seen } = podsTerminal(async (path, init) => {
    if (path.startsWith('/api/v1/services')) return Response.json({ items: [service] });
    const [, below = ''] = path.split('/services/blog:80/proxy');
    if (!path.includes('/proxy')) return Response.json({ items: [] });
    if (below === '/who') return new Response(unwrap(new Headers(init?.headers)).join(' '));
    if (below === '/form') return new Response(init?.body);
    if (below === '/enter') {
      const cookies = wrap([
        ['set-cookie', 'a=1; HttpOnly'],
        ['set-cookie', 'b=2; Path=/cellar'],
      ]);
      return new Response('', { headers: { [visitorHeader]: cookies, 'audit-id': '1' } });
    }
    requests.push(`${init?.method} ${below} ${init?.body ?? ''}`.trim());
    const to = { '/': '/login', '/send': 'http://10.96.0.9/done', '/again': '/again', '/keep': '/done' }[below];
    const status = below === '/keep' ? 307 : 302;
    return to ? new Response('moved', { status, headers: { location: to } }) : new Response(`at ${below}\n`);
  });
  const { shell } = await openShell();
  return {
    requests,
    run: async (line: string) => {
      seen.out = seen.err = '';
      await shell.run(line, io);
      return seen.out + seen.err;
    },
  };
}

test('a binary file is posted unchanged', async () => {
  const { run } = await blog();
  const line = String.raw`printf 'a\xff\0' | curl -s --data-binary @- 10.96.0.9/form | xxd -p`;
  expect(await run(line)).toBe('61ff00\n');
});

test.each([
  ['-d @-', '616263'],
  ['--data @body', '616263'],
  ['-d "$(cat body)"', '610d0a620a63'],
  ['--data-binary @body', '610d0a620a630a'],
  ['--json @-', '610d0a620a630a'],
])('only -d with a file drops line breaks: %s', async (option, hex) => {
  const { run } = await blog();
  await run(String.raw`printf 'a\r\nb\nc\n' > body`);
  expect(await run(`cat body | curl -s ${option} 10.96.0.9/form | xxd -p`)).toBe(`${hex}\n`);
});

test.each([
  ['curl -s 10.96.0.9/a 10.96.0.9/b', 'at /a\nat /b\n0'],
  ['curl -s --proto =http --compressed 10.96.0.9/a 10.96.0.9/b', 'at /a\nat /b\n0'],
  ['wget -qO both 10.96.0.9/a 10.96.0.9/b; cat both', 'at /a\nat /b\n0'],
])('%s requests each URL', async (line, output) => {
  const { run } = await blog();
  expect(await run(`${line}; printf $?`)).toContain(output);
});

test.each([
  ['curl -sd secret 10.96.0.9/a --next 10.96.0.9/b', 'option --next is not supported'],
  ['curl -s 10.96.0.9/a -: 10.96.0.9/b', 'option -: is not supported'],
  ['curl -s --oauth2-bearer token 10.96.0.9/a', '"token" could be its value or a URL'],
  ['wget --password secret 10.96.0.9/a', '"secret" could be its value or a URL'],
])('%s is refused before any request', async (line, message) => {
  const { run, requests } = await blog();
  const output = await run(`${line}; printf $?`);
  expect(output).toContain(message);
  expect([output[0], requests]).toEqual(['2', []]);
});

test('Ctrl-C stops a long range of URLs that fail at once', async () => {
  const { code } = await openTerminal().run('curl -s "http://a:99999/[1-20000]"', AbortSignal.timeout(50));
  expect(code).toBe(130);
});

test('wget does not replace an existing file', async () => {
  const { run } = await blog();
  expect(await run('echo mine > a; wget -q 10.96.0.9/a; cat a a.1')).toBe('mine\nat /a\n');
});

test('curl follows redirects with -L, and only then', async () => {
  const { run, requests } = await blog();
  expect(await run('curl -s 10.96.0.9')).toBe('moved');
  expect(await run('curl -sL 10.96.0.9')).toBe('at /login\n');
  expect(await run("curl -s --location -o /dev/null -w '%{num_redirects} %{url_effective}' 10.96.0.9")).toBe(
    '1 http://10.96.0.9/login',
  );
  requests.length = 0;
  await run('curl -sL -d a=b 10.96.0.9/send; curl -sL -d a=b 10.96.0.9/keep');
  expect(requests).toEqual(['POST /send a=b', 'GET /done', 'POST /keep a=b', 'POST /done a=b']);
  expect(await run('curl -L 10.96.0.9/again')).toBe('curl: (47) Maximum (50) redirects followed\n');
  expect(await run('wget -qO- 10.96.0.9')).toBe('at /login\n');
});

test('the host of an Ingress without an address is not looked up on the internet', async () => {
  const gate = { metadata: { name: 'gate' }, spec: { rules: [{ host: 'market.example' }] } };
  const { io, seen } = podsTerminal(async (path) => Response.json({ items: /ingresses/.test(path) ? [gate] : [] }));
  const { shell } = await openShell();
  await shell.run('curl http://market.example/', io);
  expect(seen.err).toContain('(6) Could not resolve host: market.example\nThe Ingress gate has no address yet.');
});

test('sends the given host, user and cookies', async () => {
  const { run } = await blog();
  expect(await run('curl -H "Host: blog.example" -u a:b -b c=d 10.96.0.9/who')).toBe(
    'authorization,Basic YTpi cookie,c=d host,blog.example',
  );
  expect(await run('curl -I 10.96.0.9/enter')).toContain('set-cookie: a=1; HttpOnly\r\nset-cookie: b=2');
  expect(await run('curl -I 10.96.0.9/enter')).not.toMatch(/audit-id|drydock/);
  expect(await run('curl -c - 10.96.0.9/enter')).toContain('#HttpOnly_10.96.0.9\tFALSE\t/\tFALSE\t0\ta\t1\n');
  expect(await run('curl -c - 10.96.0.9/enter | curl -b - 10.96.0.9/who')).toBe('cookie,a=1 host,10.96.0.9');
});

test('encodes the request body according to the option', async () => {
  const { run } = await blog();
  expect(await run("curl --data-urlencode 'to=a&b@c' --data-raw @d 10.96.0.9/form")).toBe('to=a%26b%40c&@d');
  expect(await run('echo hi | curl -F a=1 -F f=@- 10.96.0.9/form')).toMatch(
    /name="a"\r\n\r\n1\r\n.*name="f"; filename=.*hi\n/s,
  );
});

test('under the policy Local only a node with an endpoint answers', async () => {
  const lists: Record<string, object[]> = {
    services: [{ ...service, spec: { externalTrafficPolicy: 'Local', ports: [{ port: 80, nodePort: 30080 }] } }],
    nodes: ['node-1', 'node-2'].map((name) => ({ metadata: { name } })),
    endpointslices: [{ endpoints: [{ nodeName: 'node-2' }] }],
  };
  const { io, seen } = podsTerminal(async (path) =>
    path.includes('/proxy') ? new Response('here') : Response.json({ items: lists[path.replace(/.*\/|\?.*/g, '')] }),
  );
  const { shell } = await openShell();
  await shell.run('curl node-1:30080; echo $?; curl node-2:30080', io);
  expect(seen.out).toBe('28\nhere');
  expect(seen.err).toContain('a node responds only if it runs a pod of blog: node-2.');
});

test('through kubectl proxy, curl acts as the user who started the proxy', async () => {
  const { io, seen } = podsTerminal(
    async (_, init) =>
      new Response('', { status: new Headers(init?.headers).get('impersonate-user') === 'noa' ? 403 : 200 }),
  );
  const ports = new Map();
  const stop = new AbortController();
  const proxy = runKubectl('--as noa proxy', { ...io, ports, signal: stop.signal });
  await expect.poll(() => ports.size).toBe(1);
  const { shell } = await openShell();
  await shell.run("curl -s -w '%{http_code}' localhost:8001/api/v1/secrets", { ...io, ports });
  stop.abort();
  await proxy;
  expect(seen.out).toMatch(/403$/);
});

test('curl --version names the TLS library', async () => {
  expect(await (await blog()).run('curl --version | grep -c mbedTLS')).toBe('1\n');
});

test.each(['curl', 'wget'])('Ctrl-C ends %s during a name lookup', async (program) => {
  const stop = new AbortController();
  const { io } = podsTerminal(() => new Promise(() => stop.abort()));
  expect(await runShell(`${program} blog`, { ...io, signal: stop.signal })).toBe(130);
});

test.each([
  ['', 'EOF', 1, ''],
  ['-t 2', 'EOF', 2, ''],
  ['-t 0', 'EOF', 3, 'ok'],
  ['-t x', 'EOF', 1, ''],
  ['-t 5', 'connection refused', 1, ''],
  ['-t 5 --retry-connrefused', 'connection refused', 3, 'ok'],
])('wget %s after "%s" sends %i requests', async (options, message, expected, output) => {
  let requests = 0;
  const { io, seen } = podsTerminal(async (path) => {
    if (!path.includes('/proxy')) return Response.json({ items: path === '/api/v1/services' ? [service] : [] });
    return ++requests < 3 ? Response.json({ kind: 'Status', message }, { status: 503 }) : new Response('ok');
  });
  io.clock.after = (_, callback) => {
    const timer = setTimeout(callback);
    return () => clearTimeout(timer);
  };
  await runShell(`wget ${options} -qO- 10.96.0.9`, io);
  expect([requests, seen.out]).toEqual([expected, output]);
});
