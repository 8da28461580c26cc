// `docker compose config` gives the same project as real Compose, or fails where it does.
// COMPOSE_CORPUS=FOLDER also compares the default Compose file of each directory in that folder.

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { home } from '../../../src/base/files/path.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { parseYamlValue } from '../../../src/kubernetes/api/serializer/yaml-parser.ts';
import { readTree } from '../../../src/tools/helm/testing/terminal.ts';
import { compose, expectSame, runBoth } from './run-both.ts';

const project = {
  '.env': `# comment\nexport TAG=1.37 # old\nEMPTY=\nQUOTED="a\\n$TAG \\$b"\nRAW='$TAG # x'\nBOTH=file\n`,
  'other.env': 'TAG=other\n',
  'web.env': 'FROM_FILE=$TAG\nLEVEL=file\nBOTH\n',
  'compose.yaml': String.raw`
version: "3.9"
x-defaults: &defaults {restart: no, user: "1000", labels: [tier=back, bare]}
services:
  web:
    <<: *defaults
    restart: on-failure:3
    build: {context: web, args: [A=1, TAG, UNSET], target: final}
    command: serve --name "a \"b\"" 'c d' e\ f $$HOME && dropped
    env_file: [web.env, {path: absent.env, required: false}]
    environment: {LEVEL: own, YES: yes, NUMBER: 1.50, FLAG: true, UNSET: , TAG: , Q: $QUOTED, R: $RAW, B: $BOTH}
    ports: [80, 22:22, "127.0.0.1:81-82:91-92", "9000-9005:90", {target: 5, published: 6}]
    expose: [3000]
    volumes: [./src:/app/:ro, "data:/data", /cache, "~/keys:/keys:z", {type: bind, source: ., target: /all}]
    links: ["db:database"]
    extra_hosts: ["a:10.0.0.1", "b=::1"]
    tmpfs: /run
    healthcheck: {test: wget -q localhost, interval: 90s, retries: "3"}
    deploy: {replicas: 2}
    secrets: [token]
    tty: false
  db:
    image: busybox:$TAG
    entrypoint: ""
    hostname: "@{EMPTY:-a}@{EMPTY-b}@{TAG:+c}@{UNSET+d}@{UNSET:-@{TAG}}$UNSET $ 5"
    networks: {back: {aliases: [store]}, outside: }
    depends_on: {tools: {condition: service_healthy, required: false}}
    stop_grace_period: 1m
    extra_hosts: {a: 10.0.0.1}
  tools: {build: ., profiles: [debug], network_mode: none}
volumes: {data: , unused: }
networks: {back: {driver: bridge}, outside: {external: true}}
secrets: {token: {file: ./token.txt}}
`.replaceAll('@', '$'),
  'compose.override.yaml': `
services:
  web: {command: [debug], ports: [80, "8080:80"], volumes: ["./other:/app"], environment: [LEVEL=override], build: {target: dev}}
`,
  'prod.yaml': `
name: shop
services:
  web: {ports: !override ["443:443"], volumes: !reset [], deploy: {replicas: 3}}
`,
};

