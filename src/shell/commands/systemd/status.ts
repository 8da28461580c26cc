// The output of `systemctl status` and `systemctl show`.

import { basename, dirname } from '../../../base/files/path.ts';
import type { UnitStatus } from '../../../cluster/systemd/manager.ts';

const activeStates = { running: 'active', dead: 'inactive', 'auto-restart': 'activating', failed: 'failed' };
const symbols = { running: '●', dead: '○', 'auto-restart': '●', failed: '×' };

function unitFileState({ load, enabled }: UnitStatus): string {
  if (/masked|not-found/.test(load)) return load;
  return enabled ? 'enabled' : 'disabled';
}

export function propertiesOf(unit: UnitStatus) {
  const { name, settings, sources, sub, load } = unit;
  return {
    Id: `${name}.service`,
    Description: settings['Description']?.at(-1) ?? `${name}.service`,
    LoadState: load,
    ActiveState: activeStates[sub],
    SubState: sub,
    Result: unit.result,
    UnitFileState: unitFileState(unit),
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

function formatAge(seconds: number): string {
  const minutes = Math.floor(seconds / 60);
  if (minutes === 0) return `${seconds}s`;
  if (minutes < 60) return `${minutes}min ${seconds % 60}s`;
  return `${Math.floor(minutes / 60)}h ${minutes % 60}min`;
}

function since(time: number, now: number): string {
  const date = new Date(time);
  const seconds = Math.max(0, Math.floor((now - time) / 1000));
  const weekday = date.toUTCString().slice(0, 3);
  const timestamp = date.toISOString().slice(0, 19).replace('T', ' ');
  return ` since ${weekday} ${timestamp} UTC; ${formatAge(seconds)} ago`;
}

export function statusText(unit: UnitStatus, now: number): string {
  const { name, sub, pid, result } = unit;
  const { Id, Description, ActiveState, FragmentPath, UnitFileState, ExecStart } = propertiesOf(unit);
  const exit = `(code=exited, status=${unit.exitStatus})`;
  const isRunning = sub === 'running';
  const processDetail = isRunning ? `(${name})` : exit;
  let state = ActiveState;
  if (sub !== 'failed') state += ` (${sub})`;
  if (result !== 'success') state += ` (Result: ${result})`;
  if (unit.since !== undefined) state += since(unit.since, now);

  const rows = {
    Loaded: `${unit.load} (${FragmentPath}; ${UnitFileState}; preset: enabled)`,
    'Drop-In': unit.sources
      .slice(1)
      .map(({ path }) => `${dirname(path)}\n└─${basename(path)}`)
      .join('\n'),
    Active: state,
    Docs: unit.settings['Documentation']?.join('\n'),
    Process: pid && !isRunning ? `${pid} ExecStart=${ExecStart} ${exit}` : undefined,
    'Main PID': pid ? `${pid} ${processDetail}` : undefined,
    CGroup: isRunning ? `/system.slice/${Id}\n└─${pid} ${unit.argv.join(' ')}` : undefined,
  };
  const labelWidth = 11;
  const continuation = `\n${' '.repeat(labelWidth + ': '.length)}`;
  const lines = Object.entries(rows).map(([label, value]) =>
    value ? `${label.padStart(labelWidth)}: ${value.replaceAll('\n', continuation)}\n` : '',
  );
  return `${symbols[sub]} ${Id} - ${Description}\n${lines.join('')}`;
}
