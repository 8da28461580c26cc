// The `why` command: diagnoses an object, a new request or the last one that failed. See docs/learning/diagnoses.md.

import type { Service } from '../../../api/generated/types.ts';
import { findCall } from '../../../command/call.ts';
import { array, bool, type Flags, text } from '../../../command/flags.ts';
import type { CommandNode } from '../../../command/tree.ts';
import { type KubeObject, keyOf } from '../../../explain/cluster-reader.ts';
import { explain } from '../../../explain/diagnose/diagnose.ts';
import { waitForControllers } from '../../../kubectl/recent-writes.ts';
import { abortable } from '../../../lib/async/abortable.ts';
import { attempt } from '../../../lib/errors.ts';
import { shellQuote } from '../../../lib/shell-quote.ts';
import { type CommandContext, err, out, type ShellCommand } from '../../command.ts';
import { readOptions } from '../curl/options.ts';
import { parseResolve } from '../curl/overrides.ts';
import { podOf } from './from-pod.ts';
import { kubectlJson, quietly } from './kubectl.ts';
import { liveReader } from './reader.ts';
import { format, toReport } from './report.ts';
import { formatRequest } from './request-report.ts';
import { explainKnownFailure, explainLastFailure, sendAndExplain } from './requests.ts';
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
  why URL [--from POD]   Send one GET, and explain it from DNS to the response
  why                    The last request that failed in this terminal: curl, wget or kubectl`,
  examples: [
    'why svc/api -n shop -o json',
    'why http://web --from deploy/client',
    'why svc/web --from client',
    "why http://localhost/cart -H 'Host: shop.example.com'",
  ],
  flags: [
    text('namespace', 'The namespace of the object, or of --from', { short: 'n' }),
    text('output', 'Output format: json', { short: 'o', choices: ['json'] }),
    text('from', 'Send the request from this pod: NAME, or KIND/NAME of a workload'),
    ...curlFlags,
  ],
};

/** Without a scheme, `a.b/c` is a KIND/NAME, so a URL needs a port, an IP address or localhost. */
const looksLikeUrl = /^(?:[a-z][a-z\d+.-]*:\/\/|(?:localhost|[\d.]+|[^/]+:\d+)(?:\/|$))/i;

const restartWarning =
  'Warning: the nodes are restarting after a reload, so the status below may be out of date. Try again shortly.\n';

const get = <T = KubeObject>(target: string, flags: Flags, run: CommandContext) =>
  kubectlJson<T>(['get', target, `--namespace=${flags.string('namespace')}`], run);

const schemeHint = (target: string) => `For a URL, add the scheme: why ${shellQuote(`http://${target}`)}`;

/** `a.b/c` is either a resource with its API group, or a URL without a scheme. */
async function isUnknownGroup(target: string, flags: Flags, run: CommandContext): Promise<boolean> {
  if (!/^[^/]*\./.test(target)) return false;
  const errors: string[] = [];
  const outputs = new Map(run.outputs).set(2, (data) => void errors.push(String(data)));
  await get(target, flags, { ...quietly(run), outputs });
  return errors.join('').includes("doesn't have a resource type");
}

/** Undefined if the pod of --from cannot be read. */
async function explainUrl(url: string, flags: Flags, run: CommandContext) {
  const problem = urlProblem(url);
  if (problem) throw new Error(problem);
  const options = curlFlags.flatMap(({ name, kind }) =>
    kind === 'bool' ? (flags.bool(name) ? `--${name}` : []) : flags.list(name).flatMap((value) => [`--${name}`, value]),
  );
  const malformed = flags.list('header').find((header) => !/^[\w!#$%&'*+.^`|~-]+:/.test(header));
  if (malformed !== undefined) throw new Error(`invalid header ${JSON.stringify(malformed)}; use -H 'NAME: VALUE'`);
  const invalid = flags.list('resolve').find((entry) => !attempt(() => parseResolve(entry)));
  if (invalid !== undefined) throw new Error(`invalid --resolve '${invalid}'; use HOST:PORT:ADDRESS`);
  const request = await readOptions([...options, '--url', url], run);
  if (!flags.changed('from')) {
    await waitForControllers({ ...run.io, signal: run.signal });
    return (
      (await explainKnownFailure(request, run)) ?? sendAndExplain(request, run, undefined, flags.string('namespace'))
    );
  }
  const from = flags.string('from');
  if (!/^(?:\w[\w.-]*\/)?\w[\w.-]*$/.test(from)) throw new Error('--from needs POD or KIND/NAME');
  const object = await get(from.includes('/') ? from : `pod/${from}`, flags, run);
  return object && sendAndExplain(request, run, await podOf(object, run), object.metadata.namespace);
}

async function runWhy(words: string[], run: CommandContext): Promise<number> {
  const { flags, parse, help } = findCall(tree, words);
  const { args } = parse();
  const usageError = (message: string) => {
    err(run, `why: ${message}\nUsage: why [KIND/NAME | URL [--from POD]]. See why --help.\n`);
    return 2;
  };
  if (flags.bool('help')) {
    out(run, help());
    return 0;
  }
  if (run.io.inExam) throw new Error('diagnoses are off during an exam. They return once your work is marked.');
  const output = flags.string('output');
  if (output && output !== 'json') throw new Error(`unknown output format ${JSON.stringify(output)}; use -o json`);
  const print = <Report>(report: Report, asText: (report: Report) => string) => {
    run.signal?.throwIfAborted();
    if (run.io.nodeRestart?.isConfirmed) err(run, restartWarning);
    out(run, output ? `${JSON.stringify(report, null, 2)}\n` : asText(report));
    return 0;
  };
  const [first = ''] = args;
  const target = args.join('/');
  if (looksLikeUrl.test(first) || ['from', ...curlFlags.map(({ name }) => name)].some((name) => flags.changed(name))) {
    const isService = /^(?:svc|services?)\/[^/]+$/i.test(target);
    if (!isService && (args.length !== 1 || /^(?:po|pods?|deploy|deployments?|sts|ds|ing|ingress)\/[^/]+$/.test(first)))
      return usageError('expected one URL, or svc/NAME');
    const service = isService ? await get<Service>(target, flags, run) : undefined;
    if (isService && !service) return 1;
    const report = await explainUrl(service ? serviceUrl(service) : first, flags, run);
    return report ? print(report, formatRequest) : 1;
  }
  if (args.length === 0) {
    const report = await explainLastFailure(run);
    return typeof report === 'string' ? usageError(report) : print(report, formatRequest);
  }
  if (!/^\w[\w.-]*\/[^/]+$/.test(target))
    return usageError(
      `expected one KIND/NAME${args.length === 1 && /^[\w-]+\.\w/.test(first) ? `. ${schemeHint(first)}` : ', or a URL with http:// or https://'}`,
    );
  if (await isUnknownGroup(target, flags, run)) {
    err(run, `why: the server doesn't have a resource type "${target.split('/')[0]}". ${schemeHint(target)}\n`);
    return 1;
  }
  // kubectl resolves short names and the context's namespace, and reports NotFound and Forbidden.
  const object = await get(target, flags, run);
  return object ? print(toReport(object, await explain(liveReader(run.io), keyOf(object))), format) : 1;
}

export const why: ShellCommand = (words, run) =>
  run.signal ? abortable(runWhy(words, run), run.signal) : runWhy(words, run);
why.tree = tree;
