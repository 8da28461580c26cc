// Rewrites fields of older API versions to their current form.

import { isScalar, type YAMLMap } from 'yaml';
import type { Edit } from './finding.ts';
import { columnOf, fieldOf, keyOf, pairsOf, rangeOf } from './nodes.ts';

interface Rewrite {
  message: string;
  label: string;
  edits: Edit[];
}

/** Replaces the fields `names` with the unindented `lines`, or with `flow` in a flow mapping. */
function replace(text: string, map: YAMLMap, names: string[], lines: string[], flow: string): Edit[] {
  const pairs = pairsOf(map);
  const replaced = pairs.filter((pair) => names.includes(keyOf(pair)));
  return replaced.flatMap((pair, i): Edit[] => {
    const [start] = rangeOf(pair.key);
    const end = Math.max(rangeOf(pair.value)[1], rangeOf(pair.key)[1]);
    const indent = ' '.repeat(columnOf(text, start));
    if (i === 0) return [{ start, end, text: map.flow ? flow : lines.join(`\n${indent}`) }];
    // Include the preceding separator.
    const before = pairs[pairs.indexOf(pair) - 1]!;
    return [{ start: Math.max(rangeOf(before.value)[1], rangeOf(before.key)[1]), end, text: '' }];
  });
}

/** The replacement for `name`, if it is a field of an earlier version of `type`. */
export function rewrittenField(text: string, type: string, map: YAMLMap, name: string): Rewrite | undefined {
  const scalar = (field: string) => {
    const value = fieldOf(map, field);
    return isScalar(value) ? text.slice(...rangeOf(value)) : undefined;
  };
  if (type === 'IngressBackend' && (name === 'serviceName' || name === 'servicePort')) {
    const service = scalar('serviceName');
    const port = scalar('servicePort');
    if (service === undefined || port === undefined) return undefined;
    const portField = /^\d+$/.test(port) ? `number: ${port}` : `name: ${port}`;
    return {
      message: `\`${name}\` belongs to a removed API version. The backend is now \`service:\` with \`name\` and \`port\`.`,
      label: 'Write service',
      edits: replace(
        text,
        map,
        ['serviceName', 'servicePort'],
        ['service:', `  name: ${service}`, '  port:', `    ${portField}`],
        `service: {name: ${service}, port: {${portField}}}`,
      ),
    };
  }
  if (type === 'IngressSpec' && name === 'backend') {
    const pair = pairsOf(map).find((each) => keyOf(each) === 'backend')!;
    const [start, end] = rangeOf(pair.key);
    return {
      message: '`backend` is called `defaultBackend` today.',
      label: 'Write defaultBackend',
      edits: [{ start, end, text: 'defaultBackend' }],
    };
  }
  const target = {
    targetAverageUtilization: ['Utilization', 'averageUtilization'],
    targetAverageValue: ['AverageValue', 'averageValue'],
  }[name];
  if (target && /MetricSource$/.test(type)) {
    const targetType = target[0];
    const valueField = target[1];
    const value = scalar(name);
    if (value === undefined) return undefined;
    return {
      message: `\`${name}\` belongs to a removed API version. Use \`target:\` with \`type\` and \`${valueField}\`.`,
      label: 'Write target',
      edits: replace(
        text,
        map,
        [name],
        ['target:', `  type: ${targetType}`, `  ${valueField}: ${value}`],
        `target: {type: ${targetType}, ${valueField}: ${value}}`,
      ),
    };
  }
  return undefined;
}
