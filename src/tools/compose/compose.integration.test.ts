// docker compose in the terminal's shell, against a Linux node.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../test/integration/support/index.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { noImage } from '../../nodes/machine/testing/image.ts';

const shop = `
x-quick: &quick {image: busybox, stop_grace_period: 0s}
services:
  web:
    build: web
    stop_grace_period: 0s
    ports: ["8080:80"]
    environment: ["GREETING=\${GREETING:-hello}"]
    depends_on: {db: {condition: service_healthy}}
  db:
    <<: *quick
    command: sh -c "echo started >> /data/log; httpd -f -h /data"
    healthcheck: {test: wget -qO- localhost/log, interval: 1s}
    volumes: ["data:/data", "/scratch"]
  job:
    <<: *quick
    profiles: [tools]
    command: sh -c "echo working; exit 3"
volumes: {data: }
`;

skipIf(noImage).describe('docker compose', { timeout: 300_000 }, () => {
  let cluster: AddonCluster;
  const ok = (line: string) => cluster.ok(`cd ~/shop; ${line}`);
  const compose = (line: string) => ok(`docker compose ${line} 2>&1`);
  const failure = (line: string) => ok(`! docker compose ${line} 2>&1`);

  beforeAll(async () => {
    cluster = await startAddonCluster({ addons: [], nodes: 'linux' });
    cluster.files.set('shop/compose.yaml', shop);
    cluster.files.set('shop/web/Dockerfile', 'FROM busybox\nCMD echo $GREETING > index.html; echo serving; httpd -f\n');
  }, 400_000);
  afterAll(() => cluster?.stop());

  test('up builds, and starts a service once its dependency is healthy', async () => {
    expect(await compose('up --wait')).toMatch(
      /shop-web {2}Built.*db-1 {2}Started.*db-1 {2}Healthy.*web-1 {2}Started/s,
    );
    await expect.poll(() => ok('curl -s localhost:8080'), { timeout: 30_000 }).toBe('hello\n');
    expect(await compose('exec web wget -qO- db/log')).toBe('started\n');
    expect(await compose('ps')).toMatch(/shop-db-1 .*\(healthy\).*\nshop-web-1 .*8080->80/);
    expect(await compose('-f compose.yaml logs web')).toBe('web-1  | serving\n');
    expect(await compose('ls')).toMatch(/shop +running\(2\)/);
    expect(await cluster.complete('docker compose -f compose.yaml logs ')).toEqual(['db', 'web']);
    expect(await cluster.complete('docker-compose res')).toEqual(['restart']);
  });

  test('a second up recreates only what changed, and scales', async () => {
    expect(await compose('up -d')).toBe(' Container shop-db-1  Running\n Container shop-web-1  Running\n');
    expect(await ok('GREETING=hi docker-compose up -d 2>&1')).toMatch(/db-1 {2}Running.*web-1 {2}Recreated/s);
    expect(await failure('up -d --scale web=2')).toContain('port is already allocated');
    expect(await compose('up -d')).toContain('shop-web-2  Removed');
    await compose('exec db touch /scratch/kept');
    await compose('up -d --force-recreate db');
    expect(await compose('exec db ls /scratch')).toBe('kept\n');
  });

  test('run returns the exit code, and an attached up ends with its services', async () => {
    expect(await ok('docker compose run --rm -e A=b job printenv A')).toBe('b\n');
    expect(await ok('docker compose run --rm job; echo $?')).toBe('working\n3\n');
    expect(await compose('up job')).toContain('job-1  | working\njob-1 exited with code 3\n');
  });

  test('interrupting an attached up stops the services', async () => {
    await compose('stop');
    const output = await ok(
      'docker compose up > out & until grep -q serving out; do sleep 1; done; kill %%; wait; cat out',
    );
    expect(output.match(/serving/g)).toHaveLength(1);
    await expect.poll(() => compose('ps -q'), { timeout: 30_000 }).toBe('');
  });

  test('down keeps volumes unless -v is given', async () => {
    expect(await compose('--profile tools down')).toContain('Network shop_default  Removed');
    expect(await ok('docker ps -aq')).toBe('');
    expect(await ok('docker compose run --rm db cat /data/log')).toContain('started\nstarted\n');
    expect(await compose('down -v')).toContain('Volume shop_data  Removed');
  });

  test("the data in an image's VOLUME outlasts a recreation", async () => {
    cluster.files.set(
      'shop/cache.yaml',
      'name: cache\nservices: {db: {image: redis, healthcheck: {test: redis-cli ping, interval: 1s}}}',
    );
    await compose('-f cache.yaml up --wait');
    await compose('-f cache.yaml exec db redis-cli set a kept');
    cluster.files.set('shop/more.yaml', 'services: {db: {volumes: ["./web:/data/below"]}}');
    expect(await compose('-f cache.yaml -f more.yaml up --wait')).toContain('Recreated');
    expect(await compose('-f cache.yaml exec db redis-cli get a')).toBe('kept\n');
    await compose('-f cache.yaml down -v');
  });

  const lab = (service: string) =>
    cluster.files.set(
      'shop/lab.yaml',
      `name: lab
services:
  db: {image: busybox, command: sh -c "echo old; sleep 600", stop_grace_period: 0s, ${service}}
volumes: {data: {name: outside, external: true}}
secrets: {token: {file: token.txt}}`,
    );

  test('a recreation that fails keeps the container and its anonymous volume', async () => {
    lab('volumes: [/scratch]');
    await compose('-f lab.yaml up -d');
    await compose('-f lab.yaml exec db touch /scratch/kept');
    lab('volumes: [/scratch], tmpfs: [/a, /a/]');
    expect(await failure('-f lab.yaml up -d')).toContain('Duplicate mount point');
    await ok('docker create --name taken busybox');
    lab('volumes: [/scratch], container_name: taken');
    expect(await failure('-f lab.yaml up -d')).toContain('already in use');
    await ok('docker rm taken');
    await ok('echo secret > token.txt; docker volume create --label com.docker.compose.project=lab outside');
    lab('volumes: [/scratch, "data:/data"], secrets: [token], tmpfs: /fast, extra_hosts: ["far:10.9.9.9"]');
    await compose('-f lab.yaml up -d');
    const look = 'ls /scratch; cat /run/secrets/token; grep far /etc/hosts; grep /fast /proc/mounts';
    expect(await compose(`-f lab.yaml exec db sh -c '${look}'`)).toMatch(/^kept\nsecret\n10.9.9.9\s+far\ntmpfs /);
  });

  test('logs -f ends with the container, and down -v keeps an external volume', async () => {
    const logs = compose('-f lab.yaml logs -f --tail 0');
    await compose('-f lab.yaml exec db sleep 2');
    await compose('-f lab.yaml stop');
    expect(await logs).toBe('db-1 exited with code 137\n');
    const before = await ok('docker volume ls -q');
    await compose('-f lab.yaml down -v --remove-orphans');
    const after = await ok('docker volume ls -q');
    expect(after).toContain('outside');
    expect(after.split('\n')).toHaveLength(before.split('\n').length - 1);
  });

  test('links add names, and a failed build starts nothing', async () => {
    const services = 'a: {image: busybox, links: ["b:other"]}, b: {image: busybox, command: sleep 600}, c: {build: c}';
    cluster.files.set('shop/more.yaml', `name: more\nservices: {${services}}`);
    cluster.files.set('shop/c/Dockerfile', 'FROM busybox\nARG OK=false\nRUN $OK\n');
    expect(await failure('-f more.yaml up -d')).toContain('failed to build "c"');
    expect(await compose('-f more.yaml ps -aq')).toBe('');
    expect(await compose('-f more.yaml build --build-arg OK=true')).toContain('more-c  Built');
    expect(await ok('echo ping -c1 other | docker compose -f more.yaml run --rm a sh')).toContain('1 packets received');
    expect(await ok('echo piped | docker compose -f more.yaml exec b cat')).toBe('piped\n');
  });

  test('kubectl applies the manifests beside a Compose file', async () => {
    cluster.files.set('shop/settings.yaml', '{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}');
    expect(await ok('! kubectl apply -f .')).toBe('configmap/settings created\n');
  });

  test('a failed dependency and a missing path stop up', async () => {
    const sick = 'db: {image: busybox, command: sleep 600, healthcheck: {test: "false", interval: 1s, retries: 1}}';
    const web = 'web: {image: busybox, depends_on: {db: {condition: service_healthy}}}';
    const lost = 'lost: {image: busybox, volumes: [{type: bind, source: ./none, target: /a}]}';
    cluster.files.set('shop/bad.yaml', `services:\n  ${sick}\n  ${web}\n  ${lost}\n`);
    expect(await failure('-f bad.yaml up -d web')).toContain(
      'dependency failed to start: container shop-db-1 is unhealthy',
    );
    expect(await failure('-f bad.yaml up -d lost')).toMatch(/source path does not exist/);
  });
});
