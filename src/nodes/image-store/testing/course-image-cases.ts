// Test cases for the images that books and courses use in exercises.

import { curl, type ImageCase, sh, wget } from './image-cases.ts';

/** For programs that only print: the test checks their log. */
const logOnly = { check: ['false'], within: 8 };

const haproxyFrontend =
  'frontend in\n  mode http\n  bind :80\n  http-request return content-type text/plain string hi\n';

export const courseImageCases: readonly ImageCase[] = [
  { image: 'luksa/kiada:0.1-slim', check: curl(':8080'), prints: /^Kiada version 0\.1\. Request processed by "pod"/ },
  {
    image: 'luksa/kiada:0.4',
    args: ['--listen-port', '9090'],
    envs: { POD_NAME: 'one', NODE_NAME: 'two', INITIAL_STATUS_MESSAGE: 'All well' },
    check: curl(':9090'),
    prints: /Kiada 0\.4 running in pod "one" on node "two"[\s\S]*\nAll well\n$/,
  },
  {
    image: 'luksa/kiada:0.5.1',
    envs: { QUOTE_URL: 'http://127.0.0.1:8080/healthz/ready', QUIZ_URL: 'http://127.0.0.1:1' },
    check: curl(':8080'),
    prints: /QUOTE\nReady\n\n==== QUESTION\nERROR: no answer from http:\/\/127\.0\.0\.1:1\/questions/,
  },
  {
    image: 'luksa/kiada-ssl-proxy:0.1',
    check: sh(`curl -sf localhost:9901/ready > /dev/null && curl -sko /dev/null https://localhost:8443 || exit
curl -s --cacert /tmp/tls.crt --resolve example.com:8443:127.0.0.1 -o /dev/null -w '%{http_code}\\n' https://example.com:8443
curl -sX POST localhost:9901/healthcheck/fail; curl -sw '%{http_code}' localhost:9901/ready`),
    prints: /^502\nOK\nDRAINING\n503$/,
  },
  { image: 'luksa/quote-writer:0.1', check: ['cat', '/var/local/output/quote'], prints: /^\w.*\.\n$/ },
  { image: 'luksa/fortune:args', args: ['2'], check: ['cat', '/var/htdocs/index.html'], prints: /^\w.*\.\n$/ },
  { image: 'luksa/init-demo:0.1', args: ['2'], ...logOnly, prints: /ended with 0[\s\S]*Step 2 of 2\nAll is set up/ },
  { image: 'luksa/network-connectivity-checker:0.1', ...logOnly, prints: /ended with 0[\s\S]*It does\n/ },
  {
    image: 'luksa/network-connectivity-checker:0.1',
    args: ['192.0.2.1'],
    ...logOnly,
    within: 20,
    prints: /ended with 1[\s\S]*It does not\n/,
  },
  { image: 'luksa/network-traffic-meter:0.1', ...logOnly, within: 15, prints: /: \d+ bytes in, \d+ out\n/ },
  {
    image: 'luksa/node-agent:0.1',
    args: ['--listen-address', ':11559'],
    envs: { NODE_NAME: 'two' },
    check: wget(':11559'),
    prints: /^two uptime: \d+s, load average: \d+\.\d\d, /,
  },
  { image: 'luksa/batch-job', ...logOnly, within: 3, prints: /work begin\n$/ },
  { image: 'luksa/ssd-monitor', ...logOnly, within: 3, prints: /^SSD OK\n/ },
  { image: 'luksa/memoryhog', args: ['5000000'], ...logOnly, within: 3, prints: /Allocated 5000000 bytes/ },
  {
    image: 'nigelpoulton/k8sbook:2.0',
    check: curl(':8080'),
    prints: /<h1>Version 2\.0<\/h1><p>Served by the pod pod\./,
  },
  {
    image: 'nginx:1.27',
    check: sh('curl -so /dev/null localhost && ls /var/cache/nginx'),
    prints: /^body\n/,
    quick: true,
  },
  {
    image: 'nginx:1.25-alpine',
    check: sh('apk add curl fortune && fortune'),
    prints: /^Installing fortune\ncurl is already the newest version\.\n\w.*\.\n$/,
  },
  {
    image: 'gcr.io/kuar-demo/kuard-amd64:green',
    command: ['/kuard'],
    args: ['--keygen-enable', '--keygen-exit-on-complete', '--keygen-exit-code=3', '--keygen-num-to-gen=2'],
    ...logOnly,
    prints: /ended with 3.*green\n[\s\S]*\(2\/2\) Item done\nWork is over/,
  },
  {
    image: 'gcr.io/kuar-demo/kuard-amd64:blue',
    check: sh(`server=127.0.0.1:8080/memq/server; wget -qO- '127.0.0.1:8080/dns/api?name=localhost' || exit
printf 'PUT /memq/server/queues/q HTTP/1.0\\r\\n\\r\\n' | nc 127.0.0.1 8080 | head -1
for item in a b; do wget -qO- --post-data $item $server/queues/q/enqueue; done
/kuard --address=:8081 --keygen-enable --keygen-exit-on-complete --keygen-memq-server=http://$server --keygen-memq-queue=q
wget -qO- $server/stats`),
    prints:
      /IN A 127[\s\S]*200 OK[\s\S]*"body":"b"[\s\S]*\(2\) Item done\nWork is over\n.*"depth":0,"enqueued":2,"dequeued":2/,
  },
  { image: 'nigelpoulton/k8sbook:text-dev', check: curl(':8080'), prints: /DEV Namespace!\nHostname: pod\n$/ },
  { image: 'bmuschko/nodejs-hello-world:1.0.0', check: curl(':3000'), prints: /^Hello World\n$/ },
  {
    image: 'ahmet/app-on-two-ports',
    check: sh('wget -qO- localhost:8000 && wget -qO- localhost:5000/metrics'),
    prints: /^Hello from pod\nhttp\.requests=[1-9]/,
  },
  {
    image: 'kodekloud/event-simulator',
    envs: { LOG_HANDLERS: 'file' },
    check: ['cat', '/log/app.log'],
    prints: /INFO USER\d logged in[\s\S]*WARNING USER5/,
  },
  {
    image: 'kennethreitz/httpbin',
    command: sh('gunicorn -b 0.0.0.0:80 httpbin:app'),
    check: sh(`exec 2>&1; wget -qO- --post-data 'a "b"' 'localhost/post?x=1%202&y'
for path in status/503 post; do wget -qO- localhost/$path; done; wget -qO- localhost/redirect/2 | grep url`),
    prints:
      /"x": "1 2",\n {4}"y": ""[\s\S]*"data": "a \\"b\\""[\s\S]*503 Service[\s\S]*405 Method[\s\S]*localhost\/get"/,
  },
  {
    image: 'wbitt/network-multitool',
    envs: { HTTP_PORT: '1180' },
    check: sh('curl -s localhost:1180 && curl -sk https://localhost && dig -v 2>&1'),
    prints: /^(Network tools with nginx - pod - .* - HTTP: 1180, HTTPS: 443\n){2}DiG/,
  },
  {
    image: 'nginxinc/nginx-unprivileged:1.25-alpine',
    runAsUser: 1234,
    check: curl(':8080'),
    prints: /Welcome to nginx/,
    quick: true,
  },
  {
    image: 'haproxy:1.7',
    configs: {
      '/usr/local/etc/haproxy': {
        'haproxy.cfg': `global\n  stats socket /var/run/haproxy.sock\n${haproxyFrontend}`,
      },
    },
    check: curl(''),
    prints: /^hi$/,
  },
  {
    image: 'haproxy:2',
    configs: { '/usr/local/etc/haproxy': { 'haproxy.cfg': haproxyFrontend } },
    check: sh('id -un; curl -s localhost'),
    prints: /^haproxy\nhi$/,
  },
  { image: 'registry.k8s.io/pause:3.2', check: ['id', '-u'], prints: /^0\n/ },
  { image: 'registry.k8s.io/pause:3.9', check: ['id', '-u'], prints: /^65535\n/ },
  {
    image: 'registry:2',
    envs: { REGISTRY_HTTP_ADDR: ':80' },
    check: sh('wget -qO- localhost/v2/_catalog && htpasswd -Bbn alice s3cret'),
    prints: /^\{"repositories":\[\]\}\nalice:\$2y\$05\$/,
  },
  {
    image: 'alpine/socat',
    args: ['tcp-listen:7000,fork', 'exec:echo hi'],
    check: sh('nc -d 127.0.0.1 7000'),
    prints: /^hi\n$/,
  },
  { image: 'progrium/stress', args: ['--cpu', '1', '--timeout', '1'], ...logOnly, prints: /successful run completed/ },
  { image: 'radial/busyboxplus:curl', ...logOnly, prints: /^\nthe container ended with 0$/ },
];
