// The `why` command: diagnoses an object, a new request or the last command that failed. See docs/learning/diagnoses.md.

import { findCall } from '../../../base/command/call.ts';
import { array, bool, type Flags, text } from '../../../base/command/flags.ts';
import type { CommandNode } from '../../../base/command/tree.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import type { KubeObject } from '../../../explain/cluster-reader.ts';
import { code, namespaceFlag } from '../../../explain/explanation.ts';
import type { Service } from '../../../kubernetes/api/generated/types.ts';
import { waitForControllers } from '../../../tools/kubectl/recent-writes.ts';
import { type CommandContext, err, out, type ShellCommand } from '../../command.ts';
import { readRequest } from '../curl/options.ts';
import { parseResolve } from '../curl/overrides.ts';
import { explainNamedContainer, hasComposeService } from './containers.ts';
import { podOf } from './from-pod.ts';
import { kubectlJson, quietly } from './kubectl.ts';
import { explainLastFailure } from './last-failure.ts';
import { printContainer, printObject, printRequest, reportUnexplained, reportUnread, reportUnsent } from './output.ts';
import { explainKnownFailure, sendAndExplain } from './requests.ts';
import { serviceUrl, urlProblem } from './url.ts';

const curlFlags = [
  array('header', "A request header, such as 'Host: shop.example.com'", { short: 'H' }),
  array('resolve', 'HOST:PORT:ADDRESS: connect to ADDRESS instead of looking HOST up'),
  bool('insecure', "Do not verify the server's certificate", { short: 'k' }),
  text('cacert', 'A file with the CA certificates to trust'),
];

const tree: CommandNode = {
  use: 'why [RESOURCE...]',
  short: `Explain an object or a request: what was observed, the cause and the next step.

  why KIND/NAME          The state of an object
  why NAME               The state of a Docker container or a Compose service
  why URL [--from POD]   Send one GET, and explain it from DNS to the response
  why                    The last command that failed in this terminal`,
  examples: [
    'why svc/api -n shop -o json',
    'why container/web',
    'why deploy/web --report > report.md',
    'why http://web --from deploy/client',
    'why svc/web --from client',
    "why http://localhost/cart -H 'Host: shop.example.com'",
  ],
  flags: [
    text('namespace', 'The namespace of the object, or of --from', { short: 'n' }),
    text('output', 'Output format: json', { short: 'o', choices: ['json'] }),
    bool('report', 'Print a Markdown report with manifests, Events and logs, without secrets, to share'),
    text('from', 'Send the request from this pod: NAME, or KIND/NAME of a workload'),
    ...curlFlags,
  ],
};

