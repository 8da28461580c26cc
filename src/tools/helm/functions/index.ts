// The template functions that do not depend on a chart: Go's, Sprig's and Helm's encoders.

import type { Clock } from '../../../base/env/clock.ts';
import { builtins } from '../../../base/lib/go-template/builtins.ts';
import type { Functions } from '../../../base/lib/go-template/function.ts';
import { collectionFunctions } from './collections.ts';
import { cryptoFunctions } from './crypto.ts';
import { dateFunctions } from './dates.ts';
import { encodingFunctions } from './encoding.ts';
import { numberFunctions } from './numbers.ts';
import { stringFunctions } from './strings.ts';

const aliases = {
  int64: 'int',
  tuple: 'list',
  push: 'append',
  biggest: 'max',
  trimall: 'trimAll',
  date_in_zone: 'dateInZone',
  date_modify: 'dateModify',
};

/** Most `must` variants return an error where the plain function panics, which a template cannot tell apart. */
const prefixed = {
  must: `append push prepend first rest last initial reverse uniq without has slice compact chunk merge mergeOverwrite
    deepCopy toJson toPrettyJson toRawJson toYaml toToml dateModify regexFind regexFindAll regexReplaceAll
    regexReplaceAllLiteral regexSplit`,
  os: 'base dir clean ext isAbs',
};

export function standardFunctions(clock: Clock): Functions {
  const all = {
    ...builtins,
    ...stringFunctions,
    ...collectionFunctions,
    ...numberFunctions,
    ...encodingFunctions,
    ...dateFunctions(clock),
    ...cryptoFunctions(clock),
  };
  for (const [alias, name] of Object.entries(aliases)) all[alias] = all[name]!;
  for (const [prefix, names] of Object.entries(prefixed))
    for (const name of names.split(/\s+/)) {
      const capitalized = name[0]!.toUpperCase() + name.slice(1);
      all[prefix + capitalized] = all[name]!;
    }
  return all;
}
