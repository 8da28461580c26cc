// snapshot save, status and restore. The file is the backup of src/kubernetes/etcd/server/backup.ts, not a bbolt database.
// Invariant: nothing is written until the whole snapshot has been verified.

import { bool, type Flags, int, text } from '../../../base/command/flags.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { crc32 } from '../../../base/lib/encoding/checksum.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { portabilityHint } from '../../api/portability.ts';
import { quote } from '../../api/status.ts';
import type { Version } from '../../etcd/mvcc/store.ts';
import { membersIn, readBackup, writeBackup } from '../../etcd/server/backup.ts';
import { readPiece } from '../../etcd/server/snapshot.ts';
import { type Command, onlyArgument } from '../command.ts';
import { badArgs, interrupted } from '../errors.ts';
import type { EtcdctlIo } from '../io.ts';
import { fieldLines, hex, humanBytes, log } from '../printer.ts';

function verify(file: string) {
  // Git and editors may convert a text file's line endings. Those within values are escaped.
  const content = file.replace(/\r\n?/g, '\n');
  try {
    const backup = readBackup(content);
    const versions: Version[] = [];
    for (const chunk of backup.chunks) readPiece(chunk, versions);
    return { ...backup, totalKey: versions.length, bytes: toBytes(`${content.trimEnd()}\n`) };
  } catch {
    const cause = content.includes('"currentRevision"')
      ? 'it is truncated or was modified'
      : "it is not a snapshot of Drydock's etcd";
    throw new Error(`snapshot file integrity check failed: ${content ? cause : 'it is empty'}`);
  }
}

async function open(io: EtcdctlIo, path: string, operation: 'stat' | 'open') {
  const content = await io.files.read(path);
  if (content !== undefined) return verify(content);
  const isDirectory = await io.files.list(path);
  throw new Error(`${operation} ${path}: ${isDirectory ? 'is a directory' : 'no such file or directory'}`);
}

export const save: Command = {
  name: 'snapshot save',
  operands: '<filename>',
  short: "Save one member's data to a file",
  async run({ io, args, flags, client, printer }) {
    const path = onlyArgument(args, 'snapshot save expects one argument');
    if (flags.list('endpoints').length > 1 && flags.changed('endpoints'))
      throw interrupted(
        `snapshot must be requested to one selected node, not multiple [${client.endpoints.join(' ')}]`,
      );
    const directory = path.slice(0, path.lastIndexOf('/') + 1) || '.';
    if (!(await io.files.list(directory)))
      throw interrupted(`could not open ${path}.part (open ${path}.part: no such file or directory)`);
    if (await io.files.list(path)) throw interrupted(`could not rename ${path}.part to ${path} (is a directory)`);
    const { endpoint } = await client.connect();
    log(io, 'info', 'fetching snapshot', { endpoint });
    let content = '';
    for await (const { blob = '' } of client.api.snapshot(io.signal)) content += blob;
    log(io, 'info', 'fetched snapshot', { endpoint, size: humanBytes(verify(content).bytes.length) });
    await io.files.write(path, content).catch((error) => {
      throw interrupted(`could not write ${path} (${messageOf(error)})`);
    });
    log(io, 'info', 'saved', { path });
    await printer.text(`Snapshot saved at ${path}`);
  },
};

export const status: Command = {
  name: 'snapshot status',
  operands: '<filename>',
  short: 'Verify a snapshot, and print its hash, revision, number of key versions and size',
  async run({ io, args, printer }) {
    const path = onlyArgument(args, 'snapshot status requires exactly one argument');
    const { head, totalKey, bytes } = await open(io, path, 'stat');
    const hash = crc32(bytes) >>> 0;
    const revision = head.currentRevision;
    const totalSize = bytes.length;
    await printer.print({
      table: {
        columns: ['HASH', 'REVISION', 'TOTAL KEYS', 'TOTAL SIZE'],
        rows: [[hex(hash), revision, totalKey, humanBytes(totalSize)]],
      },
      json: () => ({ hash, revision, totalKey, totalSize }),
      fields: () => fieldLines({ Hash: hash, Revision: revision, Keys: totalKey, Size: totalSize }),
    });
  },
};

function checkMembership(flags: Flags): void {
  const name = flags.string('name');
  const own = flags
    .string('initial-cluster')
    .split(',')
    .filter((member) => member.startsWith(`${name}=`));
  if (own.length === 0) throw new Error(`couldn't find local name ${quote(name)} in the initial cluster configuration`);
  const advertised = flags.string('initial-advertise-peer-urls');
  const resolve = (urls: string) => urls.replaceAll('//localhost:', '//127.0.0.1:');
  const advertisedUrls = resolve(advertised).split(',');
  const urlOf = (member: string) => resolve(member.slice(`${name}=`.length));
  const missing = own.find((member) => !advertisedUrls.includes(urlOf(member)));
  if (missing)
    throw new Error(`--initial-cluster has ${missing} but missing from --initial-advertise-peer-urls=${advertised}`);
}

