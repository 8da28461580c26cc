// Generates a Compose project and the command line that loads it.

import type { Random } from '../../../../src/base/env/random.ts';
import { Choices } from './choices.ts';
import { envFile } from './env-file.ts';
import { commonKeys, labelNames, occasionalKeys, rareKeys, someKeys } from './service.ts';
import { type Slip, saved, withSlip } from './slips.ts';
import { assignments, extension, flag, oneOf } from './values.ts';
import { type Mapping, Marked, type Node, Raw, raw, YamlWriter } from './yaml-writer.ts';

export interface GeneratedProject {
  files: Record<string, Uint8Array>;
  /** The arguments of `docker compose`. */
  line: string;
  /** Those of the shell. */
  variables: Record<string, string>;
  slip: Slip | undefined;
  /** Whether a document or a service overrides another. */
  hasOverrides: boolean;
}

/** The files that `include`, `extends` and a raw `env_file` refer to. */
const fixedFiles = {
  'config/included.yaml': 'services: {included: {image: redis, network_mode: none}}\n',
  'config/common.yaml': 'services: {base: {working_dir: /base, environment: {INHERITED: "1"}}}\n',
  'raw.env': 'RAW="$a" # b\n  # comment\r\n\tPADDED= a \r\nTAG\nPORT\n',
};

const secondDocumentOrExtends = /\bservices:.*\n---\n|\bextends:/s;

const isMapping = (node: Node): node is Mapping => Object.getPrototypeOf(node) === Object.prototype;

function image(choose: Choices): Node {
  const usual = choose.of('nginx', 'redis:7', `busybox:\${TAG:-1.37}`, 'example.com:5000/team/app:1.0');
  return choose.orMistake<Node, Node>(usual, raw('1.10'), raw(''), '$UNSET', raw('2024-01-15'));
}

function serviceKeys(choose: Choices, others: string[], density: number): Mapping {
  const keys = {
    ...someKeys(choose, 0.3 * density, commonKeys(choose, others)),
    ...someKeys(choose, 0.06 * density, occasionalKeys(choose, others)),
    ...someKeys(choose, 0.012 * density, rareKeys(choose)),
  };
  if (keys['deploy'] && !choose.makesMistake(0.5)) {
    for (const key of ['cpus', 'mem_limit', 'container_name', 'scale']) delete keys[key];
  }
  if (keys['network_mode'] && !choose.makesMistake(0.5)) delete keys['networks'];
  return keys;
}

function resources(choose: Choices): Mapping {
  const resource = (driver: string): Node => {
    if (choose.chance(0.5)) return choose.of<Node>(raw(''), raw('null'), {});
    if (choose.chance(0.3)) {
      const external = choose.of<Node>(raw(true), flag(choose), { name: 'outside' });
      return choose.orMistake<Node, Node>({ external }, { external, driver }, { external, name: 'other' });
    }
    return someKeys(choose, 0.3, {
      name: () => oneOf(choose, 'shared', `\${COMPOSE_PROJECT_NAME}-own`),
      driver: () => choose.orMistake(driver, 'other'),
      labels: () => assignments(choose, labelNames),
    });
  };
  const secret = () => {
    const usual = choose.of<Node>({ file: './token.txt' }, { file: '~/key', name: 'k' });
    return choose.orMistake<Node, Node>(usual, {}, { external: raw(true) }, { environment: 'HOME' });
  };
  return {
    volumes: { data: resource('local'), 'db-files': resource('local'), d: raw('') },
    networks: {
      front: resource('bridge'),
      back: resource('bridge'),
      ...someKeys(choose, 0.1, { default: () => resource('bridge') }),
    },
    secrets: { token: secret(), key: secret() },
    ...someKeys(choose, 0.1, { configs: () => ({ settings: { file: './settings.ini' } }) }),
  };
}

function baseFile(choose: Choices, names: string[]): Mapping {
  const anchors = choose.chance(0.35) ? choose.some(['first', 'second'], 2) : [];
  const fragments = anchors.map((name) => [`x-${name}`, new Marked(`&${name}`, serviceKeys(choose, [], 0.6))]);
  const aliases = anchors.map((name) => raw(`*${name}`));
  const hasSharedVariables = choose.chance(0.15);
  const sharedVariables = new Marked('&variables', { MODE: 'shared', PORT: raw(80) });

  const services = names.map((name, index) => {
    let service: Mapping = { image: image(choose), ...serviceKeys(choose, names.slice(0, index), 1) };
    if (service['build'] && choose.chance(0.5)) delete service['image'];
    if (hasSharedVariables && choose.chance(0.6)) {
      service['environment'] = choose.of<Node>(raw('*variables'), { MODE: 'own', '<<': raw('*variables') });
    }
    if (aliases.length > 0 && choose.chance(0.7)) {
      const mergeKey = { '<<': choose.of<Node>(aliases, aliases[0]!) };
      service = choose.of({ ...mergeKey, ...service }, { ...service, ...mergeKey });
    }
    return [name, service];
  });

  return {
    ...someKeys(choose, 0.15, {
      version: () => choose.orMistake<Node, Node>('3.8', raw('3.8'), raw(3)),
      name: () => choose.orMistake<Node, Node>(oneOf(choose, 'shop', 'My Shop', '_a.b'), '$UNSET', raw(2024), '日本'),
      'x-data': () => extension(choose),
    }),
    ...someKeys(choose, 0.03, { include: () => ['config/included.yaml'] }),
    ...Object.fromEntries(fragments),
    ...(hasSharedVariables && { 'x-variables': sharedVariables }),
    services: Object.fromEntries(services),
    ...resources(choose),
  };
}

