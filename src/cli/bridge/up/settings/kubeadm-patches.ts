// Reads the kubeadm patches of kind's configuration. No kubeadm runs, so only a node's labels and taints are of use.

import { parseAllDocuments } from '../../../../kubernetes/api/serializer/yaml-parser.ts';
import type { KindNode } from './kind-decode.ts';
import type { Report } from './report.ts';

type Patches = Pick<KindNode, 'kubeadmConfigPatches' | 'kubeadmConfigPatchesJSON6902'>;

export interface Registration {
  labels: Record<string, string>;
  /** `taints: []` lets a control-plane node run pods. */
  isUntainted?: boolean;
}

const registrationKinds = ['InitConfiguration', 'JoinConfiguration'];
const nodeLabels = 'nodeRegistration.kubeletExtraArgs.node-labels';
const taints = /^(?:nodeRegistration\.(?:taints|kubeletExtraArgs\.register-with-taints)|registerWithTaints)\b/;
/** They turn on auditing, encryption, authentication and admission, whose absence would go unnoticed. */
const apiServerFlags = /^apiServer\.extraArgs\b/;

/**
 * Adds what the patches set to `registration`. `parent` is the path of the cluster or node that has them, and
 * `registersWith` the kind of kubeadm's configuration that the node uses.
 */
export function readKubeadmPatches(
  patches: Patches,
  parent: string,
  registersWith: 'InitConfiguration' | 'JoinConfiguration',
  registration: Registration,
  report: Report,
): void {
  for (const [i, text] of patches.kubeadmConfigPatches.entries()) {
    const path = `${parent}kubeadmConfigPatches[${i}]`;
    for (const patch of parsePatch(text, path, report)) {
      const { kind, apiVersion: _version, metadata: _metadata, ...fields } = patch as Record<string, unknown>;
      if (registrationKinds.includes(String(kind)) && kind !== registersWith) {
        if (parent) report.ignore(path, `as in kind, this node uses a ${registersWith}`);
        continue;
      }
      for (const [field, value] of leavesOf(fields)) {
        if (field === nodeLabels) Object.assign(registration.labels, parseLabels(String(value)));
        else if (field === 'nodeRegistration.taints' && isEmpty(value)) registration.isUntainted = true;
        else reportField(path, field, report);
      }
    }
  }
  for (const [i, { patch }] of patches.kubeadmConfigPatchesJSON6902.entries()) {
    const path = `${parent}kubeadmConfigPatchesJSON6902[${i}]`;
    for (const operation of parsePatch(patch, path, report).flat()) {
      const { path: pointer = '', value } = (operation ?? {}) as { path?: unknown; value?: unknown };
      const target = String(pointer).replace(/\/-$/, '').slice(1).replaceAll('/', '.');
      for (const [field] of leavesOf(value, target)) {
        if (field === nodeLabels) report.refuse(`${path}: ${field}`, "use the node's labels instead");
        else reportField(path, field, report);
      }
    }
  }
}

function reportField(path: string, field: string, report: Report): void {
  const subject = `${path}: ${field}`;
  if (taints.test(field)) report.refuse(subject, 'remove it, and run kubectl taint once the cluster is up');
  else if (apiServerFlags.test(field))
    report.refuse(subject, "the API server's flags are fixed. Remove it to go on without");
  else report.ignore(subject, 'kubeadm does not configure this cluster');
}

function parsePatch(text: string, path: string, report: Report): object[] {
  return parseAllDocuments(text).flatMap((document) => {
    const [error] = document.errors;
    const value: unknown = error ? undefined : document.toJS();
    if (typeof value === 'object') return value ? [value] : [];
    report.errors.add(`${path}: failed to parse patch: ${error?.message ?? 'it is not an object'}`);
    return [];
  });
}

const isEmpty = (value: unknown) => Array.isArray(value) && value.length === 0;

/** Each value with its dotted path. Flags are a mapping in kubeadm's v1beta3, and a list of names and values in v1beta4. */
function leavesOf(value: unknown, path = ''): [string, unknown][] {
  const isFlagList = Array.isArray(value) && /[eE]xtraArgs$/.test(path);
  if (isFlagList) return value.map((flag) => [`${path}.${flag?.name}`, flag?.value]);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [[path, value]];
  return Object.entries(value).flatMap(([key, each]) => leavesOf(each, path ? `${path}.${key}` : key));
}

/** The syntax of the kubelet's flag: "a=1,b=2". */
function parseLabels(text: string): Record<string, string> {
  const entries = text.split(',').filter((entry) => entry.trim() !== '');
  return Object.fromEntries(
    entries.map((entry) => {
      const [key = '', ...value] = entry.split('=');
      return [key.trim(), value.join('=').trim()];
    }),
  );
}