/** Drydock keeps the members whatever the flags say. Real etcd takes them from the flags. */
function membershipWarning({ membership }: EtcdctlIo, flags: Flags, backup: string): string | undefined {
  const { members: nodes = [], local } = membership ?? {};
  const processes = nodes.map((node, i) => ({ node, name: `etcd-${i + 1}` }));
  const members = membersIn(backup, processes).map(({ node }) => node);
  const own = members.find(({ name }) => name === local);
  if (!own || members.length < 2) return undefined;
  const peerUrl = ({ ip }: typeof own) => `https://${ip}:2380`;
  const namesByUrl = new Map(
    flags
      .string('initial-cluster')
      .split(',')
      .map((each) => each.split('=').reverse() as [string, string]),
  );
  const nameAt = (member: typeof own) =>
    namesByUrl.get(peerUrl(member)) ?? namesByUrl.get(`https://${member.name}:2380`);
  if (namesByUrl.size === members.length && members.every(nameAt) && nameAt(own) === flags.string('name'))
    return undefined;
  const outcome =
    namesByUrl.size === 1
      ? `Real etcd restores this member as a cluster of its own, so ${members.length} nodes become ${members.length} separate clusters whose data diverges.`
      : 'These flags do not match the control plane nodes, so with real etcd this member could not join its peers.';
  const cluster = members.map((member) => `${member.name}=${peerUrl(member)}`).join();
  return `${outcome} Restore with --name=${own.name} --initial-advertise-peer-urls=${peerUrl(own)} --initial-cluster=${cluster}`;
}

const maxRevisionBump = 2 ** 48;

const ignoredFlags = {
  'initial-cluster-token': 'the cluster ID is derived from the snapshot',
  'skip-hash-check': 'a snapshot is always verified',
  'wal-dir': 'the log is always in the data directory',
};

export const restore: Command = {
  name: 'snapshot restore',
  operands: '<filename>',
  short: 'Create a data directory from a snapshot. The running etcd is not changed',
  flags: [
    text('data-dir', 'The directory to create; NAME.etcd by default'),
    text('name', "The member's name", { default: 'default' }),
    text('initial-cluster', 'NAME=PEER_URL of each member; only validated', {
      default: 'default=http://localhost:2380',
    }),
    text('initial-advertise-peer-urls', "The member's peer URLs; only validated", { default: 'http://localhost:2380' }),
    int('bump-revision', 'Add this to the revision, so that it does not go back for clients'),
    bool('mark-compacted', 'Compact at the new revision, so that watchers list again'),
    text('initial-cluster-token', 'Has no effect'),
    bool('skip-hash-check', 'Has no effect'),
    text('wal-dir', 'Has no effect'),
  ],
  async run({ io, args, flags }) {
    const path = onlyArgument(args, 'snapshot restore requires exactly one argument');
    const bump = flags.int('bump-revision');
    if (bump < 0 || bump > maxRevisionBump) throw badArgs(`--bump-revision must be between 0 and ${maxRevisionBump}`);
    const isBumped = bump > 0;
    if (isBumped !== flags.bool('mark-compacted'))
      throw badArgs('--mark-compacted and --bump-revision must be used together');
    checkMembership(flags);
    const directory = flags.string('data-dir') || `${flags.string('name')}.etcd`;
    const entries = await io.files.list(directory);
    const isFile = !entries && (await io.files.read(directory)) !== undefined;
    if (isFile || entries?.length) throw new Error(`data-dir ${quote(directory)} not empty or could not be read`);
    for (const [name, reason] of Object.entries(ignoredFlags))
      if (flags.changed(name)) log(io, 'warn', `--${name} has no effect in Drydock`, { reason });
    const { head, chunks } = await open(io, path, 'open');
    const snapDirectory = `${directory.replace(/\/+$/, '')}/member/snap`;
    const details = { path, 'data-dir': directory, 'snap-dir': snapDirectory };
    log(io, 'info', 'restoring snapshot', details);
    head.currentRevision += bump;
    if (isBumped) head.compactRevision = head.currentRevision;
    const lines = writeBackup({
      head,
      *chunks() {
        yield* chunks;
      },
      release() {},
    });
    const backup = [...lines].join('');
    await io.files.write(`${snapDirectory}/db`, backup);
    log(io, 'info', 'restored snapshot', details);
    const warning = membershipWarning(io, flags, backup);
    if (warning && io.hint) io.hint(portabilityHint(warning));
    else if (warning) log(io, 'warn', portabilityHint(warning), {});
  },
};
