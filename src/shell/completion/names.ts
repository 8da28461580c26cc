// Completion of names: releases, containers, images, units and so on. Most come from the tool's own list command.

import type { Position } from '../../command/complete.ts';
import { kubectlNames } from '../../kubectl/cli/complete.ts';
import { connect } from '../../kubectl/connect.ts';
import { shellAddons } from '../addons/registry.ts';
import { type CommandContext, capture } from '../command.ts';
import { nodeNames } from '../commands/ssh/connection.ts';
import { kubeconfigOf } from '../commands/ssh/kubeconfig.ts';
import { filesIn } from '../filesystem.ts';

const firstColumn = /(?<=\n)\S+/g;
const objectNames = /(?<=\/).+/g;
const containers = 'docker ps -a --format {{.Names}}';
const images = 'docker images --format {{.Repository}}:{{.Tag}}';

/** A pattern for "PATH SLOT", a read-only command, and a pattern for the names in its output (default: each line). */
const sources: [position: RegExp, command: string, names?: RegExp][] = [
  [/ --namespace$/, 'kubectl get namespaces -o name', objectNames],
  [/ --(kube-)?context$/, 'kubectl config get-contexts -o name'],
  [/^trace POD$|^why --from$/, 'kubectl get pods -o name', objectNames],
  [/^trace URL$/, 'kubectl get services -o name', objectNames],
  [/^addons ADDON$/, 'addons list', /^\S+(?= {2})(?<!NAME)/gm],
  [/^helm .* RELEASE$/, 'helm list -aq'],
  [/^helm repo (remove|update) NAME$/, 'helm repo list', firstColumn],
  [/^(docker|podman) (network inspect NAME\|ID|.* (NETWORK|--network))$/, 'docker network ls --format {{.Name}}'],
  [/^(docker|podman) volume (rm|inspect) /, 'docker volume ls -q'],
  [/^(docker|podman) (.* CONTAINER|(container )?inspect NAME\|ID)$/, containers],
  [/^(docker|podman) (.* (\w*IMAGE|REPOSITORY)(:TAG)?|(image )?inspect NAME\|ID)$/, images, /^[^<\n]+$/gm],
  [/^(docker|podman)[ -]compose \w+ SERVICE$/, 'docker-compose config --services'],
  [/^crictl .* CONTAINER-ID$/, 'crictl ps -a', firstColumn],
  [/^crictl .* (POD-ID|--pod)$/, 'crictl pods', firstColumn],
  [/^crictl .* IMAGE$/, 'crictl images', /(?<=\n)\S+ +\S+/g],
  [/ (UNIT|--unit)$/, 'systemctl list-unit-files', /^\S+(?=\.service)/gm],
  [/^etcdctl .* key$/, 'etcdctl get --prefix --keys-only --limit=5000 -- WORD'],
  [/^etcdctl .* leaseID$/, 'etcdctl lease list', firstColumn],
  [/^etcdctl .* member-id$/, 'etcdctl member list', /^\w+/gm],
  [/^kubeadm .* token-value$/, 'kubeadm token list', /^\w{6}(?=\.)/gm],
];
for (const [position, resource] of shellAddons.flatMap(({ completions = [] }) => completions))
  sources.push([position, `kubectl get ${resource} -o name`, objectNames]);

/** The flags that select where the names are. */
const connectionFlags = /^(namespace|context|kubeconfig|kube-context|endpoints|cacert|cert|key)$/;

/** Undefined if no names are known for this position. */
export async function namesAt(position: Position, run: CommandContext): Promise<string[] | undefined> {
  const { path, slot, flags, word } = position;
  const place = `${path.join(' ')} ${slot}`;
  if (place === 'ssh NODE') return nodeNames(run.io).map((name) => word.replace(/[^@]*$/, name));
  if (path[0] === 'kubectl' || place === 'why RESOURCE') {
    const io = { ...run.io, ...kubeconfigOf(run), files: filesIn(run.state, run.io.files), signal: run.signal };
    return kubectlNames(position, await connect(io, flags));
  }
  const matching = sources.filter(([pattern]) => pattern.test(place));
  if (matching.length === 0) return undefined;
  const selects = slot === 'SERVICE' && place.includes('compose ') ? /^(file|profile|env-file)$/ : connectionFlags;
  const options = flags.given.filter(([name]) => selects.test(name)).map((pair) => `--${pair.join('=')}`);
  const names: string[] = [];
  for (const [, command, pattern = /.+/g] of matching) {
    const [program, ...args] = command.split(' ').map((each) => (each === 'WORD' ? word : each));
    const own = program === 'kubectl' ? options.map((option) => option.replace('--kube-', '--')) : options;
    const output = await capture([`/usr/bin/${program}`, ...own, ...args], run);
    names.push(...(output?.match(pattern) ?? []));
  }
  // Keys are completed one segment at a time, like paths.
  if (slot === 'key') return names.map((key) => key.slice(0, key.indexOf('/', word.length) + 1 || undefined));
  // crictl prints an image's tag in a column of its own.
  return names.map((name) => name.replace(/ +/, ':'));
}
