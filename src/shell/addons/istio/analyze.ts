// `istioctl analyze`: runs the mesh's analyzers on the cluster, on files, or on both.

import { parseMeshConfig } from '../../../addons/istio/api/index.ts';
import { CliError } from '../../../base/command/errors.ts';
import { array, bool, duration, text } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { callerAnalyzer, configAnalyzers, runAnalyzers } from '../../../explain/addons/istio/analyzers.ts';
import { meshCauses } from '../../../explain/addons/istio/mesh-causes.ts';
import { describeMessage, levels, type Message, titleOf } from '../../../explain/addons/istio/messages.ts';
import { objectAt } from '../../../explain/addons/istio/snapshot.ts';
import type { KubeObject } from '../../../explain/cluster-reader.ts';
import { createClusterReader } from '../../../explain/create-reader.ts';
import type { Command, CommandContext } from '../../../tools/kubectl/cli/command.ts';
import { readText } from '../../../tools/kubectl/resource/files.ts';
import { matches } from '../../interpreter/pattern.ts';
import { overlayFiles } from './analyze-files.ts';
import { clusterReader, completeSnapshot, proxyId } from './client.ts';
import { outputFlag, printable, printStructured } from './output.ts';

const analyzers = [...configAnalyzers, callerAnalyzer];
const documentation = 'https://istio.io/latest/docs/reference/config/analysis';
const exitCodes = { unparsable: 65, issues: 79 };

/** The levels that are at least as severe as the flag's. */
function threshold({ flags, usage }: CommandContext, name: string): readonly string[] {
  const index = levels.findIndex((level) => level.toLowerCase() === flags.string(name).toLowerCase());
  if (index < 0) {
    throw usage(`invalid argument "${flags.string(name)}" for "--${name}" flag: valid values are ${levels.join(', ')}`);
  }
  return levels.slice(0, index + 1);
}

function suppression({ flags }: CommandContext): (message: Message, object: KubeObject) => boolean {
  const rules = flags.list('suppress').map((rule) => {
    const parts = rule.split('=');
    if (parts.length !== 2) throw new Error(`${rule} is not a valid suppression value. See istioctl analyze --help`);
    return { code: parts[0]!, pattern: parts[1]! };
  });
  return (message, object) => {
    const { code } = describeMessage(message);
    const annotation = String(object.metadata.annotations?.['galley.istio.io/analyze-suppress'] ?? '');
    const annotated = annotation.split(',');
    const names = [titleOf(message.object), `${object.kind} ${proxyId(object.metadata)}`];
    return (
      annotated.includes(code) ||
      annotated.includes('*') ||
      rules.some((rule) => rule.code === code && names.some((name) => matches(name, rule.pattern)))
    );
  };
}

function toReport(message: Message, reference: string | undefined) {
  const { code, level, headline, text, fix } = describeMessage(message);
  const advice: string[] = [];
  if (headline && text) advice.push(text);
  if (fix?.text) advice.push(fix.text);
  // Commands act on the cluster, not on the file.
  if (fix?.command && !reference) advice.push(`Run: ${fix.command}`);

  return {
    code,
    documentationUrl: code.startsWith('IST') ? `${documentation}/${code.toLowerCase()}/` : undefined,
    level,
    message: headline ?? text,
    origin: titleOf(message.object),
    reference,
    advice: advice.join(' '),
  };
}

