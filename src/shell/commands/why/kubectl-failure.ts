// Explains a failed kubectl command: by the API server's error, or by the objects that it waited for or connected to.

import { findCall } from '../../../base/command/call.ts';
import type { CommandNode } from '../../../base/command/tree.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import { onlyOutput } from '../../../explain/causes/render.ts';
import { type KubeObject, keyOf } from '../../../explain/cluster-reader.ts';
import { code, namespaceFlag, type ObjectKey } from '../../../explain/explanation.ts';
import { type ApiError, explainApiError } from '../../../explain/request/api-error.ts';
import { explainObjects } from '../../../explain/request/named-objects.ts';
import { entryOf } from '../../../tools/kubectl/commands/registry.ts';
import { globalFlags } from '../../../tools/kubectl/kube.ts';
import { type CommandContext, capture } from '../../command.ts';
import { Input } from '../../interpreter/streams.ts';
import type { CommandAnalysis } from './explained-request.ts';
import { type FailedCommand, programOf, timeoutExitCode } from './failed-commands.ts';
import { contextNamespace, kubectlJson, quietly } from './kubectl.ts';
import { flagsIn } from './kubectl-flags.ts';
import { liveReader } from './reader.ts';

const apiError =
  /^(?:Error from server|The (?:connection to the server|.* is invalid)|Unable to connect to the server|error: .*(?:forbidden|logged in|resource type|no matches for kind|already exists|not found|is invalid|webhook|denied))|strict decoding error/m;
