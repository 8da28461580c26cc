// `systemctl` and `service`, for kubelet.service and containerd.service.

import { bool, int, strings } from '../../../base/command/flags.ts';
import { formatTable } from '../../../base/command/tabwriter.ts';
import { wrapError } from '../../../base/lib/errors.ts';
import { manualUrl } from '../../../base/lib/manual.ts';
import { formatEntry, type JournalEntry } from '../../../cluster/systemd/journal.ts';
import type { UnitStatus } from '../../../cluster/systemd/manager.ts';
import { adminUnitDirectory, wantsLink } from '../../../cluster/systemd/unit-file.ts';
import { readTextFile } from '../../../kubernetes/cri/node-files.ts';
import { err, out, type ShellCommand } from '../../command.ts';
import { callUnits, type NodeCommand, type NodeContext, nodeCli } from '../node-cli.ts';
import { power } from '../ssh/power.ts';
import { matchesUnit } from './journalctl.ts';
import { propertiesOf, statusText } from './status.ts';

/** The LSB exit codes that systemctl uses. */
const exitCodes = { notRunning: 3, unknownStatus: 4, notInstalled: 5 };

type UnitAction = (unit: UnitStatus, context: NodeContext) => Promise<unknown>;

const listUnits = (context: NodeContext) => callUnits<UnitStatus[]>(context, '');
const daemonReload = (context: NodeContext) => callUnits(context, '/daemon-reload', 'POST');
const overridePath = ({ name }: UnitStatus) => `${adminUnitDirectory}/${name}.service`;

function unitCommand(verb: string, short: string, action: UnitAction, { defaultsToAll = false } = {}): NodeCommand {
  return {
    use: `${verb} UNIT...`,
    short,
    async action(context) {
      const { args, run } = context;
      if (args.length === 0 && !defaultsToAll) throw new Error('Too few arguments.');
      const units = (await listUnits(context)).filter(({ load, sub }) => load !== 'not-found' || sub === 'running');
      let code = 0;
      for (const pattern of args.length > 0 ? args : ['*']) {
        const matching = units.filter(({ name }) => matchesUnit(pattern, name));
        if (matching.length === 0) {
          const id = pattern.includes('.') ? pattern : `${pattern}.service`;
          code = notFound(verb, id, context);
        }
        for (const unit of matching) {
          if (unit.needsReload && /^(status|start|stop|restart|cat)$/.test(verb))
            err(
              run,
              `Warning: The unit file, source configuration file or drop-ins of ${unit.name}.service changed on disk. Run 'systemctl daemon-reload' to reload units.\n`,
            );
          code = Number(await action(unit, context)) || code;
        }
      }
      return code;
    },
  };
}

function notFound(verb: string, id: string, { run, flags }: NodeContext): number {
  if (verb.startsWith('is-')) {
    if (!flags.bool('quiet')) out(run, verb === 'is-enabled' ? 'not-found\n' : 'inactive\n');
    return exitCodes.unknownStatus;
  }
  err(run, verb === 'status' ? `Unit ${id} could not be found.\n` : `Failed to ${verb} ${id}: Unit ${id} not found.\n`);
  run.io.hint?.(
    `Drydock's nodes have two units: kubelet and containerd. See ${manualUrl('administration/nodes.md#services-and-the-journal')}`,
  );
  return verb === 'status' ? exitCodes.unknownStatus : exitCodes.notInstalled;
}

const job =
  (verb: string): UnitAction =>
  ({ name }, context) =>
    callUnits(context, `/${name}/${verb}`, 'POST').catch(wrapError(`Failed to ${verb} ${name}.service`));

const check =
  (property: 'ActiveState' | 'UnitFileState', expected: string, failureCode: number): UnitAction =>
  async (unit, { run, flags }) => {
    const value = propertiesOf(unit)[property];
    if (!flags.bool('quiet')) out(run, `${value}\n`);
    return value === expected ? 0 : failureCode;
  };