async function collect(context: CommandContext) {
  const { kube, flags, args, usage } = context;
  const wanted = flags.list('analyzer');
  const unknown = wanted.find((name) => !analyzers.some((each) => each.name === name));
  if (unknown) throw usage(`unknown analyzer "${unknown}": see istioctl analyze --list-analyzers`);
  const selected = analyzers.filter(({ name }) => wanted.length === 0 || wanted.includes(name));
  const isSuppressed = suppression(context);

  const live = flags.bool('use-kube');
  const cluster = live
    ? clusterReader(kube)
    : createClusterReader({ now: kube.io.clock.now(), fetch: async () => new Response(null, { status: 404 }) });
  const { reader, sources, invalid, errors } = await overlayFiles(kube, cluster, args);
  const snapshot = await completeSnapshot(reader);
  if (live && !snapshot.namespaces.some(({ metadata }) => metadata.name === kube.namespace)) {
    throw new Error(`namespace "${kube.namespace}" not found`);
  }
  if (live && !snapshot.isInstalled) kube.io.hint?.('Istio is not installed. To install it, run: istioctl install');
  const meshFile = flags.string('meshConfigFile');
  if (meshFile) snapshot.mesh = parseMeshConfig(await readText(kube.io, meshFile));
  if (flags.bool('verbose')) {
    const list = selected.map(({ name }) => `\t ${name}\n`).join('');
    kube.err(`Executed analyzers:\n${list}`);
  }

  const fileOf = ({ object }: Message) => sources.get(titleOf(object));
  const inScope = (message: Message) =>
    flags.bool('all-namespaces') ||
    [meshCauses.istiodDown, meshCauses.istioAnalyzerFailed].some((type) => type.is(message)) ||
    fileOf(message) !== undefined ||
    (message.object.namespace ?? message.object.name) === kube.namespace;
  const reports = [...invalid, ...(await runAnalyzers(snapshot, selected))]
    .filter(inScope)
    .filter((message) => !isSuppressed(message, fileOf(message)?.object ?? objectAt(snapshot, message.object)))
    .map((message) => toReport(message, fileOf(message)?.source))
    .sort(
      (a, b) =>
        levels.indexOf(a.level) - levels.indexOf(b.level) ||
        `${a.code}${a.origin}`.localeCompare(`${b.code}${b.origin}`),
    );
  if (reader.unread?.size) {
    kube.err(`Warning: skipped the checks that need ${[...reader.unread].join(', ')}, which could not be listed\n`);
  }
  return { reports, errors: flags.bool('ignore-unknown') ? [] : errors };
}

export const analyze: Command = {
  use: 'analyze [FILE...]',
  short: 'Find mistakes in the configuration of the mesh',
  examples: ['istioctl analyze -A', 'istioctl analyze routes.yaml', 'istioctl analyze -S "IST0103=Pod *.default"'],
  flags: [
    outputFlag('log'),
    bool('all-namespaces', 'Analyze all namespaces', { short: 'A' }),
    bool('use-kube', 'Include the cluster. False analyzes only the files', { short: 'k', default: 'true' }),
    text('failure-threshold', 'The lowest level that causes exit code 79', { default: 'Error' }),
    text('output-threshold', 'The lowest level to print', { default: 'Info' }),
    array('suppress', 'Omit messages that match "CODE=KIND NAME.NAMESPACE", where * is a wildcard', { short: 'S' }),
    bool('list-analyzers', 'List the analyzers', { short: 'L' }),
    array('analyzer', 'Run only this analyzer'),
    text('meshConfigFile', "A MeshConfig to use instead of the cluster's"),
    bool('ignore-unknown', 'Ignore files that cannot be parsed'),
    bool('verbose', 'Name the analyzers that run', { short: 'v' }),
    bool('recursive', 'Folders are always read recursively', { short: 'R' }),
    bool('color', 'Has no effect'),
    duration('timeout', 'Has no effect'),
  ],
  async run(context) {
    const { kube, flags, args } = context;
    if (flags.bool('list-analyzers')) {
      for (const { name, description } of analyzers) kube.out(`* ${name}:\n    ${description}\n`);
      return;
    }
    for (const name of ['color', 'timeout']) {
      if (flags.changed(name)) kube.err(`Warning: --${name} has no effect\n`);
    }

    const printed = threshold(context, 'output-threshold');
    const failing = threshold(context, 'failure-threshold');
    const { reports, errors } = await collect(context);
    for (const error of errors) kube.err(`Error(s) adding files: ${messageOf(error)}\n`);
    const shown = reports.filter(({ level }) => printed.includes(level));
    // As upstream, only the log format sets an exit code.
    if (printStructured(context, shown)) return;
    for (const { level, code, origin, reference, message, advice } of shown) {
      const location = reference ? `${origin} ${reference}` : origin;
      const line = printable(`${level} [${code}] (${location}) ${message}`);
      kube.out(`${line}\n`);
      kube.io.hint?.(advice);
    }

    const scope = flags.bool('all-namespaces') ? 'all namespaces' : `namespace: ${kube.namespace}`;
    if (reports.some(({ level }) => failing.includes(level))) {
      throw new CliError(
        `Analyzers found issues when analyzing ${scope}.\nSee ${documentation} for more information about causes and resolutions.`,
        exitCodes.issues,
      );
    }
    if (errors.length > 0) throw new CliError("Some files couldn't be parsed.", exitCodes.unparsable);
    if (shown.length === 0) kube.err(`✔ No validation issues found when analyzing ${args.join(', ') || scope}.\n`);
  },
};
