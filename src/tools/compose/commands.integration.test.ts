// Compose's images, limits and smaller subcommands, against a Linux node on a site with a course's image.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../test/integration/support/index.ts';
import type { FetchFile } from '../../base/env/download.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { defaultClusterConfig } from '../../cluster/config/config.ts';
import { chooseImage, courseEntry } from '../../nodes/image-store/catalogue.ts';
import { fetchPublic, noImage } from '../../nodes/machine/testing/image.ts';

/** Publishes the bundled BusyBox as the course's acme/campus:1. */
const courseSite: FetchFile = async (path) => {
  const response = await fetchPublic(path);
  if (!path.startsWith('images/index.json')) return response;
  const index = await response.json();
  const busybox = chooseImage(index.manifests, { repository: 'docker.io/library/busybox', tag: 'latest', digest: '' });
  index.manifests.push(courseEntry(busybox!.descriptor, { repository: 'docker.io/acme/campus', tag: '1', digest: '' }));
  return Response.json(index);
};

const imagesProject = `
name: images
x-built: &built {build: ., command: sh -c 'printenv ORIGIN || echo pulled'}
services:
  published: {<<: *built, image: "acme/campus:1"}
  unknown: {<<: *built, image: myorg/redis}
  bundled: {<<: *built, image: redis}
  mapped: {<<: *built, image: acme/mapped}
  unnamed: {<<: *built}
`;

const labProject = `
name: lab
x-idle: &idle {image: busybox, command: sleep 600, stop_grace_period: 0s}
services:
  web:
    <<: *idle
    ports: ["8080:80", "90"]
    mem_limit: 64m
    cpus: 0.5
    links: ["db:database"]
    cap_add: [NET_ADMIN]
    cap_drop: [ALL]
  db:
    <<: *idle
    command: sh -c 'trap "echo reloaded" HUP; echo ready; while :; do sleep 1; done'
    volumes: [/scratch]
    deploy: {resources: {limits: {memory: 32M}}}
  job: {<<: *idle, profiles: [tools], init: true}
`;

const hardenedProject = {
  'shared/compose.yaml': `
services:
  base:
    image: busybox
    command: httpd -f
    stop_grace_period: 0s
    read_only: true
    security_opt: [no-new-privileges]
    shm_size: 1m
    configs: [motd]
configs: {motd: {file: motd}}
`,
  'shared/motd': 'hello\n',
  'compose.yaml': `
include: [shared/compose.yaml]
services:
  web:
    extends: base
    ports: ["127.0.0.1:8181:80", "8182:80"]
    depends_on: {base: {condition: service_started, restart: true}}
`,
};

