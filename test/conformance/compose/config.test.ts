// `docker compose config` gives the same project as real Compose, or fails where it does.
// COMPOSE_CORPUS=FOLDER also compares the default Compose file of each directory in that folder.

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { home } from '../../../src/files/path.ts';
import { readTree } from '../../../src/helm/testing/terminal.ts';
import { skipIf } from '../../../src/lib/testing/skip.ts';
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
