// etcdctl and etcdutl: finds the subcommand, reads flags and ETCDCTL_* variables, and reports errors.

import { CliError, PlainError } from '../../base/command/errors.ts';
import { bool, duration, type FlagSpec, Flags, strings, text } from '../../base/command/flags.ts';
import { flagLine } from '../../base/command/help.ts';
import { alignTabs, tableTabs } from '../../base/command/tabwriter.ts';
import { type CommandNode, firstWord } from '../../base/command/tree.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { interruptedExitCode } from '../../base/lib/exit-codes.ts';
import { manualUrl } from '../../base/lib/manual.ts';
import { quote } from '../api/status.ts';
import { Client } from './client.ts';
import type { Command } from './command.ts';
import { alarmCommands } from './commands/alarm.ts';
import { elect, lock } from './commands/concurrency.ts';
import { endpointCommands } from './commands/endpoint.ts';
import { compaction, del, get, put } from './commands/kv.ts';
import { leaseCommands } from './commands/lease.ts';
import { memberCommands } from './commands/member.ts';
import { restore, save, status } from './commands/snapshot.ts';
import { txn } from './commands/txn.ts';
import { watch } from './commands/watch.ts';
import { badFeature } from './errors.ts';
import type { EtcdctlIo } from './io.ts';
import { log, Printer } from './printer.ts';

export type Program = 'etcdctl' | 'etcdutl';

const outputFlags = [
  text('write-out', 'simple, json, table or fields', { short: 'w', default: 'simple' }),
  bool('help', 'Print this help', { short: 'h' }),
];

const noEffect = 'Has no effect';
const ignoredFlags = [
  bool('debug', noEffect),
  duration('keepalive-time', noEffect),
  duration('keepalive-timeout', noEffect),
  text('user', noEffect),
  text('password', noEffect),
  text('discovery-srv', noEffect, { short: 'd' }),
  text('discovery-srv-name', noEffect),
  bool('insecure-discovery', noEffect),
];

const clientFlags = ({ endpoints = ['127.0.0.1:2379'] }: Pick<EtcdctlIo, 'endpoints'>) => [
  strings('endpoints', 'The members to connect to', { default: endpoints.join(',') }),
  text('cacert', 'CA certificate used to verify the server'),
  text('cert', 'Client certificate'),
  text('key', "The client certificate's private key"),
  bool('insecure-skip-tls-verify', "Do not verify the server's certificate"),
  bool('insecure-transport', 'Use plain text unless a flag or URL asks for TLS', { default: 'true' }),
  duration('command-timeout', 'Timeout of a request', { default: '5s' }),
  duration('dial-timeout', 'Timeout of a connection attempt', { default: '2s' }),
  bool('hex', 'Print keys and values in hexadecimal'),
  ...ignoredFlags,
];

const globalsOf = (program: Program, io: Pick<EtcdctlIo, 'endpoints'>) =>
  program === 'etcdctl' ? [...clientFlags(io), ...outputFlags] : outputFlags;

/** The image's tag is kubeadm's, so the last line explains why the two versions differ. */
export function versionText(label: string, image: string | undefined): string {
  const lines = [`${label}: 3.4.23`, 'API version: 3.4'];
  if (image) lines.push(`Implementation: Drydock's own, which follows etcd 3.4 and runs in place of ${image}`);
  return lines.join('\n');
}

function commandsOf(program: Program): Command[] {
  const version: Command = {
    name: 'version',
    short: 'Print the version of etcd that this implementation follows',
    run: ({ printer, io }) => printer.text(versionText(`${program} version`, io.image)),
  };
  const online = [
    get,
    put,
    del,
    txn,
    watch,
    compaction,
    ...leaseCommands,
    lock,
    elect,
    ...memberCommands,
    ...alarmCommands,
    ...endpointCommands,
    save,
  ];
  return [...(program === 'etcdctl' ? online : []), status, restore, version];
}

export function commandTree(program: Program): CommandNode {
  const commands = new Map<string, CommandNode>();
  for (const { name, operands = '', flags = [] } of commandsOf(program)) {
    const [first = '', second] = name.split(' ');
    const leaf = { use: `${second ?? first} ${operands}`, flags };
    const siblings = commands.get(first)?.commands ?? [];
    commands.set(first, second ? { use: first, commands: [...siblings, leaf] } : leaf);
  }
  return { use: program, globalFlags: globalsOf(program, {}), commands: [...commands.values()] };
}

const unsupported = [
  { pattern: /^etcdctl (auth|user|role)$/, reason: 'its etcd has no users or roles' },
  { pattern: /^etcdctl (check|make-mirror|migrate|downgrade|completion)$/, reason: "see 'etcdctl --help'" },
  { pattern: /^etcdutl (backup|defrag|hashkv|migrate|completion)$/, reason: "see 'etcdutl --help'" },
];

