// The subcommands and flags of Docker and Podman that are missing here, with reasons and alternatives.

import { manualUrl } from '../../lib/manual.ts';

/** Each key lists the subcommands and flags that share a reason, separated by spaces. */
const reasons: Record<string, string> = {
  'search manifest': `the bundled images are listed at ${manualUrl('reference/images.md')}`,
  '--volumes-from': 'mount a named volume in each container with -v',
  '--link --dns': 'containers find each other by name on a network from "docker network create"',
  '--subnet --gateway --ip-range --ip --ipv6 --internal':
    'networks get their addresses automatically, and have no egress',
  'swarm service stack pod kube play generate secret': 'use Kubernetes objects instead',
  'create use inspect bake imagetools context --builder --host -H': 'there is only the default engine and builder',
  'commit import diff': 'use "build", "save" and "load"',
  'attach events': 'use "logs -f", or "exec -it CONTAINER sh"',
  'top stats': 'use "exec CONTAINER top -b -n 1"',
  '--privileged --cap-add --cap-drop --security-opt --device --pid': 'use a pod with a securityContext',
  'pause unpause rename update df init --init --secret --ssh --cache-from --cache-to --build-context --squash --since --until --log-level --pull --provenance --sbom':
    '--help lists what is available',
};

export function rejectUnsupported(path: string, word: string): void {
  const reason = Object.entries(reasons).find(([words]) => words.split(' ').includes(word))?.[1];
  if (reason) {
    throw new Error(
      `"${path} ${word}" is not supported here: ${reason}. See ${manualUrl('docker/building-images.md#commands')}`,
    );
  }
}
