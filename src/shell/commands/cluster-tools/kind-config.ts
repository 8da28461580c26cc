// Reads what a kind configuration file requests.

import { parseYamlValue } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { type ClusterRequest, parsePortMapping } from './create.ts';

type Fields = Record<string, unknown>;

function listOf(value: unknown, field: string): Fields[] {
  const list = value ?? [];
  if (Array.isArray(list) && list.every((item) => item && typeof item === 'object')) return list;
  throw new Error(`unable to decode config: ${field} must be a list of objects`);
}

export function parseKindConfig(text: string): ClusterRequest {
  const { apiVersion = '', kind = '', name, nodes, ...others } = (parseYamlValue(text) ?? {}) as Fields;
  if (apiVersion !== 'kind.x-k8s.io/v1alpha4') throw new Error(`unknown apiVersion: ${apiVersion}`);
  if (kind !== 'Cluster') throw new Error(`unknown kind ${kind} for apiVersion: ${apiVersion}`);
  const list = listOf(nodes, 'nodes');
  const request: ClusterRequest = {
    context: `kind-${name ?? 'kind'}`,
    nodes: list.length || 1,
    version: '',
    ports: [],
    ignored: Object.keys(others),
  };
  for (const [index, { role = 'control-plane', image, extraPortMappings, ...rest }] of list.entries()) {
    if (role !== 'control-plane' && role !== 'worker')
      throw new Error(`invalid configuration for node ${index}: "${role}" is not a valid node role`);
    request.version ||= String(image ?? '');
    request.ignored.push(...Object.keys(rest));
    for (const { hostPort, containerPort } of listOf(extraPortMappings, 'extraPortMappings'))
      request.ports.push(parsePortMapping(`${hostPort || ''}:${containerPort ?? ''}`));
  }
  return request;
}
