// `kubectl -o go-template`: Go templates with kubectl's two additional functions.

import { CliError } from '../../command/errors.ts';
import type { Json } from '../../env/env.ts';
import { textOfBase64 } from '../../lib/encoding/base64.ts';
import { messageOf } from '../../lib/errors.ts';
import { builtins } from '../../lib/go-template/builtins.ts';
import { Executor, runSync } from '../../lib/go-template/execute.ts';
import { type Functions, fn } from '../../lib/go-template/function.ts';
import { parse } from '../../lib/go-template/parse.ts';
import { fromJson, jsonOf } from '../../lib/go-template/value.ts';
import { at } from '../object.ts';

const kubectlFunctions: Functions = {
  exists: fn('any ...any', (value, ...keys) => at(jsonOf(value), ...keys.map(String)) !== undefined),
  base64decode: fn('string', textOfBase64),
};

/** Compiles a template; the result renders one object. */
export function compileTemplate(text: string, strict = false, extra = kubectlFunctions): (value: Json) => string {
  const functions = { ...builtins, ...extra };
  const options = { functions, missingKey: strict ? 'error' : 'default', maxSteps: 2_000_000 } as const;
  try {
    const templates = parse({ name: 'output', text }, functions);
    return (value) => runSync(new Executor(templates, options).execute('output', fromJson(value, true)));
  } catch (error) {
    throw new CliError(`error parsing template ${text}, ${messageOf(error)}`);
  }
}
