// Validates the flags of `whatif`.

import type { Flags } from '../../base/command/flags.ts';
import { quantityMilliValue, quantityValue, tryParseQuantity } from '../../kubernetes/api/quantity.ts';
import { type AcceptPattern, parseAccept } from './accept.ts';
import { nodeFlags } from './flag-specs.ts';
import { checkLimit } from './input/limits.ts';
import { defaultNodeCount, type NodeFlags } from './input/nodes.ts';
import type { FileSelection } from './input/read-manifests.ts';
import type { TimingFlags } from './input/timing.ts';
import type { RunOptions } from './report.ts';

export const maxSeeds = 100;
const maxBudget = 10_000;
export const maxDurationMs = 30 * 60_000;
/** Catches a size without its unit. */
const minNodeMemory = '1Mi';

/** What one call asks for. Without `paths`, it tests the cluster. */
export interface WhatIfRequest extends FileSelection, TimingFlags, NodeFlags {
  options: RunOptions;
  accept: AcceptPattern[];
  json: boolean;
}

export function wholeNumber(flags: Flags, name: string, max = Number.POSITIVE_INFINITY): number {
  const value = flags.int(name);
  if (value >= 1 && value <= max) return value;
  const range = Number.isFinite(max) ? `from 1 to ${max}` : 'at least 1';
  throw new Error(`--${name} must be ${range}, not ${flags.string(name)}`);
}

function milliseconds(flags: Flags, name: string): number {
  const value = flags.duration(name);
  if (value >= 0 && value <= maxDurationMs) return value;
  throw new Error(`--${name} must be from 0s to ${maxDurationMs / 60_000}m, not ${flags.string(name)}`);
}

function cores(text: string): number {
  const quantity = tryParseQuantity(text);
  const value = quantity ? quantityMilliValue(quantity) / 1000 : 0;
  if (value > 0 && value <= 1_000_000) return value;
  throw new Error(`--node-cpu must be a number of cores, such as 2 or 500m, not ${JSON.stringify(text)}`);
}

function bytes(text: string): number {
  const quantity = tryParseQuantity(text);
  const value = quantity ? quantityValue(quantity) : 0;
  if (value >= quantityValue(minNodeMemory) && Number.isSafeInteger(value)) return value;
  throw new Error(`--node-memory must be a size with its unit, such as 4Gi, not ${JSON.stringify(text)}`);
}

function readNodeFlags(flags: Flags): NodeFlags {
  const given: NodeFlags = {};
  if (flags.changed('nodes')) given.nodes = wholeNumber(flags, 'nodes');
  const count = given.nodes ?? defaultNodeCount;
  checkLimit('nodes', count);
  if (flags.changed('zones')) given.zones = wholeNumber(flags, 'zones');
  if ((given.zones ?? 0) > count) throw new Error(`--zones=${given.zones} needs as many nodes, and there are ${count}`);
  if (flags.changed('node-cpu')) given.nodeCpu = cores(flags.string('node-cpu'));
  if (flags.changed('node-memory')) given.nodeMemoryBytes = bytes(flags.string('node-memory'));
  return given;
}

function readOptions(flags: Flags): RunOptions {
  const faults = flags.int('faults');
  if (faults !== 1 && faults !== 2) throw new Error(`--faults must be 1 or 2, not ${flags.string('faults')}`);
  if (faults === 1 && flags.changed('budget')) throw new Error('--budget limits the pairs of --faults=2');
  return { faults, seeds: wholeNumber(flags, 'seeds', maxSeeds), budget: wholeNumber(flags, 'budget', maxBudget) };
}

/** Checks -f, -n and -o, which `explore` has too. */
export function checkSharedFlags(flags: Flags): void {
  // An unset variable in a script must not select the cluster or the current folder.
  if (flags.list('filename').includes('')) throw new Error('-f needs a file, a folder, or - for standard input');
  if (flags.changed('namespace') && !flags.string('namespace')) throw new Error('-n needs the name of a namespace');
  const output = flags.string('output');
  if (flags.changed('output') && output !== 'json') {
    throw new Error(`unknown output format ${JSON.stringify(output)}; use -o json`);
  }
}

/** Throws for a value that is out of range, or flags that do not go together. */
export function readRequest(flags: Flags): WhatIfRequest {
  checkSharedFlags(flags);
  const paths = flags.list('filename');
  const needsFiles = [...nodeFlags.map(({ name }) => name), 'recursive'].find((name) => flags.changed(name));
  if (needsFiles && paths.length === 0) throw new Error(`--${needsFiles} needs -f`);
  return {
    paths: [...new Set(paths)],
    recursive: flags.bool('recursive'),
    ...(flags.changed('namespace') && { namespace: flags.string('namespace') }),
    ...(flags.changed('startup') && { startupMs: milliseconds(flags, 'startup') }),
    ...(flags.changed('shutdown') && { shutdownMs: milliseconds(flags, 'shutdown') }),
    ...readNodeFlags(flags),
    options: readOptions(flags),
    accept: flags.list('accept').map(parseAccept),
    json: flags.changed('output'),
  };
}
