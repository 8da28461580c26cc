// Upstream's commands and flags that are not implemented, each with a reason or an alternative.

import { manualUrl } from '../../../base/lib/manual.ts';

export const noEventing = 'Knative Eventing is not part of Drydock';

type Reasons = [names: RegExp, reason: string][];

const commands: Reasons = [
  [/^kn (source|broker|trigger|channel|subscription|eventtype|event)s?$/, noEventing],
  [/^kn func$/, "Functions need an image build. Deploy an existing image with 'kn service create'"],
  [/^kn (plugins?|admin|operator)$/, "Plugins cannot be installed, but 'kn quickstart' is built in"],
  [/^kn (completion|options)$/, 'The --help of each command lists all its flags'],
  [/^kn secrets?$/, "Use 'kubectl create secret'"],
  [/^kn containers?$/, "List the containers in a manifest, and use 'kn service create -f FILE'"],
  [/^kn service export$/, "Use 'kn service describe NAME -o yaml'"],
  [/^kn service import$/, "Use 'kn service create -f FILE'"],
];

const flags: Reasons = [
  [/^(containers|env-file|node-affinity|toleration|security-context|profile)$/, 'Set the fields in a manifest'],
  [/^(no-)?lock-to-digest$/, 'Images are never pinned to digests'],
  [/^target$/, 'There is no offline mode. For the autoscaling target, use --scale-target'],
  [/^(config|log-http)$/, 'It has no configuration file or request log'],
];

function reject(reasons: Reasons, name: string, shown: string): void {
  for (const [names, reason] of reasons) {
    if (!names.test(name)) continue;
    const manual = manualUrl('addons/knative.md#the-kn-command');
    throw new Error(`${shown} is not supported by Drydock's kn. ${reason}. See ${manual}`);
  }
}

export const rejectUnsupportedCommand = (path: string) => reject(commands, path, `'${path}'`);
export const rejectUnsupportedFlag = (flag: string) => reject(flags, flag.slice(2), flag);
