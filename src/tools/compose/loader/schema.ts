// The allowlist of a Compose file's keys. The rules' results are the long syntax that `docker compose config` prints.
// A key is listed only if it is implemented, or if a comment says why it cannot change anything here.

import { parseIp } from '../../../kubernetes/api/util/ip.ts';
import { assignments, labels, variables } from './assignments.ts';
import { deploy } from './deploy-schema.ts';
import { urlOrGitAddress } from './file-references.ts';
import { mounts } from './mounts.ts';
import { valueOverhead } from './reporter.ts';
import { named, resourceRules } from './resource-schema.ts';
import {
  appendedList,
  asWritten,
  DeferredError,
  fail,
  failSchema,
  fields,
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
} from './rules.ts';
import { isMapping, Timestamp } from './scalars.ts';
import { parseAssignment, parsePorts, splitCommand } from './short-syntax.ts';
import { byteSize, decimal, duration, flag, hostPath, integer, number } from './value-rules.ts';

const command: Rule<string[] | undefined> = (value, scope) => {
  if (value === null) return undefined;
  if (Array.isArray(value)) return texts(value, scope);
  const words = splitCommand(text(value, scope), scope);
  scope.countSize(words.length * valueOverhead);
  return words;
};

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
    tags: texts,
    no_cache: flag,
    pull: flag,
    // These change only how long a build takes.
    cache_from: texts,
    cache_to: texts,
  },
  (context) => ({ context }),
);

const hostIp: Rule<string> = (value, scope) => {
  const address = text(value, scope);
  if (!parseIp(address)) fail(scope, `is an invalid IP address: ${address}`);
  return limitedTo(text, '0.0.0.0', '127.0.0.1')(address, scope);
};

const port = fields({
  host_ip: hostIp,
  target: number,
  published: textOrInteger,
  protocol: limitedTo(text, 'tcp'),
  // Only Swarm reads the mode, and the others are descriptions.
  mode: text,
  name: text,
  app_protocol: text,
});

const portList = appendedList((value, scope) => {
  const items = isMapping(value) ? [{ protocol: 'tcp', ...value }] : parsePorts(textOrInteger(value, scope), scope);
  // The empty default makes a missing target an error.
  return items.map((item) => port({ mode: 'ingress', target: '', ...item }, scope));
});

