// The flags of `explore`, the same in the terminal and for `drydock explore`. `drydock --help` loads this file.

import { array, duration, type FlagSpec, int, strings, text } from '../../base/command/flags.ts';
import { formatDuration } from '../../base/lib/go-duration.ts';
import { defaults, faultLimit } from './search.ts';

export const exploreFlags: FlagSpec[] = [
  array('filename', 'A change: apply this file, this folder, or - (standard input)', { short: 'f' }),
  array('delete', 'A change: delete KIND/NAME, and wait until it is gone'),
  text('namespace', 'The namespace of objects that name none', { short: 'n' }),
  array('invariant', "A CEL expression that must be true after every write, such as 'size(pods) <= 3'"),
  array('exclude', 'Do not compare these objects, or this field of them: KIND[/NAME][:FIELD]'),
  strings('controllers', 'The built-in controllers that may run, such as -replicaset-controller (default: all)'),
  int('faults', `The most faults in one run, 1 to ${faultLimit}`, {
    default: `${defaults.maxFaults}`,
    choices: Array.from({ length: faultLimit }, (_, i) => `${i + 1}`),
  }),
  duration('budget', 'The time after which no further run starts', { default: formatDuration(defaults.budgetMs) }),
  text('replay', 'Repeat only the run with this token, and show its steps'),
  text('output', 'Output format: json', { short: 'o', choices: ['json'] }),
];

export const exploreNotes = [
  'Each -f and --delete is one change, in the order given. They are made in a simulated cluster, first without faults,',
  'and then with crashes, lost responses, conflicts and stale caches at every point.',
  'Exit code: 0 if nothing was found, 1 for a failure, 2 for bad usage or input, 3 if the search did not finish.',
];

/** A run of a command takes seconds. */
export const commandDefaults = { maxFaults: 1, budgetMs: 10 * 60_000 };

/** Only for `drydock explore -- COMMAND`. */
export const commandFlags: FlagSpec[] = [
  duration('quiet-period', 'The longest pause in the work of a command. A wrong state is given ten times as long', {
    default: '2s',
  }),
];

export const commandNotes = [
  'With -- COMMAND in place of PROGRAM.ts, it runs a controller in any language with KUBECONFIG set, in real time.',
  `The defaults are then --faults=${commandDefaults.maxFaults} and --budget=${formatDuration(commandDefaults.budgetMs)}.`,
];
