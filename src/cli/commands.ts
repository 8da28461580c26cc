// The subcommands and flags of `drydock`. Each implementation is loaded on demand, which keeps --help quick.

import { pageCommands } from '#page-commands';
import { array, bool, duration, type Flags, int, strings, text } from '../base/command/flags.ts';
import type { CommandNode } from '../base/command/tree.ts';
import { commandFlags, commandNotes, exploreFlags, exploreNotes } from '../experiments/explore/flag-specs.ts';
import { whatIfFlags } from '../experiments/whatif/flag-specs.ts';

export interface Call {
  flags: Flags;
  args: string[];
  /** Whether `args` followed `--`, and are another program's command line. */
  hasCommand?: boolean;
  /** The module that worker threads start. */
  entry: URL;
}

export interface Command extends CommandNode {
  commands?: Command[];
  /** The least and the most operands. Default: none. */
  arity?: [min: number, max: number];
  /** The operands are another program's command line, and follow `--`. With `arity`, only if there is a `--`. */
  runsCommand?: boolean;
  /** Printed below the flags in the help. */
  notes?: string[];
  /** Default: 1. */
  usageExitCode?: number;
  run(call: Call): Promise<void>;
}

const outboundFlags = [
  array('allow', 'Allow downloads from this local or private host'),
  array('registry-mirror', 'Mirror to try first: URL for Docker Hub, or REGISTRY=URL, pypi=URL, npm=URL, debian=URL'),
];
const buildFlags = [...outboundFlags, bool('offline', "Build the course's images without the internet")];
const contentFlags = [
  ...outboundFlags,
  text('course', 'Serve the course in this directory. A reload shows your edits'),
  text('directory', 'Serve a different build of the page'),
];
const siteFlags = [
  ...contentFlags,
  int('port', 'Port to listen on. 0 picks a free one', { default: process.env['PORT'] ?? '4173' }),
  bool('open', 'Open the page in a browser'),
  bool('offline', 'Block outbound requests, except to allowed hosts and mirrors'),
];
const hostAccessFlag = strings(
  'allow-host-access',
  "Allow pods that can become root on the Docker engine's host: in all namespaces, or with =NAMESPACE in one",
  { bare: 'true' },
);
const addonsFlag = strings('addons', 'Add-ons to enable, such as gateway-api,knative-serving');
const publishFlag = array('publish', 'Publish a port of the cluster at another local port: LOCAL:CLUSTER, as 8080:80');
const dryRunFlag = bool('dry-run', 'Print what would be done with Docker, without doing it');
const recoverFlag = bool(
  'recover',
  'Recover a damaged data directory up to the last good record, and keep the old files',
);
const storageFlags = [text('data-dir', 'Data directory (default: in memory)'), recoverFlag];
const recoverNote = 'Run without --recover first, to see what would be lost.';

