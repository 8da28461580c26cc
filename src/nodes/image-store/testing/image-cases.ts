// For each bundled image, a command that exercises its main function.

export interface ImageCase {
  image: string;
  /** Instead of the image's own command. */
  command?: string[];
  /** After its entrypoint. */
  args?: string[];
  envs?: Record<string, string>;
  /** Directory -> files that a ConfigMap mounts there. */
  configs?: Record<string, Record<string, string>>;
  runAsUser?: number;
  /** Retried in the container until it succeeds. The image must contain its programs. */
  check: string[];
  prints: RegExp;
  /** Timeout in seconds. Default 60. */
  within?: number;
  /** Also in `npm test`, not only in `npm test -- images`. */
  quick?: boolean;
}

export const sh = (script: string) => ['sh', '-c', script];
export const curl = (path: string) => sh(`curl -s localhost${path}`);
export const wget = (path: string) => sh(`wget -qO- localhost${path}`);
const forever = ['sleep', '100000'];

/** A DNS server in the container that knows one Service, and a pod's search domains. */
const withDns =
  sh(`echo 'shop.prod.svc.cluster.local 10.96.0.7' > /etc/dnsd.conf; echo '10.1.2.3 db db-alias' >> /etc/hosts
printf 'search prod.svc.cluster.local svc.cluster.local cluster.local\\nnameserver 127.0.0.1\\noptions ndots:5\\n' > /etc/resolv.conf; exec dnsd`);