/** Creates or removes an empty file, which stands for systemd's symbolic link. `nowJob` runs with --now. */
const link =
  (change: 'create' | 'remove', pathOf: (unit: UnitStatus) => string, nowJob: string): UnitAction =>
  async (unit, context) => {
    const { node, run, flags } = context;
    const path = pathOf(unit);
    const content = await node.files.read(path);
    const isUnitFile = path === overridePath(unit) && content?.length;
    if (change === 'create' && isUnitFile) throw new Error(`Failed to mask unit: File ${path} already exists.`);
    if (change === 'create' && !content) {
      await node.files.write(path, '', 0o644);
      if (!flags.bool('quiet')) err(run, `Created "${path}".\n`);
    } else if (change === 'remove' && content && !isUnitFile) {
      await node.files.remove(path);
      if (!flags.bool('quiet')) err(run, `Removed "${path}".\n`);
    }
    await daemonReload(context);
    if (flags.bool('now')) await job(nowJob)(unit, context);
  };

const status: UnitAction = async (unit, context) => {
  const { node, run, flags, now } = context;
  const entries = (await callUnits<JournalEntry[]>(context, '/journal')).filter((entry) => entry.unit === unit.name);
  const lines = entries
    .slice(Math.max(0, entries.length - flags.int('lines')))
    .map((entry) => formatEntry(entry, node.name));
  out(run, statusText(unit, now) + (lines.length > 0 ? `\n${lines.join('')}` : ''));
  return unit.sub === 'running' ? 0 : exitCodes.notRunning;
};

const show: UnitAction = async (unit, { run, flags }) => {
  const selected = flags.list('property');
  for (const [name, value] of Object.entries(propertiesOf(unit))) {
    if (selected.length > 0 && !selected.includes(name)) continue;
    out(run, flags.bool('value') ? `${value}\n` : `${name}=${value}\n`);
  }
};

const cat: UnitAction = async ({ sources }, { node, run }) => {
  const texts = await Promise.all(
    sources.map(async ({ path }) => `# ${path}\n${await readTextFile(node.files, path)}`),
  );
  out(run, texts.join('\n'));
};

const edit: UnitAction = async (unit, context) => {
  const { node, run, flags } = context;
  if (!run.io.edit) throw new Error('Cannot edit units if not on a tty.');
  const editsUnitFile = flags.bool('full');
  const path = editsUnitFile ? overridePath(unit) : `${overridePath(unit)}.d/override.conf`;
  const initial = editsUnitFile ? (unit.sources[0]?.text ?? '') : '';
  const text = await run.io.edit(
    await readTextFile(node.files, path).catch(() => initial),
    `${node.name}:${unit.name}.service`,
    { signal: run.signal },
  );
  if (!text?.trim()) throw new Error(`Editing "${path}" canceled.`);
  await node.files.write(path, text);
  await daemonReload(context);
};

type Columns = Record<string, keyof ReturnType<typeof propertiesOf>>;

const list = (noun: string, columns: Columns) => async (context: NodeContext) => {
  const { args, flags, run } = context;
  const states = flags.bool('failed') ? ['failed'] : flags.list('state');
  const types = flags.list('type');
  const isInListedState = (row: unknown[]) => {
    if (states.length > 0) return states.some((state) => row.includes(state));
    return flags.bool('all') || !row.includes('dead');
  };
  const rows = (await listUnits(context))
    .filter(({ name }) => args.length === 0 || args.some((pattern) => matchesUnit(pattern, name)))
    .filter(() => types.length === 0 || types.includes('service'))
    .map((unit) => Object.values(columns).map((property) => propertiesOf(unit)[property]))
    .filter(isInListedState);
  const table = flags.bool('no-legend') ? rows : [Object.keys(columns), ...rows, [`\n${rows.length} ${noun} listed.`]];
  out(run, formatTable(table, { minWidth: 0, padding: 1 }));
};

