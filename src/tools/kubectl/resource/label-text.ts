// Parses labels and label selectors in arguments: "app=web,tier=front", "app in (web, api)".

import { CliError } from '../../../base/command/errors.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { LabelSelector } from '../../../kubernetes/api/generated/types.ts';
import { parseSelector } from '../../../kubernetes/api/selection/labels.ts';

/** Parses "a=b,c=d". Throws for anything but key-value pairs. */
export function parseLabels(text: string): { [key: string]: string } {
  return Object.fromEntries(
    text.split(',').map((each): [string, string] => {
      const [key, value, ...more] = each.split('=');
      if (key === undefined || value === undefined || more.length > 0)
        throw new CliError(`unexpected label spec: ${each}`);
      if (key === '') throw new CliError('unexpected empty label key');
      return [key, value];
    }),
  );
}

const operators = { in: 'In', notin: 'NotIn', exists: 'Exists', '!': 'DoesNotExist' } as const;

/** Parses a selector string into a LabelSelector. */
export function parseLabelSelector(text: string): LabelSelector {
  let requirements: ReturnType<typeof parseSelector>;
  try {
    requirements = parseSelector(text);
  } catch (error) {
    throw new CliError(`couldn't parse the selector string ${JSON.stringify(text)}: ${messageOf(error)}`);
  }
  const matchLabels: { [key: string]: string } = {};
  const matchExpressions: NonNullable<LabelSelector['matchExpressions']> = [];
  for (const { key, operator, values } of requirements) {
    if (operator === '=' || operator === '==') matchLabels[key] = values[0] ?? '';
    else if (operator === 'gt' || operator === 'lt')
      throw new CliError(`${JSON.stringify(operator)} isn't supported in label selectors`);
    else if (operator === '!=')
      throw new CliError(`${JSON.stringify(operator)} is not a valid label selector operator`);
    else
      matchExpressions.push({
        key,
        operator: operators[operator],
        ...(values.length > 0 ? { values: [...values] } : {}),
      });
  }
  return {
    ...(matchExpressions.length > 0 ? { matchExpressions } : {}),
    ...(Object.keys(matchLabels).length > 0 ? { matchLabels } : {}),
  };
}