/** Marks some values with !reset or !override, or leaves them empty. */
function withTags(choose: Choices, mapping: Mapping): Mapping {
  const tagged = (node: Node): Node => {
    if (choose.chance(0.12))
      return new Marked('!reset', choose.of<Node>(raw('null'), raw('null'), raw(''), [], {}, node));
    const mayHaveTag = !(node instanceof Marked) && !(node instanceof Raw && node.text.startsWith('!'));
    if (mayHaveTag && choose.chance(0.12)) return new Marked('!override', node);
    if (choose.makesMistake(0.05)) return raw('');
    return isMapping(node) ? withTags(choose, node) : node;
  };
  const hasTag = (node: Node) => node instanceof Marked || (node instanceof Raw && node.text.startsWith('!'));
  const entries = Object.entries(mapping).map(([key, node]) => [key, hasTag(node) ? node : tagged(node)]);
  return Object.fromEntries(entries);
}

function overrideFile(choose: Choices, names: string[]): Mapping {
  const services = choose.some(names, 3).map((name) => {
    const keys = serviceKeys(choose, names.slice(0, names.indexOf(name)), 1.2);
    if (choose.chance(0.03)) return [name, choose.of<Node>(raw(''), new Marked('!reset', raw('null')))];
    if (choose.chance(0.04)) return [name, new Marked('!override', { image: 'replaced', ...keys })];
    return [name, withTags(choose, keys)];
  });
  if (choose.chance(0.2))
    services.push(['extra', { image: 'added', ...withTags(choose, serviceKeys(choose, names, 1)) }]);
  const { volumes = {}, networks = {} } = resources(choose);
  return {
    services: Object.fromEntries(services),
    ...someKeys(choose, 0.1, {
      name: () => 'renamed',
      'x-data': () => extension(choose),
      volumes: () => volumes,
      networks: () => networks,
    }),
  };
}

/** Adds the Compose files to `texts`, and returns the flags that select them. */
function addComposeFiles(choose: Choices, names: string[], texts: Record<string, string>): string[] {
  const write = (root: Mapping) => new YamlWriter(choose).document(root);
  const override = () => write(overrideFile(choose, names));
  const base = choose.of('compose.yaml', 'compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml');
  const start = choose.chance(0.1) ? choose.of('---\n', '# My project\n\n', '%YAML 1.1\n---\n') : '';
  const secondDocument = choose.chance(0.04) ? `---\n${override()}` : '';
  texts[base] = start + write(baseFile(choose, names)) + secondDocument + (choose.makesMistake(0.02) ? '---\n' : '');

  if (choose.chance(0.3)) {
    const name = choose.of(base, base, 'compose.yml', 'docker-compose.yaml').replace('.', '.override.');
    texts[name] = choose.chance(0.05) ? '# Nothing yet\n' : override();
    if (choose.chance(0.05)) texts['compose.override.yaml'] = override();
  }
  if (!choose.chance(0.25)) return [];
  const overrides = choose.some(['prod.yaml', 'config/ci.yaml'], 2);
  for (const name of overrides) texts[name] = override();
  return [base, ...overrides].map((name) => `-f ${name}`);
}

export function generateProject(random: Random): GeneratedProject {
  const kind = random.next();
  const hasSlip = kind < 0.1;
  const choose = new Choices(random, kind > 0.75);

  const names = choose.some(['web', 'db', 'cache', 'api.v2', 'Worker_1'], 3);
  if (choose.makesMistake(0.02)) names.push('my app');
  const texts: Record<string, string> = {};
  const flags = addComposeFiles(choose, names, texts);
  const composeFiles = Object.keys(texts);

  for (const name of ['app.env', 'config/db.env', 'other.env']) texts[name] = envFile(choose);
  if (choose.chance(0.6)) {
    const settings = choose.chance(0.15) ? choose.of('COMPOSE_PROFILES=debug\n', 'COMPOSE_PROJECT_NAME=dotenv\n') : '';
    texts['.env'] = settings + envFile(choose);
  }

  let slip: Slip | undefined;
  if (hasSlip) {
    const file = choose.chance(0.05) ? '.env' : choose.of(...composeFiles);
    const damaged = withSlip(choose, file, texts[file] ?? 'A=1');
    texts[file] = damaged.text;
    slip = damaged.slip;
  }

  if (choose.chance(0.1)) flags.push(choose.of('--env-file other.env', '--env-file app.env --env-file other.env'));
  if (choose.chance(0.25)) flags.push(choose.of('--profile debug', '--profile debug --profile tools', "--profile '*'"));
  if (choose.chance(0.05)) flags.push(`-p ${choose.orMistake('given', 'Given')}`);
  const selected = choose.chance(0.12) ? [`'${choose.of(...names)}'`] : [];
  const shell = Object.entries({ TAG: 'shell', EMPTY: '', MODE: 'a b', COMPOSE_PROFILES: 'tools, debug' });

  const files = Object.entries(texts).map(([name, text]) => [name, saved(choose, text)]);
  const fixed = Object.entries(fixedFiles).map(([name, text]) => [name, Buffer.from(text)]);
  return {
    files: Object.fromEntries([...files, ...fixed]),
    line: [...flags, 'config', ...selected].join(' '),
    variables: Object.fromEntries(shell.filter(() => choose.chance(0.2))),
    slip,
    hasOverrides: composeFiles.length > 1 || secondDocumentOrExtends.test(texts[composeFiles[0]!]!),
  };
}