const commands: Command[] = [
  {
    use: 'up',
    short: 'Start or resume a cluster whose nodes run on your Docker engine',
    flags: [
      ...contentFlags,
      int('nodes', 'Number of nodes, 1 to 8 (default: as many as the cluster has, or 2 for a new one)'),
      text('config', "kind's configuration file, or - for standard input: nodes, labels, ports and mounts"),
      array('mount', 'Make a folder of this computer a path of the nodes, for hostPath volumes: HOST:NODE[:ro]'),
      array('allow-mount', 'Consent to mounts in this folder, if it is outside the current one'),
      addonsFlag,
      hostAccessFlag,
      publishFlag,
      dryRunFlag,
      array('docker', "The engine's socket (default: the one that the docker command uses)"),
      bool('foreground', 'Keep running in this process until Ctrl-C, as for CI'),
      recoverFlag,
      bool('update-kubeconfig', 'Also add the context drydock-up to your own kubeconfig'),
      bool('no-open', "Print the page's URL without opening a browser"),
      int('port', 'Port of the page (default: the last one used, or the first free one from 4173)'),
      bool('offline', "Use bundled images without asking their registries, and block the page's outbound requests"),
    ],
    notes: [
      'It returns when the nodes are Ready, and the cluster keeps running.',
      'Settings are stored for the next run. An empty value clears one, as in --mount=',
      'drydock down stops the cluster. In a checkout: npm start -- up [options]',
    ],
    run: pageCommands.up,
  },
  {
    use: 'down',
    short: 'Stop the cluster of drydock up, and remove its containers, networks, images and kubeconfig',
    flags: [
      bool('volumes', 'Also delete its objects and data volumes. The next drydock up starts a new cluster'),
      array('docker', "The engine's socket (default: the one that drydock up used)"),
      text('data-dir', 'Remove the stopped cluster of drydock serve --data-dir instead. The directory is kept'),
    ],
    notes: ["The cluster's objects and data volumes are kept for the next drydock up."],
    run: async (call) => (await import('./down.ts')).down(call),
  },
  {
    use: 'doctor',
    short: 'Test whether a cluster works on your Docker engine, and print a report for a bug',
    flags: [array('docker', "The engine's socket (default: that of the running cluster, or the one that docker uses)")],
    notes: [
      'It tests the running cluster of drydock up, or else a temporary one, which it removes.',
      'Exit code: 0 if no check failed, 1 if one did, 2 if the state of the running cluster left one unverified.',
    ],
    run: pageCommands.doctor,
  },
  {
    use: 'class',
    short: 'Serve the page on the local network, with a progress board for the teacher',
    flags: [
      ...siteFlags,
      text('host', 'Address to listen on', { default: '0.0.0.0' }),
      bool('new', 'Start another class, with new links and an empty board'),
      bool('erase', 'Delete the stored names and progress of all classes, and exit'),
    ],
    run: pageCommands.class,
  },
  {
    use: 'grade PATH...',
    short: 'Grade programming assignments: .ts files, submissions or folders',
    arity: [1, Number.POSITIVE_INFINITY],
    flags: [
      text('assignment', 'Grade every file for this assignment (default: from the submission or the file name)'),
      int('first-seed', 'First seed of each stage. 1 gives the seeds of Test in the page (default: random)'),
      array('stage', 'Run only this stage'),
      text('output', "table, csv, json, or gradescope for one student's results.json", {
        short: 'o',
        default: 'table',
      }),
      int('jobs', 'Files to grade in parallel (default: the number of cores, up to 4)'),
      int('timeout', 'Fail a stage that completes no seed for this many seconds', { default: '120' }),
      int('points', 'For gradescope: the points for each stage', { default: '1' }),
      text('visibility', 'For gradescope: visible, after_due_date or after_published', { default: 'visible' }),
    ],
    notes: [
      'Exit code: 0 if every stage passed, 1 if the command could not run, 2 if a stage failed, 3 if a file was not graded.',
      'The format gradescope needs --assignment, and exits with 0 whenever it writes a report.',
      "Reference solutions are public in Drydock's source code.",
    ],
    run: async (call) => (await import('./grade.ts')).gradeFiles(call),
  },
  {
    use: 'starter ASSIGNMENT [DIR]',
    short: "Write an assignment's starter code and type declarations, for your own editor",
    // Without an operand, it lists the assignments.
    arity: [0, 2],
    run: async ({ args }) => (await import('./starter.ts')).writeStarter(args[0], args[1]),
  },
  {
    use: 'init DIR',
    short: 'Write a small course to start from',
    arity: [1, 1],
    run: async ({ args }) => (await import('./init.ts')).initCourse(args[0]!),
  },
  {
    use: 'check DIR',
    short: 'Check a course, a lesson or an exam task against its solutions',
    arity: [1, 1],
    flags: [
      ...buildFlags,
      text('nodes', 'auto, hollow (a fast simulation that runs no containers) or linux', { default: 'auto' }),
      bool('static', 'Check only the files, and run nothing'),
      bool('strict', 'Also fail on unverified lessons, and on warnings other than guessable quizzes'),
      int('timeout', 'Fail a lesson if one action takes this many seconds', { default: '600' }),
    ],
    notes: [
      'Exit code: 0 without errors, 1 if the command could not run, 2 if there are errors, 3 if only --strict failed.',
    ],
    run: pageCommands.check,
  },
  {
    use: 'export SITE',
    short: 'Write the page into a directory for static hosting, or update a previous export',
    arity: [1, 1],
    flags: [
      ...buildFlags,
      text('course', 'Publish the course in this directory instead of the bundled one'),
      text('report-url', 'The https: or mailto: address that Help links to for bug reports'),
      bool('prune', 'Delete the files of earlier exports now, instead of keeping them for open tabs'),
    ],
    run: pageCommands.export,
  },
  {
    use: 'whatif -f PATH',
    short: 'Simulate failures, and report which ones the application in some manifests survives',
    examples: ['helm template shop ./chart | drydock whatif -f - --nodes=5 --zones=3'],
    flags: whatIfFlags,
    notes: [
      "Containers are simulated: it judges placement, readiness and endpoints, not the application's code or data.",
      'Exit code: 0 if every Service keeps a working endpoint and nothing is stuck, 1 if not or if a Service or workload',
      'could not be modelled, 2 for bad usage or input.',
    ],
    usageExitCode: 2,
    run: async (call) => (await import('./whatif.ts')).whatIf(call),
  },
  {
    use: 'explore PROGRAM.ts -f FILE',
    short: 'Try every crash and stale read of a controller, and show the shortest failure',
    examples: [
      'drydock explore operator.ts -f crd.yaml -f small.yaml -f large.yaml --delete=database/db',
      'drydock explore -f crd.yaml -f small.yaml -- python3 operator.py',
    ],
    arity: [1, 1],
    runsCommand: true,
    flags: [
      ...exploreFlags,
      int('threads', 'Runs in parallel (default: the number of cores, or 1 for a command)'),
      ...commandFlags,
    ],
    notes: [...exploreNotes, ...commandNotes],
    usageExitCode: 2,
    run: async (call) =>
      call.hasCommand
        ? (await import('./explore-command.ts')).exploreCommand(call.args, call.flags)
        : (await import('./explore.ts')).explore(call),
  },
  {
    use: 'serve',
    short: 'Run a cluster without a browser, for kubectl and other clients',
    examples: ['drydock serve --hollow-nodes=3 --kubeconfig-out=kubeconfig', 'drydock serve -- go test ./...'],
    runsCommand: true,
    flags: [
      int('secure-port', 'HTTPS port. 0 picks a free one', { default: '6443' }),
      text('bind-address', 'Address to listen on', { default: '127.0.0.1' }),
      text('kubeconfig-out', 'Write a kubeconfig for the administrator to this file'),
      text('token-auth-file', 'Static tokens, as CSV: token,user,uid,"group1,group2"'),
      text('etcd-servers', 'Use the etcd servers at these URLs (v3 JSON gateway) instead of the built-in etcd'),
      int('etcd-members', 'Built-in etcd members: 1, 3 or 5 (default: 3 with --data-dir, otherwise 1)'),
      duration('etcd-compaction-interval', 'Interval between etcd compactions. 0 disables them', { default: '5m0s' }),
      ...storageFlags,
      int('hollow-nodes', 'Number of hollow nodes, which simulate containers (default: 0, or 1 if add-ons need one)'),
      text('hollow-unknown-programs', 'What a Job or init container does if it cannot be simulated: wait or complete', {
        default: 'wait',
      }),
      addonsFlag,
      int('nodes', 'Run 1 to 8 nodes on one Docker engine: the one that the docker command uses, or --docker'),
      hostAccessFlag,
      publishFlag,
      dryRunFlag,
      array('docker', 'Docker Engines to add as nodes, such as unix:///var/run/docker.sock'),
      bool('offline', 'On Docker nodes, use bundled images without asking their registries'),
      text('docker-log', 'Log of all Docker commands (default: docker.log in --data-dir or ~/.local/state/drydock)'),
      text('authorization-mode', 'RBAC or AlwaysAllow', { default: 'RBAC' }),
      text('admission-control-config-file', 'AdmissionConfiguration with PodSecurity defaults and exemptions'),
      text('scheduler-config', "KubeSchedulerConfiguration, like kube-scheduler's --config"),
      strings('controllers', "The built-in controllers to run, such as '*,-replicaset-controller' (default: all)"),
      strings('manifests', 'Files or folders to apply at the start, CustomResourceDefinitions first'),
      int('seed', "Seed for generated names and the scheduler's tie-breaks (default: random)"),
      bool('no-controllers', 'Run only etcd and the API server'),
    ],
    notes: [
      'With -- COMMAND, it runs the command with KUBECONFIG set, stops the cluster, and exits with the code of the command.',
      'The defaults are then a free port and 2 hollow nodes.',
      recoverNote,
    ],
    run: async (call) => (await import('./serve.ts')).serve(call),
  },
  {
    use: 'etcd',
    short: 'Run only etcd',
    flags: [
      int('members', 'Number of members, 1 to 9', { default: '3' }),
      int('client-port', 'Members listen on 127.0.0.1 at this port and the next. 0 picks free ones', {
        default: '2379',
      }),
      text('restore', 'Restore a snapshot file: the decoded blobs of /v3/maintenance/snapshot'),
      ...storageFlags,
    ],
    notes: [recoverNote],
    usageExitCode: 2,
    run: async (call) => (await import('./etcd.ts')).runEtcd(call),
  },
  {
    use: 'agent',
    short: "Offer this machine's Docker Engine as a node to a page served by another machine",
    flags: [
      text('docker', "The engine's socket", { default: 'unix:///var/run/docker.sock' }),
      text('host', 'Address to listen on', { default: '0.0.0.0' }),
      int('port', 'Port to listen on (default 4174)'),
      text('docker-log', 'Log of all Docker commands (default ~/.local/state/drydock/docker.log)'),
      hostAccessFlag,
      dryRunFlag,
    ],
    run: async (call) => (await import('./agent.ts')).runAgent(call),
  },
  {
    use: 'pair ADDRESS',
    short: "Pair the machine that serves the page with an agent. Prompts for the agent's code",
    examples: ['drydock pair 192.168.1.7'],
    arity: [1, 1],
    run: async ({ args }) => (await import('./pair.ts')).pair(args[0]!),
  },
];

export const drydock: Command = {
  use: 'drydock',
  short: 'A whole Kubernetes cluster in a browser tab. Without a command, drydock serves the page.',
  examples: ['drydock --open'],
  commands,
  flags: [
    ...siteFlags,
    text('host', 'Address to listen on. 0.0.0.0 serves other machines over HTTPS', { default: '127.0.0.1' }),
    array('docker', 'Docker Engines that the page may add as nodes, such as unix:///var/run/docker.sock'),
    hostAccessFlag,
    text('etcd-servers', 'URLs of etcd servers that the page may use, in addition to those on loopback'),
    text('etcd-cafile', 'CA certificate used to verify etcd'),
    text('etcd-certfile', 'Client certificate used to authenticate to etcd'),
    text('etcd-keyfile', 'Private key of that certificate'),
    text('kubeconfig', "Show this kubeconfig's cluster instead of running one in the page"),
    text('context', 'With --kubeconfig: the context to use (default: the current one)'),
    bool('write', 'With --kubeconfig: allow the page to change that cluster'),
    bool('version', 'Print the version'),
  ],
  notes: ["The manual is at docs/ under the page's URL: http://127.0.0.1:4173/docs/ by default."],
  run: pageCommands.page,
};
