// The keys of a service, after the Compose specification. Those that Drydock refuses are rare.

import type { Choices } from './choices.ts';
import { assignments, command, count, duration, extension, flag, freeText, oneOf, variableNames } from './values.ts';
import { type Mapping, type Node, raw } from './yaml-writer.ts';

type Makers = Record<string, () => Node>;

export const labelNames = ['tier', 'com.example.team', 'traefik.http.routers.web.rule', 'on', 'constructor', 'x-id'];
const environmentNames = [...variableNames, 'PORT', 'a.b', 'Y', 'toString'];

/** Gives each key the same probability. */
export function someKeys(choose: Choices, probability: number, makers: Makers): Mapping {
  const chosen = Object.entries(makers).filter(() => choose.chance(probability));
  return Object.fromEntries(chosen.map(([key, make]) => [key, make()]));
}

function port(choose: Choices): Node {
  if (choose.chance(0.25)) {
    const details = someKeys(choose, 0.3, {
      published: () => choose.of<Node>(raw(8080), '8080', '8000-8005', '', raw(0)),
      host_ip: () => choose.orMistake(choose.of('127.0.0.1', '0.0.0.0'), 'localhost', '::1'),
      protocol: () => choose.orMistake('tcp', 'udp'),
      mode: () => choose.of('host', 'ingress'),
    });
    const names = someKeys(choose, 0.05, { name: () => 'web', app_protocol: () => 'http' });
    return { target: count(choose, 80, 443), ...details, ...names };
  }
  if (choose.chance(0.15)) return raw(choose.of('80', '3000', '22:22', '8080:80', '0120'));
  const ports = choose.of('80', '8080:80', '8080:80', '08080:080', '0:80', ':80', '98-101', '8000-8005:80', '1-1:2-2');
  const host = choose.orMistake(choose.of('', '', '', '127.0.0.1:', '0.0.0.0:'), '[::1]:', '::1:');
  const mapping = ports.includes(':') ? host + ports : choose.of(ports, `${host}:${ports}`, '9098-9101:98-101');
  const usual = oneOf(choose, mapping + choose.orMistake(choose.of('', '', '', '/tcp', '/TCP'), '/udp', '/sctp'));
  return choose.orMistake(usual, '80:', 'http', '70000', '81-80', '1-2:1-3', '80/http', 'localhost:80:80', '80: 80');
}

const mountTargets = ['/data', '/data', '/app/', '/etc/app.conf', '/var//lib/../log', '/my files'];
const hostPaths = ['.', './src', './src/', '../shared', '/srv', '/srv/../etc/', '~', '~/keys', '$PWD/a', '.cache'];

function mount(choose: Choices): Node {
  const target = choose.orMistake(choose.of(...mountTargets), '/data/');
  const readOnly = someKeys(choose, 0.3, { read_only: () => flag(choose) });
  if (choose.chance(0.1)) {
    const bind = someKeys(choose, 0.3, {
      create_host_path: () => flag(choose),
      selinux: () => choose.orMistake(choose.of('z', 'Z'), 'x'),
      propagation: () => choose.orMistake('rprivate', 'rshared'),
    });
    const source = choose.of(...hostPaths, 'src');
    return { type: 'bind', source, target, ...readOnly, ...someKeys(choose, 0.5, { bind: () => bind }) };
  }
  if (choose.chance(0.1)) {
    const volume = () => someKeys(choose, 0.4, { nocopy: () => flag(choose) });
    return { type: 'volume', target, ...readOnly, ...someKeys(choose, 0.6, { source: () => 'data', volume }) };
  }
  if (choose.chance(0.05))
    return { type: 'tmpfs', target, ...someKeys(choose, 0.5, { tmpfs: () => ({ size: '1m' }) }) };
  if (choose.chance(0.15)) return target;

  const source = choose.of(...hostPaths, 'data', 'data', 'data', 'db-files');
  const options = choose.of('', '', '', ':ro', ':rw', ':z', ':ro,Z', ':ro,rw', ':nocopy', ':cached', ':rprivate');
  const mistakes = [
    'missing:/a',
    ':/a',
    './a:',
    './a:/a:ro:z',
    './a:/a:ro z',
    './a:/a:RO',
    'C:\\app:/app',
    'd:/d',
    '~you/a:/a',
  ];
  return choose.orMistake(`${source}:${target}${options}`, ...mistakes);
}

