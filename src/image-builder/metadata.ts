// The instructions that change only an image's configuration.

import { nanosecondsPerMs, parseDuration } from '../api/time.ts';
import type { DockerConfig } from '../image-store/oci-image.ts';
import { maxPort } from '../lib/integer-limits.ts';
import { type Instruction, jsonArray, parseInstruction, splitWords } from './dockerfile.ts';

interface Lexer {
  /** Expands variables and removes quotes. */
  expand(text: string): string;
  escapeCharacter: string;
}

/** Splits "NAME=value" at the first equals sign. */
export function splitAssignment(text: string): [name: string, value: string | undefined] {
  const at = text.indexOf('=');
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)];
}

export const environmentOf = ({ Env }: DockerConfig) =>
  new Map((Env ?? []).map(splitAssignment).map(([name, value = '']) => [name, value]));

export const formatEnvironment = (variables: Iterable<[string, string]>): string[] =>
  [...new Map(variables)].map(([name, value]) => `${name}=${value}`);

export const commandOf = (text: string, { Shell }: DockerConfig): string[] =>
  jsonArray(text) ?? [...(Shell ?? ['/bin/sh', '-c']), text];

function pairsOf({ keyword, rest }: Instruction, { expand, escapeCharacter }: Lexer): [string, string][] {
  const words = splitWords(rest, escapeCharacter);
  const [first = ''] = words;
  if (!first.includes('=')) {
    if (words.length < 2) throw new Error(`${keyword} must have two arguments`);
    return [[expand(first), expand(rest.slice(first.length).trim())]];
  }
  return words.map(splitAssignment).map(([name, value]) => {
    if (value === undefined) {
      throw new Error(`Syntax error - can't find = in "${name}". Must be of the form: name=value`);
    }
    if (!name) throw new Error(`${keyword} names can not be blank`);
    return [expand(name), expand(value)];
  });
}

const portRange = /^(?:.*:)?(?<from>\d+)(?:-(?<to>\d+))?(?:\/(?<protocol>tcp|udp|sctp))?$/;

/** Expands an operand of EXPOSE: "80-81" gives "80/tcp" and "81/tcp". */
function portsOf(text: string): string[] {
  const { from, to, protocol = 'tcp' } = portRange.exec(text.toLowerCase())?.groups ?? {};
  const first = Number(from);
  const last = Number(to ?? from);
  if (!from || first > last || last > maxPort) throw new Error(`invalid containerPort: ${text}`);

  const ports: string[] = [];
  for (let port = first; port <= last; port++) ports.push(`${port}/${protocol}`);
  return ports;
}

/** A number of retries, or a duration in nanoseconds. Undefined if the value is invalid. */
function parseHealthFlag(name: string, value: string): number | undefined {
  if (name === 'retries') return /^\d+$/.test(value) ? Number(value) : undefined;
  const ms = parseDuration(value);
  if (ms === undefined || ms < 0) return undefined;
  return Math.round(ms * nanosecondsPerMs);
}

/** "StartPeriod" for "start-period". */
const pascalCase = (name: string) => name.replace(/(?:^|-)(\w)/g, (_, letter) => letter.toUpperCase());

function healthcheckOf({ rest, flags }: Instruction): object {
  if (/^none$/i.test(rest)) return { Test: ['NONE'] };
  const command = /^cmd\s+(?<command>.+)/i.exec(rest)?.groups?.command;
  if (!command) {
    const [type] = rest.split(/\s/);
    throw new Error(`Unknown type "${type}" in HEALTHCHECK (try CMD)`);
  }

  const options = flags.map(({ name, value }) => {
    const number = parseHealthFlag(name, value);
    if (number === undefined) throw new Error(`invalid value "${value}" for --${name}`);
    return [pascalCase(name), number];
  });
  const words = jsonArray(command);
  return { Test: words ? ['CMD', ...words] : ['CMD-SHELL', command], ...Object.fromEntries(options) };
}

/** The fields of `config` that an instruction replaces. */
export function configChange(instruction: Instruction, config: DockerConfig, lexer: Lexer): DockerConfig {
  const { keyword, rest, line } = instruction;
  const { expand } = lexer;
  const words = () => expand(rest).split(/\s+/).filter(Boolean);
  const setOf = (keys: string[]) => Object.fromEntries(keys.map((key) => [key, {}]));
  switch (keyword) {
    case 'ENV':
      return { Env: formatEnvironment([...environmentOf(config), ...pairsOf(instruction, lexer)]) };
    case 'LABEL':
      return { Labels: { ...config.Labels, ...Object.fromEntries(pairsOf(instruction, lexer)) } };
    case 'CMD':
      return { Cmd: rest ? commandOf(rest, config) : [] };
    case 'ENTRYPOINT':
      return { Entrypoint: rest ? commandOf(rest, config) : [] };
    case 'USER':
      return { User: expand(rest) };
    case 'STOPSIGNAL':
      return { StopSignal: expand(rest) };
    case 'EXPOSE':
      return { ExposedPorts: { ...config.ExposedPorts, ...setOf(words().flatMap(portsOf)) } };
    case 'VOLUME':
      return { Volumes: { ...config.Volumes, ...setOf(jsonArray(rest)?.map(expand) ?? words()) } };
    case 'HEALTHCHECK':
      return { Healthcheck: healthcheckOf(instruction) };
    case 'ONBUILD': {
      const trigger = parseInstruction(rest, line).keyword;
      if (/^(ONBUILD|FROM|MAINTAINER)$/.test(trigger)) {
        throw new Error(`${trigger} isn't allowed as an ONBUILD trigger`);
      }
      return { OnBuild: [...(config.OnBuild ?? []), rest] };
    }
    case 'SHELL': {
      const Shell = jsonArray(rest);
      if (!Shell?.length) throw new Error('SHELL requires the arguments to be in JSON form');
      return { Shell };
    }
    default:
      throw new Error(`${keyword} is not allowed here`);
  }
}
