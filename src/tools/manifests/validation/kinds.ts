// Documents whose apiVersion or kind is missing, or is not served.

import { addonHints } from '../../kubectl/advice/addon-hints.ts';
import { closest } from '../../kubectl/advice/finding.ts';
import { meantBy } from '../../kubectl/advice/versions.ts';
import { apiVersionOf } from '../../kubectl/rest/discovery.ts';
import type { Diagnostic } from '../diagnostic.ts';
import { splitDocuments } from '../limits.ts';
import type { Manifest } from '../manifest.ts';
import type { Api } from './dry-run.ts';
import { servedResources } from './dry-run.ts';
import { errorAt, type Finding } from './finding.ts';

const toolApiVersions = [
  /\.config\.k8s\.io\//,
  /^(kubeadm|audit|apiserver)\.k8s\.io\//,
  /^kind\.x-k8s\.io\//,
  /^(k3d|eksctl)\.io\//,
  /^skaffold\//,
  /^builtin$/,
];

/** Looks like a manifest, but is read by a tool or a component instead of being applied. */
export const isToolConfig = ({ apiVersion, kind }: Manifest['object']): boolean =>
  toolApiVersions.some((pattern) => pattern.test(apiVersion)) ||
  (apiVersion === 'v1' && ['Config', 'List'].includes(kind));

export async function unknownKindFindings(
  api: Api,
  { apiVersion, kind }: Manifest['object'],
  error: string,
): Promise<Finding[]> {
  const suggestion = meantBy(apiVersion, kind);
  const builtIn: Finding[] = [];
  for (const key of ['apiVersion', 'kind'] as const) {
    const correction = suggestion?.[key];
    if (correction) builtIn.push({ ...errorAt([key], correction.message), replacement: correction.right });
  }
  if (builtIn.length > 0) return builtIn;
  const [hint] = await addonHints({ fetch: api.fetch }, [], error);
  if (hint) return [errorAt(['kind'], hint)];

  const served = await servedResources(api);
  const versions = served.filter((each) => each.kind === kind).map(apiVersionOf);
  const [group] = apiVersion.split('/');
  const version = closest(apiVersion, versions) ?? versions.find((each) => each.startsWith(`${group}/`));
  const kinds = served.filter((each) => apiVersionOf(each) === apiVersion).map((each) => each.kind);
  const replacement = version ?? closest(kind, kinds);
  const advice = replacement ? `Did you mean \`${replacement}\`?` : 'Install its CustomResourceDefinition first.';
  return [{ ...errorAt([version ? 'apiVersion' : 'kind'], `The cluster has ${error}. ${advice}`), replacement }];
}

const notString = /^(apiVersion|kind): +([\d.]+|true|false|null|\[.*\]) *(#.*)?$/;
const topLevelKey = /^["']?(\w+)["']? *:/;
const lineWithoutContent = /^(---|\s*(#|$))/;
const mergeKeyOrKustomization = /^<<|^kind: Kustomization/m;

/** Documents that have `metadata` but no usable `apiVersion` or `kind`. They are not parsed as manifests. */
export function* missingTypeFields(text: string): Generator<Diagnostic> {
  let firstLine = 1;
  for (const document of splitDocuments(text)) {
    const lines = document.split('\n');
    const keys = lines.map((line) => topLevelKey.exec(line)?.[1] ?? '');
    const missing = ['apiVersion', 'kind'].filter((each) => !keys.includes(each));
    const key = missing.length === 1 ? missing[0] : undefined;
    // An indented first field is a syntax error, not a missing field.
    const isIndented = lines.find((line) => !lineWithoutContent.test(line))?.startsWith(' ');
    if (key && !isIndented && keys.includes('metadata') && !mergeKeyOrKustomization.test(document)) {
      const typo = closest(key, keys.filter(Boolean));
      const marked = typo ?? keys.find(Boolean) ?? '';
      const line = firstLine + keys.indexOf(marked);
      const place = { line, endLine: line, column: 1, endColumn: marked.length + 1 };
      const fix = typo ? { label: `Write ${key}`, edits: [{ ...place, text: key }] } : undefined;
      yield { ...place, severity: 'error', message: `\`${key}\` is missing.`, fix };
    }
    for (const [index, field] of lines.entries()) {
      if (!notString.test(field) || !keys.includes('metadata')) continue;
      const line = firstLine + index;
      const message = `\`${keys[index]}\` must be a string.`;
      yield { line, endLine: line, column: 1, endColumn: field.length + 1, severity: 'error', message };
    }
    firstLine += keys.length - 1;
  }
}