skipIf(compose.missing).describe('docker compose config', { timeout: 60_000 }, () => {
  test.for<[string, Record<string, string>]>([
    ['config', { BOTH: 'shell' }],
    ['--profile debug config db', {}],
    ['config tools', {}],
    ['-p other --profile debug --env-file other.env config', {}],
    ['-f compose.yaml -f prod.yaml config', {}],
    [
      'config',
      {
        COMPOSE_FILE: 'compose.yaml,prod.yaml',
        COMPOSE_PATH_SEPARATOR: ',',
        COMPOSE_PROFILES: 'debug',
        COMPOSE_PROJECT_NAME: 'named',
      },
    ],
  ])('%s %j', async ([line, variables]) => {
    expect((await expectSame(project, line, variables)).code).toBe(0);
  });

  test('limits, configs and the keys that have no effect', async () => {
    const text = `
services:
  a:
    image: x
    platform: linux/amd64
    build: {context: ., tags: [y], no_cache: true, pull: true, cache_from: [z]}
    read_only: true
    privileged: false
    security_opt: ["no-new-privileges:true", "seccomp:unconfined"]
    scale: 2
    attach: false
    shm_size: 1m
    mem_reservation: 1m
    memswap_limit: -1
    pids_limit: -1
    cpu_shares: "2"
    cpu_quota: 5000
    cpuset: "0"
    logging: {driver: json-file, options: {max-size: 10m, max-file: 3, mode: non-blocking}}
    annotations: [a=b]
    configs: [c, {source: c, target: t, mode: 0440, uid: "1"}]
    ports: [{target: 80, name: web, app_protocol: http}]
    volumes: [{type: tmpfs, target: /t, tmpfs: {size: 1m, mode: 01777}}, "./a:/a:cached"]
    depends_on: {b: {condition: service_started, restart: true}}
    deploy:
      restart_policy: {condition: any, delay: 90s, max_attempts: 0}
      resources: {reservations: {cpus: "0.5", memory: 1m}}
      update_config: {order: start-first}
      labels: [a=b]
  b: {image: x, scale: 0}
configs: {c: {file: c}, unused: {file: d}}
networks: {default: {attachable: true, internal: false, enable_ipv6: false, ipam: {driver: default}}}
`;
    expect((await expectSame({ 'compose.yaml': text })).code).toBe(0);
  });

  const long = (target: string) => `{type: bind, source: long, target: ${target}}`;
  const pairs = [
    ['image: 2024-01-15', 'image: x'],
    ['image: 2024-01-15', 'user: root'],
    ['hostname: 2024-01-15', 'hostname: !reset null'],
    ['build: {target: 2024-01-15}', 'build: {target: dev}'],
    ['command: echo (a)', 'command: echo a'],
    ['command: echo (a)', 'command: null'],
    ['command: echo (a)', 'entrypoint: sh'],
    ['entrypoint: "echo `a"', 'entrypoint: !override [sh]'],
    ['command: [echo, 2024-01-15]', 'command: [echo]'],
    ['command: [sleep, 5]', 'command: [echo]'],
    ['environment: [A = 1]', 'environment: !override [A=1]'],
    ['environment: [A = 1]', 'environment: [A=1]'],
    ['user: 1000', 'user: root'],
    ['user: 1000', 'tty: true'],
    ['container_name: a', 'container_name: app'],
    ['stop_grace_period: 0', 'stop_grace_period: 1s'],
    ['stop_grace_period: soon', 'stop_grace_period: 1s'],
    ['mem_limit: much', 'mem_limit: 1g'],
    ['healthcheck: {test: [curl]}', 'healthcheck: {test: curl}'],
    ['extra_hosts: [a=10.0.0.1, a=10.0.0.1]', 'extra_hosts: !override [a=10.0.0.1]'],
    ['depends_on: {b: {required: true}}', 'tty: true'],
    ['ports: [80/http]', 'ports: !override [80]'],
    ['ports: [{target: "443"}, {target: "0443"}]', 'tty: true'],
    ['volumes: [{type: volume, source: 2024-01-15, target: /a}]', 'volumes: [./b:/a]'],
    ['volumes: [{type: volume, target: 2024-01-15}]', 'tty: true'],
    ['volumes: [{type: bind, source: a, target: /a, bind: {selinux: x}}]', 'volumes: [./b:/a]'],
    ['volumes: [./a:/a]', 'volumes: [./b:/a/]'],
    ['volumes: [./a:/a, ./b:/a/, ./c:/a]', 'tty: true'],
    ['volumes: [./a:/a]', `volumes: [${long('/a/')}]`],
    ['volumes: [./a:/a/]', `volumes: [${long('/a/')}]`],
    [`volumes: [${long('/a/')}]`, 'volumes: [./b:/a/]'],
  ];
  const serviceFile = (name: string, keys: string) => `services: {b: {image: x}, ${name}: {${keys}}}`;
  const withImage = (keys: string) => (keys.startsWith('image:') ? keys : `image: x, ${keys}`);
  const layouts: Record<string, (earlier: string, later: string) => Record<string, string>> = {
    'an override': (earlier, later) => ({
      'compose.yaml': serviceFile('a', earlier),
      'compose.override.yaml': serviceFile('a', later),
    }),
    'an extended file': (earlier, later) => ({
      'base.yaml': serviceFile('base', earlier),
      'compose.yaml': serviceFile('a', `extends: {file: base.yaml, service: base}, ${later}`),
    }),
    'an extended file and an override': (earlier, later) => ({
      'base.yaml': serviceFile('base', earlier),
      'compose.yaml': serviceFile('a', 'extends: {file: base.yaml, service: base}'),
      'compose.override.yaml': serviceFile('a', later),
    }),
    'an extended service': (earlier, later) => ({
      'compose.yaml': `services: {b: {image: x}, base: {${earlier}}, a: {extends: base, ${later}}}`,
    }),
    'an included file': (earlier, later) => ({
      'base.yaml': serviceFile('a', earlier),
      'compose.yaml': 'include: [base.yaml]',
      'compose.override.yaml': serviceFile('a', later),
    }),
  };

  describe.each(Object.entries(layouts))('with %s', (_, filesOf) => {
    test.for(pairs)('%s before %s', async ([earlier = '', later = '']) => {
      const { ours, real } = await runBoth(filesOf(withImage(earlier), later));
      // A panic exits with 2.
      expect(ours.code, ours.stderr + real.stderr).toBe(Math.min(real.code, 1));
      expect(parseYamlValue(ours.stdout)).toEqual(parseYamlValue(real.stdout));
    });
  });

  test.for([
    'a: {image: x, depends_on: [b]}, b: {image: x, depends_on: [a]}',
    'a: {image: x, depends_on: [b]}',
    `a: {image: "\${IMAGE:?name one}"}`,
    'a: {restart: always}',
    'a: {image: x, volumes: ["data:/data"]}',
    'a: {image: x, volumes: [":/data"]}',
    'a: {image: x, networks: [back]}',
    'a: {image: x, secrets: [token]}',
    'a: {image: x, volumes: ["./a:/a:ro:z"]}',
    'a: {image: x, network_mode: host, networks: [default]}',
    'a: {image: x, scale: 2, deploy: {replicas: 3}}',
    'a: {image: x, mem_limit: 1g, deploy: {resources: {limits: {memory: 2g}}}}',
    'a: {image: x, depends_on: {b: {condition: service_started, required: false}}}',
    'a: {image: x, ports: [http]}',
    'a: {image: x, ports: ["99999:80"]}',
    'a: {image: x, depends_on: {b: {condition: ready}}}',
  ])('refuses %s', async (services) => {
    const { ours, real } = await runBoth({ 'compose.yaml': `services: {${services}}` });
    expect([ours.code, real.code]).toEqual([1, 1]);
    expect(ours.stderr).toBe(
      `${home}/My.App/compose.yaml:1: ${real.stderr.replace(/^validating \S+ (\S+) value/, '$1')}`,
    );
  });

  const corpus = process.env['COMPOSE_CORPUS'];
  for (const name of corpus ? readdirSync(corpus) : [])
    test(`corpus: ${name}`, async () => void (await expectSame(readTree(join(corpus!, name)))));
});
