// Parses resource quantities in a flag, such as cpu=1,memory=1Gi.

import { canonicalQuantity } from '../../api/quantity.ts';
import { CliError } from '../../command/errors.ts';
import { messageOf } from '../../lib/errors.ts';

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