function build(choose: Choices): Node {
  const context = () =>
    oneOf(choose, '.', './api', 'api/', '../api', '/srv/api/', '~/api', 'https://example.com/a.git');
  if (choose.chance(0.4)) return choose.orMistake(context(), 'git@example.com:a.git', 'github.com/example/a');
  return {
    ...someKeys(choose, 0.5, {
      context,
      dockerfile: () => choose.of('Dockerfile.dev', '../Dockerfile'),
      args: () => assignments(choose, environmentNames),
      labels: () => assignments(choose, labelNames),
      target: () => choose.of('dev', '$UNSET'),
    }),
    ...someKeys(choose, 0.04, { no_cache: () => raw(true), pull: () => raw(true), tags: () => ['app:1'] }),
  };
}

function healthcheck(choose: Choices): Node {
  const test = () => {
    const usual = choose.of<Node>(
      `check ${freeText(choose)}`,
      ['CMD', 'ping', 'db'],
      ['CMD-SHELL', 'a || b'],
      ['NONE'],
    );
    return choose.orMistake<Node, Node>(usual, ['ping', 'db'], ['CMD', 'sleep', raw(1)], []);
  };
  return someKeys(choose, 0.4, {
    test,
    interval: () => duration(choose),
    timeout: () => duration(choose),
    start_period: () => duration(choose),
    start_interval: () => duration(choose),
    retries: () => count(choose, 0, 3, 10),
    disable: () => flag(choose),
  });
}

function dependencies(choose: Choices, others: string[]): Node {
  if (others.length === 0) return choose.orMistake([], ['missing'], { missing: { required: raw(false) } });
  const names = choose.some(others, 2);
  if (choose.chance(0.5)) return names;
  const details = () => {
    const condition = oneOf(choose, 'service_started', 'service_healthy', 'service_completed_successfully');
    const options = someKeys(choose, 0.25, { required: () => flag(choose), restart: () => raw(true) });
    return choose.orMistake({ condition, ...options }, options, { condition: 'healthy' });
  };
  return Object.fromEntries(names.map((name) => [name, details()]));
}

function networks(choose: Choices): Node {
  const names = choose.orMistake(choose.some(['front', 'back', 'default'], 2), ['missing'], []);
  if (choose.chance(0.5)) return names;
  const aliases = () => ({ aliases: choose.several(2, () => choose.of('store', 'www')) });
  const attachment = () =>
    choose.orMistake<Node, Node>(choose.of<Node>(raw(''), {}, aliases(), aliases()), { priority: raw(5) });
  return Object.fromEntries(names.map((name) => [name, attachment()]));
}

function extraHosts(choose: Choices): Node {
  if (choose.chance(0.4)) {
    const address = () => choose.of<Node>('10.0.0.1', '::1', '[::2]', ['10.0.0.2', '10.0.0.1']);
    return someKeys(choose, 0.7, { zeta: address, alpha: address });
  }
  const lines = ['zeta:10.0.0.1', 'zeta=10.0.0.1', 'alpha:::1', 'beta=[::1]', 'gw:host-gateway', 'a=10.0.0.2,10.0.0.1'];
  return choose.orMistake(choose.some(lines, 3), ['alpha'], ['a:1.1.1.1', 'a:1.1.1.1']);
}

function envFiles(choose: Choices): Node {
  const path = () => choose.orMistake(choose.of('app.env', './app.env', 'config/db.env'), 'missing.env');
  if (choose.chance(0.4)) return path();
  const optional = { path: choose.of('missing.env', 'app.env'), required: choose.of<Node>(raw(false), 'false') };
  const unparsed = { path: 'raw.env', format: 'raw' };
  return choose.several(3, () => choose.of<Node>(path(), path(), path(), { path: path() }, optional, unparsed));
}

const size = (choose: Choices) => oneOf(choose, '512m', '1g', '1.5G', '300MB', '1GiB', '64 kb', '1048576', '2b', '.5g');
const cpus = (choose: Choices) => choose.of<Node>(raw(1), raw('0.5'), '0.25', raw('1.10'), '2', raw('0.123456789'));

