// The subcommands and flags of Docker and Podman that are missing here, with reasons and alternatives.

import { manualUrl } from '../../../base/lib/manual.ts';

/** Each key lists the subcommands and flags that share a reason, separated by spaces. */
const reasons: Record<string, string> = {
  'search manifest': `the bundled images are listed at ${manualUrl('reference/images.md')}`,
  '--volumes-from': 'mount a named volume in each container with -v',
  '--dns': 'containers find each other by name on a network from "docker network create"',
  '--subnet --gateway --ip-range --ip --ipv6 --internal':
    'networks get their addresses automatically, and have no egress',
  'swarm service stack pod kube play generate secret': 'use Kubernetes objects instead',
  'create use inspect bake imagetools context --builder --host -H': 'there is only the default engine and builder',
  'commit import diff': 'use "build", "save" and "load"',
  '--size': 'the sizes of containers are not measured. "images" lists those of images',
  events: 'use "ps -a" and "logs -f"',
  update: 'create the container again with the new settings',
  '--memory-reservation --kernel-memory --oom-kill-disable --oom-score-adj':
    'the only memory setting is the hard limit, --memory',
  '--memory-swappiness': 'the node has no swap',
  '--cpuset-mems --cpu-rt-period --cpu-rt-runtime': 'the node has one CPU. Use --cpus or --cpu-shares',
  '--blkio-weight --blkio-weight-device --device-read-bps --device-write-bps --device-read-iops --device-write-iops --storage-opt':
    "a container's files are in memory, not on a block device",
  '--ulimit': 'use --pids-limit, or run "ulimit" in the container\'s shell',
  '--shm-size': '/dev/shm has 64 MiB. For another size, use --tmpfs /dev/shm:size=SIZE',
  '--gpus': 'the node has no GPU',
  '--privileged --security-opt --device --pid': 'use a pod with a securityContext',
  'pause unpause df init --secret --ssh --cache-from --cache-to --build-context --squash --log-level --pull --provenance --sbom':
    '--help lists what is available',
};

/** The commands in which -s means --size. */
const commandsWithSize = /^\w+ (ps|inspect|container (ls|inspect))$/;

export function rejectUnsupported(path: string, word: string): void {
  const name = word === '-s' && commandsWithSize.test(path) ? '--size' : word;
  const reason = Object.entries(reasons).find(([words]) => words.split(' ').includes(name))?.[1];
  if (reason) {
    throw new Error(
      `"${path} ${word}" is not supported here: ${reason}. See ${manualUrl('docker/building-images.md#commands')}`,
    );
  }
}
