// The supported keys of a Compose file. The rules' results are the long syntax that `docker compose config` prints.

import { parseIp } from '../../api/util/ip.ts';
import { asAssignments } from './merge.ts';
import { mounts } from './mounts.ts';
import { valueOverhead } from './reporter.ts';
import {
  appendedList,
  fail,
  fields,
  ignoredIfInvalid,
  limitedTo,
  list,
  matching,
  nullable,
  oneOf,
  oneOrList,
  ownValue,
  type Rule,
  type Scope,
  scalar,
  table,
  text,
  textOrInteger,
  texts,
  tolerate,
} from './rules.ts';
import { isMapping } from './scalars.ts';
import { parseAssignment, parsePorts, splitCommand } from './short-syntax.ts';
import { byteSize, decimal, duration, flag, hostPath, number } from './value-rules.ts';

function parseVariable(item: string, scope: Scope): [string, string | null] {
  const [name, value] = parseAssignment(item);
  if (/\s$/.test(name)) tolerate(scope, `declares "${name}" with a trailing space`);
  return [name, value];
}

function assignments<T extends object>(rule: Rule<T>): Rule<T> {
  return (value, scope) => asAssignments(rule(value, scope), Array.isArray(value));
}

const variables = assignments(table(nullable(scalar), parseVariable));
const labels = assignments(table((value, scope) => scalar(value ?? '', scope), parseAssignment));

const command: Rule<string[] | undefined> = (value, scope) => {
  if (value === null) return undefined;
  if (Array.isArray(value)) return texts(value, scope);
  const words = splitCommand(text(value, scope), scope);
  scope.countSize(words.length * valueOverhead);
  return words;
};

const urlOrGitAddress = /^git@|^github\.com\/|:\/\//;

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

const ipAddress: Rule<string> = (value, scope) => {
  const address = text(value, scope);
  if (!parseIp(address)) tolerate(scope, `is an invalid IP address: ${address}`);
  return address;
};

const port = fields({
  mode: text,
  host_ip: ipAddress,
  target: number,
  published: textOrInteger,
  protocol: limitedTo('tcp'),
});

const portList = appendedList((value, scope) => {
  const items = isMapping(value) ? [{ protocol: 'tcp', ...value }] : parsePorts(textOrInteger(value, scope), scope);
  // The empty default makes a missing target an error.
  return items.map((item) => port({ mode: 'ingress', target: '', ...item }, scope));
});

/** Compose removes repeated ports before it converts their targets, so it does not see that "080" repeats 80. */
const ports: typeof portList = (value, scope) => {
  const longForms = Array.isArray(value) ? value.filter(isMapping) : [];
  const countDistinct = (convert: (target: unknown) => unknown) =>
    new Set(longForms.map(({ published, target }) => `${published}:${convert(target)}`)).size;
  const checked = portList(value, scope);
  if (countDistinct(Number) < countDistinct(String)) {
    scope.warn(`${scope.path.join('.')} spells a target in two ways, which Docker Compose may refuse`, scope.path);
  }
  return checked;
};

/** Accepts a mapping, or a list of NAME:IP or NAME=IP. normalize.ts turns all into the last form. */
const extraHosts: Rule<string[]> = (value, scope) => {
  if (isMapping(value)) {
    const addresses = Object.entries(table(oneOrList(text))(value, scope));
    for (const [host, ips] of addresses) scope.countSize(host.length * ips.length);
    return addresses.flatMap(([host, ips]) => ips.map((ip) => `${host}=${ip}`));
  }
  const lines = texts(value, scope);
  if (lines.some((line) => !/[:=]/.test(line))) tolerate(scope, 'has an invalid additional host, missing IP');
  if (new Set(lines).size < lines.length) tolerate(scope, 'has equal items');
  return lines;
};

const conditions = ['service_started', 'service_healthy', 'service_completed_successfully'];
const quotedConditions = conditions.map((condition) => `'${condition}'`).join(', ');

