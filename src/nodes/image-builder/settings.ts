// The instructions that change only a stage's variables and its image's configuration.
// Each returns its entry in the image's history, in BuildKit's format. None takes longer as the configuration grows.

import { compareStrings } from '../../base/lib/compare-strings.ts';
import { formatDuration, nanosecondsPerMs } from '../../base/lib/go-duration.ts';
import { quote } from '../../base/lib/go-template/format.ts';
import { linuxSignals } from '../../kubernetes/api/validation/pods/signals.ts';
import type { DockerConfig, HealthConfig } from '../image-store/oci-image.ts';
import { expand, type Scope } from './expand.ts';
import type { Instruction } from './instruction.ts';
import { commandOf } from './metadata.ts';
import { checkVolumes, healthcheckOf, pairsOf, shellOf, triggerOf } from './operands.ts';
import { portsOf } from './ports.ts';
import { withHint } from './problems.ts';

export interface Settings extends Scope {
  /** Its `Env` is outdated until the stage's image is read. */
  config: DockerConfig;
  env: Map<string, string>;
  /** The variables of ARG and ENV. The later instruction wins. */
  variables: Map<string, string>;
}

type Apply = (instruction: Instruction, settings: Settings) => string | undefined;

/** Stores even the key "__proto__". */
function put<T>(record: Record<string, T>, key: string, value: T): void {
  Object.defineProperty(record, key, { value, enumerable: true, writable: true, configurable: true });
}

function addToSet(config: DockerConfig, field: 'ExposedPorts' | 'Volumes', keys: string[]): void {
  if (keys.length === 0) return;
  config[field] ??= {};
  for (const key of keys) put(config[field], key, {});
}

const quotedList = (words: readonly string[]) => `[${words.map(quote).join(' ')}]`;
const plainList = (words: readonly string[]) => `[${words.join(' ')}]`;
const pairList = (pairs: string[][]) => pairs.map((pair) => pair.join('=')).join(' ');

/** All values see the variables from before the instruction. */
const expandedPairs = (instruction: Instruction, scope: Scope) =>
  pairsOf(instruction).map(([name, value]): [string, string] => [expand(name, scope), expand(value, scope)]);

/** Go's %q of the struct. */
function describeHealthcheck(health: HealthConfig): string {
  const { Test = [], Interval = 0, Timeout = 0, StartPeriod = 0, StartInterval = 0, Retries = 0 } = health;
  const durations = [Interval, Timeout, StartPeriod, StartInterval].map((nanos) =>
    formatDuration(nanos / nanosecondsPerMs),
  );
  const retries = quote(String.fromCharCode(Retries)).slice(1, -1);
  return `&{${quotedList(Test)} ${durations.map(quote).join(' ')} '${retries}'}`;
}

function isSignal(text: string): boolean {
  if (/^[-+]?\d+$/.test(text)) return Number(text) !== 0;
  return linuxSignals.includes(`SIG${text.toUpperCase().replace(/^SIG/, '')}`);
}

const instructions: Record<string, Apply> = {
  ENV(instruction, settings) {
    const pairs = expandedPairs(instruction, settings);
    for (const [name, value] of pairs) {
      settings.env.set(name, value);
      settings.variables.set(name, value);
    }
    return pairList(pairs);
  },
  LABEL(instruction, settings) {
    const pairs = expandedPairs(instruction, settings);
    settings.config.Labels ??= {};
    for (const [name, value] of pairs) put(settings.config.Labels, name, value);
    return pairList(pairs);
  },
  CMD({ rest }, { config }) {
    config.Cmd = commandOf(rest, config);
    return quotedList(config.Cmd);
  },
  ENTRYPOINT({ rest }, { config }) {
    config.Entrypoint = commandOf(rest, config);
    return quotedList(config.Entrypoint);
  },
  USER({ rest }, settings) {
    settings.config.User = expand(rest, settings);
    return settings.config.User;
  },
  STOPSIGNAL({ rest }, settings) {
    const signal = expand(rest, settings);
    if (!isSignal(signal))
      throw new Error(withHint(`invalid signal: ${signal}`, 'Use a name such as SIGTERM, or its number.'));
    settings.config.StopSignal = signal;
    return signal;
  },
  EXPOSE({ operands }, settings) {
    const words = operands.toSorted(compareStrings).flatMap((operand) => expand(operand, settings).match(/\S+/g) ?? []);
    const ports = words.flatMap((word) => {
      const range = portsOf(word);
      settings.budget.spend(plainList(range).length);
      return range;
    });
    addToSet(settings.config, 'ExposedPorts', ports);
    return plainList(ports);
  },
  VOLUME({ operands }, settings) {
    const paths = operands.map((operand) => expand(operand.trim(), settings));
    checkVolumes(paths);
    addToSet(settings.config, 'Volumes', paths);
    return plainList(paths);
  },
  HEALTHCHECK(instruction, { config }) {
    config.Healthcheck = healthcheckOf(instruction);
    return describeHealthcheck(config.Healthcheck);
  },
  SHELL(instruction, { config }) {
    config.Shell = shellOf(instruction);
    return plainList(config.Shell);
  },
  ONBUILD(instruction, { config }) {
    config.OnBuild ??= [];
    config.OnBuild.push(triggerOf(instruction));
    return undefined;
  },
};

/** Returns the instruction's entry in the history, if it has one. */
export function applySetting(instruction: Instruction, settings: Settings): string | undefined {
  const { keyword } = instruction;
  const apply = instructions[keyword];
  if (!apply) throw new Error(`${keyword} is not allowed here`);
  const description = apply(instruction, settings);
  return description === undefined ? undefined : `${keyword} ${description}`;
}
