// Reports what Prometheus rejected or ignores in its ConfigMap, and the objects that it fails to scrape.

import { name, namespace, reloaderContainer } from '../../../addons/prometheus/names.ts';
import { attempt } from '../../../base/lib/errors.ts';
import type { ConfigMap, Pod } from '../../../kubernetes/api/generated/types.ts';
import { parseYamlValue } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import type { Cause } from '../../causes/cause.ts';
import { type ClusterReader, find, type KubeObject } from '../../cluster-reader.ts';
import { logTail } from '../../diagnose/pods/log-lines.ts';
import { field, logged } from '../../observation.ts';
import type { Rule, Subjects } from '../../rules/rule.ts';
import type { AddonDiagnoses } from '../registry.ts';
import { annotationMistakes } from './annotations.ts';
import { prometheusCauses } from './prometheus-causes.ts';
import { downTargets } from './targets.ts';

const scrapedKinds = ['Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet', 'Pod', 'Service'];
const logfmtError = / err="(?<error>(?:[^"\\]|\\.)*)/;
const escapeSequence = /\\(.)/g;
const rejectionLine = /^Configuration rejected: (?:failed to reload config: )?(?<response>.*)/;
const configDirectory = /^(?:\.|\/etc\/prometheus)\//;
const regexSyntax = /[.+(){}|$]/g;

const isServer = ({ metadata }: KubeObject) =>
  metadata.namespace === namespace && (metadata.name === name || metadata.labels?.['app.kubernetes.io/name'] === name);

const configMapKey = { kind: 'ConfigMap', namespace, name };
const serverPod = async (reader: ClusterReader) => (await reader.list<Pod>('Pod', namespace)).find(isServer);

/** The response to a reload only reports that loading rules failed. The details are in the server's logfmt log. */
async function ruleError(reader: ClusterReader, pod: Pod): Promise<string | undefined> {
  const line = (await logTail(reader, pod, name))?.findLast((each) => each.includes('msg="loading groups failed"'));
  const escaped = logfmtError.exec(line ?? '')?.groups?.error;
  return escaped?.replace(escapeSequence, (_, char) => (char === 'n' ? ' ' : char));
}

async function rejectedEdit(reader: ClusterReader): Promise<Cause[]> {
  const pod = await serverPod(reader);
  if (!pod) return [];
  const latest = (await logTail(reader, pod, reloaderContainer))?.findLast((line) => line.startsWith('Configuration '));
  const response = rejectionLine.exec(latest ?? '')?.groups?.response;
  if (!latest || !response) return [];

  const detail = response.startsWith('one or more errors') ? await ruleError(reader, pod) : undefined;
  const error = (detail || response).replaceAll('`', "'");
  return [prometheusCauses.prometheusRejectedConfig({ error, evidence: [logged(pod, reloaderContainer, [latest])] })];
}

/** Go's filepath.Match, for a pattern in the directory of the configuration. */
function matchesGlob(pattern: string, key: string): boolean {
  const source = pattern
    .replace(configDirectory, '')
    .replace(regexSyntax, '\\$&')
    .replace(/[*?]/g, (wildcard) => (wildcard === '*' ? '.*' : '.'));
  return new RegExp(`^${source}$`).test(key);
}

function ignoredRules(data: Record<string, string>): Cause[] {
  const config = parseYamlValue(data['prometheus.yml'] ?? '') as { rule_files?: string[] };
  const patterns = config.rule_files ?? [];
  const evidence = [field(configMapKey, 'data[prometheus.yml].rule_files', config.rule_files)];
  return Object.entries(data)
    .filter(([key, text]) => /^groups:/m.test(text) && !patterns.some((pattern) => matchesGlob(pattern, key)))
    .map(([key]) =>
      prometheusCauses.prometheusIgnoresRules({ object: configMapKey, field: `data[${key}]`, key, patterns, evidence }),
    );
}

async function configurationMistakes(reader: ClusterReader): Promise<Cause[]> {
  const { data = {} } = (await find<ConfigMap>(reader, configMapKey)) ?? {};
  // Prometheus itself reports a malformed prometheus.yml.
  return [...(await rejectedEdit(reader)), ...(attempt(() => ignoredRules(data)) ?? [])];
}

const notScraped: Rule<Subjects['diagnosedObject']> = async (reader, { kind, object }) => {
  if (!scrapedKinds.includes(kind)) return undefined;
  const server = await serverPod(reader);
  return isServer(object)
    ? [...(await configurationMistakes(reader)), ...(await downTargets(reader, server))]
    : [...annotationMistakes(object), ...(await downTargets(reader, server, object))];
};

export const diagnoses: AddonDiagnoses = {
  byKind: {
    async ConfigMap(reader, object) {
      if (!isServer(object)) return undefined;
      const findings = await configurationMistakes(reader);
      return findings.length > 0 ? { state: 'ok', warning: true, sentence: '', findings } : undefined;
    },
  },
  rules: { diagnosedObject: [notScraped] },
};
