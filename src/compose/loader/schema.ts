// The supported keys of a Compose file. The rules' results are the long syntax that `docker compose config` prints.

import { cleanPath } from '../../files/path.ts';
import { isObject } from '../../lib/is-object.ts';
import * as r from './rules.ts';
import { parseMount, parsePorts, splitCommand } from './short-syntax.ts';

const { duration, fields, flag, hostPath, limitedTo, list, matching, number, table, text } = r;
const texts = list(text);
const pair = (item: string) => [item.split('=')[0], /=(.*)/s.exec(item)?.[1] ?? null] as [string, string | null];
const variables = table((value, at) => (value === null ? null : text(value, at)), pair);
const labels = table((value, at) => text(value ?? '', at), pair);
const hostLines = (value: unknown) => (isObject(value) ? Object.entries(value).map((each) => each.join('=')) : value);
const command: r.Rule<string[] | undefined> = (value, at) =>
  value === null ? undefined : (Array.isArray(value) ? texts : splitCommand)(value, at);

const port = fields({ mode: text, host_ip: text, target: number, published: text, protocol: limitedTo(/^tcp$/) });
const ports = list((value, at) => {
  const items = isObject(value) ? [{ protocol: 'tcp', ...value }] : parsePorts(text(value, at), at.path);
  at.spend(items.length * 50);
  return items.map((item) => port({ mode: 'ingress', target: '', ...item }, at));
});

const type = matching<'bind' | 'volume' | 'tmpfs'>(/^(bind|volume|tmpfs)$/, 'bind, volume or tmpfs');
const details = { bind: fields({ create_host_path: flag, selinux: text }), volume: fields({ nocopy: flag }) };
const mount = fields({ type, source: text, target: text, read_only: flag, ...details }, parseMount);
const mounts = list((value, at) => {
  const { type, target, ...rest } = mount(value, at);
  if (!type || !target) return r.fail(at, 'needs a type and a target, or SOURCE:TARGET');
  if (type === 'bind') rest.source = hostPath(rest.source ?? null, at);
  return { type, ...rest, target: cleanPath(target) };
});

const conditions = ['service_started', 'service_healthy', 'service_completed_successfully'];
const condition = matching(new RegExp(`^(${conditions.join('|')})$`), `one of '${conditions.join("', '")}'`);
const test: r.Rule<string[]> = (value, at) => {
  const words = typeof value === 'string' ? ['CMD-SHELL', value] : texts(value, at);
  return /^(CMD|CMD-SHELL|NONE|)$/.test(words[0] ?? '') ? words : r.fail(at, 'must start with CMD, CMD-SHELL or NONE');
};
const times = { interval: duration, timeout: duration, start_period: duration, start_interval: duration };
const context: r.Rule<string> = (value, at) => (/^(\w+:\/\/|git@)/.test(`${value}`) ? `${value}` : hostPath(value, at));
const envFiles = list(fields({ path: hostPath, required: flag }, (path) => ({ path })));
const network = fields({ aliases: texts });

const service = fields({
  image: text,
  build: fields({ context, dockerfile: text, args: variables, labels, target: text }, (context) => ({ context })),
  command,
  entrypoint: command,
  environment: variables,
  env_file: (value, at) => envFiles([value].flat(), at),
  ports,
  expose: texts,
  volumes: mounts,
  tmpfs: (value, at) => texts([value].flat(), at),
  secrets: list(fields({ source: text, target: text }, (source) => ({ source }))),
  networks: table((value, at) => (value === null ? null : network(value, at)), pair),
  network_mode: limitedTo(/^(bridge|host|none)$/),
  links: texts,
  extra_hosts: (value, at) => texts(hostLines(value), at).map((line) => line.replace(/[:=]/, '=')),
  depends_on: table(fields({ condition, required: flag }), (name) => [name, { condition: conditions[0] }]),
  healthcheck: fields({ test, ...times, retries: number, disable: flag }),
  restart: matching(/^(no|always|unless-stopped|on-failure(:\d+)?)$/, 'no, always, unless-stopped or on-failure'),
  profiles: texts,
  deploy: fields({ replicas: number }),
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

const resource = fields({ name: text, external: flag, labels, driver: limitedTo(/^(bridge|local)$/), file: hostPath });
/** `external: {name: NAME}` is the older way to write `name`. */
const resources = table((value, at) => {
  const older = isObject(value) && isObject(value['external']) && { ...value, ...value['external'], external: true };
  return resource(older || (value ?? {}), at);
});

export const composeFile = fields({
  version: (_, { warn, path }) => warn('the attribute `version` is obsolete, it will be ignored', path),
  name: text,
  services: table(service),
  networks: resources,
  volumes: resources,
  secrets: resources,
});

export type Service = ReturnType<typeof service>;
export type Model = Required<Omit<ReturnType<typeof composeFile>, 'version'>>;