/** Compose does not remove a repeated port if one target is a float, as 080 is, and its schema then refuses it. */
const ports: typeof portList = (value, scope) => {
  const checked = portList(value, scope);
  const longForms = Array.isArray(value) ? value.filter(isMapping) : [];
  const isFloat = ({ target }: Record<string, unknown>) => typeof target === 'number';
  const keyOf = ({ target, ...others }: Record<string, unknown>) =>
    `${Number(target)} ${Object.entries(others).sort()}`;
  const withFloat = new Set(longForms.filter(isFloat).map(keyOf));
  if (longForms.some((each) => !isFloat(each) && withFloat.has(keyOf(each)))) {
    failSchema(scope, 'has equal items: remove the repeated port');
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
  if (lines.some((line) => !/[:=]/.test(line))) fail(scope, 'has an invalid additional host, missing IP');
  if (new Set(lines).size < lines.length) failSchema(scope, 'has equal items: remove the repeated line');
  return lines;
};

const conditions = ['service_started', 'service_healthy', 'service_completed_successfully'];
const quotedConditions = conditions.map((condition) => `'${condition}'`).join(', ');

const dependencyFields = fields({
  condition: oneOf(conditions, `one of ${quotedConditions}`),
  required: flag,
  restart: flag,
});

const dependency: typeof dependencyFields = (value, scope) => {
  const given = dependencyFields(value, scope);
  if (given.condition || ownValue(scope.base, 'condition')) return given;
  // In an extended file, Compose adds the default before it applies the schema.
  if (scope.isExtendedFile) return { ...given, condition: 'service_started' };
  return fail(scope, "missing property 'condition': add condition: service_started");
};

const healthTest: Rule<string[]> = (value, scope) => {
  if (typeof value === 'string') return ['CMD-SHELL', value];
  const words = texts(value, scope);
  const [form] = words;
  if (form && !['CMD', 'CMD-SHELL', 'NONE'].includes(form)) {
    throw new DeferredError(scope.path, 'must start with CMD, CMD-SHELL or NONE');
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

const restart: Rule<string> = (value, scope) => {
  const policy = text(value, scope);
  if (restartPolicy.test(policy)) return policy;
  throw new DeferredError(scope.path, 'must be no, always, unless-stopped or on-failure');
};

const envFileFields = fields({ path: text, required: flag, format: limitedTo(text, 'raw') }, (path) => ({ path }));

/** An env file is read after the merge, with the directory and the variables of the file that named it. */
const envFile = (value: unknown, scope: Scope) => ({
  ...envFileFields(value, scope),
  folder: scope.folder,
  variable: scope.variable,
});

const fileMount = fields(
  {
    source: text,
    target: text,
    // Compose cannot apply these to a secret or config that comes from a file.
    uid: text,
    gid: text,
    mode: (value) => (typeof value === 'bigint' ? `0${value.toString(8)}` : value),
  },
  (source) => ({ source }),
);
const networkAttachment = fields({ aliases: texts });

const pullPolicyName = matching(
  /^(always|never|build|if_not_present|missing|refresh|daily|weekly|every_(\d+[wdhms])+)$/,
  'always, never, missing, build, daily, weekly or every_DURATION',
);

const pullPolicy: Rule<string> = (value, scope) => {
  const policy = pullPolicyName(value, scope);
  return policy === 'if_not_present' ? 'missing' : policy;
};

export const noNewPrivileges = /^no-new-privileges([:=]true)?$/;
/** No seccomp, AppArmor or SELinux profile applies here. */
const withoutProfile = /^((seccomp|apparmor)[:=]unconfined|label[:=]disable|no-new-privileges[:=]false)$/;

const securityOption: Rule<string> = (value, scope) => {
  const option = text(value, scope);
  if (noNewPrivileges.test(option) || withoutProfile.test(option)) return option;
  throw new DeferredError(scope.path, `"${option}" is not supported here`);
};

const logOptions = 'max-size max-file compress tag labels labels-regex env env-regex mode max-buffer-size'.split(' ');

/** Both drivers keep the output for `logs`. Their options only set how it is stored. */
const logging = fields({
  driver: limitedTo(text, 'json-file', 'local'),
  options: fields(Object.fromEntries(logOptions.map((name) => [name, scalar]))),
});

const containerName: Rule<string> = (value, scope) => {
  const name = text(value, scope);
  if (!/[a-z\d][\w.-]/i.test(name)) {
    failSchema(
      scope,
      `'${name}' does not match pattern '[a-zA-Z0-9][a-zA-Z0-9_.-]+': use at least two letters or digits`,
    );
  }
  return name;
};

export const service = fields({
  // extends.ts has applied it.
  extends: (): undefined => undefined,
  image: text,
  platform: text,
  pull_policy: pullPolicy,
  build,
  command,
  entrypoint: command,
  environment: variables,
  env_file: oneOrList(envFile),
  ports,
  expose: list(textOrInteger),
  volumes: mounts,
  tmpfs: oneOrList(text),
  secrets: list(fileMount),
  configs: list(fileMount),
  read_only: flag,
  shm_size: byteSize,
  networks: table(nullable(networkAttachment), parseAssignment),
  network_mode: limitedTo(text, 'bridge', 'host', 'none'),
  links: texts,
  extra_hosts: assignments(extraHosts),
  depends_on: table(dependency, (name) => [name, { condition: 'service_started', required: true }]),
  healthcheck,
  restart,
  profiles: texts,
  deploy,
  scale: number,
  cpus: decimal,
  cpu_quota: integer,
  cpu_period: number,
  cpu_shares: number,
  cpuset: text,
  mem_limit: byteSize,
  memswap_limit: byteSize,
  pids_limit: integer,
  init: flag,
  cap_add: texts,
  cap_drop: texts,
  security_opt: list(securityOption),
  privileged: limitedTo(flag, false),
  container_name: containerName,
  hostname: text,
  user: text,
  working_dir: text,
  labels,
  tty: flag,
  stdin_open: flag,
  stop_signal: text,
  stop_grace_period: duration,
  attach: flag,
  logging,
  // Containers have neither swap nor a page cache to reclaim.
  mem_reservation: byteSize,
  mem_swappiness: number,
  // They only describe.
  annotations: labels,
  // Only `docker compose watch` reads it, which is refused.
  develop: asWritten,
});

const obsoleteVersion: Rule<void> = (value, scope) => {
  const isText = typeof value === 'string' || value instanceof Timestamp;
  if (!isText) fail(scope, 'must be a string: remove this obsolete line');
  scope.warn('the attribute `version` is obsolete, it will be ignored', scope.path);
};

export const composeFile = fields({
  version: obsoleteVersion,
  name: text,
  services: named(service),
  ...resourceRules,
  // assemble.ts has applied it.
  include: (): undefined => undefined,
});

export type Service = ReturnType<typeof service>;
export type Model = Required<Omit<ReturnType<typeof composeFile>, 'version' | 'include'>>;
