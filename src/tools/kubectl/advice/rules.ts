// Validation rules beyond the schema: a selector that does not match the template's labels, a Job with restartPolicy
// Always, and upper-case names.

import { isMap, isScalar, type YAMLMap, type Node as YamlNode } from 'yaml';
import type { Edit, Finding } from './finding.ts';
import { fieldOf, insertion, keyOf, pairsOf, rangeOf } from './nodes.ts';

const kindsWithSelector = ['Deployment', 'ReplicaSet', 'DaemonSet', 'StatefulSet', 'ReplicationController'];

const at = (node: unknown, ...path: string[]): YamlNode | null | undefined =>
  path.reduce<unknown>((current, name) => fieldOf(current, name), node) as YamlNode | null | undefined;

interface Label {
  key: string;
  value: string;
}

function labelsOf(node: unknown): Label[] {
  if (!isMap(node)) return [];
  const labels: Label[] = [];
  for (const pair of pairsOf(node)) {
    if (isScalar(pair.value)) labels.push({ key: keyOf(pair), value: String(pair.value.value) });
  }
  return labels;
}

function yamlString(value: string): string {
  const isWord = /^[A-Za-z][\w./-]*$/.test(value);
  const isKeyword = /^(true|false|yes|no|on|off|null|y|n)$/i.test(value);
  return isWord && !isKeyword ? value : JSON.stringify(value);
}

const labelLine = ({ key, value }: Label) => `${key}: ${yamlString(value)}`;
const describeLabels = (labels: Label[]) => labels.map(({ key, value }) => `\`${key}: ${value}\``).join(', ');

export function ruleFindings(text: string, object: YAMLMap, kind: string): Finding[] {
  const findings: Finding[] = [];
  const spec = fieldOf(object, 'spec');
  if (kindsWithSelector.includes(kind) && isMap(spec)) findings.push(...selectorFindings(text, spec, kind));
  if (kind === 'Job') findings.push(...restartPolicyFindings(text, spec));
  if (kind === 'CronJob') findings.push(...restartPolicyFindings(text, at(spec, 'jobTemplate', 'spec')));
  return [...findings, ...nameFindings(object, kind)];
}

function restartPolicyFindings(text: string, jobSpec: unknown): Finding[] {
  const podSpec = at(jobSpec, 'template', 'spec');
  if (!isMap(podSpec)) return [];
  const policy = fieldOf(podSpec, 'restartPolicy');
  const isAlways = policy === undefined || (isScalar(policy) && policy.value === 'Always');
  if (!isAlways) return [];

  const [start, end] = rangeOf(policy ?? pairsOf(podSpec)[0]?.key);
  const message =
    'The pods of a Job must terminate: `restartPolicy` must be `Never` or `OnFailure`, and it defaults to `Always`.';
  const finding: Finding = { start, end, rule: 'restart-policy', message };
  if (policy) return [{ ...finding, label: 'Write Never', edits: [{ start, end, text: 'Never' }] }];
  const line = 'restartPolicy: Never';
  return [{ ...finding, label: `Add ${line}`, edits: insertion(text, podSpec, [line], line) }];
}

function nameFindings(object: YAMLMap, kind: string): Finding[] {
  const findings: Finding[] = [];
  const name = at(object, 'metadata', 'name');
  const allowsUpperCase = /^(Role|ClusterRole|CertificateSigningRequest)/.test(kind);
  if (isScalar(name) && typeof name.value === 'string' && /[A-Z_ ]/.test(name.value) && !allowsUpperCase) {
    const [start, end] = rangeOf(name);
    const right = name.value.trim().toLowerCase().replace(/[_ ]+/g, '-');
    findings.push({
      start,
      end,
      rule: 'name',
      message: `Names may contain lowercase letters, digits, \`-\` and \`.\` only, so \`${name.value}\` is invalid.`,
      label: `Write ${right}`,
      edits: [{ start, end, text: right }],
    });
  }
  if (isMap(object) && name === undefined && fieldOf(object, 'metadata') === undefined) {
    const [start, end] = rangeOf(pairsOf(object)[0]?.key);
    findings.push({ start, end, message: `\`metadata\` is missing: every object has a \`name\` there.` });
  } else if (name === undefined && at(object, 'metadata', 'generateName') === undefined) {
    const pair = pairsOf(object).find((each) => keyOf(each) === 'metadata');
    const [start, end] = rangeOf(pair?.key);
    findings.push({ start, end, message: '`metadata.name` is missing: every object has a name.' });
  }
  return findings;
}

function selectorFindings(text: string, spec: YAMLMap, kind: string): Finding[] {
  const hasFlatSelector = kind === 'ReplicationController';
  const selector = hasFlatSelector ? fieldOf(spec, 'selector') : at(spec, 'selector', 'matchLabels');
  const template = fieldOf(spec, 'template');
  const labels = at(template, 'metadata', 'labels');
  const given = labelsOf(labels);
  if (fieldOf(spec, 'selector') === undefined) {
    if (hasFlatSelector) return [];
    const [start, end] = rangeOf(pairsOf(spec)[0]?.key);
    const entries = given.map(labelLine);
    const lines = ['selector:', '  matchLabels:', ...entries.map((entry) => `    ${entry}`)];
    const flow = `selector: {matchLabels: {${entries.join(', ')}}}`;
    return [
      {
        start,
        end,
        rule: 'missing-selector',
        message: `\`selector\` is missing: it tells the ${kind} which pods it manages, and must match the labels of its template.`,
        ...(given.length > 0
          ? { label: 'Add the selector', edits: insertion(text, spec, lines, flow, 'template') }
          : {}),
      },
    ];
  }

  const isGiven = ({ key, value }: Label) => given.some((label) => label.key === key && label.value === value);
  const missing = labelsOf(selector).filter((label) => !isGiven(label));
  if (missing.length === 0 || !isMap(template)) return [];
  const required = describeLabels(missing);
  const has = given.length === 0 ? 'none' : describeLabels(given);
  const message = `The selector requires pods with ${required}, and the template’s labels are ${has}. They must match.`;
  const [pair] = pairsOf(isMap(labels) ? labels : template);
  const [start, keyEnd] = rangeOf(pair?.key);
  const end = Math.max(rangeOf(pair?.value)[1], keyEnd);
  const edits = isMap(labels) ? correctLabels(text, labels, missing) : addLabelsField(text, template, missing);
  return [{ start, end, rule: 'selector-mismatch', message, label: 'Correct the labels', edits }];
}

function correctLabels(text: string, labels: YAMLMap, missing: Label[]): Edit[] {
  const edits: Edit[] = [];
  for (const { key, value } of missing) {
    const old = fieldOf(labels, key);
    if (!old) continue;
    const [start, end] = rangeOf(old);
    edits.push({ start, end, text: yamlString(value) });
  }
  const added = missing.filter(({ key }) => fieldOf(labels, key) === undefined).map(labelLine);
  if (added.length > 0) edits.push(...insertion(text, labels, added, added.join(', ')));
  return edits;
}

function addLabelsField(text: string, template: YAMLMap, labels: Label[]): Edit[] {
  const indent = (line: string) => `  ${line}`;
  const entries = labels.map(labelLine);
  const block = ['labels:', ...entries.map(indent)];
  const flow = `labels: {${entries.join(', ')}}`;
  const metadata = fieldOf(template, 'metadata');
  if (isMap(metadata)) return insertion(text, metadata, block, flow);
  return insertion(text, template, ['metadata:', ...block.map(indent)], `metadata: {${flow}}`);
}