const dependencyFields = fields({
  condition: oneOf(conditions, `one of ${quotedConditions}`),
  required: flag,
});

const dependency: typeof dependencyFields = (value, scope) => {
  const given = dependencyFields(value, scope);
  if (given.condition || ownValue(scope.base, 'condition')) return given;
  tolerate(scope, "is missing property 'condition'");
  return { ...given, condition: 'service_started' };
};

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

const restartPolicy = /^(no|always|unless-stopped|on-failure(:\d+)?|)$/;
const envFile = fields({ path: text, required: flag, format: ignoredIfInvalid(limitedTo('raw')) }, (path) => ({
  path,
}));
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

const memoryLimit: Rule<string> = (value, scope) => byteSize(text(value, scope), scope);

const deployFields = fields({
  replicas: number,
  resources: ignoredIfInvalid(fields({ limits: fields({ cpus: decimal, memory: memoryLimit }) })),
});

const deploy: Rule<ReturnType<typeof deployFields> | undefined> = (value, scope) =>
  value === null ? undefined : deployFields(value, scope);

const containerName: Rule<string> = (value, scope) => {
  const name = text(value, scope);
  if (!/[a-z\d][\w.-]/i.test(name)) tolerate(scope, 'must have at least two letters or digits');
  return name;
};

/** A top-level mapping of services, networks, volumes or secrets. */
function named<T>(rule: Rule<T>): Rule<Record<string, T>> {
  return table((value, scope) => {
    const isValidName = /^[\w.-]+$/.test(String(scope.path.at(-1)));
    if (!isValidName) tolerate(scope, 'is not allowed as a name: use letters, digits, ".", "_" and "-"');
    return rule(value, scope);
  });
}

const service = fields({
  image: text,
  pull_policy: ignoredIfInvalid(pullPolicy),
  build,
  command,
  entrypoint: command,
  environment: variables,
  env_file: oneOrList(envFile),
  ports,
  expose: list(textOrInteger),
  volumes: mounts,
  tmpfs: oneOrList(text),
  secrets: list(secretMount),
  networks: table(nullable(networkAttachment), parseAssignment),
  network_mode: limitedTo('bridge', 'host', 'none'),
  links: texts,
  extra_hosts: assignments(extraHosts),
  depends_on: table(dependency, (name) => [name, { condition: 'service_started', required: true }]),
  healthcheck,
  restart: matching(restartPolicy, 'no, always, unless-stopped or on-failure'),
  profiles: texts,
  deploy,
  cpus: ignoredIfInvalid(decimal),
  mem_limit: ignoredIfInvalid(byteSize),
  init: ignoredIfInvalid(flag),
  cap_add: ignoredIfInvalid(texts),
  cap_drop: ignoredIfInvalid(texts),
  container_name: containerName,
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

const externalName = fields({ name: text });

const resources = named((value, scope) => {
  const external = ownValue(value, 'external');
  if (!isMapping(value) || !isMapping(external)) return resource(value ?? {}, scope);

  // `external: {name: NAME}` is the older way to write `name`.
  const { name } = externalName(external, { ...scope, path: [...scope.path, 'external'], base: undefined });
  const ownName = value['name'] ?? ownValue(scope.base, 'name') ?? name;
  if (name && name !== ownName) tolerate(scope, 'has a name and an external.name that conflict');
  return resource({ ...value, ...(name && { name }), external: true }, scope);
});

const obsoleteVersion: Rule<void> = (value, scope) => {
  scope.warn('the attribute `version` is obsolete, it will be ignored', scope.path);
  if (typeof value !== 'string') tolerate(scope, 'must be a string');
};

export const composeFile = fields({
  version: obsoleteVersion,
  name: text,
  services: named(service),
  networks: resources,
  volumes: resources,
  secrets: resources,
});

export type Service = ReturnType<typeof service>;
export type Model = Required<Omit<ReturnType<typeof composeFile>, 'version'>>;
