// Where our `config` may differ from the real one, although no warning names that very key.
// docs/docker/compose.md states those that a user is likely to meet.

import { isDeepStrictEqual } from 'node:util';
import { cleanPath } from '../../../src/base/files/path.ts';
import type { GeneratedProject } from './generator/project.ts';

export interface Difference {
  /** Such as ['services', 'web', 'ports', '0']. */
  path: string[];
  ours: unknown;
  real: unknown;
  /** The keys of the mapping that has, or would have, our value. */
  ourSiblings: string[];
}

interface Case extends Difference {
  warnings: string[];
  project: GeneratedProject;
}

const textOf = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

function envTextsOf({ files }: GeneratedProject): string[] {
  const envFiles = Object.entries(files).filter(([name]) => name.endsWith('.env'));
  return envFiles.map(([, bytes]) => textOf(bytes));
}

const longPort = /target: (?:[|>]-\s+)?['"]?[\d$]/g;

const knownDifferences: Record<string, (difference: Case) => boolean> = {
  'an env file refers to a variable that only we reset'({ path, warnings, project }) {
    const reset = `: services.${path[1]}.environment.`;
    const names = warnings.map((line) => line.split(reset)[1]?.split(' is reset here')[0]).filter(Boolean);
    const envText = envTextsOf(project).join('\n').replaceAll('${', '$');
    return path[2] === 'environment' && names.some((name) => envText.includes(`$${name}`));
  },

  'an absolute host path is printed without "..", "//" and a final "/"': ({ path, ours, real }) =>
    /^(source|context|file)$/.test(path.at(-1)!) && typeof real === 'string' && ours === cleanPath(real),

  // An upstream fault: it takes the name for the value of a variable without a name.
  'a bare name on the last line of an env file, without a line break, is a name'({ path, ours, real, project }) {
    if (path.at(-2) !== 'environment') return false;
    const name = path.at(-1) || real;
    const lastLines = envTextsOf(project).map((text) => text.split('\n').at(-1)!);
    const isBareAtEnd = lastLines.some((line) => line.replace(/^export\s/, '').trim() === name);
    return isBareAtEnd && (path.at(-1) !== '' || ours === undefined);
  },

  // An upstream fault: it compares a number in `published` with the string of the short syntax.
  'a port that is written in both syntaxes is listed once'({ path, ours, real }) {
    if (path.at(-1) !== 'ports' || !Array.isArray(ours) || !Array.isArray(real)) return false;
    const bindings = (ports: Record<string, unknown>[]) =>
      ports.map(({ host_ip = '0.0.0.0', published, target, protocol }) => `${[host_ip, published, target, protocol]}`);
    return isDeepStrictEqual(bindings(ours), [...new Set(bindings(real))]);
  },

  // Real Compose first merges the long forms, so a short one between two of them wins.
  'of three entries for one port, the last is used'({ path, ours, real, project }) {
    const longPorts = Object.values(project.files).flatMap((bytes) => textOf(bytes).match(longPort) ?? []);
    const realHasDefault = (ours === 'host' && real === 'ingress') || (ours === '0.0.0.0' && real === undefined);
    return path[2] === 'ports' && realHasDefault && longPorts.length > 1;
  },

  // An upstream fault: it collects them in a variable or label named #extensions.
  'a variable or label may start with x-'({ path, ours, real, ourSiblings }) {
    if (!/^(environment|labels|args)$/.test(path.at(-2)!)) return false;
    if (path.at(-1) !== '#extensions') return path.at(-1)!.startsWith('x-') && real === undefined;
    return ours === undefined && ourSiblings.some((name) => name.startsWith('x-') && `${real}`.includes(`${name}:`));
  },
};

/** The name of the known difference, if it is one. */
export function knownAs(difference: Case): string | undefined {
  return Object.keys(knownDifferences).find((name) => knownDifferences[name]?.(difference));
}

/** Whether the real program may never see the value that our message is about. */
function mayBeReplaced(message: string, { hasOverrides }: GeneratedProject): boolean {
  return hasOverrides || /\.(volumes|ports)\.\d+[. ]/.test(message);
}

const checkedAfterMerge = [
  /must be a (boolean|whole number)/,
  /\.extra_hosts must be a list|\.(environment|args|labels) must be a mapping/,
  /\.(volumes|ports)\.\d+\.\S+ must be/,
  /needs a (source|type)/,
  /is an unsupported value/,
  /\.(environment|args|labels)\.\S+ must be a string/,
];

const knownRefusals: Record<string, (error: string, project: GeneratedProject) => boolean> = {
  'an unsupported key or value': (error) => error.includes('not supported here'),
  // Real Compose leaves these to `up`, which then fails.
  'an unknown restart policy': (error) => /\.restart must be no, always/.test(error),
  'a Windows path': (error) => error.includes('has a Windows path'),
  'a variable without a name': (error) => error.includes('a value has no name'),
  // Real Compose drops the fraction.
  'retries that are not a whole number': (error) => error.includes('retries must be a whole number'),
  // Real Compose makes it part of the key, which then belongs to another mapping.
  'a no-break space in the indentation': (error, { slip }) =>
    slip?.name === 'no-break spaces as indentation' && error.includes('no-break space in the indentation'),
  'a project without services': (error) => error.includes('it has no services'),

  // Real Compose checks references before it enables the profiles of a named service.
  'a broken reference in a service that only a named service enables': (error, { line, files }) =>
    /invalid compose project|dependency cycle/.test(error) &&
    !line.endsWith('config') &&
    Object.values(files).some((bytes) => textOf(bytes).includes('profiles:')),

  // Real Compose checks these only after the merge, which may replace a value or convert it.
  'an invalid value that a later file or list item may replace': (error, project) =>
    mayBeReplaced(error, project) && checkedAfterMerge.some((pattern) => pattern.test(error)),
};

/** The reason for an error of ours on a project that the real program accepts, if it is a known one. */
export function knownRefusal(error: string, project: GeneratedProject): string | undefined {
  return Object.keys(knownRefusals).find((name) => knownRefusals[name]?.(error, project));
}
