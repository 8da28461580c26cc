// Looks up variables, including those that the image, the runtime or the shell sets if the pod does not.

import { randomInt } from '../../../base/env/random.ts';
import type { Scope } from './context.ts';

const defaultPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const randomBound = 2 ** 15;
/** Variables whose presence or value depends on the shell and its version. */
const shellVariable =
  /^(SHELL|SHLVL|TERM|PS[1-4]|PPID|E?UID|S?RANDOM|SECONDS|LINENO|EPOCH\w+|BASH\w*|(OS|HOST|MACH)TYPE|_)$/;

/** A variable that programs inherit. Undefined if it is not set. */
export function lookUpEnvironment(name: string, scope: Scope): string | undefined {
  if (Object.hasOwn(scope.envs, name)) return scope.envs[name];
  if (name === 'HOSTNAME') return scope.hostname;
  if (name === 'PATH') return assumeValue(name, defaultPath, scope);
  if (name === 'HOME') return assumeValue(name, scope.runAsUser ? '/' : '/root', scope);
  if (name === 'PWD' && scope.hasShell) return scope.workingDir || assumeValue(name, '/', scope);
  return undefined;
}

export function expandVariable(name: string, scope: Scope): string {
  const inherited = lookUpEnvironment(name, scope);
  if (inherited !== undefined) return inherited;
  if (name === 'IFS') return ' \t\n';
  if (name === 'OPTIND') return '1';
  if (name === 'RANDOM' && !scope.mayBeDash) return String(randomInt(scope.random, randomBound));

  if (shellVariable.test(name)) {
    // The notice omits the value, which may change at every use.
    scope.notice(`approximates $${name}, which depends on the shell`);
    return likelyShellValue(name, scope) ?? '';
  }
  if (scope.nounset) scope.notice(`assumes that the image sets $${name}, and uses an empty value`);
  return '';
}

function assumeValue(name: string, value: string, scope: Scope): string {
  scope.notice(`assumes that $${name} is "${value}"`);
  return value;
}

function likelyShellValue(name: string, scope: Scope): string | undefined {
  if (name === 'PPID') return '0';
  if (name === 'PS4') return '+ ';
  if (scope.mayBeDash) return undefined;

  if (name === 'SHLVL' || name === 'LINENO') return '1';
  if (name === 'EPOCHSECONDS') return String(Math.floor(scope.now() / 1000));
  if (name === 'EPOCHREALTIME') return (scope.now() / 1000).toFixed(6);
  if (!scope.isBash) return undefined;

  if (name === 'UID' || name === 'EUID') return String(scope.runAsUser ?? 0);
  if (name === 'SECONDS') return String(Math.floor((scope.now() - scope.startedAt) / 1000));
  if (name === 'SRANDOM') return String(randomInt(scope.random, 2 ** 32));
  if (name === 'SHELL' || name === 'BASH') return '/bin/bash';
  if (name === 'BASHPID') return '1';
  if (name === 'TERM') return 'dumb';
  if (name === 'OSTYPE') return 'linux-gnu';
  return undefined;
}
