// Runs etcdctl or etcdutl (src/kubernetes/etcdctl) with the shell's streams, variables and files.

import { CliError } from '../../base/command/errors.ts';
import { manualUrl } from '../../base/lib/manual.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { controlPlaneNodes, nodeOfProcess } from '../../cluster/config/config.ts';
import { etcdNetwork } from '../../cluster/etcd-network.ts';
import { componentImages } from '../../cluster/kubeadm-files/layout.ts';
import { memberAt } from '../../cluster/static-control-plane/etcd-listener.ts';
import { portabilityHint } from '../../kubernetes/api/portability.ts';
import { isBadArgs } from '../../kubernetes/etcdctl/errors.ts';
import type { EtcdctlIo } from '../../kubernetes/etcdctl/io.ts';
import { commandTree, type Program, runEtcdctl } from '../../kubernetes/etcdctl/run.ts';
import { type CommandContext, err } from '../command.ts';
import { filesIn } from '../filesystem.ts';
import { Input } from '../interpreter/streams.ts';
import { describeFailure, identifyAttempt } from './why/failed-commands.ts';

const peerUrlPattern = /^https?:\/\/(?<host>.+):2380$/;

/** Advice on starting a member that is being added, or '' for none. Throws if the change would lose quorum for good. */
function howToStart(cluster: Cluster, peerUrl: string, isLearner: boolean): string {
  const { config } = cluster;
  if (config.etcd) return '';
  const processes = cluster.processes().filter(({ role }) => role === 'etcd');
  const host = peerUrlPattern.exec(peerUrl)?.groups?.host ?? '';
  const member = memberAt(config, host, undefined)?.member ?? host;
  const process = processes.find(({ name }) => name === member)?.name;
  const losesQuorum = !isLearner && processes[0]?.membership?.voters.length === 1;
  const quorum = losesQuorum
    ? 'etcd now needs both members for a quorum, and commits nothing until the new one runs. '
    : '';
  const next = isLearner ? ' When it has caught up, run: etcdctl member promote ID' : '';
  const node = process && nodeOfProcess(config, process)?.name;
  if (node)
    return `${quorum}To start it, empty /var/lib/etcd on ${node}, and give its etcd manifest --initial-cluster-state=existing and an --initial-cluster with all members.${next}`;
  if (process)
    return `${quorum}To start it with an empty disk, select ${process} in the cluster view and choose Start.${next}`;
  const urls = processes.map(({ name }) =>
    config.kubeadm ? `https://${nodeOfProcess(config, name)?.ip}:2380` : `http://${name}:2380`,
  );
  const problem = `no member can start at this URL. Members can run only at ${urls.join(', ')}`;
  // Without a manifest, there is no --force-new-cluster to recover with.
  if (losesQuorum && !config.kubeadm)
    throw new CliError(`Drydock refuses this change, which would lose the quorum for good: ${problem}`);
  return `${quorum}In this cluster, ${problem}. See ${manualUrl('administration/etcd.md#changing-the-members')}`;
}

function fileAccess({ io, state }: CommandContext): EtcdctlIo['files'] {
  const files = filesIn(state, io.files);
  return {
    async read(path) {
      const content = await files.read(path);
      return typeof content === 'object' ? new TextDecoder().decode(content) : content;
    },
    write: (path, content) => files.write(path, content, { mode: 0o600, parents: true }),
    list: files.list,
  };
}

function isSnapshotRestore(args: string[]): boolean {
  const wantsHelp = args.includes('-h') || args.includes('--help');
  return !wantsHelp && /\bsnapshot\b.* restore\b/.test(args.join(' '));
}

function hintAfterRestore(program: Program, { io }: CommandContext): void {
  if (io.cluster && !memberAt(io.cluster.config, 'localhost', io.node?.name)) {
    io.hint?.(
      `etcd can use a restored data directory only on a control plane node: ssh controlplane. See ${manualUrl('administration/etcd.md#backup-and-restore')}`,
    );
  } else if (program === 'etcdctl') {
    io.hint?.(portabilityHint('Since etcd 3.6, only etcdutl has `snapshot restore` and `snapshot status`.'));
  }
}

async function runTool(program: Program, args: string[], run: CommandContext): Promise<number> {
  const { io, state } = run;
  identifyAttempt(run, program);
  const stdin = run.input.lend();
  const code = await runEtcdctl(program, args, {
    ...etcdNetwork(io.cluster, io.node?.name),
    image: io.cluster?.config.kubeadm && componentImages.etcd,
    membership: io.cluster && { members: controlPlaneNodes(io.cluster.config), local: io.node?.name },
    env: state.environment(),
    clock: io.clock,
    signal: run.signal ?? new AbortController().signal,
    stdin: stdin.stream,
    stdout: (data) => run.outputs.get(1)?.(data),
    stderr: (text) => err(run, text),
    hint: (sentence) => io.hint?.(sentence),
    onError: (error) => describeFailure(run, { from: 'tool', error, blamesOutage: !isBadArgs(error) }),
    howToStart: (url, isLearner) => (io.cluster ? howToStart(io.cluster, url, isLearner) : ''),
    files: fileAccess(run),
    exec: (words, env) =>
      run.words(['env', ...Object.entries(env).map((pair) => pair.join('=')), ...words], {
        ...run,
        state: state.ofScript(),
        input: Input.empty(),
      }),
  }).finally(stdin.end);
  if (code === 0 && isSnapshotRestore(args)) hintAfterRestore(program, run);
  return code;
}

const tool = (program: Program) => Object.assign(runTool.bind(undefined, program), { tree: commandTree(program) });
export const etcdctl = tool('etcdctl');
export const etcdutl = tool('etcdutl');
