// The version skew rules that kubeadm enforces. Upstream: cmd/kubeadm/app/phases/upgrade/policy.go.

import type { Node } from '../../api/generated/types.ts';
import { availableReleases, readSources } from '../../cluster/systemd/package-sources.ts';
import { sourcesFile } from '../../cluster/systemd/packages.ts';
import { describeVersionGap, maxKubeletSkew } from '../../explain/diagnose/version-skew.ts';
import { formatList } from '../../explain/explanation.ts';
import { ExplainedError } from '../../explain/request/explained-error.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { installedPackage, minorOf, releases } from '../files/versions.ts';
import { requireNode, requirePreset } from './host.ts';

export const isNewer = (a: string, b: string): boolean => a.localeCompare(b, 'en', { numeric: true }) > 0;

export const latestOf = (minor: number) => releases.findLast((release) => minorOf(release) === minor);

/** Accepts "1.36.0" and labels such as "stable-1.36". A label without a minor version means kubeadm's `own`. */
export function resolveVersion(text: string, own: string): string {
  const label = /^(?:stable|latest)(?:-1(?:\.(\d+))?)?$/.exec(text);
  const version = label ? (label[1] ? latestOf(Number(label[1])) : own) : text.replace(/^v?/, 'v');
  if (version && /^v1\.\d+\.\d+$/.test(version)) return version;
  const expected = 'patterns for neither semantic version nor labels (stable, latest, ...)';
  throw new Error(`version "${text}" doesn't match ${expected}`);
}

export function checkReleased(version: string): void {
  if (!releases.includes(version)) throw new Error(`Drydock has no version ${version}, only ${releases.join(', ')}`);
}

/** An error for which `why` lists the steps that remain on this node to get from `cluster` towards `wanted`. */
const versionError = ({ kube: { io }, path }: CommandContext, message: string, cluster: string, wanted: string) =>
  new ExplainedError(message, async () => {
    const [{ files, name, unreachable }, { config }] = [requireNode(io, 'controlplane'), requirePreset(io)];
    const sentence = describeVersionGap(cluster, wanted);
    const minor = Math.min(minorOf(wanted), minorOf(cluster) + 1);
    if (unreachable() || !latestOf(minor)) return { sentence };
    const { version, held } = await installedPackage(files, config, 'kubeadm');
    const target = [wanted, version, latestOf(minor)].find((it) => releases.includes(it!) && minorOf(it!) === minor)!;
    const steps = [
      !(await readSources(files)).some((it) => it.minor === minor) && `select v1.${minor} in ${sourcesFile}`,
      !(await availableReleases(files, config)).includes(target) && 'run `apt-get update`',
      held && 'run `apt-mark unhold kubeadm`',
      `run \`apt-get install kubeadm='${target.slice(1)}-*'\``,
    ].filter((step) => step !== false);
    const last = path.includes('join') ? 'Join again.' : `Upgrade with \`kubeadm upgrade apply ${target}\`.`;
    return { sentence, fix: { text: version === target ? last : `On ${name}, ${formatList(steps)}. ${last}` } };
  });

/** kubeadm manages control planes of its own minor version and of the previous one. `running`: unless it is `init`. */
export function checkControlPlaneVersion(kubeadm: string, version: string, running?: CommandContext): void {
  if (!(minorOf(version) < minorOf(kubeadm) - 1)) return;
  const message = `this version of kubeadm only supports deploying clusters with the control plane version >= 1.${minorOf(kubeadm) - 1}.0. Current version: ${version}`;
  throw running ? versionError(running, message, version, kubeadm) : new Error(message);
}

export type Versions = { cluster: string; nodes: Node[] };

export function enforcePolicies(
  context: CommandContext,
  { cluster, nodes }: Versions,
  kubeadm: string,
  target: string,
) {
  const [to, from, own] = [minorOf(target), minorOf(cluster), minorOf(kubeadm)];
  const kubelets = new Set(nodes.flatMap(({ status }) => status?.nodeInfo?.kubeletVersion || []));
  const tooOld = [...kubelets].filter((version) => to - minorOf(version) > maxKubeletSkew);
  const specified = `Specified version to upgrade to "${target}"`;
  const listOf = (errors: (string | false)[]) => errors.map((error) => (error ? `\t- ${error}\n` : '')).join('');
  const fatal = listOf([
    to < own - 1 &&
      `${specified} is equal to or lower than the minimum supported version "v1.${own - 1}.0". Please specify a higher version to upgrade to`,
    to > from + 1 && `${specified} is too high; kubeadm can upgrade only 1 minor version at a time`,
    to < from - 1 &&
      `Specified version to downgrade to "${target}" is too low; kubeadm can downgrade only 1 minor version at a time`,
    to > own &&
      `${specified} is at least one minor release higher than the kubeadm minor release (${to} > ${own}). Such an upgrade is not supported`,
  ]);
  const skippable = listOf([
    isNewer(target, kubeadm) &&
      `${specified} is higher than the kubeadm version "${kubeadm}". Upgrade kubeadm first using the tool you used to install kubeadm`,
    to < own && `Kubeadm version ${kubeadm} can only be used to upgrade to Kubernetes version 1.${own}`,
    tooOld.length > 0 &&
      `There are kubelets in this cluster that are too old that have these versions [${tooOld.join(' ')}]`,
  ]);
  const invalid = 'the version argument is invalid due to these';
  const errorOf = (text: string) =>
    to > from + 1 || isNewer(target, kubeadm) ? versionError(context, text, cluster, target) : new Error(text);
  const advice = 'Please fix the misalignments highlighted above and try upgrading again';
  if (fatal) throw errorOf(`${invalid} fatal errors:\n\n${fatal}\n${advice}`);
  if (!skippable) return;
  if (!context.flags.bool('force'))
    throw errorOf(`${invalid} errors:\n\n${skippable}\nCan be bypassed if you pass the --force flag`);
  context.kube.out(`[upgrade/version] Skipping these errors, since --force is set:\n\n${skippable}`);
}