skipIf(noImage).describe('docker compose', { timeout: 300_000 }, () => {
  let cluster: AddonCluster;
  const images = (line: string) => cluster.ok(`cd ~/images; docker compose ${line} 2>&1`);
  const ok = (line: string) => cluster.ok(`cd ~/lab; ${line}`);
  const lab = (line: string) => ok(`docker compose ${line} 2>&1`);
  const failure = (line: string) => ok(`! docker compose ${line} 2>&1`);

  beforeAll(async () => {
    const config = { ...defaultClusterConfig, imageMap: { 'acme/mapped': 'busybox' } };
    cluster = await startAddonCluster({ addons: [], nodes: 'linux', workers: 1, config, assets: courseSite });
    cluster.files.set('images/compose.yaml', imagesProject);
    cluster.files.set('images/Dockerfile', 'FROM busybox\nENV ORIGIN=built\n');
    cluster.files.set('lab/compose.yaml', labProject);
  }, 400_000);
  afterAll(() => cluster?.stop());

  test("up pulls a course's image, and builds the names that are unknown or have only a stand-in", async () => {
    const output = await images('up');
    expect(output).toMatch(/published-1 +\| pulled/);
    for (const key of ['unknown', 'bundled', 'mapped', 'unnamed']) {
      expect(output).toMatch(new RegExp(`${key}-1 +\\| built`));
    }
    expect(await images('run --rm --build published')).toMatch(/\nbuilt\n$/);
    expect(await images('pull published')).toContain('Image acme/campus:1  Skipped: it was built');
  });

  test('down --rmi removes the images that Compose named, or all that are unused', async () => {
    const removed = (output: string) => output.match(/(?<=Image )\S+(?= {2}Removed)/g);
    expect(removed(await images('down -v --rmi local'))).toEqual(['images-unnamed:latest']);
    await ok('docker create --name user myorg/redis');
    const output = await images('down --rmi all');
    expect(removed(output)).toEqual(expect.arrayContaining(['redis:latest', 'acme/campus:1']));
    expect(output).toContain('Image myorg/redis:latest  Resource is still in use');
    await ok('docker rm user');
    expect(await failure('down --rmi some')).toBe('invalid value for --rmi: "some"\n');
    expect(await failure('-f ../images/compose.yaml up --no-build unnamed')).toContain('No such image');
    expect(await images('create --pull always published')).toMatch(/campus:1 {2}Pulled.*published-1 {2}Created/s);
    expect(await cluster.ok('cd; docker compose -p images down --rmi all 2>&1')).toContain('campus:1  Removed');
  });

  test('limits and capabilities reach the container', async () => {
    await lab('up -d');
    expect(await lab('exec web cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/cpu.max')).toBe('67108864\n50000 100000\n');
    expect(await lab('exec db cat /sys/fs/cgroup/memory.max')).toBe('33554432\n');
    expect(await lab('exec web grep CapEff /proc/1/status')).toBe('CapEff:\t0000000000001000\n');
  });

  test('init runs the command under an init process', async () => {
    expect(await lab('run --rm job cat /proc/1/comm')).toMatch(/docker-init\n$/);
  });

  test("a link's alias resolves only in the linking service, also after a recreation", async () => {
    await lab('up -d --force-recreate db');
    expect(await lab('exec web nslookup -type=a database')).toContain('Name:');
    expect(await failure('run --rm job sh -c "nslookup -type=a database >&2"')).toContain('NXDOMAIN');
  });

  test('a link on the default bridge follows the recreation of its target', async () => {
    const service = 'image: busybox, command: sleep 600, stop_grace_period: 0s, network_mode: bridge';
    cluster.files.set('lab/old.yaml', `name: old\nservices: {a: {${service}, links: ["b:other"]}, b: {${service}}}`);
    await lab('-f old.yaml up -d');
    await lab('-f old.yaml up -d --force-recreate b');
    expect(await lab('-f old.yaml up -d')).toContain('old-a-1  Recreated');
    expect(await lab('-f old.yaml exec a ping -c1 other')).toContain('1 packets received');
    await lab('-f old.yaml down');
  });

  test('top, stats and logs show the selected services and times', async () => {
    expect(await lab('top web')).toMatch(/^SERVICE {2}# {3}UID .* CMD\nweb {6}1 {3}root .* sleep 600\n$/);
    expect(await lab('stats --no-stream --format "{{.Name}} {{.MemUsage}}" web')).toMatch(/^lab-web-1 .* 64MiB\n$/);
    expect(await lab('logs --since 1h db')).toBe('db-1  | ready\n');
    expect(await lab('logs --since 2999-01-01 db')).toBe('');
    expect(await lab('logs -f --until 1h')).toBe('');
    expect(await failure('logs --since soon')).toContain('invalid value for "since"');
  });

  test('port prints a published address', async () => {
    expect(await lab('port web 80')).toBe('0.0.0.0:8080\n');
    expect(await lab('port web 90')).toBe(await ok('docker port lab-web-1 90'));
    expect(await failure('port web 81')).toBe('no port 81/tcp for container lab-web-1: 80/tcp, 90/tcp\n');
    expect(await failure('port --protocol UDP web 80')).toContain('no port 80/udp');
    expect(await failure('port --index 2 web 80')).toBe('service "web" is not running container #2\n');
    expect(await failure('port web 70000')).toBe('strconv.ParseUint: parsing "70000": value out of range\n');
  });

  test('kill sends a signal, and rm removes stopped containers after a confirmation', async () => {
    expect(await lab('rm')).toBe('No stopped containers\n');
    expect(await failure('kill -s NONE db')).toContain('invalid signal: NONE');
    await lab('kill -s HUP db');
    await expect.poll(() => lab('logs db'), { timeout: 30_000 }).toContain('reloaded');
    expect(await lab('kill db')).toBe(' Container lab-db-1  Killed\n');
    expect(await lab('kill db')).toBe('No container to kill\n');

    expect(await ok('echo n | docker compose rm 2>&1')).toBe('? Going to remove lab-db-1 (y/N) ');
    expect(await ok('echo y | docker compose rm -v 2>&1')).toContain('lab-db-1  Removed');
    expect(await ok('docker volume ls -q')).toBe('');
    expect(await lab('rm -sf')).toMatch(/Going to remove lab-web-1\n/);
    expect(await lab('ps -aq')).toBe('');
  });

  test('inherited protections apply, and dependents restart', async () => {
    for (const [name, text] of Object.entries(hardenedProject)) cluster.files.set(`hardened/${name}`, text);
    const compose = (line: string) => cluster.ok(`cd ~/hardened; docker compose ${line} 2>&1`);
    await compose('up -d');
    const facts = await compose("exec web sh -c 'touch /a; grep NoNewPrivs /proc/1/status; df /dev/shm; cat /motd'");
    for (const fact of [/Read-only file system/, /NoNewPrivs:\s1/, / 1024 .*shm/, /hello/]) expect(facts).toMatch(fact);

    const fromNode = (port: number) =>
      cluster.ok(`docker run --rm --add-host node:host-gateway busybox wget -T 20 node:${port} 2>&1; true`);
    expect(await fromNode(8182)).toContain('404');
    expect(await fromNode(8181)).toContain('Connection refused');
    expect(await cluster.ok('curl -s localhost:8181')).toContain('404');
    expect(await compose('port web 80')).toBe('127.0.0.1:8181\n');

    expect(await compose('restart base')).toMatch(/web-1 {2}Stopped.*base-1 {2}Started.*web-1 {2}Started/s);
    cluster.files.set('hardened/compose.override.yaml', 'services: {base: {hostname: changed}}');
    expect(await compose('up -d')).toMatch(/base-1 {2}Recreated.*web-1 {2}Stopped.*web-1 {2}Started/s);
    await ok('docker compose -f ~/hardened/compose.yaml down 2>&1');
  });

  test('Tab completes the subcommands, their services and the values of flags', async () => {
    expect(await cluster.complete('docker compose ki')).toEqual(['kill']);
    expect(await cluster.complete('docker compose port ')).toEqual(['db', 'web']);
    expect(await cluster.complete('docker compose down --rmi ')).toEqual(['all', 'local']);
    expect(await cluster.complete('docker compose up --pull n')).toEqual(['never']);
  });
});
