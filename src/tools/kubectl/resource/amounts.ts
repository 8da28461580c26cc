// Parses resource quantities in a flag, such as cpu=1,memory=1Gi.

import { CliError } from '../../../base/command/errors.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { canonicalQuantity } from '../../../kubernetes/api/quantity.ts';

export const amountsOf = (list: string): [string, string][] =>
  list
    .split(',')
    .filter((each) => each !== '')
    .map((each) => {
      const [name, value] = each.split('=');
      if (!name || !value) throw new CliError(`Invalid argument syntax ${each}, expected <resource>=<value>`);
      try {
        return [name, canonicalQuantity(value)];
      } catch (error) {
        throw new CliError(messageOf(error));
      }
    });
