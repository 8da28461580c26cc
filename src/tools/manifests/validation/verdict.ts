// What the API server finds wrong with one object.

import { isSkippedMutation } from '../../../kubernetes/api/endpoints/background.ts';
import type { ResourceQuota } from '../../../kubernetes/api/generated/types.ts';
import { collectionPath } from '../../../kubernetes/api/paths.ts';
import type { Manifest } from '../manifest.ts';
import type { KubeObject } from '../object.ts';
import type { Api } from './dry-run.ts';
import { type DryRun, type DryRunOptions, dryRunApply } from './dry-run.ts';
import type { Finding } from './finding.ts';
import { unknownKindFindings } from './kinds.ts';
import { templateFindings, templatePathOf } from './pod-template.ts';
import { asPrerequisite, type Missing, missingIn, prerequisiteKinds } from './prerequisites.ts';
import { maskedFindings, statusFindings, warningFindings } from './responses.ts';

export interface Verdict {
  findings: Finding[];
  /** What had to be assumed for the server to look at the rest of the object. */
  missing: Missing[];
  isServed: boolean;
  /** Set if applying the object would change the admission of others. */
  prerequisite?: KubeObject;
}

export const asWarning = (finding: Finding, condition: string): Finding =>
  finding.severity === 'error'
    ? { ...finding, severity: 'warning', message: `${condition}: ${finding.message}` }
    : finding;

/** Rejects if the API server does not respond. */
export async function verdictOn(
  api: Api,
  object: Manifest['object'],
  namespace: string,
  signal: AbortSignal,
  options: Required<DryRunOptions>,
): Promise<Verdict> {
  const assumed = [...options.assumed];

  /** Retries while the server reports a missing prerequisite, which is then assumed and added to `missing`. */
  async function dryRun(draft: Manifest['object'], missing: Missing[] = []): Promise<DryRun> {
    const response = await dryRunApply(api, draft, namespace, signal, { ...options, assumed });
    const next = missingIn(response.status?.message);
    if (!next || missing.some(({ kind }) => kind === next.kind)) return response;
    const { kind, name } = next;
    missing.push(next);
    assumed.push({ kind, metadata: { name, ...(kind === 'ServiceAccount' && { namespace }) } } as KubeObject);
    return dryRun(draft, missing);
  }

  async function listQuotas(): Promise<ResourceQuota[]> {
    const path = collectionPath({ group: '', version: 'v1', plural: 'resourcequotas', namespaced: true }, namespace);
    const { items = [] } = await (await api.fetch(path, { signal })).json();
    const all: ResourceQuota[] = [...items, ...assumed.filter(({ kind }) => kind === 'ResourceQuota')];
    return [...new Map(all.map((quota) => [quota.metadata.name, quota])).values()];
  }

  const missing: Missing[] = [];
  const response = await dryRun(object, missing);
  const { resource, status, result, live, warnings } = response;
  if (!resource)
    return { findings: await unknownKindFindings(api, object, status?.message ?? ''), missing, isServed: false };

  const mayBeMutated = warnings.some(isSkippedMutation);
  const masked = await maskedFindings(object, response, (draft) => dryRun(draft, missing));
  const findings = [...statusFindings(object, response), ...masked].map((finding) =>
    mayBeMutated ? asWarning(finding, 'Unless a webhook changes it') : finding,
  );
  const template = templatePathOf(object);
  if (template) findings.push(...(await templateFindings(response, template, dryRun, listQuotas)));
  for (const warning of warnings.flatMap((text) => warningFindings(object, text, template))) {
    const isRepeated = findings.some(({ message }) => message !== warning.message && message.endsWith(warning.message));
    if (!isRepeated) findings.push(warning);
  }
  if (object.metadata.generateName && !object.metadata.name)
    findings.push({
      path: ['metadata', 'generateName'],
      severity: 'info',
      message: 'kubectl apply needs a name. Use kubectl create for this object.',
    });
  const isPrerequisite = result && result !== live && prerequisiteKinds.includes(object.kind);
  return { findings, missing, isServed: true, ...(isPrerequisite && { prerequisite: asPrerequisite(result) }) };
}