function helpText(program: Program, path: string, commands: Command[], globals: FlagSpec[]): string {
  const command = commands.find(({ name }) => name === path);
  const sections = {
    NAME: [command ? `${path} - ${command.short}` : `${program} - Drydock's own implementation of etcd's ${program}`],
    USAGE: [[program, path, command ? command.operands : '<command>', '[flags]'].filter(Boolean).join(' ')],
    COMMANDS: command ? undefined : commands.map(({ name, short }) => `${name}\t${short}`),
    OPTIONS: command?.flags?.map(flagLine),
    'GLOBAL OPTIONS': globals.filter((spec) => !ignoredFlags.includes(spec)).map(flagLine),
  };
  const parts: string[] = [];
  for (const [title, lines] of Object.entries(sections)) {
    if (lines) parts.push([`${title}:`, ...lines].join('\n  '));
  }
  return alignTabs(`${parts.join('\n\n')}\n`, tableTabs).trimEnd();
}

const nonFlagVariables = ['ETCDCTL_API', 'ETCDCTL_WATCH_KEY', 'ETCDCTL_WATCH_RANGE_END'];

function applyEnvironment(io: EtcdctlIo, flags: Flags, globals: FlagSpec[]): void {
  const { ETCDCTL_API: api } = io.env;
  if (api && api !== '3') throw new Error(`unsupported API version ${api}: set ETCDCTL_API=3 or unset it`);
  for (const [variable, value] of Object.entries(io.env)) {
    if (!value || !variable.startsWith('ETCDCTL_') || nonFlagVariables.includes(variable)) continue;
    const spec = globals.find(({ name }) => variable === `ETCDCTL_${name.toUpperCase().replaceAll('-', '_')}`);
    if (!spec) log(io, 'warn', 'unrecognized environment variable', { 'environment-variable': variable });
    else if (!flags.changed(spec.name)) flags.set(spec, value);
    else
      throw new Error(
        `conflicting environment variable "${variable}" is shadowed by corresponding command-line flag (either unset environment variable or disable flag)`,
      );
  }
}

/** Removes the command's name from `words`. For a group, such as "lease", returns all its commands. */
function findCommands(program: Program, words: string[], globals: FlagSpec[]) {
  let commands = commandsOf(program);
  // A subcommand's flags may precede its name: etcdutl --data-dir DIR snapshot restore FILE.
  const specs = [...globals, ...commands.flatMap(({ flags = [] }) => flags)];
  let path = '';
  while (commands[0]?.name !== path) {
    const at = firstWord(words, specs);
    if (at < 0) break;
    const [word = ''] = words.splice(at, 1);
    const parent = `${program} ${path}`.trim();
    const reason = unsupported.find(({ pattern }) => pattern.test(`${parent} ${word}`))?.reason;
    if (reason)
      throw badFeature(
        `"${parent} ${word}" is not supported in Drydock: ${reason}. See ${manualUrl('administration/etcd.md#differences-from-etcdctl')}`,
      );
    // An unambiguous prefix is enough, as in "etcdctl compact".
    const depth = path ? 1 : 0;
    const wordOf = ({ name }: Command) => name.split(' ')[depth] ?? '';
    commands = commands.filter((command) => wordOf(command).startsWith(word));
    const [name, another] = new Set(commands.map(wordOf));
    if (!name || another)
      throw new Error(`unknown command ${quote(word)} for "${parent}"\nRun '${parent} --help' for usage.`);
    path = `${path} ${name}`.trim();
  }
  return { path, commands };
}

async function dispatch(program: Program, words: string[], io: EtcdctlIo): Promise<void> {
  const globals = globalsOf(program, io);
  const { path, commands } = findCommands(program, words, globals);
  const command = commands.find(({ name }) => name === path);
  const flags = new Flags([...(command?.flags ?? []), ...globals]);
  const parsed = flags.parse(words);
  if (!command || flags.bool('help')) return new Printer(io, flags).text(helpText(program, path, commands, globals));
  if (program === 'etcdctl') applyEnvironment(io, flags, globals);
  for (const { name } of ignoredFlags)
    if (flags.changed(name)) log(io, 'warn', `--${name} has no effect in Drydock`, {});
  const endpoints = flags.list('endpoints').map((endpoint) => endpoint.trim());
  await command.run({
    io,
    flags,
    ...parsed,
    client: new Client(io, flags, endpoints),
    printer: new Printer(io, flags),
  });
}

/** Resolves with the exit code. */
export async function runEtcdctl(program: Program, words: readonly string[], io: EtcdctlIo): Promise<number> {
  // Ends watches and lease renewals with the command.
  const ended = new AbortController();
  const unsubscribe = onAbort(io.signal, () => ended.abort());
  try {
    const args = words[0] === 'help' ? [...words.slice(1), '--help'] : [...words];
    await dispatch(program, args, { ...io, signal: ended.signal });
    return 0;
  } catch (error) {
    if (io.signal.aborted) return interruptedExitCode;
    const message = messageOf(error);
    if (message) {
      io.onError?.(error);
      io.stderr(error instanceof PlainError ? `${message}\n` : `Error: ${message}\n`);
    }
    if (message.startsWith('open /etc/kubernetes/pki/'))
      io.hint?.(
        "etcd's certificates are in /etc/kubernetes/pki/etcd on a control plane node (ssh controlplane). Outside a node, etcdctl needs no flags.",
      );
    if (message === 'EOF' && words.includes('txn'))
      io.hint?.('End each of the three lists with an empty line: comparisons, success requests, failure requests.');
    return error instanceof CliError ? error.exitCode : 1;
  } finally {
    unsubscribe();
    ended.abort();
  }
}
