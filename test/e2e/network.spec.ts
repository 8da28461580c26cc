// Pod networking: Service DNS, Ingress and the preview. The tests share one page and one client pod.

import { expect, type Page } from '@playwright/test';
import { apply, count, ok, openPage, patiently, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';

test.describe.configure({ mode: 'serial', timeout: 300_000 });

let page: Page;

test.beforeAll(async ({ browser }) => {
  test.setTimeout(300_000);
  page = await browser.newPage();
  await openPage(page);
  await apply(page, workloads);
  await waitFor(page, 'get pods -n shop', (stdout) => (stdout.match(/1\/1/g) ?? []).length === 2);
  await waitFor(page, 'get pods -n kube-system -l k8s-app=kube-dns', (stdout) => /1\/1/.test(stdout));
});

test.afterAll(() => page.close());

/** What a command in the client pod prints, whether it succeeds or not. */
async function inClient(command: string): Promise<string> {
  const result = await page.evaluate(
    (text) => window.drydock.kubectl(['exec', '-n', 'shop', 'client', '--', 'sh', '-c', text]),
    `${command} 2>&1; true`,
  );
  return result.stdout;
}

test('Service names resolve, and external names do not', async () => {
  // Match the newline too: a failure prints the DNS server's IP, which has the same prefix.
  await expect.poll(() => inClient('nslookup kubernetes.default'), { timeout: 60_000 }).toContain(' 10.96.0.1\n');
  const address = (await ok(page, "get service web -n shop -o jsonpath='{.spec.clusterIP}'")).trim();
  expect(await inClient('nslookup web.shop.svc.cluster.local')).toContain(address);
  expect(await inClient('nslookup example.com')).toContain('SERVFAIL');
  await expect.poll(() => inClient('wget -qO- -T 5 http://web'), { timeout: 60_000 }).toContain('it answers');
});

test('an Ingress starts its controller on demand, and routes by host', async () => {
  await apply(page, ingress);
  const routed = await waitFor(page, 'get ingress -n shop', (stdout) => /172\.18\.255\.\d+/.test(stdout), 300_000);
  const address = /172\.18\.255\.\d+/.exec(routed)?.[0];
  await expect
    .poll(() => inClient(`wget -qO- -T 5 --header 'Host: shop.test' http://${address}/`), { timeout: 120_000 })
    .toContain('it answers');
  expect(await inClient(`wget -qO- -T 5 http://${address}/`)).toContain('404');
});

const typed = async (script: string) => (await page.evaluate((text) => window.drydock.shell(text), script)).stdout;

test("the terminal's curl goes through that controller, with the same rewrites, TLS and cookies as for pods", async () => {
  await typed(`openssl req -x509 -nodes -newkey rsa:2048 -keyout tls.key -out tls.crt -subj /CN=safe.test
    kubectl -n shop create secret tls safe --key tls.key --cert tls.crt
    kubectl -n shop create ingress safe --rule='safe.test/old*=web:80,tls=safe' --annotation nginx.ingress.kubernetes.io/rewrite-target=/`);
  await expect
    .poll(() => typed('curl -s --cacert tls.crt https://safe.test/old/door'), { timeout: 120_000 })
    .toBe('it answers\n');
  expect(await typed('curl -si safe.test/old')).toMatch(/ 308.*location: https:\/\/safe.test\/old/s);
  expect(await typed('curl -s https://safe.test/old; echo $?; curl -s https://shop.test; echo $?')).toBe('60\n60\n');
  expect(await typed('curl -sk https://shop.test')).toContain('it answers');
  await typed('curl -s -c jar -d name=Ann shop.test/cgi-bin/door');
  expect(await typed('curl -s -b jar shop.test/cgi-bin/door')).toContain('shop.test knows name=Ann');
});

test('the preview opens the host of an Ingress, sends a form and keeps its cookie', async () => {
  await page.getByRole('tab', { name: 'Preview' }).click();
  await page.getByRole('combobox', { name: 'Service' }).selectOption({ label: 'shop.test (Ingress)' });
  const shown = page.frameLocator('iframe');
  await patiently(shown.getByText('it answers')).toBeVisible();
  await page.getByRole('textbox', { name: 'Path' }).fill('/cgi-bin/door');
  await page.keyboard.press('Enter');
  await shown.getByRole('textbox').fill('Bo');
  await shown.getByRole('button').click();
  await patiently(shown.getByText('shop.test knows name=Bo')).toBeVisible();
});

test('it runs a page’s scripts, whose requests and WebSockets reach pods and nothing else', async () => {
  await ok(page, 'create ingress live -n shop --rule=shop.test/live=web:81');
  await patiently.poll(() => typed('curl -s -m 3 shop.test/live')).toBe('no upgrade\n');
  await page.getByRole('textbox', { name: 'Path' }).fill('/app.html');
  await page.keyboard.press('Enter');
  const shown = page.frameLocator('iframe');
  for (const line of [
    'fetch: it answers',
    'xhr: 200 it answers',
    'socket: 5 bytes came',
    'closed: 1000',
    'event: tick',
    'visit: 1',
    'storage: kept',
    'API server: refused',
    'parent: hidden',
  ])
    await patiently(shown.getByText(line)).toBeVisible();
  await expect(page.getByText('kubernetes.default is the API server')).toBeVisible();
  await shown.getByRole('button', { name: 'Anew' }).click();
  await patiently(shown.getByText('visit: 2')).toBeVisible();
  await shown.getByRole('button', { name: 'Away' }).click();
  await patiently(page.getByText('A script navigated to a URL')).toBeVisible();
  await page.getByRole('button', { name: 'Reload', exact: true }).click();
  await patiently(shown.getByText('visit: 3')).toBeVisible();
  await shown.getByRole('button', { name: 'Knock as Cy' }).click();
  await patiently(shown.getByText('shop.test knows name=Cy; visit=3')).toBeVisible();
});

test('the frame for scripts takes no page outside its sandbox', async () => {
  const title = await page.evaluate(async () => {
    const frame = Object.assign(document.createElement('iframe'), { src: './preview.html' });
    await new Promise((resolve) => document.body.appendChild(frame).addEventListener('load', resolve));
    const showing = { html: '<title>taken</title>', url: 'http://shop.test/', cookies: '' };
    frame.contentWindow?.postMessage(showing, '*', [new MessageChannel().port1]);
    await new Promise((resolve) => setTimeout(resolve, 1000));
    const seen = frame.contentDocument?.title;
    frame.remove();
    return seen;
  });
  expect(title).toBe('');
});

test('while kubectl proxy runs, the preview opens the API, and a Service by way of it', async () => {
  await typed('kubectl proxy &');
  await patiently(page.getByText('"/apis/apps/v1"')).toBeVisible();
  const go = async (path: string) => {
    await page.getByRole('textbox', { name: 'Path' }).fill(path);
    await page.keyboard.press('Enter');
  };
  await go('localhost:8001/api/v1/namespaces/shop');
  await patiently(page.getByText('"phase": "Active"')).toBeVisible();
  await go('/api/v1/namespaces/shop/services/web:80/proxy/');
  await patiently(page.frameLocator('iframe').getByText('it answers')).toBeVisible();
  await typed('kill %1');
  await go('/version');
  await patiently(page.getByText('Failed to connect to localhost port 8001')).toBeVisible();
});

test("a Service's rules are shown, and it is reachable by name in each kube-proxy mode", async () => {
  await page.getByTitle('Service web', { exact: true }).click();
  await page.getByRole('tab', { name: 'Rules' }).click();
  await patiently(page.getByText('is virtual: no interface has it').first()).toBeVisible();
  for (const mode of ['iptables', 'userspace', 'nftables']) {
    await page.getByLabel('Proxy mode').selectOption(mode);
    await waitFor(page, 'get events', (stdout) => count(stdout, new RegExp(`switched to ${mode} mode`)) === 2);
    await patiently.poll(() => inClient('wget -qO- -T 5 http://web')).toContain('it answers');
  }
  await page.keyboard.press('Escape');
});

test('an added node joins the network, and can be removed', { tag: '@release' }, async () => {
  await page.getByRole('button', { name: 'Options', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Add a node' }).click();
  await ok(page, `run late -n shop --image=nginx --expose --port=80 --overrides='{"spec":{"nodeName":"node-3"}}'`);
  await patiently.poll(() => inClient('wget -qO- -T 3 http://late')).toContain('Welcome to nginx');
  page.once('dialog', (dialog) => void dialog.accept());
  await page.getByRole('button', { name: 'Options', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Remove node-3' }).click();
  await patiently(page.getByText('2 nodes ready', { exact: true })).toBeVisible();
});

test("pods call the API server with their ServiceAccount's permissions, and watches stream", {
  tag: '@release',
}, async () => {
  await apply(page, greeter);
  await waitFor(page, 'get pods -n shop -l run=greeter', (stdout) => /1\/1/.test(stdout));
  const inGreeter = async (command: string) =>
    (await ok(page, `exec -n shop deploy/greeter -- sh -c '. /greeter/api.sh; ${command} 2>&1; true'`)).trim();
  expect(await inGreeter('api "$core/configmaps?limit=1" | head -c 40')).toContain('ConfigMapList');
  expect(await inGreeter('api "$core/secrets"')).toContain(
    'secrets is forbidden: User \\"system:serviceaccount:shop:greeter\\" cannot list resource',
  );
  expect(await inGreeter('curl -sS https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/')).toContain(
    'certificate',
  );
  const watching = inGreeter(
    'api -N -m 20 "$core/configmaps?watch=1&resourceVersion=0" | grep -m1 -o seen-while-watching',
  );
  await ok(page, 'create configmap seen-while-watching -n shop');
  expect(await watching).toBe('seen-while-watching');
});

/** A pod whose ServiceAccount may read ConfigMaps, set up to call the API. */
const greeter = `apiVersion: v1
kind: ServiceAccount
metadata: {name: greeter, namespace: shop}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: greeter, namespace: shop}
rules:
- {apiGroups: [''], resources: [configmaps], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: greeter, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: greeter}
subjects: [{kind: ServiceAccount, name: greeter}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: greeter, namespace: shop}
data:
  api.sh: |
    own=/var/run/secrets/kubernetes.io/serviceaccount
    server=https://kubernetes.default.svc
    core=$server/api/v1/namespaces/$(cat $own/namespace)
    api() { curl -sS --cacert $own/ca.crt -H "Authorization: Bearer $(cat $own/token)" "$@"; }
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: greeter, namespace: shop}
spec:
  selector: {matchLabels: {run: greeter}}
  template:
    metadata: {labels: {run: greeter}}
    spec:
      serviceAccountName: greeter
      terminationGracePeriodSeconds: 0
      containers:
      - name: main
        image: curlimages/curl
        command: [sleep, '100000']
        volumeMounts: [{name: greeter, mountPath: /greeter}]
      volumes: [{name: greeter, configMap: {name: greeter}}]
`;

const ingress = `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: shop}
spec:
  rules:
  - host: shop.test
    http:
      paths:
      - path: /
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
`;

const workloads = `apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop, labels: {run: web}}
spec:
  terminationGracePeriodSeconds: 0
  containers:
  - name: main
    image: busybox
    command:
    - sh
    - -c
    - |
      mkdir -p /www/cgi-bin; cd /www; echo it answers > index.html
      cat > cgi-bin/door <<'END'
      #!/bin/sh
      [ $REQUEST_METHOD = POST ] && echo 'Status: 303 See Other' && echo 'Location: door' && echo "Set-Cookie: $(cat)"
      echo 'Content-Type: text/html'; echo
      echo "<p>$HTTP_HOST knows $HTTP_COOKIE<form method=post><input name=name><button>Knock</button></form>"
      END
      cat > cgi-bin/ticks <<'END'
      #!/bin/sh
      echo 'Content-Type: text/event-stream'; echo; echo 'data: tick'; echo
      END
      cat > /live <<'END'
      #!/bin/sh
      while read -r name value && [ -n "$value" ]; do case $name in [Ss]ec-[Ww]eb[Ss]ocket-[Kk]ey:) key=$(echo $value | tr -d '\\r');; esac; done
      [ -z "$key" ] && printf 'HTTP/1.0 200 OK\\r\\n\\r\\nno upgrade\\n' && exit
      proof=$(printf %s "$key"258EAFA5-E914-47DA-95CA-C5AB0DC85B11 | sha1sum | cut -c1-40 | xxd -r -p | base64)
      printf 'HTTP/1.1 101 Switching\\r\\nUpgrade: websocket\\r\\nConnection: upgrade\\r\\nSec-WebSocket-Accept: %s\\r\\n\\r\\n' $proof
      set -- $(dd bs=1 count=11 2>/dev/null | od -An -tu1)
      printf '\\201\\014%d bytes came\\210\\002\\003\\350' $(($2 - 128)); sleep 5
      END
      echo '<script src=app.js defer></script><form method=post action=cgi-bin/door><input type=hidden name=name value=Cy></form><button onclick="document.forms[0].submit()">Knock as Cy</button><button onclick="location.reload()">Anew</button><button onclick="location.href = 1">Away</button>' > app.html
      cat > app.js <<'END'
      const say = (what, how) => document.body.appendChild(document.createElement('p')).append(what + ': ' + how);
      fetch('index.html').then((answer) => answer.text()).then((text) => say('fetch', text));
      const xhr = new XMLHttpRequest(); xhr.open('GET', location.origin + '/'); xhr.onload = () => say('xhr', xhr.status + ' ' + xhr.responseText); xhr.send();
      const socket = new WebSocket('ws://' + location.host + '/live');
      socket.onopen = () => socket.send('hello'); socket.onmessage = ({ data }) => say('socket', data); socket.onclose = ({ code }) => say('closed', code);
      const ticks = new EventSource('cgi-bin/ticks'); ticks.onmessage = ({ data }) => { say('event', data); ticks.close(); };
      localStorage.setItem('a', 'kept'); say('storage', localStorage.a); document.cookie = 'visit=' + (Number(document.cookie.slice(6)) + 1); say('visit', document.cookie.slice(6));
      fetch('http://kubernetes.default/api/v1/secrets').catch(() => say('API server', 'refused'));
      try { say('parent', parent.drydock); } catch { say('parent', 'hidden'); }
      END
      chmod +x cgi-bin/* /live; nc -ll -p 8081 -e /live &
      exec httpd -f -p 8080
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec:
  selector: {run: web}
  ports: [{name: http, port: 80, targetPort: 8080}, {name: live, port: 81, targetPort: 8081}]
---
apiVersion: v1
kind: Pod
metadata: {name: client, namespace: shop, labels: {run: client}}
spec:
  terminationGracePeriodSeconds: 0
  containers:
  - name: main
    image: busybox
    command: [sleep, '86400']
`;
