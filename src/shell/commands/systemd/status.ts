// The output of `systemctl status` and `systemctl show`.

import type { UnitStatus } from '../../../cluster/systemd/manager.ts';
import { basename, dirname } from '../../../files/path.ts';

const activeStates = { running: 'active', dead: 'inactive', 'auto-restart': 'activating', failed: 'failed' };
const symbols = { running: '●', dead: '○', 'auto-restart': '●', failed: '×' };

export function propertiesOf(unit: UnitStatus) {
  const { name, settings, sources, sub, load } = unit;
  return {
    Id: `${name}.service`,
    Description: settings['Description']?.at(-1) ?? `${name}.service`,
    LoadState: load,
    ActiveState: activeStates[sub],
    SubState: sub,
    Result: unit.result,
    UnitFileState: /masked|not-found/.test(load) ? load : unit.enabled ? 'enabled' : 'disabled',
    FragmentPath: sources[0]?.path ?? '',
    DropInPaths: sources
      .slice(1)
      .map(({ path }) => path)
      .join(' '),
    NeedDaemonReload: unit.needsReload ? 'yes' : 'no',
    MainPID: sub === 'running' ? unit.pid : 0,
    NRestarts: unit.restarts,
    Restart: settings['Restart']?.at(-1) ?? 'no',
    ExecStart: settings['ExecStart']?.[0] ?? '',
    Environment: settings['Environment']?.join(' ') ?? '',
  };
}

function since(time: number, now: number): string {
  const date = new Date(time);
  const seconds = Math.max(0, Math.floor((now - time) / 1000));
  const parts = [`${Math.floor(seconds / 3600)}h`, `${Math.floor(seconds / 60) % 60}min`, `${seconds % 60}s`];
  const age = parts
    .slice(seconds < 60 ? 2 : seconds < 3600 ? 1 : 0)
    .slice(0, 2)
    .join(' ');
  return ` since ${date.toUTCString().slice(0, 3)} ${date.toISOString().slice(0, 19).replace('T', ' ')} UTC; ${age} ago`;
}

export function statusText(unit: UnitStatus, now: number): string {
  const { name, sub, pid, result } = unit;
  const { Id, Description, ActiveState, FragmentPath, UnitFileState, ExecStart } = propertiesOf(unit);
  const exit = `(code=exited, status=${unit.exitStatus})`;
  const state = `${ActiveState}${sub === 'failed' ? '' : ` (${sub})`}${result === 'success' ? '' : ` (Result: ${result})`}`;
  const rows = {
    Loaded: `${unit.load} (${FragmentPath}; ${UnitFileState}; preset: enabled)`,
    'Drop-In': unit.sources
      .slice(1)
      .map(({ path }) => `${dirname(path)}\n└─${basename(path)}`)
      .join('\n'),
    Active: state + (unit.since === undefined ? '' : since(unit.since, now)),
    Docs: unit.settings['Documentation']?.join('\n'),
    Process: pid && sub !== 'running' && `${pid} ExecStart=${ExecStart} ${exit}`,
    'Main PID': pid && `${pid} ${sub === 'running' ? `(${name})` : exit}`,
    CGroup: sub === 'running' && `/system.slice/${Id}\n└─${pid} ${unit.argv.join(' ')}`,
  };
  const lines = Object.entries(rows).map(([label, value]) =>
    value ? `${label.padStart(11)}: ${value.replaceAll('\n', '\n'.padEnd(14))}\n` : '',
  );
  return `${symbols[sub]} ${Id} - ${Description}\n${lines.join('')}`;
}
