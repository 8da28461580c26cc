// The supported keys of a Compose file. The rules' results are the long syntax that `docker compose config` prints.

import { cleanPath } from '../../files/path.ts';
import { isObject } from '../../lib/is-object.ts';
import {
  byteSize,
  decimal,
  duration,
  fail,
  fields,
  flag,
  hostPath,
  limitedTo,
  list,
  matching,
  nullable,
  number,
  oneOf,
  oneOrList,
  type Rule,
  table,
  text,
  texts,
} from './rules.ts';
import { parseMount, parsePorts, splitCommand } from './short-syntax.ts';

/** NAME=VALUE, or a bare NAME, whose value is null. */
function parseAssignment(item: string): [string, string | null] {
  const equals = item.indexOf('=');
  if (equals === -1) return [item, null];
  return [item.slice(0, equals), item.slice(equals + 1)];
}

const variables = table(nullable(text), parseAssignment);
const labels = table((value, scope) => text(value ?? '', scope), parseAssignment);

const command: Rule<string[] | undefined> = (value, scope) => {
  if (value === null) return undefined;
  if (Array.isArray(value)) return texts(value, scope);
  return splitCommand(text(value, scope), scope);
};

const urlOrGitAddress = /^(\w+:\/\/|git@)/;

const buildContext: Rule<string> = (value, scope) => {
  const isRemote = urlOrGitAddress.test(String(value));
  return isRemote ? String(value) : hostPath(value, scope);
};

const build = fields(
  {
    context: buildContext,
    dockerfile: text,
    args: variables,
    labels,
    target: text,
  },
  (context) => ({ context }),
);

/** What each port adds to the expanded size of the project. */
const portSize = 50;

const port = fields({
  mode: text,
  host_ip: text,
  target: number,
  published: text,
  protocol: limitedTo('tcp'),
});

const ports = list((value, scope) => {
  const items = isObject(value) ? [{ protocol: 'tcp', ...value }] : parsePorts(text(value, scope), scope.path);
  scope.countSize(items.length * portSize);
  // The empty default makes a missing target an error.
  return items.map((item) => port({ mode: 'ingress', target: '', ...item }, scope));
});

const mountType = oneOf(['bind', 'volume', 'tmpfs'], 'bind, volume or tmpfs');

const mount = fields(
  {
    type: mountType,
    source: text,
    target: text,
    read_only: flag,
    bind: fields({ create_host_path: flag, selinux: text }),
    volume: fields({ nocopy: flag }),
  },
  parseMount,
);

const mounts = list((value, scope) => {
  const { type, target, ...rest } = mount(value, scope);
  if (!type || !target) fail(scope, 'needs a type and a target, or SOURCE:TARGET');
  if (type === 'bind') rest.source = hostPath(rest.source ?? null, scope);
  return { type, ...rest, target: cleanPath(target) };
});

/** Accepts a mapping, or a list of NAME:IP or NAME=IP. Returns the last form. */
const extraHosts: Rule<string[]> = (value, scope) => {
  const lines = isObject(value) ? Object.entries(value).map((entry) => entry.join('=')) : value;
  return texts(lines, scope).map((line) => line.replace(/[:=]/, '='));
};

const conditions = ['service_started', 'service_healthy', 'service_completed_successfully'];
const quotedConditions = conditions.map((condition) => `'${condition}'`).join(', ');

const dependency = fields({
  condition: oneOf(conditions, `one of ${quotedConditions}`),
  required: flag,
});

const healthTest: Rule<string[]> = (value, scope) => {
  if (typeof value === 'string') return ['CMD-SHELL', value];
  const words = texts(value, scope);
  const [form] = words;
  if (form && !['CMD', 'CMD-SHELL', 'NONE'].includes(form)) {
    fail(scope, 'must start with CMD, CMD-SHELL or NONE');
  }
  return words;
};

const healthcheck = fields({
  test: healthTest,
  interval: duration,
  timeout: duration,
  start_period: duration,
  start_interval: duration,
  retries: number,
  disable: flag,
});

const restartPolicy = /^(no|always|unless-stopped|on-failure(:\d+)?)$/;
const envFile = fields({ path: hostPath, required: flag }, (path) => ({ path }));
const secretMount = fields({ source: text, target: text }, (source) => ({ source }));
const networkAttachment = fields({ aliases: texts });

const pullPolicyName = matching(
  /^(always|never|build|if_not_present|missing|refresh|daily|weekly|every_(\d+[wdhms])+)$/,
  'always, never, missing, build, daily, weekly or every_DURATION',
);

const pullPolicy: Rule<string> = (value, scope) => {
  const policy = pullPolicyName(value, scope);
  return policy === 'if_not_present' ? 'missing' : policy;
};

const deploy = fields({
  replicas: number,
  resources: fields({ limits: fields({ cpus: decimal, memory: byteSize }) }),
});

const service = fields({
  image: text,
  pull_policy: pullPolicy,
  build,
  command,
  entrypoint: command,
  environment: variables,
  env_file: oneOrList(envFile),
  ports,
  expose: texts,
  volumes: mounts,
  tmpfs: oneOrList(text),
  secrets: list(secretMount),
  networks: table(nullable(networkAttachment), parseAssignment),
  network_mode: limitedTo('bridge', 'host', 'none'),
  links: texts,
  extra_hosts: extraHosts,
  depends_on: table(dependency, (name) => [name, { condition: 'service_started' }]),
  healthcheck,
  restart: matching(restartPolicy, 'no, always, unless-stopped or on-failure'),
  profiles: texts,
  deploy,
  cpus: decimal,
  mem_limit: byteSize,
  init: flag,
  cap_add: texts,
  cap_drop: texts,
  container_name: text,
  hostname: text,
  user: text,
  working_dir: text,
  labels,
  tty: flag,
  stdin_open: flag,
  stop_signal: text,
  stop_grace_period: duration,
});

/** A top-level network, volume or secret. */
const resource = fields({
  name: text,
  external: flag,
  labels,
  driver: limitedTo('bridge', 'local'),
  file: hostPath,
});

const resources = table((value, scope) => {
  // `external: {name: NAME}` is the older way to write `name`.
  if (isObject(value) && isObject(value['external'])) {
    return resource({ ...value, ...value['external'], external: true }, scope);
  }
  return resource(value ?? {}, scope);
});

const obsoleteVersion: Rule<void> = (_, scope) => {
  scope.warn('the attribute `version` is obsolete, it will be ignored', scope.path);
};

export const composeFile = fields({
  version: obsoleteVersion,
  name: text,
  services: table(service),
  networks: resources,
  volumes: resources,
  secrets: resources,
});

export type Service = ReturnType<typeof service>;
export type Model = Required<Omit<ReturnType<typeof composeFile>, 'version'>>;
