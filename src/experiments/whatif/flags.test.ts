import { expect, test } from 'vitest';
import { Flags } from '../../base/command/flags.ts';
import { whatIfFlags } from './flag-specs.ts';
import { readRequest } from './flags.ts';
import { defaultOptions } from './report.ts';

function read(line: string) {
  const flags = new Flags(whatIfFlags);
  flags.parse(line.split(' ').filter(Boolean));
  return readRequest(flags);
}

test('without flags, nothing overrides what is observed', () => {
  expect(read('')).toEqual({ paths: [], recursive: false, options: defaultOptions, accept: [], json: false });
});

test('reads every flag', () => {
  const nodes = '--nodes 4 --zones=2 --node-cpu=500m --node-memory=2Gi --accept=sts/db --accept svc/shop/db-0';
  expect(read(`-Rf a -f - -n shop -ojson --faults=2 --budget=7 --seeds=5 --startup=0s --shutdown=1m ${nodes}`)).toEqual(
    {
      paths: ['a', '-'],
      recursive: true,
      namespace: 'shop',
      json: true,
      accept: [
        { kind: 'sts', name: 'db' },
        { kind: 'svc', namespace: 'shop', name: 'db-0' },
      ],
      options: { faults: 2, budget: 7, seeds: 5 },
      startupMs: 0,
      shutdownMs: 60_000,
      nodes: 4,
      zones: 2,
      nodeCpu: 0.5,
      nodeMemoryBytes: 2 ** 31,
    },
  );
});

test.each([
  ['--filename=', '-f needs a file'],
  ['--namespace=', '-n needs the name'],
  ['-o yaml', 'unknown output format "yaml"'],
  ['--faults=3', '--faults must be 1 or 2'],
  ['--budget=5', 'pairs of --faults=2'],
  ['--seeds=0', '--seeds must be from 1 to 100'],
  ['--startup=5', 'missing unit'],
  ['--startup=-1s', '--startup must be from 0s'],
  ['--nodes=2', '--nodes needs -f'],
  ['-f a --nodes=0', '--nodes must be at least 1'],
  ['-f a --nodes=99999999999', 'too large'],
  ['-f a --zones=4', 'there are 3'],
  ['-f a --node-cpu=many', 'a number of cores'],
  ['-f a --node-memory=4', 'with its unit'],
])('refuses %s', (line, message) => expect(() => read(line)).toThrow(message));