/** A program in a container may print the others for reasons of its own. */
const serverError = /^Error from server/m;
/** The errors that an object's state causes, unlike a mistake in the command. */
const stateError =
  /timed out|deadline|not running|host assigned|container not found|completed pod|lost connection|terminated \(/;
const refusedServer = /The connection to the server (?<server>\S+) was refused/;
const resourcePath =
  /^\/(?:api|apis\/(?<group>[^/]+))\/(?<version>[^/]+)(?:\/namespaces\/(?<namespace>[^/]+))?\/(?<resource>[^/?]+)(?:\/(?<name>[^/?]+))?/;
const drainedPod = /error when waiting for pod "(?<name>[^"]+)" in namespace "(?<namespace>[^"]+)"/g;
const remoteExit = /^command terminated with exit code (?<code>\d+)/m;

/** The commands that depend on the state of objects. Those of the first kind take a pod's name alone. */
const podCommands = ['logs', 'exec', 'attach', 'port-forward', 'run'];
const objectCommands = ['wait', 'rollout status', 'delete'];
/** The flags that choose objects, which `kubectl get` has too. */
const selectionFlags = ['selector', 'field-selector', 'filename', 'kustomize', 'recursive', 'all-namespaces'];

export const namespaceIn = (args: string[]) => flagsIn(args, 'n|namespace=').at(-1)?.value;

function identityFlags(args: string[]): string[] {
  const flags = flagsIn(args, 'as= as-group= context= kubeconfig= s|server= token= user=');
  return flags.map(({ name, value }) => `--${name}=${value}`);
}

/** The error output from the API server's message on, if there is one. */
export function apiErrorIn({ code, errors, detail }: FailedCommand): string | undefined {
  const at = code === 0 ? -1 : errors.search(detail ? serverError : apiError);
  return at < 0 ? undefined : errors.slice(at);
}

/** The refused request that made a command fail. Clients expect some refusals, which count only if they were reported. */
export function refusalIn({ refused = [], errors }: FailedCommand) {
  const found = refused.find(({ method, status }) => {
    const mayBeExpected = method === 'GET' || status?.reason === 'NotFound' || status?.reason === 'AlreadyExists';
    return status?.message && (!mayBeExpected || errors.includes(status.message));
  });
  if (!found) return undefined;
  const { message = '', details } = found.status ?? {};
  const { group = '', version = '', namespace, resource = '', name = '' } = resourcePath.exec(found.path)?.groups ?? {};
  const decoded = attempt(() => decodeURIComponent(name)) ?? name;
  return { message, details, request: { group, version, namespace, resource, name: decoded } };
}

/** Undefined if the arguments are not valid. */
async function parseCall(args: string[]) {
  const entry = args.map(entryOf).find(Boolean);
  if (!entry) return undefined;
  const root: CommandNode = { use: 'kubectl', short: '', globalFlags, commands: [await loadModule(entry.load)] };
  return attempt(() => {
    const { subcommands, flags, parse } = findCall(root, args);
    const { args: words, dashAt } = parse();
    return { name: subcommands.join(' '), flags, operands: dashAt < 0 ? words : words.slice(0, dashAt) };
  });
}

type Call = NonNullable<Awaited<ReturnType<typeof parseCall>>>;

/** The arguments of `kubectl get` for the objects that a call names. */
function selectionOf({ name, flags, operands }: Call): string[] | undefined {
  const given = selectionFlags.filter((flag) => flags.spec(flag) && flags.changed(flag));
  const selecting = given.flatMap((flag) => flags.list(flag).map((value) => `--${flag}=${value}`));
  if (objectCommands.includes(name)) return [...operands, ...selecting];
  if (!podCommands.includes(name)) return undefined;
  const [target] = operands;
  if (!target) return selecting.length > 0 ? ['pods', ...selecting] : undefined;
  return [target.includes('/') ? target : `pod/${target}`];
}

async function objectsOf(call: Call, args: string[], run: CommandContext): Promise<ObjectKey[]> {
  const selection = selectionOf(call);
  if (!selection) return [];
  const get = ['get', ...selection, `--namespace=${namespaceIn(args) ?? ''}`, ...identityFlags(args)];
  // `-f -` must not wait for input.
  const context = { ...quietly(run), input: Input.empty() };
  const found = await kubectlJson<KubeObject & { items?: KubeObject[] }>(get, context).catch(() => undefined);
  return found ? (found.items ?? [found]).map(keyOf) : [];
}

const undrainedPods = ({ errors }: FailedCommand): ObjectKey[] =>
  [...errors.matchAll(drainedPod)].map(({ groups }) => ({
    kind: 'Pod',
    namespace: groups?.namespace,
    name: groups?.name ?? '',
  }));

/** Whether the server that the command used is ready now. */
async function isServerReady(message: string, identity: string[], run: CommandContext): Promise<boolean> {
  const kubectl = (...args: string[]) => capture(['/usr/bin/kubectl', ...args, ...identity], quietly(run));
  // The command may have had a KUBECONFIG of its own.
  const refused = refusedServer.exec(message)?.groups?.server ?? '';
  const current = await kubectl('config', 'view', '--minify', '-o', 'jsonpath={..server}');
  return Boolean(current?.includes(refused) && (await kubectl('get', '--raw=/readyz', '--request-timeout=2s')));
}

/** Undefined unless the API server refused a request, or could not be reached. */
export async function explainRejection(failed: FailedCommand, run: CommandContext) {
  const refusal = refusalIn(failed);
  const message = refusal?.message ?? (programOf(failed) === 'kubectl' ? apiErrorIn(failed) : undefined);
  if (message === undefined) return undefined;
  const args = failed.words.slice(1);
  const identity = identityFlags(args);
  const review = message.includes('is forbidden: User')
    ? await kubectlJson<{ status?: Pick<ApiError, 'userInfo'> }>(['auth', 'whoami', ...identity], quietly(run))
    : undefined;
  const namespace = refusal?.request.namespace || namespaceIn(args) || (await contextNamespace(run, identity));
  return explainApiError(liveReader(run.io), {
    ...refusal,
    message,
    namespace,
    time: failed.time,
    userInfo: review?.status?.userInfo,
    isServerReady: () => isServerReady(message, identity, run),
  });
}

/** A program that ran in a container has its own reasons to fail, so the pod's state is not the cause. */
function remoteFailure(key: ObjectKey, exitCode: string): CommandAnalysis {
  const target = shellQuote(`${key.kind.toLowerCase()}/${key.name}`);
  return {
    sentence: `kubectl reached ${key.kind} ${code(key.name)}, and the command in its container exited with code ${exitCode}.`,
    conclusion: onlyOutput,
    facts: [`For the object's full diagnosis: why ${target}${namespaceFlag(key.namespace)}`],
    about: key,
    path: [key],
    isUnexplained: true,
  };
}

/** Undefined if no check knows more than its message. */
export async function explainKubectl(failed: FailedCommand, run: CommandContext): Promise<CommandAnalysis | undefined> {
  const args = failed.words.slice(1);
  const rejection = await explainRejection(failed, run);
  if (rejection?.findings?.length || rejection?.conclusion) return rejection;

  const call = await parseCall(args);
  const objects = [...(call ? await objectsOf(call, args, run) : []), ...undrainedPods(failed)];
  const exitCode = remoteExit.exec(failed.errors)?.groups?.code;
  if (objects[0] && exitCode) return remoteFailure(objects[0], exitCode);
  if (!stateError.test(failed.errors) && failed.code !== timeoutExitCode) return rejection;
  return (await explainObjects(liveReader(run.io), objects)) ?? rejection;
}
