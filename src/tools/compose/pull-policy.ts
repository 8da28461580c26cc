// Decides from a service's pull_policy and the command line whether its image is pulled or built.

import type { Flags } from '../../base/command/flags.ts';
import { fullName } from '../../kubernetes/cri/image-reference.ts';
import type { Service } from './loader/schema.ts';

const flagPolicies = ['always', 'missing', 'if_not_present', 'never', 'build'];

/** The value of --pull or --policy, if the flag was given. */
export function policyFlag(flags: Flags, name: 'pull' | 'policy'): string | undefined {
  if (!flags.changed(name)) return undefined;
  const policy = flags.string(name);
  if (!flagPolicies.includes(policy)) {
    throw new Error(name === 'pull' ? `invalid --pull option "${policy}"` : `invalid pull_policy "${policy}"`);
  }
  return policy === 'if_not_present' ? 'missing' : policy;
}

export function checkImageFlags(flags: Flags): void {
  if (flags.bool('build') && flags.bool('no-build')) throw new Error('--build and --no-build are incompatible');
  policyFlag(flags, 'pull');
}

/** The policy for `up`, `create` and `run`. --build wins over --pull, which wins over the file. */
export function effectivePolicy(flags: Flags, service: Service): string {
  if (flags.bool('build') && service.build) return 'build';
  return policyFlag(flags, 'pull') ?? service.pull_policy ?? 'missing';
}

const forbidsPull = (policy: string | undefined) => policy === 'never' || policy === 'build';

/** The daemon does not record when it pulled an image, so `daily` and the other intervals act as `missing`. */
export function pullsBeforeStart(policy: string, isPresent: boolean): boolean {
  if (forbidsPull(policy)) return false;
  return policy === 'always' || !isPresent;
}

/** For `docker compose pull`, which refreshes an image unless its policy says otherwise. */
export function pullsOnRequest(policy: string | undefined, image: string, isPresent: boolean): boolean {
  if (forbidsPull(policy)) return false;
  if (policy !== 'missing' || !isPresent) return true;
  return fullName(image).endsWith(':latest');
}
