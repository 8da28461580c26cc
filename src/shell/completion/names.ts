// Completion of names: releases, containers, images, units and so on. Most come from the tool's own list command.

import type { Position } from '../../base/command/complete.ts';
import { kubectlNames } from '../../tools/kubectl/cli/complete.ts';
import { connect } from '../../tools/kubectl/connect.ts';
import { shellAddons } from '../addons/registry.ts';
import { type CommandContext, capture } from '../command.ts';
import { nodeNames } from '../commands/ssh/connection.ts';
import { kubeconfigOf } from '../commands/ssh/kubeconfig.ts';
import { filesIn } from '../filesystem.ts';

const firstColumn = /(?<=\n)\S+/g;
const objectNames = /(?<=\/).+/g;
const containers = 'docker ps -a --format {{.Names}}';
const images = 'docker images --format {{.Repository}}:{{.Tag}}';

interface NameSource {
  /** Matches "PATH SLOT". */
  position: RegExp;
  /** A read-only command. WORD stands for the word that is being completed. */
  command: string;
  /** Matches the names in its output. By default, each line is a name. */
  pattern?: RegExp;
}

const sources: NameSource[] = [
  { position: / --namespace$/, command: 'kubectl get namespaces -o name', pattern: objectNames },
  { position: / --(kube-)?context$/, command: 'kubectl config get-contexts -o name' },
  { position: /^trace POD$|^why --from$/, command: 'kubectl get pods -o name', pattern: objectNames },
  { position: /^trace URL$/, command: 'kubectl get services -o name', pattern: objectNames },
  { position: /^addons ADDON$/, command: 'addons list', pattern: /^\S+(?= {2})(?<!NAME)/gm },
  { position: /^helm .* RELEASE$/, command: 'helm list -aq' },
  { position: /^helm repo (remove|update) NAME$/, command: 'helm repo list', pattern: firstColumn },
  {
    position: /^(docker|podman) (network inspect NAME\|ID|.* (NETWORK|--network))$/,
    command: 'docker network ls --format {{.Name}}',
  },
  { position: /^(docker|podman) volume (rm|inspect) /, command: 'docker volume ls -q' },
  { position: /^(docker|podman) (.* (CONTAINER|--link)|(container )?inspect NAME\|ID)$/, command: containers },
  {
    position: /^(docker|podman) (.* (\w*IMAGE|REPOSITORY)(:TAG)?|(image )?inspect NAME\|ID)$/,
    command: images,
    pattern: /^[^<\n]+$/gm,
  },
  { position: /^(docker|podman)[ -]compose \w+ SERVICE$/, command: 'docker-compose config --services' },
  { position: /^crictl .* CONTAINER-ID$/, command: 'crictl ps -a', pattern: firstColumn },
  { position: /^crictl .* (POD-ID|--pod)$/, command: 'crictl pods', pattern: firstColumn },
  { position: /^crictl .* IMAGE$/, command: 'crictl images', pattern: /(?<=\n)\S+ +\S+/g },
  { position: / (UNIT|--unit)$/, command: 'systemctl list-unit-files', pattern: /^\S+(?=\.service)/gm },
  { position: /^etcdctl .* key$/, command: 'etcdctl get --prefix --keys-only --limit=5000 -- WORD' },
  { position: /^etcdctl .* leaseID$/, command: 'etcdctl lease list', pattern: firstColumn },
  { position: /^etcdctl .* member-id$/, command: 'etcdctl member list', pattern: /^\w+/gm },
  { position: /^kubeadm .* token-value$/, command: 'kubeadm token list', pattern: /^\w{6}(?=\.)/gm },
];
for (const [position, resource] of shellAddons.flatMap(({ completions = [] }) => completions))
  sources.push({ position, command: `kubectl get ${resource} -o name`, pattern: objectNames });

/** The flags that select where the names are. */
const connectionFlags = /^(namespace|context|kubeconfig|kube-context|endpoints|cacert|cert|key)$/;
const composeFlags = /^(file|profile|env-file)$/;

/** Undefined if no names are known for this position. */
export async function namesAt(position: Position, run: CommandContext): Promise<string[] | undefined> {
  const { path, slot, flags, word } = position;
  const place = `${path.join(' ')} ${slot}`;
  if (place === 'ssh NODE') return nodeNames(run.io).map((name) => word.replace(/[^@]*$/, name));
  if (path[0] === 'kubectl' || place === 'why RESOURCE') {
    const io = { ...run.io, ...kubeconfigOf(run), files: filesIn(run.state, run.io.files), signal: run.signal };
    return kubectlNames(position, await connect(io, flags));
  }
  const matching = sources.filter((source) => source.position.test(place));
  if (matching.length === 0) return undefined;
  const isComposeService = slot === 'SERVICE' && place.includes('compose ');
  const forwardedFlags = isComposeService ? composeFlags : connectionFlags;
  const options = flags.given.filter(([name]) => forwardedFlags.test(name)).map((pair) => `--${pair.join('=')}`);
  const names: string[] = [];
  for (const { command, pattern = /.+/g } of matching) {
    const [program, ...args] = command.split(' ').map((each) => (each === 'WORD' ? word : each));
    const own = program === 'kubectl' ? options.map((option) => option.replace('--kube-', '--')) : options;
    const output = await capture([`/usr/bin/${program}`, ...own, ...args], run);
    names.push(...(output?.match(pattern) ?? []));
  }
  // Keys are completed one segment at a time, like paths.
  if (slot === 'key') {
    return names.map((key) => {
      const slash = key.indexOf('/', word.length);
      return slash === -1 ? key : key.slice(0, slash + 1);
    });
  }
  // crictl prints an image's tag in a column of its own.
  return names.map((name) => name.replace(/ +/, ':'));
}
