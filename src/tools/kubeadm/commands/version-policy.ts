// The version skew rules that kubeadm enforces. Upstream: cmd/kubeadm/app/phases/upgrade/policy.go.

import { installedPackage, minorOf, releases } from '../../../cluster/kubeadm-files/versions.ts';
import { availableReleases, readSources } from '../../../cluster/systemd/package-sources.ts';
import { sourcesFile } from '../../../cluster/systemd/packages.ts';
import { kubeadmCauses } from '../../../explain/diagnose/kubeadm-causes.ts';
import { maxKubeletSkew } from '../../../explain/diagnose/node-causes.ts';
import { record } from '../../../explain/observation.ts';
import { ExplainedError } from '../../../explain/request/explained-error.ts';
import { explainedBy } from '../../../explain/request/model.ts';
import type { Node } from '../../../kubernetes/api/generated/types.ts';
import { compareReleases } from '../../../kubernetes/api/util/compare-releases.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { requireNode, requirePreset } from './host.ts';

export const isNewer = (a: string, b: string): boolean => compareReleases(a, b) > 0;

export const latestOf = (minor: number) => releases.findLast((release) => minorOf(release) === minor);

const versionLabel = /^(?:stable|latest)(?:-1(?:\.(?<minor>\d+))?)?$/;
const fullVersion = /^v1\.\d+\.\d+$/;

function expandVersion(text: string, own: string): string | undefined {
  const label = versionLabel.exec(text);
  if (!label) return text.startsWith('v') ? text : `v${text}`;
  const minor = label.groups?.['minor'];
  return minor ? latestOf(Number(minor)) : own;
}

/** Accepts "1.36.0" and labels such as "stable-1.36". A label without a minor version means kubeadm's `own`. */
export function resolveVersion(text: string, own: string): string {
  const version = expandVersion(text, own);
  if (version && fullVersion.test(version)) return version;
  const expected = 'patterns for neither semantic version nor labels (stable, latest, ...)';
  throw new Error(`version "${text}" doesn't match ${expected}`);
}

export function checkReleased(version: string): void {
  if (!releases.includes(version)) throw new Error(`Drydock has no version ${version}, only ${releases.join(', ')}`);
}

/** An error for which `why` lists the steps that remain on this node to get from `cluster` towards `wanted`. */
const versionError = ({ kube: { io }, path }: CommandContext, message: string, cluster: string, wanted: string) =>
  new ExplainedError(message, async () => {
    const { files, name, unreachable } = requireNode(io, 'controlplane');
    const { config } = requirePreset(io);
    const running = record(undefined, `The control plane runs ${cluster}.`, 'kubectl version');
    const minor = Math.min(minorOf(wanted), minorOf(cluster) + 1);
    const gap = { cluster, wanted, skipped: minor < minorOf(wanted) ? minor : undefined, evidence: [running] };
    const latest = latestOf(minor);
    if (unreachable() || !latest) return explainedBy(kubeadmCauses.kubeadmVersionRefused(gap));

    const { version, held } = await installedPackage(files, config, 'kubeadm');
    const isReleaseOfMinor = (candidate: string) => releases.includes(candidate) && minorOf(candidate) === minor;
    const target = [wanted, version].find(isReleaseOfMinor) ?? latest;
    const sources = await readSources(files);
    const available = await availableReleases(files, config);

    const upgrade = {
      node: name,
      target,
      isJoin: path.includes('join'),
      isInstalled: version === target,
      isAvailable: available.includes(target),
      isHeld: held,
      missingSource: sources.some((source) => source.minor === minor) ? undefined : { file: sourcesFile, minor },
    };
    return explainedBy(kubeadmCauses.kubeadmVersionRefused({ ...gap, upgrade }));
  });

/**
 * kubeadm manages control planes of its own minor version and of the previous one. Commands that work on a running
 * cluster pass their context as `running`, so that `why` can explain the error.
 */
export function checkControlPlaneVersion(kubeadm: string, version: string, running?: CommandContext): void {
  const oldestMinor = minorOf(kubeadm) - 1;
  const isTooOld = minorOf(version) < oldestMinor;
  if (!isTooOld) return;
  const message = `this version of kubeadm only supports deploying clusters with the control plane version >= 1.${oldestMinor}.0. Current version: ${version}`;
  throw running ? versionError(running, message, version, kubeadm) : new Error(message);
}

export type Versions = { cluster: string; nodes: Node[] };

/** `skippable` are the violations that --force overrides. */
function findViolations({ cluster, nodes }: Versions, kubeadm: string, target: string) {
  const to = minorOf(target);
  const from = minorOf(cluster);
  const own = minorOf(kubeadm);
  const specified = `Specified version to upgrade to "${target}"`;

  const fatal: string[] = [];
  if (to < own - 1) {
    fatal.push(
      `${specified} is equal to or lower than the minimum supported version "v1.${own - 1}.0". Please specify a higher version to upgrade to`,
    );
  }
  if (to > from + 1) fatal.push(`${specified} is too high; kubeadm can upgrade only 1 minor version at a time`);
  if (to < from - 1) {
    fatal.push(
      `Specified version to downgrade to "${target}" is too low; kubeadm can downgrade only 1 minor version at a time`,
    );
  }
  if (to > own) {
    fatal.push(
      `${specified} is at least one minor release higher than the kubeadm minor release (${to} > ${own}). Such an upgrade is not supported`,
    );
  }

  const skippable: string[] = [];
  if (isNewer(target, kubeadm)) {
    skippable.push(
      `${specified} is higher than the kubeadm version "${kubeadm}". Upgrade kubeadm first using the tool you used to install kubeadm`,
    );
  }
  if (to < own) skippable.push(`Kubeadm version ${kubeadm} can only be used to upgrade to Kubernetes version 1.${own}`);
  const kubelets = new Set(nodes.flatMap(({ status }) => status?.nodeInfo?.kubeletVersion || []));
  const tooOld = [...kubelets].filter((version) => to - minorOf(version) > maxKubeletSkew);
  if (tooOld.length > 0) {
    skippable.push(
      `There are kubelets in this cluster that are too old that have these versions [${tooOld.join(' ')}]`,
    );
  }
  return { fatal, skippable };
}

const bulletList = (errors: string[]) => errors.map((error) => `\t- ${error}\n`).join('');

export function enforcePolicies(context: CommandContext, versions: Versions, kubeadm: string, target: string): void {
  const { cluster } = versions;
  const { fatal, skippable } = findViolations(versions, kubeadm, target);
  const isTooNew = minorOf(target) > minorOf(cluster) + 1 || isNewer(target, kubeadm);
  const errorOf = (text: string) => (isTooNew ? versionError(context, text, cluster, target) : new Error(text));
  const invalid = 'the version argument is invalid due to these';

  if (fatal.length > 0) {
    const advice = 'Please fix the misalignments highlighted above and try upgrading again';
    throw errorOf(`${invalid} fatal errors:\n\n${bulletList(fatal)}\n${advice}`);
  }
  if (skippable.length === 0) return;
  if (!context.flags.bool('force')) {
    throw errorOf(`${invalid} errors:\n\n${bulletList(skippable)}\nCan be bypassed if you pass the --force flag`);
  }
  context.kube.out(`[upgrade/version] Skipping these errors, since --force is set:\n\n${bulletList(skippable)}`);
}
