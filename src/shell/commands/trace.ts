// The `trace` command: follows one connection from a pod.
// Its output is documented in docs/learning/network-trace.md#options-and-exit-codes.

import { findCall } from '../../base/command/call.ts';
import { text } from '../../base/command/flags.ts';
import type { CommandNode } from '../../base/command/tree.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { formatPath } from '../../explain/packet-path/format.ts';
import { tracePacketPath } from '../../explain/packet-path/index.ts';
import { connect } from '../../tools/kubectl/connect.ts';
import type { ShellIo } from '../command.ts';
import { clientCommand } from './cluster-cli.ts';

const exitCodes = { succeeded: 0, failed: 1, unknown: 2, interrupted: 130 };

const tree: CommandNode = {
  use: 'trace POD URL',
  short: `Make one connection from a pod, and show each hop that the nodes and switches observed.
A URL gets an HTTP GET, and HOST:PORT only a TCP connection.
Exits with 0 if the connection succeeded, 1 if it failed, and 2 if it could not be traced or the outcome is unknown.`,
  examples: ['trace client http://web', 'trace client db.shop:5432 -o json', 'trace client http://web --pcap web.pcap'],
  flags: [
    text('namespace', "The pod's namespace", { short: 'n' }),
    text('output', 'Output format: json', { short: 'o', choices: ['json'] }),
    text('pcap', 'Write the packets to this file, for Wireshark or tshark'),
  ],
};

async function run(words: string[], io: ShellIo): Promise<number> {
  const { flags, parse, help } = findCall(tree, words);
  const { args } = parse();
  if (flags.bool('help')) {
    io.stdout(help());
    return 0;
  }
  const [pod, destination] = args;
  if (!pod || !destination || args.length > 2) throw new Error("expected POD and URL; see 'trace --help'");
  const output = flags.string('output');
  const file = flags.string('pcap');
  if (output && output !== 'json') throw new Error(`unknown output format ${JSON.stringify(output)}; use -o json`);
  if (flags.changed('pcap') && !file) throw new Error('--pcap needs a file name');
  if (!io.cluster) throw new Error('tracing needs a cluster that runs in this tab');
  const { namespace } = await connect(io, flags);
  const request = { namespace, pod: pod.replace(/^(po|pods?)\//, ''), destination };
  const path = await tracePacketPath(io.cluster, request, io.signal);
  const { pcap, client: _, sidecarNotes, ...report } = path;
  io.stdout(output ? `${JSON.stringify({ version: 1, ...report }, null, 2)}\n` : formatPath(path));
  if (!output) io.showPacketPath?.(path);
  if (file) await io.files.write(file, pcap);
  if (path.succeeded) return exitCodes.succeeded;
  return path.hops.at(-1)?.failure === 'unknown' ? exitCodes.unknown : exitCodes.failed;
}

export const trace = clientCommand(tree, (words, io) =>
  run(words, io).catch((error) => {
    if (io.signal?.aborted) return exitCodes.interrupted;
    io.stderr(`trace: ${messageOf(error)}\n`);
    return exitCodes.unknown;
  }),
);
