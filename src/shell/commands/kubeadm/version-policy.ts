// The version skew rules that kubeadm enforces. Upstream: cmd/kubeadm/app/phases/upgrade/policy.go.

import type { Node } from '../../../api/generated/types.ts';
import { minorOf, releases } from '../../../cluster/kubeadm/versions.ts';
import { explainSkippedMinor, maxKubeletSkew } from '../../../explain/diagnose/version-skew.ts';
import { ExplainedError } from '../../../explain/request/explained-error.ts';
import type { CommandContext } from '../../../kubectl/cli/command.ts';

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

/** kubeadm manages control planes of its own minor version and of the previous one. */
export function checkControlPlaneVersion(kubeadm: string, version: string, isRunning = true): void {
  if (!(minorOf(version) < minorOf(kubeadm) - 1)) return;
  const message = `this version of kubeadm only supports deploying clusters with the control plane version >= 1.${minorOf(kubeadm) - 1}.0. Current version: ${version}`;
  throw isRunning ? new ExplainedError(message, () => explainSkippedMinor(version, kubeadm)) : new Error(message);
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
  if (fatal) {
    const message = `${invalid} fatal errors:\n\n${fatal}\nPlease fix the misalignments highlighted above and try upgrading again`;
    throw to > from + 1 ? new ExplainedError(message, () => explainSkippedMinor(cluster, target)) : new Error(message);
  }
  if (!skippable) return;
  if (!context.flags.bool('force'))
    throw new Error(`${invalid} errors:\n\n${skippable}\nCan be bypassed if you pass the --force flag`);
  context.kube.out(`[upgrade/version] Skipping these errors, since --force is set:\n\n${skippable}`);
}
