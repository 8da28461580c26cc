// The flags of `whatif`, the same in the terminal and for `drydock whatif`. `drydock --help` loads this file.

import { array, bool, duration, type FlagSpec, int, text } from '../../base/command/flags.ts';
import { defaultOptions } from './report.ts';

export const nodeFlags = [
  int('nodes', 'With -f: simulate this many nodes'),
  int('zones', 'With -f: spread the nodes over this many zones'),
  text('node-cpu', 'With -f: the allocatable CPU of each node, such as 2 or 500m'),
  text('node-memory', 'With -f: the allocatable memory of each node, such as 4Gi'),
];

export const whatIfFlags: FlagSpec[] = [
  array('filename', 'Test a file, a folder or - (standard input) instead of the cluster', { short: 'f' }),
  bool('recursive', 'With -f: also read the subfolders', { short: 'R' }),
  text('namespace', 'Test only this namespace. With -f: the namespace of objects that name none', { short: 'n' }),
  text('output', 'Output format: json', { short: 'o', choices: ['json'] }),
  array('accept', 'Show this object, but leave it out of the result: KIND/NAME or KIND/NAMESPACE/NAME'),
  int('faults', 'With 2, also try pairs of disruptions', { default: `${defaultOptions.faults}`, choices: ['1', '2'] }),
  int('budget', 'The most pairs to try', { default: `${defaultOptions.budget}` }),
  int('seeds', 'The number of pod placements to try', { default: `${defaultOptions.seeds}` }),
  duration('startup', 'The time that every container needs before it serves, instead of the observed or assumed one'),
  duration('shutdown', 'The time that every container needs to exit after SIGTERM'),
  ...nodeFlags,
];
