// `kubectl -o go-template`: Go templates with kubectl's two additional functions.

import { CliError } from '../../../base/command/errors.ts';
import type { Json } from '../../../base/env/env.ts';
import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { builtins } from '../../../base/lib/go-template/builtins.ts';
import { Executor, runSync } from '../../../base/lib/go-template/execute.ts';
import { type Functions, fn } from '../../../base/lib/go-template/function.ts';
import { parse } from '../../../base/lib/go-template/parse.ts';
import { fromJson, jsonOf } from '../../../base/lib/go-template/value.ts';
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
