// The terminal's commands. Dispatch, `help`, `type`, `which` and completion all read this registry.

import { describeTabs, formatTable } from '../base/command/tabwriter.ts';
import { manualUrl } from '../base/lib/manual.ts';
import { pluginCandidates } from '../tools/kubectl/plugins.ts';
import { shellAddons } from './addons/registry.ts';
import { report } from './builtins/arguments.ts';
import { builtins } from './builtins/builtins.ts';
import { type CommandContext, out, type ShellCommand } from './command.ts';
import { findAllInPath, findInPath, script } from './commands/bash.ts';
import { runClient } from './commands/cluster-cli.ts';
import { hostname } from './commands/hostname.ts';
import { ssh } from './commands/ssh/ssh.ts';
import { utilities } from './commands/utilities.ts';
import { runRecordedKubectl } from './commands/why/recorded-kubectl.ts';
import { tool } from './tool.ts';
import { programCommands } from './wasm/commands.ts';

const kubectl: ShellCommand = async (args, run) => {
  for (const plugin of await pluginCandidates(args)) {
    const path = await findInPath(plugin.name, run);
    if (path) return run.words([path, ...plugin.args], run);
  }
  return runClient(run, (io) => runRecordedKubectl(args, io, run));
};
const nodeTools = () => import('./commands/systemd/index.ts');

const tools = [
  tool(['kubectl'], async () => ({ kubectl }), 'the Kubernetes command line'),
  tool(
    ['why'],
    () => import('./commands/why/why.ts'),
    'explains an object, a URL or the last failed command: why [KIND/NAME | URL]',
  ),
  tool(['whatif'], () => import('./commands/whatif.ts'), 'finds the failures that your application survives'),
  tool(['explore'], () => import('./commands/explore.ts'), 'tries every crash and stale read of your controller'),
  tool(['trace'], () => import('./commands/trace.ts'), 'follows one connection hop by hop: trace POD URL'),
  tool(['kustomize'], () => import('./commands/kustomize/kustomize.ts'), 'builds and edits kustomizations'),
  tool(['kubeadm'], () => import('./commands/kubeadm.ts'), 'manages nodes; needs Menu > kubeadm cluster'),
  tool(['addons'], () => import('./commands/addons.ts'), 'lists, enables and disables add-ons, such as gateway-api'),
  tool(['helm'], () => import('./commands/helm.ts'), 'installs and upgrades charts; helm create NAME writes one'),
  ...shellAddons.flatMap((addon) => addon.tools ?? []),
  tool(['docker', 'podman'], () => import('./commands/docker.ts'), 'build and run images on a Linux node'),
  tool(['docker-compose'], () => import('./commands/compose.ts')),
  tool(['etcdctl', 'etcdutl'], () => import('./commands/etcdctl.ts'), "access etcd's keys; save and restore snapshots"),
  tool(['git'], () => import('./commands/git/git.ts'), 'downloads a public GitHub repository: git clone URL'),
  tool(['ssh'], async () => ({ ssh }), 'logs in to a node: ssh NODE'),
  tool(['systemctl', 'journalctl'], nodeTools, "control a node's services and show their logs"),
  tool(['crictl'], nodeTools, "inspects a node's containers"),
  tool(['kubelet', 'service', 'whereis'], nodeTools),
  tool(['scp'], () => import('./commands/ssh/scp.ts')),
  tool(['ssh-keygen'], async () => ({ 'ssh-keygen': (await import('./commands/ssh/keygen.ts')).sshKeygen })),
  tool(['wget'], () => import('./commands/curl/wget.ts')),
  tool(['curl'], () => import('./commands/curl/curl.ts')),
  tool(['hey'], () => import('./commands/hey/hey.ts')),
  tool(['jq'], () => import('./commands/jq/command.ts')),
  tool(['yq'], () => import('./commands/yq.ts')),
  tool(['openssl'], () => import('./commands/openssl/openssl.ts')),
  tool(['minikube', 'kind', 'k3d'], () => import('./commands/cluster-tools/index.ts')),
];

const commands: Record<string, ShellCommand> = {
  ...programCommands,
  ...utilities,
  ...builtins,
  'kubectl-convert': (args, run) => kubectl(['convert', ...args], run),
  bash: script,
  dash: script,
  sh: script,
  zsh: script,
  help,
  hostname,
  type,
  which,
};
for (const { names, load } of tools)
  for (const name of names) commands[name] = async (args, run) => (await load(name))(args, run);

const toolOf = (name: string) => tools.find(({ names }) => names.includes(name));

