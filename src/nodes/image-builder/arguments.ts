// Build arguments: the predefined ones, and the ARG instruction.

import { expand, type Scope } from './expand.ts';
import type { Instruction } from './instruction.ts';
import { splitAssignment } from './words.ts';

export const platform = { PLATFORM: 'linux/386', OS: 'linux', OSVERSION: '', ARCH: '386', VARIANT: '' };

type Values = ReadonlyMap<string, string>;

/** The global arguments that need no ARG. `given` has the values of --build-arg. */
export function predefinedArgs(targetStage: string | undefined, given: Values = new Map()): Map<string, string> {
  const args = new Map([['TARGETSTAGE', targetStage || 'default']]);
  for (const [name, value] of Object.entries(platform)) args.set(`BUILD${name}`, value).set(`TARGET${name}`, value);
  for (const [name, value] of args) args.set(name, given.get(name) ?? value);
  return args;
}

/** Sets the variables of an ARG, and returns each name with its value, if it has one. */
export function declareArgs(
  { operands }: Instruction,
  scope: Scope & { variables: Map<string, string> },
  { given, globals }: { given: Values; globals: Values },
): [name: string, value: string | undefined][] {
  return operands.map(splitAssignment).map(([name, fallback]) => {
    let value = given.get(name);
    if (fallback === undefined) value ??= globals.get(name);
    else value ??= expand(fallback, scope);
    if (value !== undefined) scope.variables.set(name, value);
    scope.budget.spend(value?.length ?? 0);
    return [name, value];
  });
}
