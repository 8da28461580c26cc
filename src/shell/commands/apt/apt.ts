// apt, apt-get, apt-cache, apt-mark and dpkg on the nodes of a kubeadm-style cluster.

import { bool, flagList } from '../../../base/command/flags.ts';
import { matchesGlob } from '../../../base/lib/glob.ts';
import { minorOf } from '../../../cluster/kubeadm-files/versions.ts';
import { debianVersion, repositoryOf, writePackages } from '../../../cluster/systemd/packages.ts';
import { out, type ShellCommand } from '../../command.ts';
import { type NodeCommand, type NodeContext, nodeCli } from '../node-cli.ts';
import { install, loadPackages } from './install.ts';
import { update } from './repositories.ts';

type Loaded = Awaited<ReturnType<typeof loadPackages>>;

/** Prints lines about the packages that the operands match, or about all of them. */
const query =
  (linesOf: (found: Loaded['all'][number], available: string[]) => string[]) => async (context: NodeContext) => {
    const { all, available } = await loadPackages(context);
    for (const found of all) {
      const isSelected = context.args.length === 0 || context.args.some((pattern) => matchesGlob(pattern, found.name));
      if (!isSelected) continue;
      for (const line of linesOf(found, available)) out(context.run, `${line}\n`);
    }
  };

const madison = query(({ name }, available) =>
  available.map((each) => `${name.padStart(10)} | ${debianVersion(each)} | ${repositoryOf(minorOf(each))}  Packages`),
);

const defaultPinPriority = 500;

const policy = query(({ name, version, versions }) => [
  `${name}:\n  Installed: ${debianVersion(version)}\n  Candidate: ${debianVersion(versions[0]!)}\n  Version table:`,
  ...versions.map((each) => ` ${each === version ? '***' : '   '} ${debianVersion(each)} ${defaultPinPriority}`),
]);

const mark =
  ({ held }: { held: boolean }) =>
  async (context: NodeContext) => {
    const { all, named } = await loadPackages(context);
    if (context.args.length === 0) throw new Error('No packages found');
    for (const found of context.args.map(named)) {
      const same = held ? `${found.name} was already set on hold.\n` : `${found.name} was already not on hold.\n`;
      const changed = held ? `${found.name} set on hold.\n` : `Canceled hold on ${found.name}.\n`;
      out(context.run, found.held === held ? same : changed);
      found.held = held;
    }
    await writePackages(context.node.files, all);
  };

const globalFlags = [
  bool('yes', 'Do not prompt', { short: 'y' }),
  bool('allow-change-held-packages', 'With -y, change packages that are on hold'),
  bool('allow-downgrades', 'With -y, install an older version'),
  ...flagList('q|quiet o|option= no-install-recommends only-upgrade').map((flag) => ({ ...flag, hidden: true })),
];

const changes: NodeCommand[] = [
  { use: 'update', short: 'Read the repositories that /etc/apt lists', action: update },
  { use: 'install PACKAGE[=VERSION]...', short: 'Install another version of a package', action: install },
];
const showPolicy = { use: 'policy PACKAGE...', short: 'Show the installed and the candidate version', action: policy };

const tool = (use: string, root: Partial<NodeCommand>): [string, ShellCommand] => [
  use,
  nodeCli(
    { use, short: 'In Drydock, this manages only kubeadm, kubectl and kubelet, and downloads nothing', ...root },
    { globalFlags, errorPrefix: 'E: ', errorCode: 100 },
  ),
];

export const packageTools = new Map([
  tool('apt-get', { commands: changes }),
  tool('apt', { commands: [...changes, showPolicy] }),
  tool('apt-cache', {
    commands: [{ use: 'madison PACKAGE...', short: 'List the available versions', action: madison }, showPolicy],
  }),
  tool('apt-mark', {
    commands: [
      { use: 'hold PACKAGE...', short: 'Keep packages at their version', action: mark({ held: true }) },
      { use: 'unhold PACKAGE...', short: 'Let packages be changed', action: mark({ held: false }) },
      { use: 'showhold', short: 'List the packages on hold', action: query(({ name, held }) => (held ? [name] : [])) },
    ],
  }),
  tool('dpkg', {
    flags: [bool('list', 'List the installed packages', { short: 'l' })],
    action: query(({ name, version, held }) => [`${held ? 'h' : 'i'}i  ${name}  ${debianVersion(version)}  amd64`]),
  }),
]);