/** Without a scheme, `a.b/c` is a KIND/NAME, so a URL needs a port, an IP address or localhost. */
const looksLikeUrl = /^(?:[a-z][a-z\d+.-]*:\/\/|(?:localhost|[\d.]+|[^/]+:\d+)(?:\/|$))/i;
const looksLikeHostName = /^[\w-]+\.\w/;
const kindAndName = /^\w[\w.-]*\/[^/]+$/;
const nameWithOptionalKind = /^(?:\w[\w.-]*\/)?\w[\w.-]*$/;
const bareName = /^\w[\w.-]*$/;
const containerTarget = /^containers?\/(?<name>[^/]+)$/i;
const dottedKind = /^[^/]*\./;
const serviceTarget = /^(?:svc|services?)\/[^/]+$/i;
/** Objects that a user may mistake for the destination of a request. */
const nonServiceTarget = /^(?:po|pods?|deploy|deployments?|sts|ds|ing|ingress)\/[^/]+$/;
const suggestedKinds = ['deploy', 'sts', 'ds', 'cronjob', 'job', 'pod', 'svc', 'ingress', 'pvc', 'node'];
const pausedError = 'the cluster is paused, so containers cannot be read. Press Resume.';
const headerName = /^[\w!#$%&'*+.^`|~-]+:/;

const get = <T = KubeObject>(target: string, flags: Flags, run: CommandContext) =>
  kubectlJson<T>(['get', target, `--namespace=${flags.string('namespace')}`], run);

function schemeHint(target: string): string {
  const url = shellQuote(`http://${target}`);
  return `For a URL, add the scheme: why ${url}`;
}

/** `a.b/c` is either a resource with its API group, or a URL without a scheme. */
async function isUnknownGroup(target: string, flags: Flags, run: CommandContext): Promise<boolean> {
  if (!dottedKind.test(target)) return false;
  const errors: string[] = [];
  const outputs = new Map(run.outputs).set(2, (data) => {
    errors.push(String(data));
  });
  await get(target, flags, { ...quietly(run), outputs });
  return errors.join('').includes("doesn't have a resource type");
}

/** Validates the flags that `why` shares with curl, and returns them as curl's arguments. */
function curlArguments(flags: Flags): string[] {
  const malformed = flags.list('header').find((header) => !headerName.test(header));
  if (malformed !== undefined) throw new Error(`invalid header ${JSON.stringify(malformed)}; use -H 'NAME: VALUE'`);
  const invalid = flags.list('resolve').find((entry) => !attempt(() => parseResolve(entry)));
  if (invalid !== undefined) throw new Error(`invalid --resolve '${invalid}'; use HOST:PORT:ADDRESS`);

  const args: string[] = [];
  for (const { name, kind } of curlFlags) {
    if (kind !== 'bool') {
      for (const value of flags.list(name)) args.push(`--${name}`, value);
    } else if (flags.bool(name)) {
      args.push(`--${name}`);
    }
  }
  return args;
}

/** Undefined if the pod of --from cannot be read. */
async function explainUrl(url: string, flags: Flags, run: CommandContext) {
  const problem = urlProblem(url);
  if (problem) throw new Error(problem);
  const request = await readRequest(url, curlArguments(flags), run);
  if (!flags.changed('from')) {
    await waitForControllers({ ...run.io, signal: run.signal });
    const known = await explainKnownFailure(request, run);
    return known ?? sendAndExplain(request, run, undefined, flags.string('namespace'));
  }

  const from = flags.string('from');
  if (!nameWithOptionalKind.test(from)) throw new Error('--from needs POD or KIND/NAME');
  const object = await get(from.includes('/') ? from : `pod/${from}`, flags, run);
  return object && sendAndExplain(request, run, await podOf(object, run), object.metadata.namespace);
}

function usageError(message: string, run: CommandContext): number {
  err(run, `why: ${message}\nUsage: why [KIND/NAME | CONTAINER | URL [--from POD]]. See why --help.\n`);
  return 2;
}

async function whyRequest(args: string[], flags: Flags, run: CommandContext): Promise<number> {
  let [url = ''] = args;
  const target = args.join('/');
  if (serviceTarget.test(target)) {
    const service = await get<Service>(target, flags, run);
    if (!service) return reportUnsent({ command: `GET ${target}` }, flags, run);
    url = serviceUrl(service);
  } else if (args.length !== 1 || nonServiceTarget.test(url)) {
    return usageError('expected one URL, or svc/NAME', run);
  }
  const explained = await explainUrl(url, flags, run);
  return explained ? printRequest(explained, flags, run) : reportUnsent({ method: 'GET', url }, flags, run);
}

async function whyContainer(name: string, flags: Flags, run: CommandContext): Promise<number> {
  if (run.io.cluster?.clock.paused) {
    err(run, `why: ${pausedError}\n`);
    return 1;
  }
  const container = await explainNamedContainer(name, 'container', run);
  if (container.found) return printContainer(container, flags, run);
  const hint = container.hint || ' For a container of a pod, use why pod/NAME.';
  err(run, `why: no container ${JSON.stringify(name)} was found.${hint}\n`);
  return 1;
}

/** Suggests the commands for the objects of a name. Empty if there are none. */
async function objectHint(name: string, flags: Flags, run: CommandContext): Promise<string> {
  const targets = suggestedKinds.map((kind) => `${kind}/${name}`);
  const objects = await Promise.all(targets.map((target) => get(target, flags, quietly(run))));
  const scope = flags.changed('namespace') ? namespaceFlag(flags.string('namespace')) : '';
  const commands = targets.filter((_, i) => objects[i]).map((target) => code(`why ${target}${scope}`));
  return commands.length > 0 ? ` Did you mean ${commands.join(' or ')}?` : '';
}

/** A bare name is that of a container or a Compose service. */
async function whyName(name: string, flags: Flags, run: CommandContext): Promise<number> {
  if (run.io.cluster?.clock.paused) {
    err(run, `why: ${pausedError}${await objectHint(name, flags, run)}\n`);
    return 2;
  }
  const container = await explainNamedContainer(name, 'any', run);
  if (container.found) return printContainer(container, flags, run);
  const hint = await objectHint(name, flags, run);
  if (hint) return usageError(`a Kubernetes object needs its kind.${hint}`, run);
  if (looksLikeHostName.test(name)) return usageError(`expected one KIND/NAME. ${schemeHint(name)}`, run);
  const expected = 'expected one KIND/NAME, or a URL with http:// or https://';
  return usageError(`${expected}. No container or Compose service of that name was found.${container.hint}`, run);
}

/** Undefined if there is such a Kubernetes Service, or no such Compose service. */
async function composeServiceFor(target: string, flags: Flags, run: CommandContext) {
  if (!serviceTarget.test(target) || flags.changed('namespace')) return undefined;
  const name = target.slice(target.indexOf('/') + 1);
  if (!(await hasComposeService(name, run)) || (await get(target, flags, quietly(run)))) return undefined;
  return explainNamedContainer(name, 'service', run);
}

async function whyObject(args: string[], flags: Flags, run: CommandContext): Promise<number> {
  const target = args.join('/');
  if (bareName.test(target)) return whyName(target, flags, run);
  const containerName = containerTarget.exec(target)?.groups?.name;
  if (containerName) return whyContainer(containerName, flags, run);
  if (!kindAndName.test(target)) {
    const lacksScheme = args.length === 1 && looksLikeHostName.test(target);
    const hint = lacksScheme ? `. ${schemeHint(target)}` : ', or a URL with http:// or https://';
    return usageError(`expected one KIND/NAME${hint}`, run);
  }
  if (await isUnknownGroup(target, flags, run)) {
    err(run, `why: the server doesn't have a resource type "${target.split('/')[0]}". ${schemeHint(target)}\n`);
    return 1;
  }

  const service = await composeServiceFor(target, flags, run);
  if (service?.found) return printContainer(service, flags, run);

  // kubectl resolves short names and the context's namespace, and reports NotFound and Forbidden.
  const object = await get(target, flags, run);
  if (!object) return reportUnread(target, flags, run);
  return printObject(object, flags, run);
}

async function runWhy(words: string[], run: CommandContext): Promise<number> {
  const { flags, parse, help } = findCall(tree, words);
  const { args } = parse();
  if (flags.bool('help')) {
    out(run, help());
    return 0;
  }
  if (run.io.inExam) throw new Error('diagnoses are off during an exam. They return once your work is marked.');
  const output = flags.string('output');
  if (output && output !== 'json') throw new Error(`unknown output format ${JSON.stringify(output)}; use -o json`);
  if (output && flags.bool('report')) return usageError('--report prints Markdown, so it cannot be used with -o', run);

  const hasRequestFlag = flags.changed('from') || curlFlags.some(({ name }) => flags.changed(name));
  if (hasRequestFlag || looksLikeUrl.test(args[0] ?? '')) return whyRequest(args, flags, run);
  if (args.length > 0) return whyObject(args, flags, run);

  const last = await explainLastFailure(run);
  if (!last.ok) return usageError(last.reason, run);
  const { explained } = last;
  return explained.isUnexplained ? reportUnexplained(explained, flags, run) : printRequest(explained, flags, run);
}

export const why: ShellCommand = (words, run) =>
  run.signal ? abortable(runWhy(words, run), run.signal) : runWhy(words, run);
why.tree = tree;