export const commandNames = Object.keys(commands).sort();
/** Builtins that Linux also has as programs. `sleep` is only a program there. */
const alsoPrograms = ['[', 'echo', 'false', 'kill', 'printf', 'pwd', 'test', 'true'];
const isBuiltin = (name: string) => /^(help|type)$/.test(name) || (Object.hasOwn(builtins, name) && name !== 'sleep');
/** The commands that have a file in /usr/bin. */
export const programNames = commandNames.filter((name) => !isBuiltin(name) || alsoPrograms.includes(name));
export const hasCommand = (name: string): boolean => Object.hasOwn(commands, name);
export const treeOf = async (name: string) => (await toolOf(name)?.load(name))?.tree;

export function lookUp(word: string): ShellCommand | undefined {
  const name = word.replace(/^\/(usr\/)?(local\/)?bin\//, '');
  return hasCommand(name) ? commands[name] : undefined;
}

/** Tools that reject or ignore --help. */
const withoutHelp = ['openssl', 'ssh-keygen', 'whereis'];

const wrapAndIndent = (text: string) => text.replace(/(.{1,78})( |$)/g, '  $1\n');

async function help(args: string[], run: CommandContext): Promise<number> {
  const [topic = ''] = args;
  if (toolOf(topic) && !withoutHelp.includes(topic)) return run.words([...args, '--help'], run);
  const rows = tools.flatMap(({ names, summary }) => (summary ? [[names.join(', '), summary]] : []));
  const others = commandNames.filter((name) => !toolOf(name)?.summary && !Object.hasOwn(builtins, name));
  const text = `Utilities:
${wrapAndIndent(others.join(' '))}
${formatTable(rows, describeTabs)}
The shell has bash's syntax, builtins and history, and shares its files with the editor (vi FILE).
Tab completes commands, flags and names. Try: kubectl get pods -o wide, or help kubectl
Manual: ${manualUrl('README.md')}
Differences from bash: ${manualUrl('reference/terminal.md#differences-from-bash')}
`;
  out(run, text);
  return 0;
}

const keywords = '! [[ ]] { } case coproc do done elif else esac fi for function if in select then until while'.split(
  ' ',
);

/** The aliases with which every prompt starts. */
export const defaultAliases: ReadonlyMap<string, string> = new Map([['k', 'kubectl']]);

type Meaning = [kind: string, description: string];

/** What a name stands for in the shell itself, in order of precedence. */
function* shellMeanings(name: string, { state }: CommandContext): Iterable<Meaning> {
  if (state.aliases.has(name)) yield ['alias', `aliased to \`${state.aliases.get(name)}'`];
  if (keywords.includes(name)) yield ['keyword', 'a shell keyword'];
  if (state.functions.has(name)) yield ['function', 'a function'];
  if (isBuiltin(name)) yield ['builtin', 'a shell builtin'];
}

async function pathsOf(name: string, run: CommandContext): Promise<string[]> {
  const programFile = programNames.includes(name) ? [`/usr/bin/${name}`] : [];
  const inPath = await findAllInPath(name, run);
  return [...new Set([...programFile, ...inPath])];
}

const splitOptions = (args: string[]) => ({
  letters: args.filter((arg) => /^-\w/.test(arg)).join(''),
  names: args.filter((arg) => !arg.startsWith('-')),
});

async function which(args: string[], run: CommandContext): Promise<number> {
  const { letters, names } = splitOptions(args);
  let code = names.length === 0 ? 1 : 0;
  for (const name of names) {
    const paths = await pathsOf(name, run);
    if (paths.length === 0) code = 1;
    else if (!letters.includes('s')) out(run, `${letters.includes('a') ? paths.join('\n') : paths[0]}\n`);
  }
  return code;
}

async function type(args: string[], run: CommandContext): Promise<number> {
  const { letters, names } = splitOptions(args);
  const isVerbose = !/[pPt]/.test(letters);
  let code = 0;
  for (const name of names) {
    const meanings = [
      ...(letters.includes('P') ? [] : shellMeanings(name, run)),
      ...(await pathsOf(name, run)).map((path): Meaning => ['file', path]),
    ].filter(([kind]) => kind !== 'function' || !letters.includes('f'));
    if (meanings.length === 0) code = isVerbose ? report(run, `type: ${name}: not found`) : 1;
    for (const [kind, description] of letters.includes('a') ? meanings : meanings.slice(0, 1)) {
      if (isVerbose) out(run, `${name} is ${description}\n`);
      else if (letters.includes('t')) out(run, `${kind}\n`);
      else if (kind === 'file') out(run, `${description}\n`);
      if (isVerbose && kind === 'function') await builtins['declare']!(['-f', name], run);
    }
  }
  return code;
}
