// Suggests enabling an add-on when a command needs one of its kinds, or tries to install it from upstream.

import type { Addon } from '../../../addons/addon.ts';
import { listedAddons } from '../../../addons/registry.ts';
import { addonSpecOf, addonStatePath } from '../../../kubernetes/api/addon-state.ts';
import type { KubectlIo } from '../io.ts';

/** What precedes the group in "gateways.v1.networking.istio.io". */
const resourceAndVersion = /^\w+\.(v\d\w*\.)?/;
const flagPrefix = /^-[\w-]+=/;

/** Starts an add-on's own manifests when a command prints them. Unlike upstream's, they can be applied. */
export const ownManifestsHeader = "# The objects of one of Drydock's add-ons.\n";

/** The add-on's kind that kubectl's error is about. */
function missingKind({ kinds = {} }: Addon, args: readonly string[], error: string): string | undefined {
  const type = /doesn't have a resource type "(?<type>[^"]+)"/.exec(error)?.groups?.type?.toLowerCase() ?? '';
  // The error omits the group of "gateways.networking.istio.io".
  const qualified = args.flatMap((arg) => arg.toLowerCase().split(/[,/]/)).find((arg) => arg.startsWith(`${type}.`));
  const typedGroup = args.includes('explain') ? '' : (qualified?.replace(resourceAndVersion, '') ?? '');
  for (const [group, rows] of Object.entries(kinds))
    for (const names of rows) {
      const isTyped = group.startsWith(typedGroup) && names.some((name) => name.toLowerCase() === type);
      const isInManifest = error.includes(`no matches for kind "${names[0]}" in version "${group}/`);
      if (isTyped || isInManifest) return `${names[0]} (${group})`;
    }
  return undefined;
}

async function stateOf(fetch: KubectlIo['fetch'], name: string) {
  const response = await fetch(addonStatePath).catch(() => undefined);
  return addonSpecOf(response?.ok ? await response.json() : undefined, name)?.state;
}

/** The add-ons that replace the installers at these URLs. */
async function addonsFor(urls: string[]) {
  if (urls.length === 0) return [];
  // Without a network, the command's own error matters more.
  const registry = await import('../../../addons/installer-registry.ts').catch(() => undefined);
  return urls.map((url) => registry?.findInstaller(url.replace(flagPrefix, ''))?.addon);
}

/**
 * @param error what kubectl printed, or '' if it succeeded
 * @param crdFiles the manifest files that it read and that contain CRDs
 */
export async function addonHints(
  { fetch, realCluster = false }: Pick<KubectlIo, 'fetch' | 'realCluster'>,
  args: readonly string[],
  error: string,
  crdFiles: readonly string[] = [],
): Promise<string[]> {
  const installs = args.some((arg) => ['apply', 'create', 'kustomize'].includes(arg));
  for (const { name, hint } of listedAddons) {
    const isEnabled = async () => (await stateOf(fetch, name)) === 'enabled';
    const text = await hint?.({ args, error, installs, realCluster, isEnabled });
    if (text) return [text];
  }
  if (realCluster) return [];
  const urls = installs ? args.filter((arg) => /https?:\/\/|github\.com\//.test(arg)) : [];
  const suggested = await addonsFor(urls);
  const upstreamFiles = installs ? crdFiles.filter((text) => !text.startsWith(ownManifestsHeader)) : [];
  const hints: string[] = [];
  for (const addon of listedAddons) {
    const { name, kinds = {} } = addon;
    const kind = missingKind(addon, args, error);
    const groups = Object.keys(kinds);
    const files = upstreamFiles.filter((text) => groups.some((group) => text.includes(`\n  group: ${group}`)));
    const hasControllers = files.some((text) => /^kind: Deployment\b/m.test(text));
    const isInstall = files.length > 0 || suggested.includes(name);
    if (!kind && !isInstall) continue;
    const state = await stateOf(fetch, name);
    if (state === 'enabled') {
      if (hasControllers)
        hints.push(
          `The add-on ${name} is already enabled, and these manifests may have overwritten its objects. To restore them, disable it and enable it again.`,
        );
      else if (isInstall && error)
        hints.push(`The add-on ${name} is already enabled, so you can skip this installation step.`);
    } else if (hasControllers)
      hints.push(
        `Upstream's controllers do not run in Drydock, which has its own as an add-on. Remove these objects with kubectl delete -f, then run: addons enable ${name}`,
      );
    else if (kind)
      hints.push(`${kind} belongs to an add-on that is disabled. To enable it, run: addons enable ${name}`);
    else if (error || state !== 'on-demand')
      hints.push(`Drydock has its own implementation of this, as an add-on. To install it, run: addons enable ${name}`);
  }
  return hints;
}
