// Parses and validates an audit policy file, with upstream's errors (apiserver/pkg/apis/audit/validation).

import { withErrorContext } from '../../../base/lib/errors.ts';
import { type FieldPath, invalid, notSupported, path, renderErrors, required } from '../../api/field-error.ts';
import { isDns1123Subdomain } from '../../api/names.ts';
import { strictDecodingError } from '../../api/serializer/decode.ts';
import { parseYamlDocument } from '../../api/serializer/documents.ts';
import { decodeGoStruct, type GoStructs } from '../../api/serializer/go-struct.ts';
import { type AuditPolicy, type AuditRule, levels } from './policy.ts';

const stages = ['RequestReceived', 'ResponseStarted', 'ResponseComplete', 'Panic'];
const strings = (names: string) => Object.fromEntries(names.split(' ').map((name) => [name, '[]string']));
const selectors = strings('users userGroups verbs namespaces nonResourceURLs');
const omissions = { omitStages: '[]v1.Stage', omitManagedFields: 'bool' };
const structs: GoStructs = {
  'v1.Policy': { apiVersion: 'string', kind: 'string', metadata: 'any', rules: '[]v1.PolicyRule', ...omissions },
  'v1.PolicyRule': { level: 'v1.Level', resources: '[]v1.GroupResources', ...selectors, ...omissions },
  'v1.GroupResources': { group: 'string', ...strings('resources resourceNames') },
};

function* stageErrors({ omitStages = [] }: AuditPolicy | AuditRule, at: FieldPath) {
  for (const [i, stage] of omitStages.entries())
    if (!stages.includes(stage)) yield invalid(at.child('omitStages').index(i), stage, `allowed stages are ${stages}`);
}

function* ruleErrors(rule: AuditRule, at: FieldPath) {
  const { level, resources = [], namespaces = [], nonResourceURLs: urls = [] } = rule;
  const atLevel = at.child('level');
  const atUrls = at.child('nonResourceURLs');
  const atGroups = at.child('resources');
  if (!levels.includes(level)) yield level ? notSupported(atLevel, level, levels) : required(atLevel);
  for (const [i, url] of urls.entries()) {
    const invalidUrl = (detail: string) => invalid(atUrls.index(i), url, `non-resource URL ${detail}`);
    if (url !== '*' && !url.startsWith('/')) yield invalidUrl("rules must begin with a '/' character");
    if (url.slice(0, -1).includes('*')) yield invalidUrl("wildcards '*' must be the final character of the rule");
  }
  for (const { group, resources: kinds, resourceNames: names } of resources) {
    const problems = group && group !== '*' && isDns1123Subdomain(group).join();
    if (problems) yield invalid(atGroups.child('group'), group, problems);
    if (names?.length && !kinds?.length)
      yield invalid(atGroups.child('resourceNames'), names, 'using resourceNames requires at least one resource');
  }
  yield* stageErrors(rule, at);
  if (urls.length > 0 && resources.length + namespaces.length > 0)
    yield invalid(atUrls, urls, 'rules cannot apply to both regular resources and non-resource URLs');
}

/** Rejects if the policy is invalid. As upstream, unknown and duplicate fields are only a warning. */
export async function parsePolicy(text: string, warn: (message: string) => void): Promise<AuditPolicy> {
  const { value, strictErrors } = withErrorContext('failed decoding', () => parseYamlDocument(text));
  const policy = withErrorContext('failed decoding', () => decodeGoStruct(structs, 'v1.Policy', value, strictErrors));
  const { apiVersion, kind = 'Policy', rules = [] } = policy as Partial<AuditPolicy> & Record<string, string>;
  if (!apiVersion) throw new Error(`unknown group version field audit.k8s.io/__internal, Kind=${kind} in policy`);
  const unregistered = `no kind "${kind}" is registered for version "${apiVersion}" in scheme "pkg/audit/scheme.go:30"`;
  if (apiVersion !== 'audit.k8s.io/v1' || kind !== 'Policy') throw new Error(`failed decoding: ${unregistered}`);
  if (strictErrors.length > 0)
    warn(`Audit policy contains errors, falling back to lenient decoding: ${strictDecodingError(strictErrors)}`);
  const inRules = rules.flatMap((rule, i) => [...ruleErrors(rule, path('rules').index(i))]);
  const errors = [...stageErrors(policy as AuditPolicy, path()), ...inRules];
  if (errors.length > 0) throw new Error(renderErrors(errors));
  if (!rules[0]) throw new Error('loaded illegal policy with 0 rules');
  return policy as AuditPolicy;
}