const listLoaded = list('loaded units', {
  UNIT: 'Id',
  LOAD: 'LoadState',
  ACTIVE: 'ActiveState',
  SUB: 'SubState',
  DESCRIPTION: 'Description',
});

export const systemctl = nodeCli(
  {
    use: 'systemctl',
    short: "Control a node's services, kubelet and containerd. This is Drydock's own implementation",
    action: listLoaded,
    commands: [
      unitCommand('status', 'Show the state and the last log lines of units', status, { defaultsToAll: true }),
      unitCommand('start', 'Start units', job('start')),
      unitCommand('stop', 'Stop units', job('stop')),
      { ...unitCommand('restart', 'Stop and start units', job('restart')), aliases: ['reload-or-restart'] },
      unitCommand('reload', 'Reload units. Neither unit supports this: use restart', job('reload')),
      unitCommand('reset-failed', 'Clear the failed state', job('reset-failed'), { defaultsToAll: true }),
      unitCommand(
        'enable',
        'Start units at boot',
        link('create', ({ name }) => wantsLink(name), 'start'),
      ),
      unitCommand(
        'disable',
        'Do not start units at boot',
        link('remove', ({ name }) => wantsLink(name), 'stop'),
      ),
      unitCommand('mask', 'Prevent units from starting', link('create', overridePath, 'stop')),
      unitCommand('unmask', 'Allow units to start again', link('remove', overridePath, 'start')),
      unitCommand('is-active', 'Check whether units are running', check('ActiveState', 'active', exitCodes.notRunning)),
      unitCommand('is-failed', 'Check whether units have failed', check('ActiveState', 'failed', 1)),
      unitCommand('is-enabled', 'Check whether units start at boot', check('UnitFileState', 'enabled', 1)),
      unitCommand('show', 'Show the properties of units', show),
      unitCommand('cat', 'Show unit files and their drop-ins', cat),
      unitCommand('edit', 'Edit a drop-in, or the unit file with --full', edit),
      { use: 'daemon-reload', aliases: ['daemon-reexec'], short: 'Read the unit files again', action: daemonReload },
      { use: 'reboot', short: 'Reboot the node', action: ({ args, run, node }) => power('reboot', args, run, node) },
      { use: 'list-units [PATTERN...]', short: 'List units', action: listLoaded },
      {
        use: 'list-unit-files [PATTERN...]',
        short: 'List unit files',
        action: list('unit files', { 'UNIT FILE': 'Id', STATE: 'UnitFileState' }),
      },
    ],
  },
  {
    globalFlags: [
      bool('all', 'Also list inactive units', { short: 'a' }),
      bool('failed', 'List only failed units'),
      bool('full', 'Edit the whole unit file. Output is never truncated', { short: 'l' }),
      int('lines', 'The number of log lines to show', { short: 'n', default: '10' }),
      bool('no-legend', 'Omit headers and footers'),
      bool('no-pager', 'Do not use a pager, which is the default here'),
      bool('now', 'Also start or stop the unit that is enabled or disabled'),
      strings('property', 'Show only these properties', { short: 'p' }),
      bool('quiet', 'Suppress output', { short: 'q' }),
      strings('state', 'List only units in these states'),
      strings('type', 'List only units of these types', { short: 't' }),
      bool('value', 'Show only the values of properties'),
    ],
  },
);

export const service: ShellCommand = async ([unit = '', verb, ...rest], run) => {
  if (unit === '--status-all') return systemctl(['--all'], run);
  if (verb) return systemctl([verb, unit, ...rest], run);
  const wantsHelp = /^(-h|--help)$/.test(unit);
  const print = wantsHelp ? out : err;
  print(run, 'Usage: service --status-all | service UNIT {start|stop|restart|status}\n');
  return wantsHelp ? 0 : 1;
};
service.tree = { use: 'service UNIT start|stop|restart|status' };
