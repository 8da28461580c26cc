// `apt-get install`. It only records the version: a running kubelet keeps its own until it restarts.

import { abortable } from '../../../base/lib/async/abortable.ts';
import { matchesGlob } from '../../../base/lib/glob.ts';
import { availableReleases } from '../../../cluster/systemd/package-sources.ts';
import {
  debianVersion,
  type Package,
  readPackages,
  sourcesFile,
  writePackages,
} from '../../../cluster/systemd/packages.ts';
import { compareReleases } from '../../../kubernetes/api/util/compare-releases.ts';
import { out } from '../../command.ts';
import type { NodeContext } from '../node-cli.ts';

/** The node's packages, each with the versions that apt knows, newest first. */
export async function loadPackages(context: NodeContext) {
  const available = await availableReleases(context.node.files, context.run.io.cluster!.config);
  const all = (await readPackages(context.node.files, context.run.io.cluster!.config)).map((each) => ({
    ...each,
    versions: [...new Set([...available, each.version])].sort(compareReleases).reverse(),
  }));
  const named = (name: string) => {
    const found = all.find((each) => each.name === name);
    if (found) return found;
    throw new Error(`Unable to locate package ${name}\nN: Drydock's nodes have only kubeadm, kubectl and kubelet.`);
  };
  return { all, available, named };
}

/** Asks for confirmation if needed, and records the new versions. `wanted` has the release for each package name. */
async function change(context: NodeContext, all: Package[], wanted: Map<string, string>) {
  const { node, flags, run } = context;
  const changed = all.filter(({ name, version }) => (wanted.get(name) ?? version) !== version);
  const held = changed.filter(({ held }) => held);
  const downgrades = changed.filter(({ name, version }) => wanted.get(name)! < version);
  const upgrades = changed.filter((each) => !downgrades.includes(each));
  list(context, 'held packages will be changed', held);
  list(context, 'packages will be upgraded', upgrades);
  list(context, 'packages will be DOWNGRADED', downgrades);
  const downgraded = downgrades.length > 0 ? ` ${downgrades.length} downgraded,` : '';
  out(run, `${upgrades.length} upgraded, 0 newly installed,${downgraded} 0 to remove.\n`);
  if (flags.bool('yes')) {
    if (downgrades.length > 0 && !flags.bool('allow-downgrades'))
      throw new Error('Packages were downgraded and -y was used without --allow-downgrades.');
    if (held.length > 0 && !flags.bool('allow-change-held-packages'))
      throw new Error('Held packages were changed and -y was used without --allow-change-held-packages.');
  } else if (held.length + downgrades.length > 0) {
    out(run, 'Do you want to continue? [Y/n] ');
    const line = run.input.line({ wanted: () => !run.signal?.aborted });
    const answer = await (run.signal ? abortable(line, run.signal) : line);
    if (!answer || !/^(y|yes)?$/i.test(answer.text.trim())) {
      out(run, 'Abort.\n');
      return 1;
    }
  }
  for (const each of changed) {
    Object.assign(each, { version: wanted.get(each.name), held: false });
    out(run, `Setting up ${each.name} (${debianVersion(each.version)}) ...\n`);
  }
  await writePackages(node.files, all);
  return 0;
}

function list({ run }: NodeContext, title: string, packages: Package[]): void {
  if (packages.length > 0) out(run, `The following ${title}:\n  ${packages.map(({ name }) => name).join(' ')}\n`);
}

export async function install(context: NodeContext): Promise<number> {
  const { all, named } = await loadPackages(context);
  const wanted = new Map<string, string>();
  for (const [name = '', pattern = '*'] of context.args.map((arg) => arg.split('='))) {
    const { versions, version } = named(name);
    const release = versions.find((each) => matchesGlob(pattern, debianVersion(each)));
    if (!release)
      throw new Error(`Version '${pattern}' for '${name}' was not found
N: The known versions are ${versions.map(debianVersion).join(', ')}. For another minor version, edit ${sourcesFile} and run apt-get update.`);
    if (release === version) out(context.run, `${name} is already the newest version (${debianVersion(version)}).\n`);
    wanted.set(name, release);
  }
  return change(context, all, wanted);
}