function deploy(choose: Choices): Node {
  const limits = () => someKeys(choose, 0.7, { cpus: () => cpus(choose), memory: () => size(choose) });
  if (choose.chance(0.05)) return raw('');
  return {
    ...someKeys(choose, 0.5, { replicas: () => count(choose, 0, 1, 1, 3), resources: () => ({ limits: limits() }) }),
    ...someKeys(choose, 0.1, { mode: () => 'replicated', restart_policy: () => ({ delay: '90s' }) }),
  };
}

/** The keys of most course material. `others` are the services that this one may depend on. */
export function commonKeys(choose: Choices, others: string[]): Makers {
  return {
    command: () => command(choose),
    environment: () => assignments(choose, environmentNames),
    env_file: () => envFiles(choose),
    ports: () => choose.several(3, () => port(choose)),
    volumes: () => choose.several(3, () => mount(choose)),
    depends_on: () => dependencies(choose, others),
    networks: () => networks(choose),
    labels: () => assignments(choose, labelNames),
    healthcheck: () => healthcheck(choose),
    build: () => build(choose),
  };
}

export function occasionalKeys(choose: Choices, others: string[]): Makers {
  const capabilities = () => choose.orMistake(choose.some(['ALL', 'NET_ADMIN', 'chown'], 2), 'ALL');
  const restart = () => oneOf(choose, 'no', 'always', 'on-failure', 'on-failure:3', 'unless-stopped', '$UNSET');
  const secret = () => choose.of<Node>('token', { source: 'token' }, { source: 'key', target: choose.of('k', '/k') });
  return {
    entrypoint: () => command(choose),
    expose: () => choose.several(3, () => choose.of<Node>(raw(3000), '3000', '53/udp', '8000-8005')),
    tmpfs: () => choose.of<Node>('/run', ['/run', '/tmp:size=1m'], ['/tmp:size=2m'], choose.orMistake('/run', '/data')),
    secrets: () => choose.orMistake(choose.several(2, secret), ['missing']),
    links: () => others.slice(0, 2).map((name) => choose.of(name, `${name}:alias`)),
    extra_hosts: () => extraHosts(choose),
    restart: () => choose.orMistake<Node, Node>(restart(), raw(false), 'sometimes'),
    profiles: () => choose.some(['debug', 'tools'], 2),
    deploy: () => deploy(choose),
    container_name: () => choose.orMistake(oneOf(choose, 'my-app', 'app_1'), 'a', ''),
    hostname: () => choose.of('app', `$TAG`, freeText(choose)),
    user: () => choose.orMistake<Node, Node>(choose.of<Node>('root', '1000', raw('1000:1000'), ''), raw(1000), raw(0)),
    working_dir: () => choose.of('/app', '/app/', 'app', ''),
    tty: () => flag(choose),
    stdin_open: () => flag(choose),
    init: () => flag(choose),
    stop_signal: () => choose.orMistake<Node, Node>(choose.of('SIGINT', 'QUIT', '9'), raw(9)),
    stop_grace_period: () => duration(choose),
    cap_add: capabilities,
    cap_drop: capabilities,
    pull_policy: () =>
      choose.orMistake(oneOf(choose, 'always', 'never', 'if_not_present', 'build', 'every_12h'), 'yes'),
    mem_limit: () => choose.orMistake(choose.of<Node>(size(choose), raw(1_000_000), raw(0)), 'lots', '1Gi'),
    cpus: () => choose.orMistake(cpus(choose), '500m'),
    extends: () => choose.of<Node>({ file: 'config/common.yaml', service: 'base' }, ...others),
    'x-notes': () => extension(choose),
  };
}

export function rareKeys(choose: Choices): Makers {
  return {
    network_mode: () => choose.orMistake(choose.of('host', 'none', 'bridge'), 'container:other'),
    configs: () => choose.orMistake([], ['settings']),
    logging: () => ({ driver: 'json-file', options: { 'max-size': '10m' } }),
    privileged: () => raw(choose.orMistake(false, true)),
    read_only: () => raw(true),
    shm_size: () => size(choose),
    platform: () => 'linux/amd64',
    scale: () => raw(1),
    security_opt: () => ['no-new-privileges:true'],
  };
}
