// The `addons` command, documented in docs/addons/addons.md.

import { mixedNodesWarning } from '../../addons/manager/mixed-nodes.ts';
import {
  type AddonReport,
  addonClient,
  disableAddons,
  enableAddons,
  listAddons,
  waitForAddons,
} from '../../addons/manager/operations.ts';
import { findAddon } from '../../addons/registry.ts';
import { Flags, flagList } from '../../base/command/flags.ts';
import { alignTabs, tableTabs } from '../../base/command/tabwriter.ts';
import { sleep } from '../../base/env/clock.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { parseDuration } from '../../base/lib/go-duration.ts';
import { type CommandContext, err, out, type ShellCommand } from '../command.ts';

const usage = `Manage the cluster's add-ons. Most are Drydock's own implementations, compatible with the upstream projects.

Usage:
  addons list [-o json]
  addons enable NAME...     install or repair add-ons, and wait until they are ready
  addons disable NAME...    remove add-ons
  addons open NAME          show an add-on's web interface in the preview

Options:
  --delete-resources   with disable: also delete your custom resources of the add-on's kinds, and its volumes
  --timeout=5m         how long to wait; 0 returns at once
`;

const pollIntervalMs = 500;
const exitCodes = { usage: 2, interrupted: 130 };

function formatList(reports: readonly AddonReport[], output: string): string {
  const rows = reports.map(({ addon: { name, version, description }, enabled, status, message }) => ({
    name,
    version,
    description,
    enabled,
    status,
    message,
  }));
  if (output === 'json') return `${JSON.stringify(rows, null, 2)}\n`;
  if (output) throw new Error(`unknown output format ${JSON.stringify(output)}; use -o json`);
  const table = rows.map(
    ({ name, version, status, description }) => `${name}\t${version}\t${status}\t${description}\n`,
  );
  const notes = rows.map(({ name, message }) => (message ? `${name}: ${message}\n` : '')).join('');
  const aligned = alignTabs(`NAME\tVERSION\tSTATUS\tDESCRIPTION\n${table.join('')}`, tableTabs);
  return notes ? `${aligned}\n${notes}` : aligned;
}

const clientOf = ({ io, signal }: CommandContext) => addonClient((path, init) => io.fetch(path, { ...init, signal }));

async function change(enable: boolean, names: string[], flags: Flags, run: CommandContext): Promise<void> {
  const { io, signal } = run;
  const timeoutMs = parseDuration(flags.string('timeout') || '5m');
  if (timeoutMs === undefined || timeoutMs < 0) throw new Error('--timeout must be a duration, such as 90s');
  const client = clientOf(run);
  const all = await (enable
    ? enableAddons(client, names)
    : disableAddons(client, names, flags.bool('delete-resources')));
  const changedNames = all.map(({ name }) => name).join(', ');
  out(run, enable ? `Enabling ${changedNames}\n` : `Disabling ${changedNames}\n`);
  const warning = enable ? await mixedNodesWarning(client) : undefined;
  if (warning) err(run, `Warning: ${warning}\n`);
  if (timeoutMs === 0) return;
  try {
    await waitForAddons(client, all, [enable ? 'Ready' : 'Disabled'], {
      now: () => monotonic(io.clock),
      sleep: () => sleep(io.clock, pollIntervalMs, signal),
      timeoutMs,
      onProgress({ addon, status, message }) {
        if (!signal?.aborted) out(run, message ? `${message}...\n` : `${addon.name} is ${status.toLowerCase()}\n`);
      },
    });
    if (!enable || !io.previewService) return;
    for (const { name, web } of all) {
      if (web) out(run, `To open its web interface, run: addons open ${name}\n`);
    }
  } finally {
    if (signal?.aborted) err(run, 'The change continues in the background. To see its status, run: addons list\n');
  }
}

async function open(name: string, run: CommandContext): Promise<void> {
  const addon = findAddon(name);
  const { web } = addon;
  if (!web) throw new Error(`${addon.name} has no web interface`);
  const [report] = await listAddons(clientOf(run), [addon]);
  if (!report?.enabled) throw new Error(`${addon.name} is not enabled. Run: addons enable ${addon.name}`);
  if (!run.io.previewService) {
    throw new Error(
      `only the page has a preview. Run: kubectl port-forward -n ${web.namespace} service/${web.name} :${web.port}`,
    );
  }
  run.io.previewService(web);
  out(run, `Opened ${addon.name} in the preview\n`);
}

function isValidUsage(verb: string, names: string[]): boolean {
  if (verb === 'list') return names.length === 0;
  if (verb === 'open') return names.length === 1;
  return (verb === 'enable' || verb === 'disable') && names.length > 0;
}

const specs = flagList('o|output= timeout= delete-resources h|help');

export const addons: ShellCommand = async (words, run) => {
  const flags = new Flags(specs);
  const [verb = 'help', ...names] = flags.parse(words).args;
  if (flags.bool('help') || verb === 'help') {
    out(run, usage);
    return 0;
  }
  if (!isValidUsage(verb, names)) {
    err(run, `addons: expected list, enable NAME, disable NAME or open NAME\n\n${usage}`);
    return exitCodes.usage;
  }
  try {
    if (run.io.realCluster) throw new Error("Drydock's add-ons cannot run in a real cluster");
    if (verb === 'list') out(run, formatList(await listAddons(clientOf(run)), flags.string('output')));
    else if (verb === 'open') await open(names[0] as string, run);
    else await change(verb === 'enable', names, flags, run);
    return 0;
  } catch (error) {
    if (run.signal?.aborted) return exitCodes.interrupted;
    err(run, `error: ${messageOf(error)}\n`);
    return 1;
  }
};
addons.tree = { use: 'addons list|enable|disable|open ADDON...', flags: specs };
