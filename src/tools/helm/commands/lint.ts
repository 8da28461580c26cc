// helm lint.

import { bool } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Dict } from '../../../base/lib/go-template/value.ts';
import { isDns1035Label, isDns1123Subdomain } from '../../../kubernetes/api/names.ts';
import { isValidPathSegmentName } from '../../../kubernetes/api/paths.ts';
import { findKind, groupVersion, resources } from '../../../kubernetes/api/resources.ts';
import { noExpansion } from '../../../kubernetes/api/serializer/yaml-aliases.ts';
import { at, type KubeObject } from '../../kubectl/object.ts';
import { type Chart, crdsOf, loadPath, templatesOf, textIn } from '../chart/load.ts';
import { missingDependencies, selectSubcharts } from '../chart/values.ts';
import type { Context, HelmCommand } from '../context.ts';
import { splitDocuments } from '../release/manifests.ts';
import { readMapping } from '../yaml.ts';
import { kubeVersionFlag, valueFlags } from './flags.ts';
import { givenValues } from './inputs.ts';
import { renderRelease } from './prepare.ts';

function* lintFiles(chart: Chart): Generator<string> {
  const raw = readMapping<Record<string, unknown>>(textIn(chart.files, 'Chart.yaml'), 'Chart.yaml');
  if (raw['apiVersion'] !== 'v1' && raw['apiVersion'] !== 'v2')
    yield '[ERROR] Chart.yaml: apiVersion is required. The value must be either "v1" or "v2"';
  for (const key of ['version', 'appVersion'])
    if (typeof raw[key] === 'number')
      yield `[ERROR] Chart.yaml: ${key} should be of type string but it's of type float64`;
  for (const key of ['type', 'dependencies'])
    if (raw[key] && raw['apiVersion'] === 'v1')
      yield `[ERROR] Chart.yaml: ${key} is not valid in apiVersion 'v1'. It is valid in apiVersion 'v2'`;
  if (!raw['icon']) yield '[INFO] Chart.yaml: icon is recommended';
  if (!chart.files.has('values.yaml')) yield '[INFO] values.yaml: file does not exist';
  for (const [path] of templatesOf(chart))
    if (!/\.(ya?ml|tpl|txt)$/.test(path))
      yield `[ERROR] ${path}: file extension not valid. Valid extensions are .yaml, .yml, .tpl, or .txt`;
  const missing = missingDependencies(chart).join();
  if (missing) yield `[WARNING] charts/: chart directory is missing these dependencies: ${missing}`;
  for (const { metadata } of chart.subcharts)
    if (!chart.metadata.dependencies?.some(({ name }) => name === metadata.name))
      yield `[ERROR] charts/: chart metadata is missing these dependencies: ${metadata.name}`;
  for (const { path, text } of crdsOf(chart)) {
    const expansion = noExpansion();
    const kinds = splitDocuments(text).map((each) => readMapping<KubeObject>(each, path, expansion).kind);
    if (kinds.some((kind) => kind && kind !== 'CustomResourceDefinition'))
      yield `[ERROR] ${path}: object kind is not 'CustomResourceDefinition'`;
  }
}

function nameProblems(kind: string, name: string): string[] {
  if (kind === 'Service') return isDns1035Label(name);
  if (/Role(Binding)?$/.test(kind)) return isValidPathSegmentName(name);
  return isDns1123Subdomain(name);
}

function* lintObject(path: string, { apiVersion = '', kind, metadata, spec }: Partial<KubeObject>): Generator<string> {
  if (!kind) return;
  const name = String(metadata?.name ?? '');
  for (const problem of nameProblems(kind, name))
    yield `[WARNING] ${path}: object name does not conform to Kubernetes naming requirements: "${name}": metadata.name: Invalid value: "${name}": ${problem}`;

  const [group] = String(apiVersion).split('/');
  const current = resources.find((each) => each.kind === kind && (group === each.group || group === 'extensions'));
  if (current && !findKind(apiVersion, kind))
    yield `[WARNING] ${path}: ${apiVersion} ${kind} is unavailable; use ${groupVersion(current)} ${kind}`;

  const needsSelector = /^(Deployment|ReplicaSet|DaemonSet|StatefulSet)$/.test(kind);
  if (needsSelector && !at(spec, 'selector', 'matchLabels') && !at(spec, 'selector', 'matchExpressions'))
    yield `[ERROR] ${path}: a ${kind} must contain matchLabels or matchExpressions, and "${name}" does not`;
}

async function lintChart(context: Context, chart: Chart, values: Dict): Promise<string[]> {
  const findings: string[] = [];
  const onFailure = (message: string) => void findings.push(`[INFO] templates/: ${message}`);
  try {
    findings.push(...lintFiles(chart));
    const options = { name: 'test-release', revision: 1, isUpgrade: false, online: false, onFailure };
    const { documents } = await renderRelease(context, selectSubcharts(chart, values), values, options);
    for (const { path, object } of documents) findings.push(...lintObject(path.slice(path.indexOf('/') + 1), object));
  } catch (error) {
    context.io.signal?.throwIfAborted();
    findings.push(`[ERROR] templates/: ${messageOf(error)}`);
  }
  return findings;
}

export const lint: HelmCommand = {
  use: 'lint [CHART...]',
  short: 'Check a chart for problems',
  arity: [0, Infinity],
  flags: [
    ...valueFlags,
    kubeVersionFlag,
    bool('strict', 'Fail on warnings'),
    bool('quiet', 'Print only warnings and errors'),
    bool('with-subcharts', 'Also lint the subcharts'),
  ],
  async run(context) {
    const { io, flags, args } = context;
    const values = await givenValues(context);
    const quiet = flags.bool('quiet');
    let linted = 0;
    let failed = 0;
    function report(path: string, findings: string[]) {
      const problems = findings.filter((line) => !line.startsWith('[INFO]'));
      linted++;
      if (problems.some((line) => flags.bool('strict') || line.startsWith('[ERROR]'))) failed++;
      if (quiet && problems.length === 0) return;
      const lines = [`==> Linting ${path}`, ...(quiet ? problems : findings)];
      io.stdout(`${lines.join('\n')}\n\n`);
    }
    async function visit(path: string, chart: Chart) {
      report(path, await lintChart(context, chart, values));
      if (flags.bool('with-subcharts'))
        for (const each of chart.subcharts) await visit(`${path}/charts/${each.metadata.name}`, each);
    }
    for (const path of args.length > 0 ? args : ['.'])
      await loadPath(io, path).then(
        (chart) => visit(path, chart),
        (error) => report(path, [`[ERROR] unable to load chart: ${messageOf(error)}`]),
      );
    const summary = `${linted} chart(s) linted, ${failed} chart(s) failed`;
    if (failed > 0) throw new Error(summary);
    if (!quiet) io.stdout(`${summary}\n`);
  },
};
