// Finds the CEL expressions whose result depends on who makes a request, in a way that a simulation cannot reproduce.

import type { Scenario } from '../scenario.ts';

/**
 * A simulation authorizes every request. Its users are those of any Drydock cluster, but files may be meant for one
 * with other administrators, and with a ServiceAccount for each controller. Only kubelets have the same names everywhere.
 */
export function identityVariableOf(
  expression: string,
  source: Scenario['source'],
): 'authorizer' | 'request.userInfo' | undefined {
  if (/(?<![\w.'"/-])authorizer\s*\./.test(expression)) return 'authorizer';
  if (source === 'cluster' || !/\buserInfo\b/.test(expression)) return undefined;
  const literals = [...expression.matchAll(/(['"])(?<text>.*?)\1/g)].map(({ groups }) => groups!['text']!);
  const isAboutKubelets = literals.length > 0 && literals.every((text) => text.startsWith('system:node'));
  return isAboutKubelets ? undefined : 'request.userInfo';
}