export const imageCases: readonly ImageCase[] = [
  {
    image: 'prom/prometheus:v3.5.0',
    check: sh(
      'id -u; wget -qO- "localhost:9090/api/v1/query?query=6*7" && ls /prometheus/lock && prometheus --storage.tsdb.no-lockfile --version 2>&1',
    ),
    prints: /^65534\n.*"scalar".*"42".*lock\nprometheus, version/,
  },
  {
    image: 'busybox:1.28.4',
    command: withDns,
    check: sh(`exec 2>&1; nslookup shop || exit
for args in shop.prod shop.prod.svc.cluster.local. 'shop 127.0.0.1' db-alias 10.96.0.7; do nslookup $args | tail -1; done
nslookup shop. > /dev/null; echo $?; nslookup -type=a shop; echo $?`),
    prints:
      /^Server: {4}127.0.0.1\nAddress 1: 127.0.0.1.*\n\nName: {6}shop\n(Address 1: 10.96.0.7 shop.prod.svc.cluster.local\n){4}Address 1: 10.1.2.3 db\n\1nslookup: can't resolve 'shop.'\n1\nUsage: .*\n1\n$/,
    quick: true,
  },
  ...Object.entries({
    'busybox:1.28': 0,
    'busybox:1.27-glibc': 0,
    'registry.k8s.io/busybox': 0,
    'radial/busyboxplus:curl': 0,
    'busybox:1.29': 1,
    'busybox:1': 1,
  }).map(([image, exitCode]) => ({
    image,
    command: withDns,
    check: sh('nslookup shop; echo lookup=$?'),
    prints: new RegExp(`10.96.0.7.*lookup=${exitCode}`, 's'),
    quick: true,
  })),
  {
    image: 'nginxdemos/hello:0.4-plain-text',
    check: wget('/tea'),
    prints: /^Server address: .*URI: \/tea/s,
    quick: true,
  },
  {
    image: 'busybox:1.28',
    command: forever,
    check: sh('echo $((6 * 7)); ! command -v bash'),
    prints: /^42\n$/,
    quick: true,
  },
  {
    image: 'busybox:1.36',
    command: forever,
    check: sh(
      'tail -f /dev/null & sleep 1; pgrep -l sleep; pgrep -fo "^sleep 1+0"; pkill -9 -x tail; wait $!; echo $?; pgrep nobody; echo $?',
    ),
    prints: /^1 sleep\n1\n137\n1\n/,
    quick: true,
  },
  {
    image: 'busybox',
    command: sh('nc -ll -p 7000 -e echo hello'),
    check: sh(`exec 2>&1; nc -zv -w 2 127.0.0.1 7000; nc -z 127.0.0.1 7001 || echo closed; nc 127.0.0.1 7000 < /dev/null
netstat -ltnp | grep -o 1/nc; touch /tmp/old; find /tmp -name old -delete; ls /tmp; adduser -D ada && nice flock /tmp ls /home; deluser ada 2> /dev/null; nohup printenv HOME`),
    prints: /7000\) open\nclosed\nhello\n1\/nc\nada\n\/root\n$/,
    quick: true,
  },
  { image: 'hello-world', check: ['true'], prints: /Hello from Docker!\n.* and exited\.\n/, quick: true },
  {
    image: 'alpine:3.18',
    command: forever,
    check:
      sh(`exec 2>&1; which curl bash apt-get; apk --no-cache add --virtual tools curl bash; /bin/bash -c 'curl --version'
apk add ruby || cat /etc/os-release`),
    prints: /^Installing curl\nInstalling bash\ncurl 8[\s\S]*Unable to locate package ruby[\s\S]*ID=alpine/,
    quick: true,
  },
  {
    image: 'nginx:1.18.0-alpine',
    check: ['bash', '-c', 'curl -s localhost; nginx -v 2>&1'],
    prints: /Welcome to nginx[\s\S]*1\.22/,
    quick: true,
  },
  {
    image: 'nginx:1.22',
    configs: {
      '/etc/nginx/conf.d': {
        'php.conf': `server { listen 80; error_page 502 /50x.html; location = /50x.html { root /usr/share/nginx/html; }
location / { include fastcgi_params; fastcgi_pass 127.0.0.1:9000; } }`,
      },
    },
    check: curl('/index.php'),
    prints: /An error occurred/,
    quick: true,
  },
  { image: 'nginx', check: sh('printenv NGINX_VERSION; curl -s localhost'), prints: /^1\.26[\s\S]*Welcome to nginx/ },
  {
    image: 'debian:12',
    command: forever,
    check: ['bash', '-c', 'apt-get install -y curl; ps | tail -1'],
    prints: /already the newest/,
  },
  {
    image: 'ubuntu',
    command: ['/usr/bin/tail', '-f', '/dev/null'],
    check: sh(`echo 'at $HOME' | envsubst; date +%N; getent services http; echo exit | bash -i 2>&1`),
    prints: /^at \/root\n\d{9}\nhttp +80\/tcp[\s\S]*root@pod:\/# /,
    quick: true,
  },
  { image: 'curlimages/curl', command: forever, check: sh('curl --version'), prints: /^curl 8/ },
  {
    image: 'gcr.io/google-samples/kubernetes-bootcamp:v1',
    check: ['bash', '-c', 'curl -s localhost:8080'],
    prints: /^Hello Kubernetes bootcamp! \| Running on: pod \| v=1\n$/,
    quick: true,
  },
  {
    image: 'us-docker.pkg.dev/google-samples/containers/gke/hello-app:2.0',
    check: wget(':8080'),
    prints: /Version: 2\.0\.0\nHostname: pod/,
  },
  { image: 'registry.k8s.io/echoserver:1.4', check: curl(':8080/x?a=1'), prints: /real path=\/x\?a=1/ },
  { image: 'traefik/whoami', check: wget(''), prints: /Hostname: pod\nIP: / },
  { image: 'gcr.io/kuar-demo/kuard-amd64:blue', check: wget(':8080/healthy'), prints: /^ok$/ },
  { image: 'luksa/kubia:v1', check: curl(':8080'), prints: /This is v1 running in pod pod/ },
  {
    image: 'registry.k8s.io/e2e-test-images/agnhost:2.40',
    args: ['netexec', '--http-port=8080'],
    check: curl('":8080/dial?host=127.0.0.1&port=8081&request=hostname&protocol=udp"'),
    prints: /"responses":\["pod"\]/,
  },
  {
    image: 'registry.k8s.io/etcd:3.5.1-0',
    check: sh('etcdctl put a 42 && etcdctl get a'),
    prints: /^OK\na\n42/,
    within: 300,
  },
  { image: 'hashicorp/http-echo', args: ['-text=hi'], check: wget(':5678'), prints: /^hi\n$/ },
  { image: 'registry.k8s.io/hpa-example', check: curl(''), prints: /^OK!$/ },
  { image: 'httpd:2.4-alpine', check: sh('sleep 3; curl -s localhost'), prints: /It works!/, quick: true },
  { image: 'redis:6.0.5', check: sh('redis-cli set a 1; redis-cli get a'), prints: /OK\n1\n/, quick: true },
  {
    image: 'redis:8',
    args: ['redis-server', '--appendonly', 'yes'],
    check: sh('redis-cli config get protected-mode'),
    prints: /^protected-mode\nno\n/,
  },
  {
    image: 'redis:7.4',
    args: ['/etc/redis/redis.conf'],
    configs: { '/etc/redis': { 'redis.conf': 'protected-mode yes\n' } },
    check: sh('redis-cli config get protected-mode'),
    prints: /^protected-mode\nyes\n/,
  },
  {
    image: 'redis:7',
    args: ['redis-server', '/etc/redis/redis.conf'],
    configs: { '/etc/redis': { 'redis.conf': 'port 7000\nrequirepass secret\n' } },
    check: sh('redis-cli -p 7000 -a secret ping 2>&1'),
    prints: /PONG/,
  },
  {
    image: 'nginx:alpine',
    configs: { '/etc/nginx/conf.d': { 'default.conf': 'server { listen 8080; return 200 "mine\\n"; }' } },
    check: curl(':8080'),
    prints: /^mine\n$/,
  },
  { image: 'memcached', check: sh('echo stats | timeout 2 nc localhost 11211; true'), prints: /STAT pid 1/ },
  {
    image: 'nicolaka/netshoot',
    command: forever,
    check: sh('dig -v 2>&1; strace -V; ip -br addr; ps -e; jq -n 1+1; nft -v'),
    prints: /DiG 9[\s\S]*strace[\s\S]*eth0[\s\S]*sleep[\s\S]*2\s+nftables/,
  },
  {
    image: 'polinux/stress',
    command: ['stress', '--vm', '1', '--vm-bytes', '20M', '--vm-hang', '1'],
    check: sh('pidof stress'),
    prints: /\d+ \d+/,
  },
  {
    image: 'python:3.9-slim',
    command: ['python3', '-m', 'http.server', '80'],
    check: curl('/etc/hostname'),
    prints: /pod/,
    within: 180,
  },
  {
    image: 'bitnami/kubectl',
    command: forever,
    check: ['kubectl', 'version', '--client'],
    prints: /^Client Version: v1\./,
    within: 240,
  },
  {
    image: 'perl:5.34.0',
    command: forever,
    check: ['perl', '-Mbignum=bpi', '-wle', 'print bpi(30)'],
    prints: /^3\.14159265358979323846264338328/,
    within: 120,
  },
  {
    image: 'node:20',
    command: forever,
    check: ['node', '-e', 'console.log(6 * 7, new Intl.NumberFormat("en").format(1e6))'],
    prints: /42 1,000,000/,
    within: 300,
  },
  {
    image: 'php:8.2-apache',
    check: sh(
      'echo "<?php echo 6*7, function_exists(\'mysqli_connect\');" > /var/www/html/index.php; curl -s localhost',
    ),
    prints: /^421$/,
    within: 120,
  },
  {
    image: 'mysql:5.7',
    envs: { MYSQL_ROOT_PASSWORD: "it's", MYSQL_DATABASE: 'shop', MYSQL_USER: 'ann', MYSQL_PASSWORD: 'secret' },
    args: ['--default-authentication-plugin=mysql_native_password'],
    configs: {
      '/docker-entrypoint-initdb.d': { 'one.sql': 'create table t (a int);\ninsert into t values (42);' },
      '/etc/mysql/conf.d': { 'few.cnf': '[mysqld]\nmax_connections = 11\n' },
    },
    check: sh(
      `mysql -h127.0.0.1 -uann -psecret shop -e 'select a, @@max_connections from t'; mysql -h127.0.0.1 -uroot -p"it's" -e 'show databases'`,
    ),
    prints: /42\t11[\s\S]*shop/,
    within: 600,
  },
  {
    image: 'mariadb:10.6',
    envs: { MARIADB_ALLOW_EMPTY_ROOT_PASSWORD: '1' },
    runAsUser: 999,
    check: sh('mariadb -h127.0.0.1 -uroot -e "select user()"; id -u'),
    prints: /root@127\.0\.0\.1\n999/,
    within: 600,
  },
  {
    image: 'wordpress:6.2.1-apache',
    envs: { WORDPRESS_DB_HOST: '127.0.0.1' },
    check: curl('/wp-admin/install.php'),
    prints: /Error establishing a database connection/,
    within: 300,
  },
  {
    image: 'postgres:13',
    envs: { POSTGRES_PASSWORD: "it's", POSTGRES_USER: 'ann', POSTGRES_DB: 'shop' },
    configs: { '/docker-entrypoint-initdb.d': { 'one.sql': 'create table t (a int);\ninsert into t values (42);' } },
    check: sh(
      `PGPASSWORD="it's" psql -h $(hostname -i) -U ann shop -Atc 'select a from t'; psql -h $(hostname -i) -wU ann shop 2>&1; true`,
    ),
    prints: /^42\n.*no password supplied/,
    within: 600,
  },
  {
    image: 'postgres:16-alpine',
    envs: { POSTGRES_HOST_AUTH_METHOD: 'trust', PGDATA: '/var/lib/postgresql/data/below' },
    args: ['-c', 'max_connections=11'],
    runAsUser: 999,
    check: sh('psql -U postgres -Atc "show max_connections"; id -u'),
    prints: /^11\n999/,
    within: 600,
  },
];
